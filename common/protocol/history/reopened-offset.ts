// A tagged field that Caudal adds to a partition of OffsetForLeaderEpoch. In a request, it has the cut of a loss. In the response, it has the
// first offset of the transactions that are open at that cut, or else the cut, or a higher log start. A partition of AlterPartition has it too, with the first offset
// of the unproven tail of an unclean leader. Apache Kafka and older releases skip the field.

import { Reader, type UnknownTag } from '../reader.ts';
import { Writer } from '../writer.ts';

const reopenedTag = 10_000;
const offsetBytes = 8;

export function reopenedFields(offset: number | undefined): { unknownTags?: UnknownTag[] } {
  if (offset === undefined) return {};
  const writer = new Writer(offsetBytes);
  writer.int64(offset);
  return { unknownTags: [{ tag: reopenedTag, bytes: writer.toBytes() }] };
}

export function reopenedOffsetIn(tags: readonly UnknownTag[] | undefined): number | undefined {
  const field = tags?.find(({ tag }) => tag === reopenedTag);
  return field?.bytes.length === offsetBytes ? new Reader(field.bytes).int64() : undefined;
}
