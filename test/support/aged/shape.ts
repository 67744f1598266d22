/**
 * The shape of an aged broker: its topics, and the offsets and times of their records.
 *
 * A stream has one segment for each day, and its active segment is half full. Its batches have 16 KiB and one record. Most of
 * them are holes in sparse files, so a scan that nobody wants fails. A table is a small compacted topic without holes.
 */

export interface AgedShape {
  readonly streams: number;
  readonly tables: number;
  /** Of each topic. */
  readonly partitions: number;
  /** Of each partition of a stream, with the active one. At least 2. */
  readonly segments: number;
  /** Batches of a sealed segment: a multiple of 4, from 512 to 65,536. */
  readonly segmentBatches: number;
  /** Real batches at the end of each readable partition. */
  readonly readableBatches: number;
}

/** 8 TB in 3,000 replicas and 30,000 segments. They take about 2 GB of a disk. */
export const fullShape: AgedShape = {
  streams: 40,
  tables: 20,
  partitions: 50,
  segments: 14,
  segmentBatches: 18_088,
  readableBatches: 10_000,
};

/** `fullShape` with a share of its topics and of its real batches. */
export const shareOfFull = (share: number): AgedShape => ({
  ...fullShape,
  streams: Math.ceil(fullShape.streams * share),
  tables: Math.ceil(fullShape.tables * share),
  readableBatches: Math.ceil(fullShape.readableBatches * share),
});

export const agedBatchBytes = 16_384;
export const dayMs = 86_400_000;
/** 300 rolling restarts. A table has all these leader epochs. */
export const epochsOfYear = 600;
/** The first partitions of the first stream have no hole from `readableFrom` on. */
export const readablePartitions = 10;
/** Retention has deleted the rest of the year. */
export const streamStart = 6_000_000;

export const streamName = (index: number): string => `stream-${index}`;
export const tableName = (index: number): string => `table-${index}`;

export const streamNames = ({ streams }: AgedShape): string[] =>
  Array.from({ length: streams }, (_, index) => streamName(index));
export const tableNames = ({ tables }: AgedShape): string[] =>
  Array.from({ length: tables }, (_, index) => tableName(index));

export const segmentBase = (shape: AgedShape, segment: number): number =>
  streamStart + segment * shape.segmentBatches;
export const streamEnd = (shape: AgedShape): number => segmentBase(shape, shape.segments - 0.5);
export const readableFrom = (shape: AgedShape): number =>
  Math.max(streamStart, streamEnd(shape) - shape.readableBatches);

export const storedBytes = (shape: AgedShape): number =>
  shape.streams * shape.partitions * (streamEnd(shape) - streamStart) * agedBatchBytes;

/** The `retention.ms` with which this many of the oldest segments have expired. No other expires within 12 hours. */
export const retentionMsFor = ({ segments }: AgedShape, expired: number): number =>
  (segments - expired - 0.25) * dayMs;
