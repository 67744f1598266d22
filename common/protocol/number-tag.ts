// Tagged fields that Caudal adds to messages and records of Kafka, with one number as their content.

import { Reader, type UnknownTag } from './reader.ts';
import { Writer } from './writer.ts';

export function numberTag(tag: number, value: number): UnknownTag {
  const writer = new Writer(8);
  writer.int64(value);
  return { tag, bytes: writer.toBytes() };
}

/** Returns undefined if the field is missing or has another size. */
export function numberIn(tags: readonly UnknownTag[] | undefined, tag: number): number | undefined {
  const field = tags?.find((one) => one.tag === tag);
  return field?.bytes.length === 8 ? new Reader(field.bytes).int64() : undefined;
}
