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

/** Durable bytes of a partition are damaged. Its files stay unchanged, and it is not served. */
export class DamagedLogError extends Error {
  override readonly name = 'DamagedLogError';
}
