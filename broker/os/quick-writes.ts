// Writes to a healthy device, without the thread pool. Its two thread switches cost CPU time, and wait for a core on a busy machine.
//
// The event loop starts a write, and never waits for its end. But the start itself can block, and nothing can limit that one call. So the
// thread pool takes over in two cases, until its writes are quick again:
//
// - A write was slow. The device may stall, and the next start could wait for the journal of the file system.
// - A start has blocked, because the file system does not write directly, like ext4 with `data=journal`.

import { getSystemErrorName } from 'node:util';
import type { DirectWrite, StartWrite } from './linux-aio.ts';

/** The time of a write includes the turn in which it ends, and the wait for a core. */
const slowWriteMs = 20;
const slowStartMs = 1;
/** The event loop starts writes again after this many quick writes in a row. */
const quickWritesMin = 4;

export class QuickWrites {
  readonly #start: StartWrite;
  readonly #inThreadPool: (write: DirectWrite) => Promise<number>;
  #quickWrites = 0;
  #wasStartQuick = false;
  /** A start takes as long as its write. So only a write below `slowStartMs` counts as quick. */
  #startsBlock = false;

  constructor(start: StartWrite, inThreadPool: (write: DirectWrite) => Promise<number>) {
    this.#start = start;
    this.#inThreadPool = inThreadPool;
  }

  /** Resolves to the number of written bytes. Rejects like `fs.write`. */
  write(write: DirectWrite): Promise<number> {
    if (this.#quickWrites < quickWritesMin) return this.#measure(write);
    const { promise, resolve, reject } = Promise.withResolvers<number>();
    const began = performance.now();
    const isStarted = this.#start(write, (result) => {
      this.#onEnd(began);
      if (result >= 0) resolve(result);
      else reject(errorOf(result));
    });
    if (!isStarted) return this.#measure(write);
    const startMs = performance.now() - began;
    const isQuick = startMs < slowStartMs;
    // A single late start among quick ones has probably only lost its core to another process.
    this.#startsBlock = !isQuick && (!this.#wasStartQuick || startMs >= slowWriteMs);
    this.#wasStartQuick = isQuick;
    return promise;
  }

  async #measure(write: DirectWrite): Promise<number> {
    const began = performance.now();
    const count = await this.#inThreadPool(write);
    this.#onEnd(began);
    return count;
  }

  #onEnd(began: number): void {
    const isQuick = performance.now() - began < (this.#startsBlock ? slowStartMs : slowWriteMs);
    this.#quickWrites = isQuick ? this.#quickWrites + 1 : 0;
  }
}

function errorOf(errno: number): Error {
  const code = getSystemErrorName(errno);
  return Object.assign(new Error(`${code}: write failed`), { code });
}
