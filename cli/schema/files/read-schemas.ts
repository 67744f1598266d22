/**
 * Reads the schemas of files, folders and standard input, together with the files that they use.
 *
 * Invariants:
 * - A file is read once, also if several paths or references lead to it.
 * - A mistake in a file becomes a failure of that file and of those that use it. The other files are still read.
 */
import { realpathSync } from 'node:fs';
import { basename, dirname, extname, relative, resolve, sep } from 'node:path';
import { buffer } from 'node:stream/consumers';

import { decodeText } from '../../../common/base/text/text-decoding.ts';
import type { SchemaType } from '../../../common/port/schema-checks.ts';
import { isBuiltInImport } from '../../../common/schemas/protobuf/built-in.ts';
import { CommandError, UsageError } from '../../terminal/failure.ts';
import { memoized } from '../memoized.ts';
import { filesBelow, isFile, isFolder, kindOf, kindOfNamed, unknownKindMessage } from './file-kinds.ts';
import {
  FileError,
  type FileFailure,
  type LocalSchema,
  type LocalSchemas,
  type SubjectReference,
} from './local-schema.ts';
import { avroNames, jsonSchemaNames, protobufNames } from './schema-uses.ts';
import { packageRoot, SiblingFiles } from './sibling-files.ts';

export interface FileOptions {
  /** For the only named file. */
  readonly subject?: string | undefined;
  /** For the named files. */
  readonly type?: SchemaType | undefined;
  readonly include?: readonly string[] | undefined;
  /** These win over files. */
  readonly reference?: readonly SubjectReference[] | undefined;
}

interface SchemaFile {
  readonly file: string;
  readonly type: SchemaType;
  readonly text: string;
  /** Undefined for the default subject. */
  readonly subject?: string | undefined;
  /** The path by which another Protobuf file imports this one, and the folders in which that was searched. */
  readonly imported?: { readonly path: string; readonly roots: readonly string[] };
}

const standardInput = '-';

export const isInside = (path: string, folder: string): boolean =>
  relative(folder, path).split(sep)[0] !== '..';

/** A registry has one table of names for a schema and everything that it uses. `files` is that table so far. */
function checkReferenceNames({ references }: LocalSchema, files: Map<string, LocalSchema>): void {
  for (const reference of references) {
    if (!('schema' in reference)) continue;
    const { name, schema } = reference;
    const other = files.get(name);
    if (other === schema) continue;
    if (other !== undefined)
      throw new FileError(`the name ${name} means both ${other.file} and ${schema.file}; rename one`);
    checkReferenceNames(schema, files.set(name, schema));
  }
}

class SchemaReader {
  readonly schemas: LocalSchema[] = [];
  readonly failures: FileFailure[] = [];
  readonly siblings: SiblingFiles;
  readonly #options: FileOptions;
  readonly #folders: readonly string[];
  /** By absolute path. A file that has failed has the value undefined. */
  readonly #finished = new Map<string, LocalSchema | undefined>();
  /** The files that wait for the files which they use. */
  readonly #open: string[] = [];

  constructor(options: FileOptions, folders: readonly string[], skipped: readonly string[]) {
    this.#options = options;
    this.#folders = folders;
    this.siblings = new SiblingFiles([...(options.include ?? []), ...folders], skipped);
  }

