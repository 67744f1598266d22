// A tagged field that Caudal adds to a topic of ElectLeaders: an unclean election may choose only this broker. Without it, the controller
// could choose a replica that has fewer records than the administrator was shown. Kafka's controllers skip the field.

import { Reader, type UnknownTag } from './reader.ts';
import { Writer } from './writer.ts';

const designatedLeaderTag = 10_000;
const brokerIdBytes = 4;

export function designatedLeaderTags(broker: number): UnknownTag[] {
  const writer = new Writer(brokerIdBytes);
  writer.int32(broker);
  return [{ tag: designatedLeaderTag, bytes: writer.toBytes() }];
}

export function designatedLeaderIn(tags: readonly UnknownTag[] | undefined): number | undefined {
  const field = tags?.find(({ tag }) => tag === designatedLeaderTag);
  return field?.bytes.length === brokerIdBytes ? new Reader(field.bytes).int32() : undefined;
}
