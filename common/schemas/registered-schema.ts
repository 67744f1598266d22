/** Fetches a schema with all its references from the registry, and compiles it. The code of a format is loaded at its first use. */
import {
  checked,
  type CompiledSchema,
  type SchemaCompiler,
  SchemaError,
  type SchemaSource,
  type SchemaType,
} from './codec.ts';
import { isJsonObject } from './exact-json.ts';
import { referencesMax, schemaBytesMax } from './limits.ts';
import type { RegistryHttp } from './registry-http.ts';

const compilers: Readonly<Record<SchemaType, () => Promise<SchemaCompiler>>> = {
  AVRO: async () => (await import('./avro/avro.ts')).compileAvro,
  PROTOBUF: async () => (await import('./protobuf/protobuf.ts')).compileProtobuf,
  JSON: async () => (await import('./json-schema.ts')).compileJsonSchema,
};

interface SchemaReference {
  readonly name: string;
  readonly subject: string;
  readonly version: number;
}

export interface SchemaResponse {
  readonly id: number | undefined;
  readonly version: number | undefined;
  readonly type: SchemaType;
  readonly text: string;
  readonly references: readonly SchemaReference[];
}

export interface RegisteredSchema extends SchemaResponse {
  readonly compiled: CompiledSchema;
  /** The length of the schema and its references. */
  readonly characters: number;
}

const isReference = (json: unknown): json is SchemaReference =>
  isJsonObject(json) &&
  typeof json['name'] === 'string' &&
  typeof json['subject'] === 'string' &&
  Number.isInteger(json['version']);

const int32Of = (json: unknown): number | undefined =>
  typeof json === 'number' && (json | 0) === json ? json : undefined;

async function fetchSchema(http: RegistryHttp, path: string, what: string): Promise<SchemaResponse> {
  const json = await http.get(path, what);
  const { id, version, schema, schemaType, references } = isJsonObject(json) ? json : {};
  const list = references ?? [];
  if (typeof schema !== 'string' || !Array.isArray(list) || !list.every(isReference))
    throw new SchemaError(`the response of the schema registry for ${what} is not a schema`, 'unavailable');
  const type = schemaType ?? 'AVRO';
  if (type !== 'AVRO' && type !== 'PROTOBUF' && type !== 'JSON')
    throw new SchemaError(`${what} has the unknown type ${JSON.stringify(type)}`);
  return { id: int32Of(id), version: int32Of(version), type, text: schema, references: list };
}

/** Without a version, or with -1, fetches the latest one. */
export function fetchVersion(http: RegistryHttp, subject: string, version = -1): Promise<SchemaResponse> {
  const path = `subjects/${encodeURIComponent(subject.toWellFormed())}/versions`;
  return version === -1
    ? fetchSchema(http, `${path}/latest`, `subject ${subject}`)
    : // Records still use a version after a soft delete.
      fetchSchema(http, `${path}/${version}?deleted=true`, `version ${version} of subject ${subject}`);
}

/** `id` is a schema id or a GUID. */
export async function loadSchema(http: RegistryHttp, id: number | string): Promise<RegisteredSchema> {
  const what = `schema ${id}`;
  const schema = await fetchSchema(http, `schemas/${typeof id === 'number' ? 'ids' : 'guids'}/${id}`, what);
  const sources: SchemaSource[] = [];
  const seen = new Set<string>();
  let characters = schema.text.length;
  const addReferences = async ({ references }: SchemaResponse): Promise<void> => {
    for (const { name, subject, version } of references) {
      // This also ends a cycle.
      if (seen.has(name)) continue;
      if (seen.add(name).size > referencesMax)
        throw new SchemaError(`${what} has more than ${referencesMax} references`);
      const referenced = await fetchVersion(http, subject, version);
      characters += referenced.text.length + name.length;
      if (characters > schemaBytesMax)
        throw new SchemaError(`${what} and its references exceed ${schemaBytesMax} bytes`);
      await addReferences(referenced);
      sources.push({ name, text: referenced.text });
    }
  };
  await addReferences(schema);
  const compile = await compilers[schema.type]();
  const compiled = checked(`${what} is invalid`, () => compile(schema.text, sources));
  return { ...schema, references: [], compiled, characters };
}
