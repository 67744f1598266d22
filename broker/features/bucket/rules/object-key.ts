// The keys of objects, and an overview of this folder, which has the formats and rules of object storage. It does no
// I/O: this feature, tiering and backups run the rules (begin with `../open-bucket.ts`).
//
// A cluster keeps four kinds of data in its bucket:
//
//   CLUSTER/TOPIC-ID/PARTITION/...   objects: the batches of tiered topics       object-key.ts, object-format.ts
//   CLUSTER/points/...               restore points: metadata and log offsets    point-key.ts, point-format.ts
//   CLUSTER/copies/...               point files: batches that are in no object  point-key.ts
//   CLUSTER/invalidations/...        notes about records that a log has lost     invalidation.ts
//
// Beside them, `CLUSTER/heartbeat` shows that the cluster is alive (`broker/features/bucket/points/heartbeat.ts`).
//
// An object never changes, and has the batches of one leader epoch. There is no manifest: a listing of the keys and the
// leader epochs of the log decide which objects are valid (`valid-offsets.ts`). In this example, an unclean election
// has begun epoch 5 at offset 200:
//
//   offset    0            100          200          300
//   log       |-------- epoch 4 --------|---- epoch 5 ---->
//   objects   [ A: epoch 4 ][ B: epoch 4             ]        B is valid only below 200
//                                       [ C: epoch 5 ]
//
// A leader keeps a summary of its valid objects (`object-summary.ts`), and uploads by `tiering-rules.ts`. A restore
// rebuilds logs from the objects (`object-runs.ts`), and the metadata from a point (`restored-metadata.ts`).
//
// The key of an object has everything that a listing must tell:
//
//   CLUSTER/TOPIC-ID/PARTITION/end-base-epoch-markers-maxTimestamp-uploadTime-dataBytes-trailerBytes-crc
//
// Offsets have 20 digits, so keys sort by their end offset. `markers` is `endOffset - dataEndOffset`. A key of another
// form was not written by a broker, so it is ignored and never deleted.

/** The fields of the key of an object. */
export interface ObjectFacts {
  readonly baseOffset: number;
  /** The offset after the last record. */
  readonly endOffset: number;
  /** From here to the end, the object has only transaction markers and empty batches. */
  readonly dataEndOffset: number;
  readonly leaderEpoch: number;
  /** -1 if no record has a timestamp. */
  readonly maxTimestamp: number;
  /**
   * The leader's wall-clock time of the upload. It gives a second upload of the same records another key, so a delayed
   * deletion of the first one cannot remove it.
   */
  readonly uploadTime: number;
  /** The size of the record batches, with which the object begins. */
  readonly dataBytes: number;
  /** The size of the trailer, which is the index that follows the batches (`object-format.ts`). */
  readonly trailerBytes: number;
  /** CRC-32C of the whole object. */
  readonly crc: number;
}

export interface RemoteObject extends ObjectFacts {
  readonly key: string;
}

/** No upload exceeds these sizes. They limit the memory that a reader allocates because of a wrong key. */
const dataBytesMax = 256 << 20;
const trailerBytesMax = 32 << 20;

const keyForm =
  /^(\d{20})-(\d{20})-(\d{1,10})-(\d{1,16})-(none|\d{1,19})-(\d{1,16})-(\d{1,9})-([1-9]\d{0,8})-([0-9a-f]{8})$/;

const padded = (offset: number): string => String(offset).padStart(20, '0');

export const clusterPrefix = (clusterId: string): string => `${encodeURIComponent(clusterId)}/`;

export const partitionPrefix = (clusterId: string, topicId: string, partition: number): string =>
  `${clusterPrefix(clusterId)}${topicId}/${partition}/`;

/** The keys of all objects that end after `offset` sort after this text. */
export const keyBefore = (prefix: string, offset: number): string => prefix + padded(offset + 1);

export function objectKey(prefix: string, facts: ObjectFacts): string {
  const fields = [
    padded(facts.endOffset),
    padded(facts.baseOffset),
    facts.leaderEpoch,
    facts.endOffset - facts.dataEndOffset,
    facts.maxTimestamp < 0 ? 'none' : facts.maxTimestamp,
    facts.uploadTime,
    facts.dataBytes,
    facts.trailerBytes,
    facts.crc.toString(16).padStart(8, '0'),
  ];
  return prefix + fields.join('-');
}

/** Returns undefined if the key does not have the form of an object, or its numbers are impossible. */
export function parseObjectKey(prefix: string, key: string): RemoteObject | undefined {
  const fields = key.startsWith(prefix) ? keyForm.exec(key.slice(prefix.length)) : null;
  if (fields === null) return undefined;
  const at = (index: number): number => Number(fields[index]);
  const object = {
    key,
    endOffset: at(1),
    baseOffset: at(2),
    leaderEpoch: at(3),
    dataEndOffset: at(1) - at(4),
    maxTimestamp: fields[5] === 'none' ? -1 : at(5),
    uploadTime: at(6),
    dataBytes: at(7),
    trailerBytes: at(8),
    crc: Number.parseInt(fields[9]!, 16),
  };
  const { baseOffset, dataEndOffset, endOffset } = object;
  const isOrdered = Number.isSafeInteger(endOffset) && baseOffset < endOffset && baseOffset <= dataEndOffset;
  return isOrdered && object.dataBytes <= dataBytesMax && object.trailerBytes <= trailerBytesMax
    ? object
    : undefined;
}
