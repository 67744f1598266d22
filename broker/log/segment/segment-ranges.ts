// The ranges of one segment that are in unsent responses. Invariant: a range is revoked before its bytes change.

import type { FileRange } from '../../../common/port/file-ranges.ts';

export class SegmentRanges {
  #unsent: Set<FileRange> | undefined;

  add(range: FileRange): void {
    (this.#unsent ??= new Set()).add(range);
  }

  /** Returns false if the range was removed before. */
  remove(range: FileRange): boolean {
    return this.#unsent?.delete(range) === true;
  }

  /** Call it before the bytes from `position` on change. */
  revokeFrom(position: number): void {
    for (const range of this.#unsent ?? []) if (range.position + range.length > position) revoke(range);
  }
}

function revoke(range: FileRange): void {
  range.isRevoked = true;
  range.onRevoke?.();
}
