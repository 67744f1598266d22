/**
 * Fetches a schema with all its references from the registry, and compiles it. The code of a format is loaded at its first use.
 *
 * A registry can have several contexts, and each counts its own ids. A subject such as `:.eu:orders-value` names its context. So an id
 * is looked up together with a subject, and a reference is in the context of the schema that has it.
 */
import type { SchemaSource, SchemaType } from '../port/schema-checks.ts';
import { checked, type CompiledSchema, type SchemaCompiler, SchemaError } from './codec.ts';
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
  /** With its context. Older registries do not name it in the response for an id. */
  readonly subject: string | undefined;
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
  const { id, version, subject, schema, schemaType, references } = isJsonObject(json) ? json : {};
  const list = references ?? [];
  if (typeof schema !== 'string' || !Array.isArray(list) || !list.every(isReference))
    throw new SchemaError(`the response of the schema registry for ${what} is not a schema`, 'unavailable');
  const type = schemaType ?? 'AVRO';
  if (type !== 'AVRO' && type !== 'PROTOBUF' && type !== 'JSON')
    throw new SchemaError(`${what} has the unknown type ${JSON.stringify(type)}`);
  return {
    id: int32Of(id),
    version: int32Of(version),
    subject: typeof subject === 'string' ? subject : undefined,
    type,
    text: schema,
    references: list,
  };
}

const encoded = (subject: string): string => encodeURIComponent(subject.toWellFormed());

/** Returns a prefix such as `:.eu:`. It is empty if the subject names no context. `:.:` names the default one. */
const contextOf = (subject = ''): string => /^:\.[^:]*:/.exec(subject)?.[0] ?? '';

/** Without a version, or with -1, fetches the latest one. */
export async function fetchVersion(
  http: RegistryHttp,
  subject: string,
  version = -1,
): Promise<SchemaResponse> {
  const path = `subjects/${encoded(subject)}/versions`;
  const found = await (version === -1
    ? fetchSchema(http, `${path}/latest`, `subject ${subject}`)
    : // Records still use a version after a soft delete.
      fetchSchema(http, `${path}/${version}?deleted=true`, `version ${version} of subject ${subject}`));
  return { ...found, subject: found.subject ?? subject };
}

/** Returns an empty list after a failure, because another registry may lack the operation, or may refuse it to a consumer. */
async function fetchList(http: RegistryHttp, path: string, what: string): Promise<readonly unknown[]> {
  try {
    const json = await http.get(path, what);
    return Array.isArray(json) ? json : [];
  } catch (error) {
    if (error instanceof SchemaError) return [];
    throw error;
  }
}

const isIdInContext = (json: unknown): json is { readonly context: string; readonly id: number } =>
  isJsonObject(json) && typeof json['context'] === 'string' && Number.isInteger(json['id']);

/**
 * Returns the prefix of the context in which the references of a GUID count. Several contexts can have the GUID, each with its own
 * referenced schemas. As for an id, a context in which `subject` has the schema is preferred, and then the default context.
 */
async function contextOfGuid(http: RegistryHttp, guid: string, subject: string): Promise<string> {
  const what = `schema ${guid}`;
  const places = (await fetchList(http, `schemas/guids/${guid}/ids`, what))
    .filter(isIdInContext)
    .map(({ context, id }) => ({ prefix: context === '.' ? '' : `:${context}:`, id }))
    .sort((left, right) => (left.prefix < right.prefix ? -1 : 1));
  if (places.length > 1)
    for (const { prefix, id } of places) {
      const path = `schemas/ids/${id}/subjects?deleted=true&subject=${encoded(prefix + subject)}`;
      if ((await fetchList(http, path, what)).includes(prefix + subject)) return prefix;
    }
  return places[0]?.prefix ?? '';
}

async function fetchByGuid(http: RegistryHttp, guid: string, subject = ''): Promise<SchemaResponse> {
  const found = await fetchSchema(http, `schemas/guids/${guid}`, `schema ${guid}`);
  // With a context in its address, the registry looks for the references in that context.
  if (found.references.length === 0 || http.url.includes('/contexts/')) return found;
  return { ...found, subject: (await contextOfGuid(http, guid, subject)) + subject };
}

/** `id` is a schema id or a GUID. `subject` selects the context of an id, and of the references. */
export async function fetchById(
  http: RegistryHttp,
  id: number | string,
  subject: string | undefined,
): Promise<SchemaResponse> {
  if (typeof id === 'string') return fetchByGuid(http, id, subject);
  const what = `schema ${id}`;
  const path = `schemas/ids/${id}`;
  if (subject === undefined) return fetchSchema(http, path, what);
  try {
    return await fetchSchema(http, `${path}?subject=${encoded(subject)}`, what);
  } catch (error) {
    // Producers can name their subjects after the type of the record, so the subject of the topic need not have the id.
    if (error instanceof SchemaError && error.kind === 'unknown') return fetchSchema(http, path, what);
    throw error;
  }
}

/** Fetches the references of a schema, and compiles it. `what` names the schema in errors. */
export async function compileSchema(
  http: RegistryHttp,
  schema: SchemaResponse,
  what: string,
): Promise<RegisteredSchema> {
  const sources: SchemaSource[] = [];
  const seen = new Set<string>();
  let characters = schema.text.length;
  const addReferences = async (parent: SchemaResponse): Promise<void> => {
    for (const { name, subject, version } of parent.references) {
      // This also ends a cycle.
      if (seen.has(name)) continue;
      if (seen.add(name).size > referencesMax)
        throw new SchemaError(`${what} has more than ${referencesMax} references`);
      const qualified = contextOf(subject) === '' ? contextOf(parent.subject) + subject : subject;
      const referenced = await fetchVersion(http, qualified, version);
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
