// Divides the size limit of an old Fetch response among its partitions. They are converted concurrently, so each gets its share first.
//
// - Version 3 gets the first message of the response whatever its size (KIP-74).
// - In versions 0-2, the limit of a partition is hard. If the first message exceeds it, the client gets the beginning of the message, and
//   raises its limit or reports the error. So the limit of the response must never be the reason for a truncated message.

import type { DownConversion } from '../../../../../common/port/record-converter.ts';

export type SizeShare = Pick<DownConversion, 'bytesMax' | 'firstBytesMax' | 'truncatesFirst'>;

export const softLimitVersion = 3;

export class ResponseBudget {
  readonly #isLimitHard: boolean;
  #left: number;
  #isFirst: boolean;

  /** `usedBytes` is the size of the messages that the response has already. */
  constructor(version: number, maxBytes: number, usedBytes: number) {
    this.#isLimitHard = version < softLimitVersion;
    this.#left = Math.max(0, maxBytes - usedBytes);
    this.#isFirst = usedBytes === 0;
  }

  /** Returns undefined if the partition gets no message in this response. `neededBytes` is the expected size of its messages. */
  take(partitionMaxBytes: number, neededBytes: number): SizeShare | undefined {
    const room = Math.max(0, Math.min(partitionMaxBytes, this.#left));
    const ownsFirst = this.#isFirst && (partitionMaxBytes > 0 || !this.#isLimitHard);
    if (room === 0 && !ownsFirst) return undefined;
    const bytesMax = Math.min(room, neededBytes);
    this.#left -= bytesMax;
    this.#isFirst = false;
    if (this.#isLimitHard && (ownsFirst || room === partitionMaxBytes))
      return { bytesMax, firstBytesMax: partitionMaxBytes, truncatesFirst: true };
    return { bytesMax, firstBytesMax: ownsFirst ? Infinity : bytesMax, truncatesFirst: false };
  }
}
