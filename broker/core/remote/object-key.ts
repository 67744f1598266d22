// The keys of objects. A key has all that listings need, so there is no manifest:
//
//   CLUSTER/TOPIC-ID/PARTITION/end-base-epoch-markers-maxTimestamp-uploadTime-dataBytes-trailerBytes-crc
//
// Offsets have 20 digits, so keys sort by their end offset. Keys of another form belong to others: they are ignored, and never deleted.

export interface ObjectFacts {
  readonly baseOffset: number;
  /** The offset after the last one. */
  readonly endOffset: number;
  /** From here to the end, the object has only transaction markers. */
  readonly dataEndOffset: number;
  readonly leaderEpoch: number;
  /** -1 if no record has a timestamp. */
  readonly maxTimestamp: number;
  /** Wall clock of the leader. So a late deletion never removes a later upload of the same records. */
  readonly uploadTime: number;
  readonly dataBytes: number;
  readonly trailerBytes: number;
  /** CRC-32C of the whole object. */
  readonly crc: number;
}

export interface RemoteObject extends ObjectFacts {
  readonly key: string;
}

/** No upload exceeds these. They limit the memory that a wrong key can claim. */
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
