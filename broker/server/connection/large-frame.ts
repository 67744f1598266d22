// A request with very many elements, while it is decoded in slices. Its frame stays first in the assembler of its connection, so no
// later request starts. The byte fields of the request stay valid until `release`.

import type { MonotonicMs } from '../../../common/base/brand.ts';
import type { Frame } from '../../../common/peer/frame-assembler.ts';
import type { Dispatcher } from '../dispatch.ts';
import type { ConnectionInfo } from '../request-context.ts';
import { inSlices, type RequestSlicer, type SlicedRequest } from '../request-slicer.ts';
import type { InFlightRequest } from './in-flight-request.ts';

export class LargeFrame implements SlicedRequest {
  readonly receivedAt: MonotonicMs;
  readonly slicer: RequestSlicer | undefined;
  slicedMs: number | undefined;
  /** Undefined until it is decoded. */
  request: InFlightRequest | undefined;
  onRelease: (() => void) | undefined;
  readonly #dispatcher: Dispatcher;
  readonly #frame: Frame;
  #isReleased = false;

  constructor(frame: Frame, dispatcher: Dispatcher, receivedAt: MonotonicMs) {
    this.receivedAt = receivedAt;
    this.slicer = dispatcher.slicer;
    this.#dispatcher = dispatcher;
    const { bytes, start, end, chunk } = frame;
    chunk?.retain();
    this.#frame = chunk
      ? frame
      : { bytes: new Uint8Array(bytes.subarray(start, end)), start: 0, end: end - start, chunk };
  }

  /** Rejects with ProtocolError for an invalid frame, and with AbandonedError after `release`. */
  async decode(connection: ConnectionInfo): Promise<void> {
    this.request = await inSlices(
      this,
      this.#dispatcher.decodeInSteps(this.#frame, connection, this.receivedAt),
      0,
    );
    this.request.slicedMs = this.slicedMs;
  }

  isClosed(): boolean {
    return this.#isReleased;
  }

  release(): void {
    this.#isReleased = true;
    this.onRelease?.();
    this.#frame.chunk?.release();
  }
}
