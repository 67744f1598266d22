/**
 * Writes the records that a cut removes into a folder: one file for each topic, with the JSON lines that `caudal produce --format json --keep-partition`
 * reads.
 *
 * A file gets its name only when it is complete and on the disk. An earlier export may be the last copy of its records, so no file is ever
 * replaced by another content.
 */
import { createHash } from 'node:crypto';
import { constants, createReadStream } from 'node:fs';
import { access, mkdir, open, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type RecordRemoval,
  type RemovalReader,
  removedRecords,
} from '../../../client/admin/cuts/removed-records.ts';
import { jsonFormat } from '../../consume/record-format.ts';
import { CommandError } from '../../terminal/failure.ts';

const writeChars = 1 << 20;

const codeOf = (error: unknown): unknown => (error as NodeJS.ErrnoException | undefined)?.code;

function asCommandError(error: unknown): never {
  if (!(error instanceof Error) || !('syscall' in error)) throw error;
  throw new CommandError(`nothing was removed, because the export has failed: ${error.message}`);
}

/** Fails before any topic refuses writes, if the folder cannot be used. */
export async function prepareExport(folder: string): Promise<void> {
  await mkdir(folder, { recursive: true }).catch(asCommandError);
  await access(folder, constants.W_OK).catch(asCommandError);
}

/** Returns undefined if the file does not exist. */
async function digestOf(path: string): Promise<string | undefined> {
  const hash = createHash('sha256');
  try {
    for await (const chunk of createReadStream(path)) hash.update(chunk as Buffer);
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return undefined;
    throw error;
  }
  return hash.digest('hex');
}

async function writeRecords(
  reader: RemovalReader,
  removals: readonly RecordRemoval[],
  path: string,
): Promise<void> {
  const file = await open(path, 'w', 0o600);
  try {
    let text = '';
    for (const removal of removals) {
      const { topic, partition } = removal;
      for await (const record of removedRecords(reader, removal)) {
        text += jsonFormat({ topic, partition, record }).join('');
        if (text.length < writeChars) continue;
        await file.appendFile(text);
        text = '';
      }
    }
    await file.appendFile(text);
    await file.sync();
  } finally {
    await file.close();
  }
}

async function exportTopic(
  reader: RemovalReader,
  removals: readonly RecordRemoval[],
  folder: string,
): Promise<string> {
  const { topic } = removals[0]!;
  const path = join(folder, `${topic}.jsonl`);
  // A file name has at most 255 bytes, and the name of a topic may have 249.
  const partial = join(folder, `${topic}.part`);
  try {
    await writeRecords(reader, removals, partial);
    const earlier = await digestOf(path);
    if (earlier !== undefined && earlier !== (await digestOf(partial)))
      throw new CommandError(
        `nothing was removed, because ${path} exists with other records; give --export another folder`,
      );
    await rename(partial, path);
  } finally {
    await rm(partial, { force: true });
  }
  return path;
}

async function syncFolder(folder: string): Promise<void> {
  // Windows cannot sync a folder.
  if (process.platform === 'win32') return;
  const handle = await open(folder, 'r');
  await handle.sync().finally(() => handle.close());
}

/** Returns the paths of the files. A topic that loses no record gets none. */
export async function exportRemovals(
  reader: RemovalReader,
  removals: readonly RecordRemoval[],
  folder: string,
): Promise<string[]> {
  const losing = removals.filter(({ recordCount }) => recordCount > 0);
  const files: string[] = [];
  for (const ofTopic of Map.groupBy(losing, ({ topic }) => topic).values())
    files.push(await exportTopic(reader, ofTopic, folder).catch(asCommandError));
  await syncFolder(folder).catch(asCommandError);
  return files;
}
