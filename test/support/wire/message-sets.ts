// Writes message sets of the formats 0 and 1 for tests, including wrong ones. It shares no code with the product's reader and writer.

import { crc32, gzipSync } from 'node:zlib';

export interface OldMessage {
  readonly magic: number;
  readonly offset?: number;
  readonly attributes?: number;
  readonly timestamp?: number | bigint;
  readonly key?: Uint8Array | string | null;
  readonly value?: Uint8Array | string | null;
}

function sized(field: Uint8Array | string | null | undefined): Buffer {
  const content = field === null || field === undefined ? undefined : Buffer.from(field);
  const length = Buffer.alloc(4);
  length.writeInt32BE(content?.length ?? -1);
  return content === undefined ? length : Buffer.concat([length, content]);
}

/** Gives one entry the right size and checksum. Changes `entry`, and returns it. */
export function sealEntry(entry: Buffer): Buffer {
  entry.writeInt32BE(entry.length - 12, 8);
  entry.writeUInt32BE(crc32(entry.subarray(16)), 12);
  return entry;
}

export function oldEntry({
  magic,
  offset = 0,
  attributes = 0,
  timestamp = -1,
  key,
  value,
}: OldMessage): Buffer {
  const head = Buffer.alloc(magic === 0 ? 18 : 26);
  head.writeBigInt64BE(BigInt(offset));
  head[16] = magic;
  head[17] = attributes;
  if (magic !== 0) head.writeBigInt64BE(BigInt(timestamp), 18);
  return sealEntry(Buffer.concat([head, sized(key), sized(value)]));
}

export const messageSet = (...messages: readonly OldMessage[]): Buffer =>
  Buffer.concat(messages.map(oldEntry));

export const gzipWrapper = (wrapper: OldMessage, content: Uint8Array): Buffer =>
  oldEntry({ ...wrapper, attributes: (wrapper.attributes ?? 0) | 1, value: gzipSync(content) });

/** One raw snappy block: `entry` as a literal, and then copies of 64 bytes or less from one entry before. */
export function snappyOfRepeats(entry: Buffer, count: number): Buffer {
  const size = [entry.length & 255, entry.length >> 8];
  const head: number[] = [];
  for (let left = count * entry.length; left > 0; left >>= 7)
    head.push(left > 127 ? (left & 127) | 128 : left);
  head.push(61 << 2, (entry.length - 1) & 255, (entry.length - 1) >> 8);
  const copies: number[] = [];
  for (let left = (count - 1) * entry.length; left > 0; left -= 64)
    copies.push(((Math.min(64, left) - 1) << 2) | 2, ...size);
  return Buffer.concat([Buffer.from(head), entry, Buffer.from(copies)]);
}
