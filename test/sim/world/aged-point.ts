/** Gives all partitions in the newest restore point of a bucket a long log, as release 0.3.0 would have saved it. */
import { pointId } from '../../../broker/features/bucket/rules/point-key.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { type GeneratedLog, objectSeries, type PointFileSeries, pointFileSeries } from './generated-logs.ts';
import { decodePoint, encodePoint } from './plain-point.ts';
import type { SimBucket } from './sim-bucket.ts';

export const agedStartOffset = 1_000_000;

export interface AgedPartition extends Pick<GeneratedLog, 'clusterId' | 'topicId' | 'index' | 'count'> {
  readonly timeMs: number;
}

/** Each partition has another timestamp. Otherwise all would have equal lists of files, which a broker keeps only once. */
const logOf = (partition: AgedPartition): GeneratedLog => ({
  ...partition,
  startOffset: agedStartOffset,
  leaderEpoch: 0,
  timeOf: () => partition.timeMs - partition.index,
});

const writer = pointId('', 1);

export const agedFiles = (partition: AgedPartition): PointFileSeries =>
  pointFileSeries(logOf(partition), () => writer);

/** Each partition gets `count` objects if it is tiered, and otherwise as many point files. */
export function ageNewestPoint(bucket: SimBucket, count: number): AgedPartition[] {
  const key = bucket.keys().findLast((one) => one.includes('/points/owner-'))!;
  const point = decodePoint(bucket.objects.get(key)!, crc32c)!;
  const shared = { clusterId: key.split('/')[0]!, count, timeMs: point.timeMs };
  const aged = point.partitions.map(({ topicId, index }) => ({ ...shared, topicId, index }));
  const startOffset = agedStartOffset;
  const log = { startOffset, endOffset: startOffset + count, epochs: [{ epoch: 0, startOffset }] };
  const partitions = point.partitions.map((saved, at) => {
    if (saved.isTiered) {
      bucket.generated.add(objectSeries(logOf(aged[at]!)));
      return { ...saved, ...log, filesOffset: log.endOffset, files: [] };
    }
    const series = agedFiles(aged[at]!);
    bucket.generated.add(series);
    const files = Array.from({ length: count }, (_, file) => series.file(file));
    return { ...saved, ...log, filesOffset: startOffset, files };
  });
  bucket.objects.set(key, encodePoint({ ...point, partitions }, crc32c));
  return aged;
}
