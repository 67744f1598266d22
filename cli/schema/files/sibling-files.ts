/**
 * Finds the file that has an Avro type, a Protobuf import or the target of a `$ref`. It only reads local files, and never an address.
 * Each method throws FileError if there is no such file, or more than one.
 */
import { dirname, join, resolve, sep } from 'node:path';

import { readTextFile } from '../../../common/os/text-file.ts';
import type { SchemaType } from '../../../common/port/schema-checks.ts';
import { filesBelow, filesIn, isFile, kindOf } from './file-kinds.ts';
import { FileError } from './local-schema.ts';
import { type AvroNames, avroNames, jsonOf, jsonSchemaNames } from './schema-uses.ts';
import { memoized } from '../memoized.ts';

const otherWays = 'add its folder with --include, or name its subject with --reference';

/** Returns the folder against which a file of this package is imported, if the file lies in the folders of its package. */
export function packageRoot(file: string, packageName: string): string | undefined {
  const parts = packageName.split('.');
  if (packageName === '' || !resolve(dirname(file)).endsWith(sep + parts.join(sep))) return undefined;
  return join(dirname(file), ...parts.map(() => '..'));
}

export class SiblingFiles {
  readonly #folders: readonly string[];
  readonly #skipped: readonly string[];
  readonly #texts = new Map<string, string>();
  readonly #avroNames = new Map<string, AvroNames>();
  readonly #candidates = new Map<string, string[]>();

  /** `folders` are searched with their subfolders, except those whose real paths are in `skipped`. */
  constructor(folders: readonly string[], skipped: readonly string[]) {
    this.#folders = folders;
    this.#skipped = skipped;
  }

  textOf(file: string): string {
    return memoized(this.#texts, resolve(file), () => readTextFile(file));
  }

  /** `names` are the full names that a type in `user` may mean. Returns the file, and the name by which to refer to it. */
  avroType(user: string, names: readonly string[]): { readonly name: string; readonly file: string } {
    const candidates = this.#near(user, 'AVRO');
    for (const name of names) {
      // A type that has its own file is often also repeated inside other files.
      const own = candidates.filter((file) => this.#avroNamesOf(file).main === name);
      const files =
        own.length > 0 ? own : candidates.filter((file) => this.#avroNamesOf(file).defined.has(name));
      const file = onlyOne(user, files, `the type ${name}`);
      if (file !== undefined) return { name: this.#avroNamesOf(file).main ?? name, file };
    }
    const broken = candidates.filter((file) => jsonOf(this.textOf(file)) === undefined);
    const hint =
      broken.length > 0 ? `it may be in ${broken.join(' or ')}, which is not valid JSON` : otherWays;
    throw new FileError(`no file defines the type ${names[0]}; ${hint}`);
  }

  /** As with protoc, the first of the `roots` that has the path wins. */
  protobufImport(path: string, roots: readonly string[]): string {
    const file = roots.map((root) => join(root, path)).find(isFile);
    if (file !== undefined) return file;
    throw new FileError(`the import ${path} is not in ${[...new Set(roots)].join(' or ')}; ${otherWays}`);
  }

  /** A relative `name` is a path. Otherwise, a file must have `uri` as its `$id`. */
  jsonDocument(
    user: string,
    { name, uri }: { readonly name: string; readonly uri: string | undefined },
  ): string {
    if (!URL.canParse(name)) {
      const paths = [name, name.replaceAll('%20', ' ')];
      const folders = [dirname(user), ...this.#folders];
      const file = folders.flatMap((folder) => paths.map((path) => join(folder, path))).find(isFile);
      if (file !== undefined) return file;
    }
    const files = this.#near(user, 'JSON').filter(
      (file) => jsonSchemaNames(this.textOf(file)).id === (uri ?? name),
    );
    const file = onlyOne(user, files, `the $id ${uri ?? name}`);
    if (file !== undefined) return file;
    throw new FileError(`no file has the path or the $id ${name}; ${otherWays}`);
  }

  #avroNamesOf(file: string): AvroNames {
    return memoized(this.#avroNames, file, () => avroNames(this.textOf(file)));
  }

  /** Returns the other files of a type that `user` may use. */
  #near(user: string, type: SchemaType): string[] {
    const all = memoized(this.#candidates, `${type} ${dirname(user)}`, () => {
      const files = [
        ...filesIn(dirname(user)),
        ...this.#folders.flatMap((folder) => filesBelow(folder, new Set(this.#skipped))),
      ];
      const distinct = new Map(files.map((file) => [resolve(file), file]));
      return [...distinct.values()].filter((file) => kindOf(file, this.textOf(file)) === type);
    });
    return all.filter((file) => resolve(file) !== resolve(user));
  }
}

/** A file beside `user` wins over those in other folders. */
function onlyOne(user: string, files: readonly string[], what: string): string | undefined {
  const beside = files.filter((file) => resolve(dirname(file)) === resolve(dirname(user)));
  const best = beside.length > 0 ? beside : files;
  if (best.length > 1) throw new FileError(`${what} is in several files: ${best.join(', ')}; keep it in one`);
  return best[0];
}
