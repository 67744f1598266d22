/** Reads the files, folders and standard input of a conversion as text. Each file is read once, also if several paths lead to it. */
import { readdirSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { getSystemErrorMap } from 'node:util';

import { decodeText } from '../../common/base/text/text-decoding.ts';
import { readTextFile } from '../../common/os/text-file.ts';
import { CommandError, oneLine, UsageError } from '../terminal/failure.ts';

export interface InputFile {
  readonly name: string;
  readonly text: string;
}

const isManifest = (name: string): boolean => /\.(ya?ml|json)$/i.test(name);

/** `seen` has the real paths so far. It also ends a cycle of symbolic links. */
function filesAt(path: string, seen: Set<string>): string[] {
  const isFolder = statSync(path).isDirectory();
  // The pipe of a shell's `<(command)` has no real path.
  const real = isFolder || statSync(path).isFile() ? realpathSync(path) : path;
  if (seen.has(real)) return [];
  seen.add(real);
  if (!isFolder) return [path];
  return readdirSync(path)
    .filter((name) => !name.startsWith('.') && name !== 'node_modules')
    .sort()
    .map((name) => join(path, name))
    .filter((child) => isManifest(child) || statSync(child, { throwIfNoEntry: false })?.isDirectory())
    .flatMap((child) => filesAt(child, seen));
}

function readPath(path: string, seen: Set<string>): InputFile[] {
  try {
    return filesAt(path, seen).map((name) => ({ name, text: readTextFile(name) }));
  } catch (error) {
    const { errno, path: failedPath = path } = error as NodeJS.ErrnoException;
    const reason = errno === undefined ? undefined : getSystemErrorMap().get(errno)?.[1];
    if (reason === undefined) throw error;
    throw new CommandError(oneLine(`cannot read ${failedPath}: ${reason}`));
  }
}

export async function readInputs(paths: readonly string[]): Promise<InputFile[]> {
  if (paths.length === 0 && process.stdin.isTTY)
    throw new UsageError('name files or folders, or pipe resources into the command');
  const seen = new Set<string>();
  const inputs: InputFile[] = [];
  for (const path of new Set(paths.length === 0 ? ['-'] : paths)) {
    if (path === '-') inputs.push({ name: 'stdin', text: decodeText(await buffer(process.stdin)) });
    else inputs.push(...readPath(path, seen));
  }
  return inputs;
}
