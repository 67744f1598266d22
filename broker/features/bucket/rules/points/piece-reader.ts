// Decodes bytes that arrive in pieces, so that a large restore point is never in memory as a whole. The decoder runs in
// steps. If `needsPiece` is true after a step, the caller must add the next piece.

import { ProtocolError } from '../../../../../common/protocol/protocol-error.ts';
import { Reader } from '../../../../../common/protocol/reader.ts';
import type { Steps } from '../../../../../common/protocol/steps/steps.ts';

/** A damaged length must not make the reader collect all remaining pieces. */
const itemBytesMax = 32 << 20;

export class PieceReader {
  needsPiece = false;
  #reader: Reader;
  #missingBytes: number;

  constructor(first: Uint8Array, totalBytes: number = first.length) {
    this.#reader = new Reader(first, 0, first.length, Infinity);
    this.#missingBytes = totalBytes - first.length;
  }

  /** Copies the piece. Views of earlier pieces stay valid. */
  add(piece: Uint8Array): void {
    const { bytes, position, remaining } = this.#reader;
    const joined = new Uint8Array(remaining + piece.length);
    joined.set(bytes.subarray(position));
    joined.set(piece, remaining);
    this.#reader = new Reader(joined, 0, joined.length, Infinity);
    this.#missingBytes -= piece.length;
    this.needsPiece = false;
  }

  /** Repeats `readItem` with more bytes until it succeeds. Throws ProtocolError. */
  *read<Item>(readItem: (reader: Reader) => Item): Steps<Item> {
    for (;;) {
      const { position, remaining } = this.#reader;
      try {
        return readItem(this.#reader);
      } catch (error) {
        if (!(error instanceof ProtocolError) || this.#missingBytes <= 0 || remaining > itemBytesMax)
          throw error;
      }
      this.#reader.position = position;
      this.needsPiece = true;
      yield;
    }
  }
}
