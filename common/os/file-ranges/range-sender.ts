// The interface by which a TCP stream sends ranges of files. Only a broker has an implementation.

import type { StreamPart } from '../../port/file-ranges.ts';

export interface RangeSend {
  /** It may lag behind until `done`. */
  readonly sentBytes: number;
  /** After this call, the socket takes no more bytes. `done` still follows. */
  abort(): void;
  /** Stops the send before its next bytes from a file. The socket stays usable, and `done` still follows. */
  readonly recall: () => void;
}

export interface RangeSender {
  /**
   * `socket` and the files need to be open only during this call. Nothing else may write to the socket until `done`. Returns
   * undefined if the send cannot begin: `done` is then not called.
   *
   * The send may stop early. With `isUsable`, the socket has got exactly `sentBytes`, and the caller can write the rest.
   */
  send(
    socket: number,
    parts: readonly StreamPart[],
    done: (isUsable: boolean) => void,
  ): RangeSend | undefined;
}
