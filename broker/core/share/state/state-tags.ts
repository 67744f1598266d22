// The tagged fields that Caudal adds to the requests and records of share state. Apache Kafka and older releases skip them.
//
//   partition of ReadShareGroupState     10000  the leader epochs of the leader's log
//   partition of DeleteShareGroupState   10000  state epoch i32: a state with a later epoch stays
//   ShareSnapshot                        10000  leader epoch i32: the offsets refer to the log of this leader, or of a later one that has read them
//                                        10001  offset i64: the start offset with which the state epoch began

import type { LeaderEpoch, Offset } from '../../../../common/base/brand.ts';
import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import { ProtocolError } from '../../../../common/protocol/protocol-error.ts';
import { Reader, type UnknownTag } from '../../../../common/protocol/reader.ts';
import { Writer } from '../../../../common/protocol/writer.ts';

export interface Tagged {
  readonly unknownTags?: readonly UnknownTag[];
}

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

const epochField = (tag: number): TaggedField<number> =>
  taggedField(
    tag,
    (writer, epoch) => writer.int32(epoch),
    (reader) => reader.int32(),
  );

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
export const deletedEpochField: TaggedField<number> = epochField(10_000);
export const offsetsEpochField: TaggedField<number> = epochField(10_000);
export const initialOffsetField: TaggedField<number> = taggedField(
  10_001,
  (writer, offset) => writer.int64(offset),
  (reader) => reader.int64(),
);
