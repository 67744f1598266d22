// The file `caudal-recovery-checkpoint`. It stores the state of each log at the last checkpoint, so that a start reads only the
// tail. It complements Kafka's `recovery-point-offset-checkpoint`, which has only the offset.
//
// The file has one JSON line per partition, then a line with the CRC-32C of all lines before it. If it is damaged or missing,
// recovery scans more of the logs.

import type { TopicId } from '../../../common/base/brand.ts';
import type { Crc32c } from '../../../common/port/checksum.ts';
import type { Disk } from '../../../common/port/disk.ts';
import type { IndexMark } from '../segment/segment-indexes.ts';
import { readFileIfAny, replaceFile } from './atomic-file.ts';

export const recoveryCheckpointName = 'caudal-recovery-checkpoint';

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
  /** Offset of the producer snapshot that is complete up to `offset`; -1 when there were no producers. */
  readonly snapshot: number;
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
  /** Everything below was replicated. Missing in checkpoints of earlier releases. */
  readonly highWatermark?: number;
  /**
   * Leader epochs and their start offsets. They are stored here too, because `leader-epoch-checkpoint` is written without a sync.
   */
  readonly epochs: readonly (readonly [epoch: number, startOffset: number])[];
  /** Base offsets of the segments with aborted transactions, and the checksum of each list. Missing if there are none. */
  readonly aborted?: readonly (readonly [segment: number, checksum: number])[];
  /** The durable index entries of `segment`. Missing if there are none. */
  readonly indexed?: IndexMark | undefined;
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();
const lineBreak = 10;

export async function writeRecoveryCheckpoint(
  disk: Disk,
  path: string,
  points: readonly RecoveryPoint[],
  crc32c: Crc32c,
): Promise<void> {
  const body = points.map((point) => `${JSON.stringify(point)}\n`).join('');
  const bytes = encoder.encode(body);
  await replaceFile(disk, path, `${body}${crc32c(bytes, 0, bytes.length)}\n`);
}

/** Points by folder name; undefined when the file is missing or damaged. */
export function readRecoveryCheckpoint(
  disk: Disk,
  path: string,
  crc32c: Crc32c,
): Map<string, RecoveryPoint> | undefined {
  const bytes = readFileIfAny(disk, path);
  if (bytes === undefined) return undefined;
  // The checksum covers everything up to the second-to-last line break.
  const end = bytes.lastIndexOf(lineBreak, bytes.length - 2) + 1;
  if (decoder.decode(bytes.subarray(end)).trim() !== String(crc32c(bytes, 0, end))) return undefined;
  const points = new Map<string, RecoveryPoint>();
  for (const line of decoder.decode(bytes.subarray(0, end)).split('\n')) {
    if (line === '') continue;
    const point = JSON.parse(line) as RecoveryPoint;
    points.set(`${point.topic}-${point.partition}`, point);
  }
  return points;
}