  /** Returns undefined after a failure. */
  add(source: SchemaFile): LocalSchema | undefined {
    const { file, type, text } = source;
    const key = resolve(file);
    if (this.#finished.has(key)) return this.#finished.get(key);
    let schema: LocalSchema | undefined;
    this.#open.push(key);
    try {
      if (text.trim() === '') throw new FileError('the file is empty');
      const subject = source.subject ?? this.#defaultSubject(source);
      schema = { file, subject, type, text, references: this.#referencesOf(source) };
      checkReferenceNames(schema, new Map());
      // Projects often have copies of the files that every registry has built in.
      if (type !== 'PROTOBUF' || !isBuiltInImport(subject)) this.schemas.push(schema);
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      schema = undefined;
      this.failures.push({ file, message: error.message });
    }
    this.#open.pop();
    this.#finished.set(key, schema);
    return schema;
  }

  /** These are the subjects under which Confluent's serializers register a schema, or look for it. */
  #defaultSubject(source: SchemaFile): string {
    const { file, type, text, imported } = source;
    const stem = basename(file, extname(file));
    if (/.-(key|value)$/.test(stem)) return stem;
    const typeName = type === 'AVRO' ? avroNames(text).main : undefined;
    if (typeName !== undefined) return typeName;
    if (file === standardInput) throw new UsageError('a schema from standard input needs --subject');
    if (type !== 'PROTOBUF') return type === 'AVRO' ? stem : basename(file);
    const root = this.#rootsOf(source).find((folder) => isInside(file, folder))!;
    return imported?.path ?? relative(root, file).replaceAll(sep, '/');
  }

  /** Returns the folders in which the imports of a Protobuf file are searched, in their order. */
  #rootsOf({ file, text, imported }: SchemaFile): string[] {
    const ofPackage = packageRoot(file, protobufNames(text).packageName);
    const own = [...(ofPackage === undefined ? [] : [ofPackage]), ...this.#folders, dirname(file), '.'];
    return [...new Set([...(imported?.roots ?? this.#options.include ?? []), ...own])];
  }

  #referencesOf(source: SchemaFile): LocalSchema['references'] {
    const { file, type, text } = source;
    const given = (...names: readonly string[]): SubjectReference | undefined =>
      this.#options.reference?.find(({ name }) => names.includes(name));
    if (type === 'JSON')
      return jsonSchemaNames(text).used.map(
        (use) =>
          given(use.name) ?? {
            name: use.name,
            schema: this.#used({ file: this.siblings.jsonDocument(file, use), type }),
          },
      );
    if (type === 'PROTOBUF') {
      const roots = this.#rootsOf(source);
      const paths = protobufNames(text).imports.filter((path) => !isBuiltInImport(path));
      return paths.map(
        (path) =>
          given(path) ?? {
            name: path,
            schema: this.#used({
              file: this.siblings.protobufImport(path, roots),
              type,
              imported: { path, roots },
            }),
          },
      );
    }
    const references = avroNames(text).used.map((names) => {
      const named = given(...names);
      if (named !== undefined) return named;
      const found = this.siblings.avroType(file, names);
      return { name: found.name, schema: this.#used({ file: found.file, type }) };
    });
    // One file can define several of the types.
    const byTarget = Map.groupBy(references, (reference) =>
      'schema' in reference ? reference.schema : reference,
    );
    return [...byTarget.values()].map(([first]) => first!);
  }

  #used(source: Omit<SchemaFile, 'text'>): LocalSchema {
    const { file } = source;
    if (this.#open.includes(resolve(file)))
      throw new FileError(
        `it uses ${file}, which uses it too; a registry allows no cycle, so join them in one file`,
      );
    const schema = this.add({ ...source, text: this.siblings.textOf(file) });
    if (schema === undefined) throw new FileError(`it uses ${file}, which has a mistake`);
    return schema;
  }
}

function withDistinctSubjects({ schemas, failures }: LocalSchemas): LocalSchemas {
  const bySubject = new Map<string, LocalSchema>();
  const kept = new Set<LocalSchema>();
  const all = [...failures];
  for (const schema of schemas) {
    const { file, subject, references } = schema;
    const first = memoized(bySubject, subject, () => schema);
    const lost = references.find((reference) => 'schema' in reference && !kept.has(reference.schema));
    if (first !== schema) all.push({ file, message: `it has the same subject as ${first.file}: ${subject}` });
    else if (lost !== undefined) all.push({ file, message: `it uses ${lost.name}, which has a mistake` });
    else kept.add(schema);
  }
  return { schemas: [...kept], failures: all };
}

function checkPaths(paths: readonly string[], options: FileOptions): void {
  if (options.subject !== undefined && (paths.length > 1 || isFolder(paths[0]!)))
    throw new UsageError('--subject needs exactly one file');
  for (const folder of options.include ?? [])
    if (!isFolder(folder)) throw new CommandError(`--include ${folder}: there is no such folder`);
}

/** Rejects if a path cannot be read. The search in folders leaves out the folders in `skipped`. */
export async function readSchemas(
  paths: readonly string[],
  options: FileOptions,
  skipped: readonly string[] = [],
): Promise<LocalSchemas> {
  checkPaths(paths, options);
  const realSkipped = skipped.filter(isFolder).map((folder) => realpathSync(folder));
  const reader = new SchemaReader(options, paths.filter(isFolder), realSkipped);
  const manifests = new Map<string, { name: string; text: string }>();
  for (const path of paths) {
    const isNamed = !isFolder(path);
    for (const file of isNamed ? [path] : filesBelow(path, new Set(realSkipped))) {
      const text =
        file === standardInput ? decodeText(await buffer(process.stdin)) : reader.siblings.textOf(file);
      const kind = isNamed ? (options.type ?? kindOfNamed(file, text)) : kindOf(file, text);
      if (kind === 'manifest') manifests.set(resolve(file), { name: file, text });
      else if (kind !== undefined) reader.add({ file, type: kind, text, subject: options.subject });
      else if (isNamed && !(paths.length > 1 && isFile(file) && /\.ya?ml$/i.test(file)))
        reader.failures.push({ file, message: unknownKindMessage(file) });
    }
  }
  if (manifests.size === 0) return withDistinctSubjects(reader);
  if (options.subject !== undefined)
    throw new UsageError('a Schema resource names its own subject; leave out --subject');
  const { schemasOfManifests } = await import('./schema-manifests.ts');
  const resources = schemasOfManifests([...manifests.values()]);
  return withDistinctSubjects({
    schemas: [...reader.schemas, ...resources.schemas],
    failures: [...reader.failures, ...resources.failures],
  });
}
