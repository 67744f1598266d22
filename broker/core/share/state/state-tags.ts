// The tagged fields that Caudal adds to the requests and records of share state. Apache Kafka and older releases skip them.
//
//   partition of ReadShareGroupState     10000  the leader epochs of the leader's log
//   partition of DeleteShareGroupState   10000  state epoch i32: a state with a later epoch stays
//   ShareSnapshot                        10000  leader epoch i64: the offsets refer to the log of this leader, or of a later one that has read them
//                                        10001  offset i64: the start offset with which the state epoch began
//
// Each field of a snapshot ends with a checksum (i32) of its value and its share partition. Release 0.1.0 writes unknown fields back from a
// read buffer that it has used again, so they may have any content after a rollback.

import type { LeaderEpoch, Offset } from '../../../../common/base/brand.ts';
import { murmur2 } from '../../../../common/base/hash/murmur2.ts';
import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import { ProtocolError } from '../../../../common/protocol/protocol-error.ts';
import { Reader, type UnknownTag } from '../../../../common/protocol/reader.ts';
import { Writer } from '../../../../common/protocol/writer.ts';
import { coordinatorKeyOf, type SharePartitionKey, type Tagged } from './share-state.ts';

interface TaggedField<Value> {
  of(value: Value): UnknownTag;
  /** Undefined if the field is missing or too short. */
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

export const logHistoryField: TaggedField<readonly EpochStart[]> = taggedField<readonly EpochStart[]>(
  10_000,
  writeEpochs,
  readEpochs,
);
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

export const offsetsEpochField: SnapshotField = snapshotField(10_000);
export const initialOffsetField: SnapshotField = snapshotField(10_001);
