// Reads the metadata log at start-up and checks it: the newest snapshot, and the segments after it. Nothing is changed here, so a log
// that the start rejects stays as it is.

import { leaderEpoch, offset, type Offset } from '../../../common/base/brand.ts';
import { LeaderEpochs } from '../../../common/base/leader-epochs.ts';
import { LogPosition } from '../../core/raft/log-position.ts';
import { batchBaseOffset, batchLastOffset, batchLeaderEpoch } from '../../../common/protocol/record-batch.ts';
import type { DurableMark } from './durable-offset.ts';
import { MetadataLogError } from './metadata-log-error.ts';
import { scanSegment, segmentBase, segmentName, type SegmentScan } from './metadata-segment.ts';
import {
  partSuffix,
  readSnapshotStart,
  snapshotIdOf,
  snapshotName,
  type SnapshotId,
  type SnapshotTools,
} from './metadata-snapshot.ts';

export interface StoredSegment extends SegmentScan {
  readonly base: Offset;
  readonly bytes: Uint8Array;
}

export interface StoredSnapshot extends SnapshotId {
  /** The first batch of the file, which has the voters. */
  readonly start: Uint8Array;
}

export interface StoredRaftLog {
  readonly snapshot: StoredSnapshot | undefined;
  /** The segments with batches after the snapshot, in order. New batches go to the last one. Empty in a new folder. */
  readonly segments: readonly StoredSegment[];
  readonly endOffset: Offset;
  /** Names of the files that a crash has left behind, and of those that the snapshot replaces. */
  readonly obsolete: readonly string[];
}

/** Returns the offsets and epochs of the log. */
export function positionOf({ snapshot, segments, endOffset }: StoredRaftLog): LogPosition {
  const startOffset = snapshot?.endOffset ?? offset(0);
  const epochs = new LeaderEpochs();
  for (const { bytes, batches } of segments)
    for (const at of batches) {
      const base = offset(Math.max(batchBaseOffset(bytes, at), startOffset));
      if (batchLastOffset(bytes, at) >= startOffset)
        epochs.assign(leaderEpoch(batchLeaderEpoch(bytes, at)), base);
    }
  return new LogPosition({ startOffset, startEpoch: snapshot?.epoch ?? leaderEpoch(0), endOffset, epochs });
}

/** Throws MetadataLogError when the log is damaged, and DiskError. */
export function readRaftLog(tools: SnapshotTools, durable: DurableMark): StoredRaftLog {
  const { snapshots, bases, parts } = listFolder(tools);
  const snapshot = snapshots.at(-1);
  const start = snapshot?.endOffset ?? offset(0);
  // A segment is needed if it has batches after the snapshot. It ends at the base offset of the next segment.
  const needed = bases.filter((_, index) => (bases[index + 1] ?? Infinity) > start);
  if (needed[0] !== undefined && needed[0] > start)
    throw corrupt(`metadata log in ${tools.folder} has no records between ${start} and ${needed[0]}`);
  if (needed.length === 0 && start < durable.offset)
    throw corrupt(`metadata log in ${tools.folder} ends at ${start}, but ${durable.offset} was durable`);
  const read = needed.map((base, index) =>
    readSegment(tools, { base, following: needed[index + 1], start, durable }),
  );
  // A power cut interrupted the replacement of the log by this snapshot.
  const isReplaced = durable.isTailOpen && (read.at(-1)?.endOffset ?? start) <= start;
  const segments = isReplaced ? [] : read;
  return {
    snapshot: snapshot === undefined ? undefined : { ...snapshot, start: readSnapshotStart(tools, snapshot) },
    segments,
    endOffset: segments.at(-1)?.endOffset ?? start,
    obsolete: [
      ...parts,
      ...bases.filter((base) => isReplaced || !needed.includes(base)).map(segmentName),
      ...snapshots.slice(0, -1).map(snapshotName),
    ],
  };
}

function readSegment(
  tools: SnapshotTools,
  at: {
    readonly base: Offset;
    readonly following: Offset | undefined;
    readonly start: Offset;
    readonly durable: DurableMark;
  },
): StoredSegment {
  const { base, following, start } = at;
  const path = `${tools.folder}/${segmentName(base)}`;
  const bytes = tools.disk.readFile(path);
  const durable = following === undefined ? at.durable : { offset: following, isTailOpen: false };
  const place = { path, base, last: following === undefined, durable };
  const scan = scanSegment(bytes, place, tools.crc32c);
  const end = scan.endOffset;
  if (following !== undefined && end !== following)
    throw corrupt(`metadata log is damaged: ${path} ends at ${end}, the next segment starts at ${following}`);
  if (following === undefined && end < start && !at.durable.isTailOpen)
    throw corrupt(`metadata log is damaged: ${path} ends at ${end}, below the snapshot of ${start}`);
  return { base, bytes, ...scan };
}

const corrupt = (message: string): MetadataLogError => new MetadataLogError('corrupt', message);

function listFolder({ disk, folder }: SnapshotTools): {
  readonly snapshots: readonly SnapshotId[];
  readonly bases: readonly Offset[];
  readonly parts: readonly string[];
} {
  const names = disk.list(folder).map(({ name }) => name);
  const snapshots = names.map(snapshotIdOf).filter((id) => id !== undefined);
  const bases = names.map(segmentBase).filter((base) => base !== undefined);
  return {
    snapshots: snapshots.sort((a, b) => a.endOffset - b.endOffset),
    bases: bases.sort((a, b) => a - b),
    parts: names.filter((name) => name.endsWith(partSuffix)),
  };
}
