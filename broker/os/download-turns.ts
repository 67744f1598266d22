// Keeps fast downloads from delaying producers. It limits the bytes that all of them handle in one turn of the event loop.
//
// Node allocates new buffers for each piece of an HTTP body, but almost no objects. So V8 sees no reason for a quick collection of young
// objects, and runs a full one after every 20 MB. A young collection after every few MB frees these buffers in time.

import { setImmediate as nextTurn } from 'node:timers/promises';
import { collectYoungGarbage } from './heap.ts';

const turnBytesMax = 512 << 10;
const collectionBytes = 4 << 20;

export class DownloadTurns {
  #turnBytes = 0;
  #uncollectedBytes = 0;
  #turnEnd: Promise<void> | undefined;

  /** Counts received bytes. The download must wait for the result before it reads on. */
  after(bytes: number): Promise<void> | undefined {
    this.#turnBytes += bytes;
    this.#turnEnd ??= this.#endTurn();
    return this.#turnBytes < turnBytesMax ? undefined : this.#turnEnd;
  }

  async #endTurn(): Promise<void> {
    await nextTurn();
    this.#uncollectedBytes += this.#turnBytes;
    this.#turnBytes = 0;
    this.#turnEnd = undefined;
    if (this.#uncollectedBytes < collectionBytes) return;
    this.#uncollectedBytes = 0;
    collectYoungGarbage();
  }
}
