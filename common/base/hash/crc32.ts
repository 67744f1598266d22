// CRC-32 (IEEE 802.3, as in gzip), the checksum of messages in the formats 0 and 1. It takes eight bytes a step with eight tables.
// Invariants: the result is an unsigned 32-bit number; no allocation per call.

/** Bit-reversed form of the polynomial 0x04C11DB7. */
const polynomial = 0xedb88320;

const tableCount = 8;

/** Table k, at [k * 256, k * 256 + 256), advances the CRC of one byte over k zero bytes that follow it. */
function makeTables(): Int32Array {
  const tables = new Int32Array(tableCount * 256);
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc & 1) !== 0 ? (crc >>> 1) ^ polynomial : crc >>> 1;
    tables[byte] = crc;
  }
  for (let i = 256; i < tables.length; i++) {
    const previous = tables[i - 256]!;
    tables[i] = (previous >>> 8) ^ tables[previous & 0xff]!;
  }
  return tables;
}

const tables = makeTables();

/** CRC-32 of `bytes[start, end)`. */
export function crc32(bytes: Uint8Array, start: number, end: number): number {
  const t = tables;
  let crc = -1;
  let at = start;
  for (const last = end - 7; at < last; at += 8) {
    crc =
      t[1792 + (bytes[at]! ^ (crc & 0xff))]! ^
      t[1536 + (bytes[at + 1]! ^ ((crc >>> 8) & 0xff))]! ^
      t[1280 + (bytes[at + 2]! ^ ((crc >>> 16) & 0xff))]! ^
      t[1024 + (bytes[at + 3]! ^ (crc >>> 24))]! ^
      t[768 + bytes[at + 4]!]! ^
      t[512 + bytes[at + 5]!]! ^
      t[256 + bytes[at + 6]!]! ^
      t[bytes[at + 7]!]!;
  }
  for (; at < end; at++) crc = (crc >>> 8) ^ t[(crc ^ bytes[at]!) & 0xff]!;
  return ~crc >>> 0;
}
