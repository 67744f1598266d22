// Writes to a healthy device, without the thread pool. Its two thread switches cost CPU time, and wait for a core on a busy machine.
//
// The event loop starts a write and goes on. Only while writes take less than `waitMs` does it wait for their end, once and for that time
// at most. The way through the poll would add a tenth or more to such a write.
//
// The start itself can block, and nothing can limit that one call. So the thread pool takes over in two cases, until its writes are quick again:
//
// - A write was slow. The device may stall, and the next start could wait for the journal of the file system.
// - A start has blocked, because the file system does not write directly, like ext4 with `data=journal`.

import { getSystemErrorName } from 'node:util';
import type { DirectWrite, KernelWrite } from './linux-aio.ts';

const waitMs = 0.5;
/** The time of a write includes the turn in which it ends, and the wait for a core. */
const slowWriteMs = 20;
const slowStartMs = 1;
/** A late start may have had another cause, such as a throttled container. So it is forgotten after this time. */
const blockedStartMemoryMs = 60_000;
/** The event loop starts writes again, or waits for them again, after this many writes in a row were quick enough. */
const quickWritesMin = 4;

export class QuickWrites {
  readonly #kernel: KernelWrite;
  readonly #inThreadPool: (write: DirectWrite) => Promise<number>;
  #quickWrites = 0;
  #writesWithinWait = 0;
  #wasStartQuick = false;
  /** Until this time, a start is assumed to take as long as its write. So only a write below `slowStartMs` counts as quick. */
  #startsBlockUntil = 0;

  constructor(kernel: KernelWrite, inThreadPool: (write: DirectWrite) => Promise<number>) {
    this.#kernel = kernel;
    this.#inThreadPool = inThreadPool;
  }

  /** Resolves to the number of written bytes. Rejects like `fs.write`. */
  write(write: DirectWrite): Promise<number> {
    if (this.#quickWrites < quickWritesMin) return this.#measure(write);
    const { promise, resolve, reject } = Promise.withResolvers<number>();
    const began = performance.now();
    const isStarted = this.#kernel.start(write, (result) => {
      this.#onEnd(began);
      if (result >= 0) resolve(result);
      else reject(errorOf(result));
    });
    if (!isStarted) return this.#measure(write);
    const startMs = performance.now() - began;
    const isQuick = startMs < slowStartMs;
    // A single late start among quick ones has probably only lost its core to another process.
    const hasBlocked = !isQuick && (!this.#wasStartQuick || startMs >= slowWriteMs);
    this.#startsBlockUntil = hasBlocked ? began + startMs + blockedStartMemoryMs : 0;
    this.#wasStartQuick = isQuick;
    // Responses leave before the wait begins, so that followers get the records meanwhile.
    if (this.#writesWithinWait >= quickWritesMin)
      setImmediate(() => this.#kernel.wait(Math.max(0, began + waitMs - performance.now())));
    return promise;
  }

  async #measure(write: DirectWrite): Promise<number> {
    const began = performance.now();
    const count = await this.#inThreadPool(write);
    this.#onEnd(began);
    return count;
  }

  #onEnd(began: number): void {
    const tookMs = performance.now() - began;
    this.#writesWithinWait = tookMs < waitMs ? this.#writesWithinWait + 1 : 0;
    const isQuick = tookMs < (began < this.#startsBlockUntil ? slowStartMs : slowWriteMs);
    this.#quickWrites = isQuick ? this.#quickWrites + 1 : 0;
  }
}

function errorOf(errno: number): Error {
  const code = getSystemErrorName(errno);
  return Object.assign(new Error(`${code}: write failed`), { code });
}
