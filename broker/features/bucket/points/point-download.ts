// Downloads a restore point piece by piece, and decodes each piece before it asks for the next one. The checksum is at
// the end. So an error of the decoder counts only after all bytes have proved to be intact.

import { joinCrc32c } from '../../../../common/base/hash/crc32c-join.ts';
import type { Crc32c } from '../../../../common/port/checksum.ts';
import type { TurnBudget } from '../../../../common/port/turn-budget.ts';
import { ProtocolError } from '../../../../common/protocol/protocol-error.ts';
import { Reader } from '../../../../common/protocol/reader.ts';
import type { DownloadAttempt } from '../intact-download.ts';
import { checksumBytes, readPointBody, type UncheckedPoint } from '../rules/point-format.ts';
import { PieceReader } from '../rules/points/piece-reader.ts';
import type { KeepPage } from '../rules/points/saved-log-format.ts';

export interface PointDownload {
  /** The size of the point, which is above `checksumBytes`. */
  readonly bytes: number;
  readonly pieceBytes: number;
  /** Resolves to false if the range is missing. */
  readonly get: (position: number, into: Uint8Array) => Promise<boolean>;
  readonly crc32c: Crc32c;
  readonly budget: Pick<TurnBudget, 'isSpent' | 'nextSlice'>;
  readonly keep: KeepPage;
}

/** The value is undefined if the point is missing. Rejects with ProtocolError if it is intact, but has a newer format. */
export async function downloadPoint(
  order: PointDownload,
): Promise<DownloadAttempt<UncheckedPoint | undefined>> {
  const { bytes, pieceBytes, get, crc32c, budget, keep } = order;
  const bodyBytes = bytes - checksumBytes;
  const input = new PieceReader(new Uint8Array(), bodyBytes);
  const steps = readPointBody(input, keep);
  const decode = async (piece: Uint8Array): Promise<UncheckedPoint | ProtocolError | undefined> => {
    input.add(piece);
    try {
      while (!input.needsPiece) {
        if (budget.isSpent()) await budget.nextSlice();
        const step = steps.next();
        if (step.done === true) return step.value;
      }
      return undefined;
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      return error;
    }
  };
  // Each request also gets the four bytes after its piece. Those of the last one are the checksum.
  const buffer = new Uint8Array(Math.min(pieceBytes, bodyBytes) + checksumBytes);
  let result: UncheckedPoint | ProtocolError | undefined;
  let computed = 0;
  let stored = 0;
  for (let at = 0; at < bodyBytes; at += pieceBytes) {
    const length = Math.min(pieceBytes, bodyBytes - at);
    if (!(await get(at, buffer.subarray(0, length + checksumBytes))))
      return { kind: 'done', value: undefined };
    computed = joinCrc32c(computed, crc32c(buffer, 0, length), length);
    stored = new Reader(buffer, length).uint32();
    result ??= await decode(buffer.subarray(0, length));
  }
  if (computed !== stored) return { kind: 'wrong-bytes', checksum: computed ^ stored };
  if (result instanceof ProtocolError) throw result;
  return { kind: 'done', value: result };
}
