// The producer snapshots in the folder of a partition: `<offset>.snapshot` has the state before that offset.

import type { ProducerEntry, ProducerState } from '../../core/partition/producer-state.ts';
import { readFileIfAny, writeCheckedFile } from './atomic-file.ts';
import { decodeProducerSnapshot, encodeProducerSnapshot } from './producer-snapshot.ts';
import { segmentBaseOffset, type SegmentContext, segmentName } from '../segment/segment.ts';

export const snapshotPath = (directory: string, offset: number): string =>
  `${directory}/${segmentName(offset)}.snapshot`;

export const snapshotOffsets = (names: readonly string[]): number[] =>
  names.map((name) => segmentBaseOffset(name, '.snapshot')).filter((offset) => offset !== undefined);

export const fileNames = ({ disk, directory }: SegmentContext): readonly string[] =>
  disk.list(directory).map(({ name }) => name);

/**
 * Reads the newest valid snapshot at or below `limit` among the files `names`. The segments begin at `first`. An older snapshot is useless,
 * because the deleted batches after it may have ended a transaction. Throws DiskError.
 */
export function newestSnapshot(
  { disk, directory, crc32c }: SegmentContext,
  names: readonly string[],
  { first, limit }: { readonly first: number; readonly limit: number },
): { readonly offset: number; readonly entries: readonly ProducerEntry[] } | undefined {
  const offsets = snapshotOffsets(names).filter((offset) => first <= offset && offset <= limit);
  for (const offset of offsets.sort((a, b) => b - a)) {
    const bytes = readFileIfAny(disk, snapshotPath(directory, offset)) ?? new Uint8Array(0);
    const entries = decodeProducerSnapshot(bytes, crc32c);
    if (entries !== undefined) return { offset, entries };
  }
  return undefined;
}

/** Does not sync the file. Throws DiskError. */
export function writeSnapshot(
  { disk, directory, crc32c }: SegmentContext,
  offset: number,
  producers: ProducerState,
): void {
  writeCheckedFile(
    disk,
    snapshotPath(directory, offset),
    encodeProducerSnapshot(producers.entries(), crc32c),
  );
}

/** True if the snapshot at `offset` exists and is valid. Throws DiskError. */
export const hasSnapshot = (context: SegmentContext, offset: number): boolean =>
  newestSnapshot(context, fileNames(context), { first: offset, limit: offset }) !== undefined;

/** Removes the snapshots in `names` that `isObsolete`. Returns true if there were any. Throws DiskError. */
export function removeSnapshots(
  { disk, directory }: SegmentContext,
  names: readonly string[],
  isObsolete: (offset: number) => boolean,
): boolean {
  const obsolete = snapshotOffsets(names).filter(isObsolete);
  for (const offset of obsolete) disk.remove(snapshotPath(directory, offset));
  return obsolete.length > 0;
}
