// The codecs of a record batch. Asynchronous, since most real codecs run in the thread pool.

/** Numbers as in the low three bits of a batch's attributes. */
export const compressionCodec = { none: 0, gzip: 1, snappy: 2, lz4: 3, zstd: 4 } as const;
export type CompressionCodec = (typeof compressionCodec)[keyof typeof compressionCodec];
export type CompressionName = keyof typeof compressionCodec;

/** The input is invalid for its codec, or its output would exceed the limit. */
export class DecompressionError extends Error {
  override readonly name = 'DecompressionError';
  readonly reason: 'corrupt' | 'too-large';
  constructor(reason: 'corrupt' | 'too-large', message: string) {
    super(message);
    this.reason = reason;
  }
}

export interface Compression {
  /** Returns at most `maxBytes`, and never holds more than twice that in memory. Rejects with DecompressionError. */
  decompress(codec: CompressionCodec, bytes: Uint8Array, maxBytes: number): Promise<Uint8Array>;
  /** `level` is specific to the codec. Undefined selects its default. */
  compress(codec: CompressionCodec, bytes: Uint8Array, level?: number): Promise<Uint8Array>;
}
