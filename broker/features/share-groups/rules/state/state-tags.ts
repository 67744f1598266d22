// The tagged fields that Caudal adds to the requests and records of share state. Apache Kafka and older releases skip them.
//
//   partition of ReadShareGroupState     10000  `logHistoryField`
//                                        10001  `lossEpochsField`
//                                        10002  `reopenedField`
//   partition of DeleteShareGroupState   10000  `deletedEpochField` (i32)
//   ShareSnapshot                        10000  `offsetsEpochField` (i64)
//                                        10001  `initialOffsetField` (i64)
//                                        10002  `lastCutField` (i64)
//                                        10003  `epochBeforeCutField` (i64)
//
// Each field of a snapshot ends with a checksum (i32) of its value, its share partition and its state epoch. Release 0.1.0 writes
// unknown fields back from a read buffer that it has reused. So after a rollback to that release, they may have any content.

import type { LeaderEpoch, Offset } from '../../../../../common/base/brand.ts';
import { murmur2 } from '../../../../../common/base/hash/murmur2.ts';
import type { EpochStart } from '../../../../../common/base/leader-epochs.ts';
import { ProtocolError } from '../../../../../common/protocol/protocol-error.ts';
import { Reader, type UnknownTag } from '../../../../../common/protocol/reader.ts';
import { Writer } from '../../../../../common/protocol/writer.ts';
import { coordinatorKeyOf, type SharePartitionKey, type Tagged } from './share-state.ts';

interface TaggedField<Value> {
  /** Encodes the value, for the `unknownTags` of a message. */
  of(value: Value): UnknownTag;
  /** Decodes the field from a message. Returns undefined if it is missing or too short. */
  in(message: Tagged): Value | undefined;
}

function taggedField<Value>(
  tag: number,
  write: (writer: Writer, value: Value) => void,
  read: (reader: Reader) => Value,
): TaggedField<Value> {
  return {
    of(value) {
      const writer = new Writer(16);
      write(writer, value);
      return { tag, bytes: writer.toBytes() };
    },
    in({ unknownTags }) {
      const field = unknownTags?.find((one) => one.tag === tag);
      try {
        return field && read(new Reader(field.bytes));
      } catch (error) {
        if (error instanceof ProtocolError) return undefined;
        throw error;
      }
    },
  };
}

function writeEpochs(writer: Writer, history: readonly EpochStart[]): void {
  writer.int32(history.length);
  for (const { epoch, startOffset } of history) {
    writer.int32(epoch);
    writer.int64(startOffset);
  }
}

const readEpochs = (reader: Reader): EpochStart[] =>
  Array.from({ length: reader.arrayLength() }, () => ({
    epoch: reader.int32() as LeaderEpoch,
    startOffset: reader.int64() as Offset,
  }));

/** The leader epochs of the leader's log, with their first offsets. The coordinator detects a truncation with them (`log-cut.ts`). */
export const logHistoryField: TaggedField<readonly EpochStart[]> = taggedField<readonly EpochStart[]>(
  10_000,
  writeEpochs,
  readEpochs,
);
/** The first leader epoch after each possible loss of the partition, in ascending order. Most partitions have none, and send no field. */
export const lossEpochsField: TaggedField<readonly number[]> = taggedField<readonly number[]>(
  10_001,
  (writer, epochs) => {
    writer.int32(epochs.length);
    for (const epoch of epochs) writer.int32(epoch);
  },
  (reader) => Array.from({ length: reader.arrayLength() }, () => reader.int32()),
);
/**
 * A group with read_committed goes back to `from`, the first offset of the transactions that are open at `cut`. Only the coordinator knows the
 * cut. If the field has another one, it answers OFFSET_NOT_AVAILABLE with the right one as the start offset, and the leader asks again.
 */
export const reopenedField: TaggedField<{ readonly cut: number; readonly from: number }> = taggedField(
  10_002,
  (writer, { cut, from }) => {
    writer.int64(cut);
    writer.int64(from);
  },
  (reader) => ({ cut: reader.int64(), from: reader.int64() }),
);
/** The group epoch at a deletion. A state with a higher state epoch stays, so a delayed request cannot delete a newer state. */
export const deletedEpochField: TaggedField<number> = taggedField(
  10_000,
  (writer, epoch) => writer.int32(epoch),
  (reader) => reader.int32(),
);

interface SnapshotField {
  of(key: SharePartitionKey, stateEpoch: number, value: number): UnknownTag;
  /** Undefined if the field is missing or has a wrong checksum. */
  in(key: SharePartitionKey, state: Tagged & { readonly stateEpoch: number }): number | undefined;
}

function snapshotField(tag: number): SnapshotField {
  const field = taggedField<{ readonly value: number; readonly checksum: number }>(
    tag,
    (writer, { value, checksum }) => {
      writer.int64(value);
      writer.int32(checksum);
    },
    (reader) => ({ value: reader.int64(), checksum: reader.int32() }),
  );
  const checksumOf = (key: SharePartitionKey, stateEpoch: number, value: number): number =>
    murmur2(new TextEncoder().encode(`${coordinatorKeyOf(key)} ${stateEpoch} ${tag} ${value}`)) | 0;
  return {
    of: (key, stateEpoch, value) => field.of({ value, checksum: checksumOf(key, stateEpoch, value) }),
    in(key, state) {
      const found = field.in(state);
      if (found === undefined) return undefined;
      return found.checksum === checksumOf(key, state.stateEpoch, found.value) ? found.value : undefined;
    },
  };
}

/** The leader epoch of the log to which the offsets of the state refer. If a later leader has read the state, they refer to its log. */
export const offsetsEpochField: SnapshotField = snapshotField(10_000);
/** The start offset with which the state epoch began. It identifies a repeated initialization after the start offset has moved. */
export const initialOffsetField: SnapshotField = snapshotField(10_001);
/** The offset at which the log of the state has continued after its last loss. A log that a later election brings back does not know it. */
export const lastCutField: SnapshotField = snapshotField(10_002);
/** The leader epoch of the record before that offset, or -1. */
export const epochBeforeCutField: SnapshotField = snapshotField(10_003);
