// Stored batches that go from their file to a socket, without passing through the event loop. This port verifies them, and
// `Stream.writeRanges` sends them. The port is optional, and may decline any job: the caller then reads the bytes itself.

import type { DiskFile } from './disk.ts';

/** Bytes of a file, which are read when they are sent. The file must stay open until then. */
export interface FileRange {
  readonly file: DiskFile;
  readonly position: number;
  readonly length: number;
  /** If one of its pages has left the page cache, the stream sends a copy instead of unverified bytes from the device. */
  readonly mustBeCached: boolean;
  /** A page has left the page cache, and may be back unverified. Only a copy may be sent. */
  wasEvicted: boolean;
  /** Tells the stream that has the range. Call it before the page is loaded. */
  onEviction: (() => void) | undefined;
  /** Reads and verifies the whole range. Undefined if it is damaged, or cannot be read. */
  readonly copy: () => Promise<Uint8Array | undefined>;
  /** The bytes may have changed, and must not be sent. */
  isRevoked: boolean;
  /** Closes the stream that has the range. */
  onRevoke: (() => void) | undefined;
}

export type StreamPart = Uint8Array | FileRange;

/** Asks for the whole batches of a segment file, from the one that holds `offset`. */
export interface BatchCheck {
  /** Position of a batch at or before the first requested one. */
  readonly from: number;
  /** No byte at or after this position is read. */
  readonly to: number;
  readonly offset: number;
  readonly limitOffset: number;
  readonly maxBytes: number;
  readonly segment: { readonly size: number; readonly baseOffset: number; readonly nextOffset: number };
  /** Like an empty batch, a marker with this producer id gives the result `none`. */
  readonly resetProducerId?: number;
  /** The batches were verified before, so only their headers are read. The check fails if a page is not cached. */
  readonly isTrusted?: boolean;
  /** Only if trusted: the batches before this position are within the limits, and have a record at each offset. */
  readonly skipTo?: number;
}

/** One or more intact batches. */
export interface CheckedBatches {
  readonly position: number;
  readonly length: number;
  readonly baseOffset: number;
  readonly nextOffset: number;
  /** Without transaction markers. */
  readonly records: number;
}

/** `none`: the check has no batch to offer. `failed`: the bytes look damaged, or could not be read. */
export type BatchCheckResult = CheckedBatches | 'none' | 'failed';

/** The pages of a range that are in the page cache. It is also `none` if the kernel or the file system does not tell. */
export type CachedPages = 'all' | 'some' | 'none';

export interface FileRanges {
  /** A smaller range costs more than a copy of its bytes. */
  readonly bytesMin: number;
  /** True if streams can send ranges now. Otherwise the adaptor prepares that in the background. */
  prepare(): boolean;
  /** Runs `checkBatches` outside of the event loop. It never rejects. */
  check(file: DiskFile, check: BatchCheck): Promise<BatchCheckResult>;
  /** It loads no page. `length` must be positive. */
  cachedPages(file: DiskFile, position: number, length: number): CachedPages;
}
