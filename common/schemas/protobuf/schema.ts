/**
 * Loads a Protobuf schema with its imports. An import is a reference of the registry or a built-in file; no file is ever read.
 * protobufjs builds code from a schema. So each name must be an identifier, and defaults are removed, before any type is resolved.
 */
import protobuf, { type Namespace, type ReflectionObject, type Root, type Type } from 'protobufjs';
import descriptor from 'protobufjs/ext/descriptor.js';

import type { SchemaSource } from '../../port/schema-checks.ts';
import { SchemaError } from '../codec.ts';
import { checkNameLength } from '../limits.ts';
import { builtInFile } from './built-in.ts';

const identifier = /^[A-Za-z_]\w*$/;

function checkName(name: string): void {
  if (!identifier.test(name) || name === '__proto__')
    throw new SchemaError(`the name ${JSON.stringify(name)} is not allowed`);
}

function makeSafe(object: ReflectionObject): void {
  if (!(object instanceof protobuf.Root)) checkName(object.name);
  checkNameLength(object.fullName);
  if (object instanceof protobuf.Enum) for (const name of Object.keys(object.values)) checkName(name);
  if (object instanceof protobuf.Field) {
    for (const part of object.type.replace(/^\./, '').split('.')) checkName(part);
    delete object.options?.['default'];
  }
  if (object instanceof protobuf.Type)
    for (const part of [...object.fieldsArray, ...object.oneofsArray]) makeSafe(part);
  if (object instanceof protobuf.Namespace) for (const nested of object.nestedArray) makeSafe(nested);
}

interface ProtoFile {
  readonly packageName: string;
  readonly imports: readonly string[];
  readonly hasPublicImport: boolean;
  /** Has only the content of this file. */
  readonly content: Namespace;
}

interface MessageDescriptor {
  readonly name: string;
  readonly nestedType: MessageDescriptor[];
  readonly options?: { mapEntry?: boolean };
}

/** protobufjs would drop the entry types of maps, but the message indexes count them. So they are kept, as in text. */
function messageOf(message: MessageDescriptor, edition: string): Type {
  const entries: (readonly string[])[] = [];
  const unmark = ({ nestedType }: MessageDescriptor, path: readonly string[]): void => {
    for (const nested of nestedType) {
      if (nested.options?.mapEntry === true) {
        delete nested.options.mapEntry;
        entries.push([...path, nested.name]);
      }
      unmark(nested, [...path, nested.name]);
    }
  };
  unmark(message, []);
  const type = protobuf.Type.fromDescriptor(message, edition);
  for (const path of entries)
    path.reduce((outer, name) => outer.get(name) as Type, type).setOption('map_entry', true);
  return type;
}

/** A registry prints the map of a descriptor as a list of an entry type. This makes it a map again. */
function restoreMaps(type: Type): void {
  const order = Object.keys(type.fields);
  for (const field of type.fieldsArray.filter(({ repeated }) => repeated)) {
    const entry = type.get(field.type.split('.').at(-1)!);
    if (!(entry instanceof protobuf.Type) || entry.getOption('map_entry') !== true) continue;
    const { 1: key, 2: value } = entry.fieldsById;
    if (key === undefined || value === undefined)
      throw new SchemaError(`${entry.name} needs a key and a value`);
    type.remove(field).add(new protobuf.MapField(field.name, field.id, key.type, value.type, field.options));
  }
  if (order.join() !== Object.keys(type.fields).join())
    type.fields = Object.fromEntries(order.map((name) => [name, type.fields[name]!]));
  for (const nested of type.nestedArray) if (nested instanceof protobuf.Type) restoreMaps(nested);
}

interface FileDescriptor {
  readonly package: string;
  readonly dependency: string[];
  readonly publicDependency: number[];
  readonly syntax: string;
  readonly messageType: MessageDescriptor[];
  readonly enumType: object[];
}

/** Confluent's clients register a FileDescriptorProto in base64. Its registry converts that to text, but not every registry does. */
function fileOfDescriptor(base64: string): ProtoFile {
  const file = descriptor.FileDescriptorProto.decode(
    Buffer.from(base64, 'base64'),
  ) as unknown as FileDescriptor;
  const content = new protobuf.Root();
  const edition = file.syntax === 'editions' ? '2023' : file.syntax || 'proto2';
  for (const message of file.messageType) content.add(messageOf(message, edition));
  for (const values of file.enumType) content.add(protobuf.Enum.fromDescriptor(values, edition));
  const hasPublicImport = file.publicDependency.length > 0;
  return { packageName: file.package, imports: file.dependency, hasPublicImport, content };
}

function fileOf(text: string): ProtoFile {
  if (/^[\w+/]+=*$/.test(text)) return fileOfDescriptor(text);
  const {
    root,
    package: packageName = '',
    imports = [],
    weakImports = [],
  } = protobuf.parse(text, { keepCase: true });
  const content = packageName === '' ? root : root.define(packageName);
  // The parser does not tell which imports are public.
  const hasPublicImport = /\bimport\s+public\b/.test(text);
  return { packageName, imports: [...imports, ...weakImports], hasPublicImport, content };
}

/** Adds the built-in types that the root lacks, and returns all types of the file. Some files repeat the types that they import. */
function addMissing(root: Root, json: protobuf.INamespace): readonly ReflectionObject[] {
  const namespace = root.define('google.protobuf');
  const types = (json.nested!['google'] as protobuf.INamespace).nested?.['protobuf'] as protobuf.INamespace;
  const missing = Object.entries(types.nested ?? {}).filter(([name]) => namespace.get(name) === null);
  namespace.addJSON(Object.fromEntries(missing));
  return Object.keys(types.nested ?? {}).map((name) => namespace.get(name)!);
}

/**
 * Returns the top-level messages of the schema, in their order. As in Confluent's registry, a file that has only one public import
 * stands for the imported file.
 */
export function loadProtobuf(text: string, references: readonly SchemaSource[]): readonly Type[] {
  const root = new protobuf.Root();
  const loaded = new Set<string>();
  const add = (source: string): readonly ReflectionObject[] => {
    const { packageName, imports, hasPublicImport, content } = fileOf(source);
    checkNameLength(packageName);
    let imported: readonly ReflectionObject[] = [];
    for (const path of imports) {
      if (loaded.has(path)) continue;
      loaded.add(path);
      // An import that is not found matters only if a field has one of its types.
      const file = builtInFile(path) ?? references.find(({ name }) => name === path)?.text;
      if (typeof file === 'string') imported = add(file);
      else if (file !== undefined) imported = addMissing(root, file);
    }
    const namespace = packageName === '' ? root : root.define(packageName);
    // Services and custom options are not part of a record, and may need files that are not there.
    const objects = content.nestedArray.filter(
      (object) =>
        !(object instanceof protobuf.Service) &&
        !(object instanceof protobuf.Field && /^\.?google\.protobuf\./.test(object.extend ?? '')),
    );
    for (const object of objects) {
      if (object instanceof protobuf.Type) restoreMaps(object);
      makeSafe(object);
      namespace.add(object);
    }
    for (const part of packageName === '' ? [] : packageName.split('.')) checkName(part);
    return objects.length === 0 && imports.length === 1 && hasPublicImport ? imported : objects;
  };
  const messages = add(text).filter((object) => object instanceof protobuf.Type);
  root.resolveAll();
  return messages;
}
