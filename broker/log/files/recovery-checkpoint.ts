// The file `caudal-recovery-checkpoint`. It stores the state of each log at the last checkpoint, so that a start reads only the
// tail. It complements Kafka's `recovery-point-offset-checkpoint`, which has only the offset.
//
// The file has one JSON line per partition, then a line with the CRC-32C of all lines before it. If it is damaged or missing,
// recovery scans more of the logs.

import type { TopicId } from '../../../common/base/brand.ts';
import type { Crc32c } from '../../../common/port/checksum.ts';
import type { Disk } from '../../../common/port/disk.ts';
import type { IndexMark } from '../segment/segment-indexes.ts';
import { replaceFileBy } from './atomic-file.ts';
import type { WorkBudget } from '../../../common/port/turn-budget.ts';
import { type EpochPair, EpochPairs } from '../../../common/base/leader-epochs.ts';

export const recoveryCheckpointName = 'caudal-recovery-checkpoint';

export type SnapshotPlace = readonly [offset: number, position: number];

export interface RecoveryPoint {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: TopicId;
  /** Everything below is durable. */
  readonly offset: number;
  /** Base offset of the segment that holds `offset`, and the position of `offset` in its file. */
  readonly segment: number;
  readonly position: number;
  readonly firstTimestamp: number;
  /** Equal to `offset`, or -1 when there were no producers. Release 0.3.0 scans from an older snapshot if there is none at `offset`. */
  readonly snapshot: number;
  /** The newest synced producer snapshot, and its position in `segment`. Missing in checkpoints of earlier releases. */
  readonly snapshotAt?: SnapshotPlace;
  readonly logStartOffset: number;
  /**
   * Truncations and deletions in the write-ahead log up to this group are part of the checkpoint. Later ones lower it. Missing in
   * checkpoints of earlier releases.
   */
  readonly walGroup?: number;
  /** Everything below was compacted. Missing in checkpoints of earlier releases. */
  readonly cleanedOffset?: number;
  /** See `StoredPartition.compactionEnd`. Missing in checkpoints of earlier releases. */
  readonly compactionEnd?: number;
  /** See `StoredPartition.unprovenEnd`. Missing in checkpoints of earlier releases. */
  readonly unprovenEnd?: number;
  /** Everything below was replicated. Missing in checkpoints of earlier releases. */
  readonly highWatermark?: number;
  /**
   * Leader epochs and their start offsets. They are stored here too, because `leader-epoch-checkpoint` is written without a sync.
   */
  readonly epochs: EpochPairs | readonly EpochPair[];
  /** Base offsets of the segments with aborted transactions, and the checksum of each list. Missing if there are none. */
  readonly aborted?: readonly (readonly [segment: number, checksum: number])[];
  /** The durable index entries of `segment`. Missing if there are none. */
  readonly indexed?: IndexMark | undefined;
  /** Only for a damaged log. It was truncated here, and its later records may be the removed ones. Each start rejects it until a repair. */
  readonly uncertainFrom?: number | undefined;
  /** Only for a damaged log. Older releases ignore it. */
  readonly unfinished?: UnfinishedRecovery | undefined;
}

/** The facts of the start that has found the damage (`OpenPartitionOptions`). The write-ahead log no longer has them. */
export interface UnfinishedRecovery {
  /** Missing for a log that is newer than the last checkpoint. */
  readonly point?: RecoveryPoint | undefined;
  readonly truncatedTo?: number;
  readonly syncedOffset?: number | undefined;
  readonly syncedEpochs?: readonly EpochPair[] | undefined;
  readonly logged?: { readonly from: number; readonly end: number } | undefined;
}

/** The fields of a point at `offset` for its producer snapshot. Without `place`, no batch below the point has a producer. */
export const snapshotFields = (
  offset: number,
  place: SnapshotPlace | undefined,
): Pick<RecoveryPoint, 'snapshot' | 'snapshotAt'> =>
  place === undefined ? { snapshot: -1 } : { snapshot: offset, snapshotAt: place };

/** No batch below this offset has a producer, as far as the point tells. */
export const emptyUntil = (point: RecoveryPoint | undefined): number =>
  point !== undefined && point.snapshot < 0 ? point.offset : 0;

