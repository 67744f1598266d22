// Damaged bytes in a log. Only their range is unreadable: the reader reports it and continues with the rest. It neither truncates
// the log nor takes the disk offline.

export class CorruptLogError extends Error {
  override readonly name = 'CorruptLogError';
  readonly path: string;
  readonly position: number;
  /** True if the checksum is right: the producer sent these bytes, so every replica has them. */
  readonly isAsSent: boolean;
  constructor(path: string, position: number, reason: string, isAsSent = false) {
    super(`${path} at byte ${position}: ${reason}`);
    this.path = path;
    this.position = position;
    this.isAsSent = isAsSent;
  }
}

export function ignoreDamage(error: unknown): undefined {
  if (error instanceof CorruptLogError) return undefined;
  throw error;
}

/** A damaged batch of a segment file. `offset` follows the batch before it. */
export interface DamagedBatch {
  readonly path: string;
  readonly position: number;
  readonly offset: number;
}

/** The scan of a recovery can tell where the offsets continue. */
export class CorruptBatchError extends CorruptLogError {
  readonly offset: number;
  constructor({ path, position, offset }: DamagedBatch, reason: string) {
    super(path, position, reason);
    this.offset = offset;
  }
}

/** Durable bytes of a partition are damaged. It is not served until a repair. */
export class DamagedLogError extends Error {
  override readonly name = 'DamagedLogError';
  /** Undefined if a file is missing, or has another fault. */
  readonly batch: DamagedBatch | undefined;
  constructor(message: string, batch?: DamagedBatch) {
    super(message);
    this.batch = batch;
  }
}
