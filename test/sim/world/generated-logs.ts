/** Logs for a generated bucket. File N has one intact batch, whose only record has the offset `startOffset + N`. */
import { describeBlock, encodeTrailer } from '../../../broker/features/bucket/rules/object-format.ts';
import { objectKey, partitionPrefix } from '../../../broker/features/bucket/rules/object-key.ts';
import { pointFileKey, pointFilesPrefix } from '../../../broker/features/bucket/rules/point-key.ts';
import type { Uuid } from '../../../common/base/brand.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import type { EpochStart } from '../../../common/base/leader-epochs.ts';
import type { SavedPartitionFile } from '../../../common/protocol/generated/record/saved-partition.ts';
import { placeBatch } from '../../../common/protocol/record-batch.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import type { ObjectSeries } from './generated-objects.ts';

export interface GeneratedLog {
  readonly clusterId: string;
  readonly topicId: Uuid;
  readonly index: number;
  readonly count: number;
  readonly startOffset: number;
  readonly leaderEpoch: number;
  /** The timestamp of the record in a file, which is also the time of its upload. */
  readonly timeOf: (file: number) => number;
}

function batchesOf({ startOffset, leaderEpoch, timeOf }: GeneratedLog): (file: number) => Uint8Array {
  let last: { timestamp: number; batch: Uint8Array } | undefined;
  return (file) => {
    const timestamp = timeOf(file);
    if (last?.timestamp !== timestamp) last = { timestamp, batch: batchOf([record('old', { timestamp })]) };
    placeBatch(last.batch, 0, startOffset + file, leaderEpoch);
    // The next call overwrites the batch.
    return last.batch;
  };
}

/** The objects of a tiered partition. */
export function objectSeries(log: GeneratedLog): ObjectSeries {
  const { count, startOffset, leaderEpoch, timeOf } = log;
  const prefix = partitionPrefix(log.clusterId, log.topicId, log.index);
  const batchAt = batchesOf(log);
  const epochs = [{ epoch: leaderEpoch, startOffset }] as EpochStart[];
  const body = (file: number): Uint8Array => {
    const batch = batchAt(file);
    const place = { baseOffset: startOffset + file, endOffset: startOffset + file + 1, leaderEpoch };
    const trailer = { blocks: [describeBlock(batch, crc32c)], epochs, aborted: [], open: [] };
    return Buffer.concat([batch, encodeTrailer(place, trailer, crc32c)]);
  };
  const dataBytes = batchAt(0).length;
  const bytes = body(0).length;
  // A checksum needs the whole body, so each is computed once.
  const checksums = new Uint32Array(count);
  const keyOf = (file: number): string =>
    objectKey(prefix, {
      baseOffset: startOffset + file,
      endOffset: startOffset + file + 1,
      dataEndOffset: startOffset + file + 1,
      leaderEpoch,
      maxTimestamp: timeOf(file),
      uploadTime: timeOf(file),
      dataBytes,
      trailerBytes: bytes - dataBytes,
      crc: (checksums[file] ||= crc32c(body(file), 0, bytes)),
    });
  return { prefix, count, body, listed: (file) => ({ key: keyOf(file), bytes }) };
}

export interface PointFileSeries extends ObjectSeries {
  /** The entry of a file in a restore point. */
  file(index: number): SavedPartitionFile;
}

/** The point files of a partition. Their keys must rise, so all offsets of one point must have the same number of digits. */
export function pointFileSeries(log: GeneratedLog, pointIdOf: (file: number) => string): PointFileSeries {
  const { clusterId, count, startOffset, leaderEpoch } = log;
  const batchAt = batchesOf(log);
  const bytes = batchAt(0).length;
  const file = (index: number): SavedPartitionFile => ({
    pointId: pointIdOf(index),
    baseOffset: startOffset + index,
    endOffset: startOffset + index + 1,
    leaderEpoch,
    bytes,
    crc: crc32c(batchAt(index), 0, bytes),
  });
  return {
    prefix: `${pointFilesPrefix(clusterId)}${log.topicId}/${log.index}/`,
    count,
    file,
    body: (index) => batchAt(index).slice(),
    listed: (index) => ({ key: pointFileKey(clusterId, log, file(index)), bytes }),
  };
}