/** The position of `offset` in the segment of the point, if the point has it. */
export function positionOf(point: RecoveryPoint, offset: number): number | undefined {
  if (offset === point.offset) return point.position;
  // A truncation lowers a point to position 0, and leaves this field.
  return point.position > 0 && offset === point.snapshotAt?.[0] ? point.snapshotAt[1] : undefined;
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();
const lineBreak = 10;

const stepBytes = 65_536;

export interface CheckpointContext {
  readonly disk: Disk;
  readonly directory: string;
  readonly crc32c: Crc32c;
  readonly budget: WorkBudget;
}

/** One version of the file. */
export interface CheckpointBase {
  readonly id: string;
  readonly bytes: number;
}

const baseOf = (bytes: number, checksum: number): CheckpointBase => ({ id: `${bytes}-${checksum}`, bytes });

/**
 * The CRC of earlier bytes followed by `bytes`, which are at least four. The port has no initial value, but a CRC is linear: an XOR into
 * the first four bytes has the same effect.
 */
function continueCrc(crc32c: Crc32c, earlier: number, bytes: Uint8Array): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  const first = view.getInt32(0, true);
  view.setInt32(0, first ^ earlier, true);
  const checksum = crc32c(bytes, 0, bytes.length);
  view.setInt32(0, first, true);
  return checksum;
}

const lineOf = ({ epochs, ...rest }: RecoveryPoint): string =>
  `${JSON.stringify(rest).slice(0, -1)},"epochs":${EpochPairs.of(epochs).json}}\n`;

/** Resolves once the file is durable. Rejects with DiskError. */
export async function replaceRecoveryCheckpoint(
  { disk, directory, crc32c, budget }: CheckpointContext,
  points: readonly RecoveryPoint[],
): Promise<CheckpointBase> {
  let position = 0;
  let checksum = 0;
  await replaceFileBy(disk, `${directory}/${recoveryCheckpointName}`, async (file) => {
    for (let index = 0; index < points.length;) {
      if (index > 0 && budget.isSpent()) await budget.nextSlice();
      let text = '';
      while (index < points.length && text.length < stepBytes) text += lineOf(points[index++]!);
      const bytes = encoder.encode(text);
      checksum = continueCrc(crc32c, checksum, bytes);
      file.writeSync([bytes], position);
      position += bytes.length;
    }
    file.writeSync([encoder.encode(`${checksum}\n`)], position);
  });
  return baseOf(position, checksum);
}

/** A missing file is empty. Rejects with DiskError. */
export async function readWhole({ disk, directory }: CheckpointContext, name: string): Promise<Uint8Array> {
  if (!disk.exists(`${directory}/${name}`)) return new Uint8Array(0);
  const file = disk.open(`${directory}/${name}`, 'read');
  try {
    const bytes = new Uint8Array(file.size());
    return bytes.subarray(0, bytes.length <= stepBytes ? file.readSync(bytes, 0) : await file.read(bytes, 0));
  } finally {
    file.close();
  }
}

/** Points by folder name, without the journal. Undefined when the file is missing or damaged. Rejects with DiskError. */
export async function readRecoveryCheckpoint(
  context: CheckpointContext,
): Promise<{ readonly points: Map<string, RecoveryPoint>; readonly base: CheckpointBase } | undefined> {
  const { crc32c, budget } = context;
  const bytes = await readWhole(context, recoveryCheckpointName);
  // The checksum covers everything up to the second-to-last line break.
  const end = bytes.lastIndexOf(lineBreak, bytes.length - 2) + 1;
  // The first step takes the remainder, because a later one must not be short.
  let checksum = crc32c(bytes, 0, end % stepBytes);
  for (let at = end % stepBytes; at < end; at += stepBytes) {
    if (budget.isSpent()) await budget.nextSlice();
    checksum = continueCrc(crc32c, checksum, bytes.subarray(at, at + stepBytes));
  }
  if (decoder.decode(bytes.subarray(end)).trim() !== String(checksum)) return undefined;
  const points = new Map<string, RecoveryPoint>();
  for (let at = 0; at < end;) {
    if (at > stepBytes && budget.isSpent()) await budget.nextSlice();
    const next = bytes.indexOf(lineBreak, at) + 1;
    const point = JSON.parse(decoder.decode(bytes.subarray(at, next))) as RecoveryPoint;
    points.set(`${point.topic}-${point.partition}`, { ...point, epochs: EpochPairs.of(point.epochs) });
    at = next;
  }
  return { points, base: baseOf(end, checksum) };
}
