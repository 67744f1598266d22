// An accepted stream whose TLS handshake has not begun yet. While it is paused, the bytes of the client stay in
// the kernel, and the stream costs neither the time nor the memory of TLS.

import type { Stream } from '../../port/network.ts';
import { SlicedStream } from '../sliced-stream.ts';

export class AcceptedTlsStream extends SlicedStream {
  #hasBegun = false;
  #isPostponed = false;
  #begin: (() => void) | undefined;

  constructor(inner: Stream) {
    super(inner, 'all writes');
  }

  /** Calls `begin` now, or at the end of the pause. */
  beginWith(begin: () => void): void {
    this.#begin = begin;
    if (!this.#isPostponed) this.resume();
  }

  override pause(): void {
    if (this.#hasBegun) super.pause();
    else this.#isPostponed = true;
  }

  override resume(): void {
    if (this.#hasBegun) return super.resume();
    this.#isPostponed = false;
    this.#hasBegun = this.#begin !== undefined;
    this.#begin?.();
  }
}
