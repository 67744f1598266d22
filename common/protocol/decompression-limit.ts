// The default of `max.decompressed.message.bytes`. The tables of settings and the log both need it, and may not import each other.

export const decompressedBytesDefault: number = 16 << 20;
