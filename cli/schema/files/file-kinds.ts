/** Lists the files of a folder that may hold schemas, and tells their kinds apart. */
import { readdirSync, realpathSync, statSync } from 'node:fs';
import { extname, join } from 'node:path';

import type { SchemaType } from '../../../common/port/schema-checks.ts';
import { isJsonObject } from '../../../common/schemas/exact-json.ts';
import { jsonOf, namedAvroKinds } from './schema-uses.ts';

/** A manifest has Schema resources of Kubernetes. */
export type FileKind = SchemaType | 'manifest';

const extensions = ['.avsc', '.proto', '.json', '.yaml', '.yml'];
const extensionOf = (path: string): string => extname(path).toLowerCase();

export const isFolder = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
export const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;

/** Returns the files directly in a folder, in the order of their names. Editors and macOS leave hidden copies, which do not count. */
export const filesIn = (folder: string): string[] =>
  childrenOf(folder).filter((path) => extensions.includes(extensionOf(path)) && isFile(path));

const childrenOf = (folder: string): string[] =>
  readdirSync(folder)
    .filter((name) => !name.startsWith('.') && name !== 'node_modules')
    .sort()
    .map((name) => join(folder, name));

/** Also looks into subfolders, except those whose real paths are in `seen`. That ends a cycle of symbolic links. */
export function filesBelow(folder: string, seen: Set<string> = new Set()): string[] {
  seen.add(realpathSync(folder));
  const deeper = childrenOf(folder).flatMap((path) =>
    isFolder(path) && !seen.has(realpathSync(path)) ? filesBelow(path, seen) : [],
  );
  return [...filesIn(folder), ...deeper];
}

const jsonTypes: readonly unknown[] = ['object', 'array', 'string', 'number', 'integer', 'boolean', 'null'];
const jsonKeywords = [
  '$id',
  '$ref',
  '$defs',
  'definitions',
  'properties',
  'oneOf',
  'anyOf',
  'allOf',
  'enum',
  'const',
];

function kindOfJson(json: unknown): FileKind | undefined {
  if (Array.isArray(json)) return json.some((item) => kindOfJson(item) === 'AVRO') ? 'AVRO' : undefined;
  if (!isJsonObject(json)) return undefined;
  const { type, name, $schema } = json;
  if (namedAvroKinds.includes(type) && typeof name === 'string') return 'AVRO';
  // Files of settings, such as tsconfig.json, have a `$schema` of their own.
  if (typeof $schema === 'string') return $schema.includes('json-schema.org') ? 'JSON' : undefined;
  const hasType = [type].flat().every((one) => jsonTypes.includes(one));
  return hasType || jsonKeywords.some((keyword) => keyword in json) ? 'JSON' : undefined;
}

const hasSchemaResource = (text: string): boolean =>
  /\bkind["']?\s*:\s*["']?Schema["']?\s*(?:$|[,}#])/m.test(text);

/** Returns undefined for a file that does not look like a schema, such as package.json or the manifest of a Topic. */
export function kindOf(path: string, text: string): FileKind | undefined {
  const extension = extensionOf(path);
  if (extension === '.avsc') return 'AVRO';
  if (extension === '.proto') return 'PROTOBUF';
  if (hasSchemaResource(text) && text.includes('apiVersion')) return 'manifest';
  if (extension === '.yaml' || extension === '.yml') return undefined;
  const json = jsonOf(text);
  if (json !== undefined) return kindOfJson(json);
  if (extension !== '.json') return /^\s*(syntax|edition)\s*=/m.test(text) ? 'PROTOBUF' : undefined;
  // A schema with a missing comma must be reported, not skipped.
  if (/"fields"\s*:/.test(text)) return 'AVRO';
  return /json-schema\.org|"(properties|type|\$ref)"\s*:/.test(text) ? 'JSON' : undefined;
}

/** Keywords that are too weak to find a schema in a folder. `id`, `title` and `description` are missing, because data often has them. */
const otherKeywords =
  /^(\$(schema|comment|anchor|dynamicRef)|required|items|prefixItems|contains|not|if|pattern|format|multipleOf|uniqueItems|propertyNames|dependencies|dependent(Required|Schemas)|(additional|pattern|unevaluated|min|max)(Properties|Items|Length)|m(in|ax)imum|exclusiveM(in|ax)imum)$/;

/** For a file that the user has named. Any JSON object is a valid JSON Schema, so a file of data would accept every record. */
export function kindOfNamed(path: string, text: string): FileKind | undefined {
  const kind = kindOf(path, text);
  if (kind !== undefined || extensionOf(path) !== '.json') return kind;
  const json = jsonOf(text);
  // The parser of JSON Schema reports a mistake of syntax with its place.
  if (json === undefined || typeof json === 'boolean') return 'JSON';
  if (!isJsonObject(json)) return undefined;
  const keys = Object.keys(json);
  return keys.length === 0 || keys.some((key) => otherKeywords.test(key)) ? 'JSON' : undefined;
}

/** Says why `kindOfNamed` has found no kind. */
export const unknownKindMessage = (path: string): string =>
  extensionOf(path) === '.json'
    ? 'it has no keyword of JSON Schema and no named Avro type, so it may be data; if it is a schema, pass --type JSON or --type AVRO'
    : 'it is not .avsc, .proto or .json, and has no Schema resource; name its format with --type';
