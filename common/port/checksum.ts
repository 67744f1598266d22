// CRC-32C as a port: the fastest implementation is native code.

/** CRC-32C (Castagnoli, RFC 3720 appendix B.4) of `bytes[start, end)`, as an unsigned 32-bit number. */
export type Crc32c = (bytes: Uint8Array, start: number, end: number) => number;

/** CRC-32 (IEEE 802.3) of `bytes[start, end)`, as an unsigned 32-bit number. Only the message formats 0 and 1 use it. */
export type Crc32 = (bytes: Uint8Array, start: number, end: number) => number;
