// Reads and writes one partition of a restore point in steps. The bytes are those of the record `SavedPartition`. Its
// generated codec handles all fields but the files, which stay encoded (`file-list.ts`).

import {
  readSavedPartition,
  readSavedPartitionEpoch,
  type SavedPartition,
  savedPartition,
  writeSavedPartition,
} from '../../../../../common/protocol/generated/record/saved-partition.ts';
import { Reader } from '../../../../../common/protocol/reader.ts';
import type { Steps } from '../../../../../common/protocol/steps/steps.ts';
import { Writer } from '../../../../../common/protocol/writer.ts';
import { type FilePage, PointFileList, readFilePage } from './file-list.ts';
import type { PieceReader } from './piece-reader.ts';

export interface SavedLog extends Omit<SavedPartition, 'files'> {
  readonly files: PointFileList;
}

/** Returns an equal page that is no view of the input. */
export type KeepPage = (page: FilePage) => FilePage;

export const copyOfPage: KeepPage = (page) => ({ ...page, encoded: new Uint8Array(page.encoded) });

export const savedLog = (fields: Partial<SavedPartition> = {}): SavedLog => ({
  ...savedPartition(fields),
  files: PointFileList.of(fields.files ?? []),
});

/** The size of the fields from `topicId` to `cleanedOffset`. */
const fixedBytes = 62;

function bytesBeforeFiles(reader: Reader): Uint8Array {
  const start = reader.position;
  reader.position += fixedBytes;
  reader.list(reader.compactArrayLength(), readSavedPartitionEpoch, 0);
  return reader.bytes.subarray(start, reader.position);
}

function bytesAfterFiles(reader: Reader): Uint8Array {
  const start = reader.position;
  reader.skipTags();
  return reader.bytes.subarray(start, reader.position);
}

/** One step, for a partition with few files. */
export function encodeSaved(saved: SavedPartition): Uint8Array {
  const writer = new Writer(256);
  writeSavedPartition(writer, saved, 0);
  return writer.toBytes();
}

/** One step, for a partition with few files. Throws ProtocolError. */
export const decodeSaved = (bytes: Uint8Array): SavedPartition =>
  readSavedPartition(new Reader(bytes, 0, bytes.length, Infinity), 0);

/** Passes the pages to `writePage`, which must put them behind the bytes that `writer` has by then. */
export function writeSavedLog(writer: Writer, saved: SavedLog, writePage: (bytes: Uint8Array) => void): void {
  const withoutFiles = encodeSaved({ ...saved, files: [] });
  const before = bytesBeforeFiles(new Reader(withoutFiles, 0, withoutFiles.length, Infinity));
  writer.raw(before);
  writer.compactArrayLength(saved.files.length);
  for (const { encoded } of saved.files.pages) writePage(encoded);
  writer.raw(withoutFiles.subarray(before.length + 1));
}

/** Throws ProtocolError. */
export function* readSavedLog(input: PieceReader, keep: KeepPage = copyOfPage): Steps<SavedLog> {
  const withoutFiles = new Writer(256);
  withoutFiles.raw(yield* input.read(bytesBeforeFiles));
  withoutFiles.compactArrayLength(0);
  const pages: FilePage[] = [];
  // `compactArrayLength` would compare the count with the size of one piece.
  for (
    let left = yield* input.read((reader) => reader.uvarint() - 1);
    left > 0;
    left -= pages.at(-1)!.count
  ) {
    pages.push(
      keep(yield* input.read((reader) => readFilePage(reader, left, pages.at(-1)?.endOffset ?? -1))),
    );
    yield;
  }
  withoutFiles.raw(yield* input.read(bytesAfterFiles));
  return { ...decodeSaved(withoutFiles.toBytes()), files: new PointFileList(pages) };
}
