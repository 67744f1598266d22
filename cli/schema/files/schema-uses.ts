/**
 * Finds the names that the text of a schema defines and uses, so that the files which it needs can be found. Nothing is validated
 * here: a text that cannot be read uses nothing, and the check of the schema reports why.
 */
import { isJsonObject, type JsonObject } from '../../../common/schemas/exact-json.ts';
import { depthMax } from '../../../common/schemas/limits.ts';

/** Java's parser of Avro allows the comments of JavaScript, and licence headers use them. */
const withoutComments = (text: string): string =>
  text.replaceAll(
    /("[^"\\\n]*(?:\\.[^"\\\n]*)*"|'[^'\\\n]*(?:\\.[^'\\\n]*)*')|\/\/.*|\/\*[^]*?(?:\*\/|$)/g,
    '$1',
  );

/** Returns undefined for a text that is not JSON. */
export function jsonOf(text: string): unknown {
  try {
    return JSON.parse(withoutComments(text));
  } catch {
    return undefined;
  }
}

export interface AvroNames {
  /** The full name of the outermost type, if it has one. */
  readonly main: string | undefined;
  readonly defined: ReadonlySet<string>;
  /** The types that the text does not define, in the order of their first use. Each has the full names that it may mean. */
  readonly used: readonly (readonly string[])[];
}

const primitives = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'];
export const namedAvroKinds: readonly unknown[] = ['record', 'error', 'enum', 'fixed'];

const fullName = (name: string, namespace: string): string =>
  name.includes('.') || namespace === '' ? name.replace(/^\./, '') : `${namespace}.${name}`;

function definedName({ type, name, namespace }: JsonObject, outer: string): string | undefined {
  if (!namedAvroKinds.includes(type) || typeof name !== 'string') return undefined;
  return fullName(name, typeof namespace === 'string' ? namespace : outer);
}

export function avroNames(text: string): AvroNames {
  const defined = new Set<string>();
  const used = new Map<string, string[]>();
  const visit = (json: unknown, namespace: string, depth: number): void => {
    if (depth > 3 * depthMax) return;
    if (Array.isArray(json)) for (const item of json) visit(item, namespace, depth + 1);
    else if (typeof json === 'string' && !primitives.includes(json))
      used.set(fullName(json, namespace), [fullName(json, namespace), json]);
    else if (isJsonObject(json)) {
      const name = definedName(json, namespace);
      if (name === undefined) {
        // A record without a name is a mistake, and no use of a type with the name `record`.
        if (namedAvroKinds.includes(json['type'])) return;
        const inner = json['type'] === 'array' ? 'items' : json['type'] === 'map' ? 'values' : 'type';
        return visit(json[inner], namespace, depth + 1);
      }
      defined.add(name);
      const fields: unknown[] = Array.isArray(json['fields']) ? json['fields'] : [];
      const types = fields.filter(isJsonObject).map((field) => field['type']);
      visit(types, name.slice(0, Math.max(0, name.lastIndexOf('.'))), depth + 1);
    }
  };
  const json = jsonOf(text);
  visit(json, '', 0);
  return {
    main: isJsonObject(json) ? definedName(json, '') : undefined,
    defined,
    used: [...used.values()].filter((names) => !names.some((name) => defined.has(name))),
  };
}

export interface ProtobufNames {
  /** Empty without a package. */
  readonly packageName: string;
  readonly imports: readonly string[];
}

export function protobufNames(text: string): ProtobufNames {
  const imports = new Set<string>();
  let packageName = '';
  // The last two alternatives skip other strings, whose content may look like a statement.
  const statements =
    /\bimport\s*(?:(?:public|weak)\s*)?["']([^"'\n]*)["']|\bpackage\s+([\w.]+)\s*;|"[^"\\\n]*(?:\\.[^"\\\n]*)*"|'[^'\\\n]*(?:\\.[^'\\\n]*)*'/g;
  for (const [, path, name] of withoutComments(text).matchAll(statements)) {
    if (path !== undefined) imports.add(path);
    packageName ||= name ?? '';
  }
  return { packageName, imports: [...imports] };
}

export interface JsonSchemaNames {
  readonly id: string | undefined;
  /** The other documents, each as its `$ref` without the fragment, and as an absolute URI if the schema has one as its `$id`. */
  readonly used: readonly { readonly name: string; readonly uri: string | undefined }[];
}

/** The values of these keywords are data, in which `$ref` means nothing. */
const dataKeywords = ['const', 'default', 'enum', 'examples'];
/** The keys below these keywords are names of users, which may equal a keyword. */
const namingKeywords = [
  'properties',
  'patternProperties',
  'definitions',
  '$defs',
  'dependencies',
  'dependentSchemas',
];

const withoutFragment = (uri: string): string => uri.split('#', 1)[0]!;

function idOf(schema: unknown): string | undefined {
  const id = isJsonObject(schema) ? (schema['$id'] ?? schema['id']) : undefined;
  return typeof id === 'string' ? withoutFragment(id) || undefined : undefined;
}

export function jsonSchemaNames(text: string): JsonSchemaNames {
  const ids = new Set<string | undefined>();
  const used = new Map<string, string | undefined>();
  const visit = (json: unknown, outer: string | undefined, depth: number): void => {
    if (depth > depthMax) return;
    if (Array.isArray(json)) for (const item of json) visit(item, outer, depth + 1);
    if (!isJsonObject(json)) return;
    const id = idOf(json);
    const base = id === undefined ? outer : URL.parse(id, outer)?.href;
    if (id !== undefined) ids.add(base ?? id);
    const name = typeof json['$ref'] === 'string' ? withoutFragment(json['$ref']) : '';
    if (name !== '') used.set(name, URL.parse(name, base)?.href);
    for (const [keyword, value] of Object.entries(json)) {
      if (dataKeywords.includes(keyword)) continue;
      visit(
        namingKeywords.includes(keyword) && isJsonObject(value) ? Object.values(value) : value,
        base,
        depth + 1,
      );
    }
  };
  const json = jsonOf(text);
  visit(json, undefined, 0);
  const others = [...used].filter(
    ([name, uri]) => !ids.has(uri ?? name) && !/^https?:\/\/json-schema\.org\//.test(name),
  );
  return { id: idOf(json), used: others.map(([name, uri]) => ({ name, uri })) };
}
