/** Sample schemas, and folders that have them as files. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';

import { removeFolder, temporaryFolder } from './process.ts';

export type FileTexts = Readonly<Record<string, string | Buffer>>;

/** A field is `name: type`, or a whole object. The record is in the namespace `shop`. */
export const avroRecord = (name: string, ...fields: readonly (string | object)[]): string => {
  const objects = fields.map((field) =>
    typeof field === 'string' ? { name: field.split(': ')[0], type: field.split(': ')[1] } : field,
  );
  return `${JSON.stringify({ type: 'record', name, namespace: 'shop', fields: objects }, undefined, 2)}\n`;
};

export const protoFile = (body: string): string => `syntax = "proto3";\npackage shop;\n${body}\n`;

export const closedObject = (properties: object): string =>
  `${JSON.stringify({ type: 'object', additionalProperties: false, properties }, undefined, 2)}\n`;

export const schemaManifest = (name: string, spec: object): string =>
  `---\napiVersion: caudal.dev/v1alpha1\nkind: Schema\nmetadata:\n  name: ${name}\nspec: ${JSON.stringify({ clusterRef: { name: 'main' }, ...spec })}\n`;

/** In each format, a file uses another one. Each user comes first in the order of the names. */
export const shopFiles: Readonly<Record<string, string>> = {
  'avro/orders-value.avsc': avroRecord('Order', 'id: long', { name: 'buyer', type: 'Person', doc: 'Käufer' }),
  'avro/person.avsc': avroRecord('Person', 'name: string'),
  'json/carts-value.json': closedObject({ item: { $ref: 'parts/item.json#' } }),
  'json/parts/item.json': closedObject({ sku: { type: 'string' } }),
  'proto/shop/bill.proto': protoFile(
    'import "shop/money.proto";\nimport "google/protobuf/timestamp.proto";\n// Größe\nmessage Bill {\n  Money sum = 1;\n  google.protobuf.Timestamp at = 2;\n}',
  ),
  'proto/shop/money.proto': protoFile('message Money {\n  int64 cents = 1;\n}'),
};

export function writeFiles(folder: string, files: FileTexts): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
}

/** Returns a folder that is removed after the test. */
export async function folderWith(t: TestContext, files: FileTexts): Promise<string> {
  const folder = await temporaryFolder('schemas');
  t.after(() => removeFolder(folder));
  writeFiles(folder, files);
  return folder;
}
