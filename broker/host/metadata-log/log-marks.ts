// Positions of some batches in the segments of the metadata log. A read starts at the mark before its offset, instead of at the
// start of the segment.

import { assert } from '../../../common/base/assert.ts';
import type { Offset } from '../../../common/base/brand.ts';

export interface LogMark {
  /** Base offset of the segment. */
  readonly segment: Offset;
  /** Base offset of the batch at `position`. */
  readonly offset: Offset;
  readonly position: number;
}

/** Minimum distance between two marks of a segment, in bytes. */
export const markBytes = 16_384;

export class LogMarks {
  #marks: LogMark[] = [];

  /** Call it for each batch, in order. */
  add(mark: LogMark): void {
    const last = this.#marks.at(-1);
    if (last?.segment !== mark.segment || mark.position - last.position >= markBytes) this.#marks.push(mark);
  }

  /** Returns the last mark at or before `offset`. It is less than `markBytes` before the batch with that offset. */
  before(offset: Offset): LogMark {
    const found = this.#marks.findLast((mark) => mark.offset <= offset);
    assert(found !== undefined, 'the metadata log has no batch with this offset');
    return found;
  }

  clear(): void {
    this.#marks = [];
  }

  removeBefore(segment: Offset): void {
    this.#marks = this.#marks.filter((mark) => mark.segment >= segment);
  }
}
