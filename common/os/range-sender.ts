// The interface by which a TCP stream sends ranges of files. Only a broker has an implementation.

import type { StreamPart } from '../port/file-ranges.ts';

export interface RangeSend {
  /** It may lag behind. */
  readonly sentBytes: number;
  /** After this call, the socket takes no more bytes. `done` still follows. */
  abort(): void;
}

export interface RangeSender {
  /**
   * `socket` and the files need to be open only during this call. Nothing else may write to the socket until `done`. Returns
   * undefined if the send cannot begin: `done` is then not called.
   */
  send(socket: number, parts: readonly StreamPart[], done: (isSent: boolean) => void): RangeSend | undefined;
}
