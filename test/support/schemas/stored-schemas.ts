/** Writes `_schemas` as another registry would, and asks a registry over HTTP. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { type CompressionCodec, compressionCodec } from '../../../common/port/compression.ts';
import { type CaudalOptions, caudalPeer, type CaudalPeer } from '../caudal.ts';
import { removeFolder, temporaryFolder } from '../process.ts';
import { batchOf, packedBatchOf, record } from '../wire/batch.ts';
import { WireClient } from '../wire/client.ts';

/** A key and a value as JSON. A null value is a tombstone. */
export type StoredPair = readonly [key: object, value: object | null];

export const avroOf = (name: string): string =>
  JSON.stringify({ type: 'record', name, fields: [{ name: 'id', type: 'long' }] });

export const confluentVersion = (
  subject: string,
  version: number,
  id: number,
  schema: string,
): StoredPair => [
  { keytype: 'SCHEMA', subject, version, magic: 1 },
  { subject, version, id, schema, deleted: false },
];

export async function batchOfPairs(
  pairs: readonly StoredPair[],
  codec: CompressionCodec = compressionCodec.none,
): Promise<Uint8Array> {
  const records = pairs.map(([key, value]) =>
    record(value && JSON.stringify(value), { key: Buffer.from(JSON.stringify(key)) }),
  );
  return codec === compressionCodec.none ? batchOf(records) : packedBatchOf(records, codec);
}

/** Creates the topic on a broker without a registry, and appends the batches. */
export async function fillSchemasTopic(
  bootstrap: string,
  batches: Iterable<Promise<Uint8Array>>,
  policy = 'compact',
): Promise<void> {
  const client = await WireClient.connect(bootstrap);
  try {
    await client.createTopic('_schemas', { configs: { 'cleanup.policy': policy } });
    for (const batch of batches) await client.append('_schemas', await batch);
  } finally {
    await client.close();
  }
}

/** Two ways to start one data folder: without a registry, and with one. Neither is started yet. `off` has the options of the first. */
export async function offAndOn(
  context: TestContext,
  off: CaudalOptions = {},
): Promise<{ readonly off: CaudalPeer; readonly on: CaudalPeer }> {
  const folder = await temporaryFolder('registry');
  const dataFolder = join(folder, 'data');
  const peers = {
    off: await caudalPeer({ ...off, dataFolder }),
    on: await caudalPeer({ dataFolder, registry: true }),
  };
  context.after(async () => {
    await peers.off.remove();
    await peers.on.remove();
    await removeFolder(folder);
  });
  return peers;
}

export interface RegistryAnswer {
  readonly status: number;
  readonly body: unknown;
}

/** With a schema, it is a POST. */
export async function askRegistry(
  { registryUrl }: CaudalPeer,
  path: string,
  schema?: string,
): Promise<RegistryAnswer> {
  const post = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema }),
  };
  const response = await fetch(registryUrl + path, schema === undefined ? {} : post);
  return { status: response.status, body: await response.json() };
}

/** Returns the body of a request that must succeed. */
export async function bodyOf(broker: CaudalPeer, path: string, schema?: string): Promise<unknown> {
  const { status, body } = await askRegistry(broker, path, schema);
  assert.equal(status, 200, `${path}: ${JSON.stringify(body)}`);
  return body;
}

export const registerOn = async (broker: CaudalPeer, name: string): Promise<number> =>
  ((await bodyOf(broker, `/subjects/${name}/versions`, avroOf(name))) as { id: number }).id;

export const schemaWithId = async (broker: CaudalPeer, id: number): Promise<string> =>
  ((await bodyOf(broker, `/schemas/ids/${id}`)) as { schema: string }).schema;
