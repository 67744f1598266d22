// Gives up garbage sooner when the process comes near its memory limit. V8 knows only the limit of its heap, and the
// C library knows none. So a broker with thousands of partitions could be killed while a third of its memory is unused.

/** From this share of the limit on, the heap grows in small steps, and free pages go back to the kernel. */
const tightShare = 0.6;
const relaxedShare = 0.5;
/** From this share on, a full collection is worth its pause. With cgroup v1, the rest includes the memory of the kernel. */
const criticalShare = 0.88;
/** Each remedy may take this share of the time, also if it does not help. */
const timeShareMax = 0.02;
/** After a growth by this share of the limit, free pages go back at once. On a busy machine, their next time may be many seconds away. */
const growthShare = 0.05;
const tightCheckMs = 250;
export const relaxedCheckMs = 1_000;

export interface MemoryRemedies {
  setTight(isTight: boolean): void;
  returnFreePages(): void;
  collect(): void;
}

export interface LimitedProcess extends MemoryRemedies {
  limitBytes(): number;
  /** The memory that counts for the limit, and that the kernel cannot reclaim. */
  usedBytes(): number;
  nowMs(): number;
}

export class MemoryPressure {
  readonly #process: LimitedProcess;
  readonly #allowedAtMs = { returnFreePages: 0, collect: 0 };
  /** The lowest use since free pages have gone back. */
  #lowestBytes = Infinity;
  #isTight = false;

  constructor(process: LimitedProcess) {
    this.#process = process;
  }

  /** Returns the time until the next check. */
  check(): number {
    const isTight = this.#isAbove(this.#isTight ? relaxedShare : tightShare);
    if (isTight !== this.#isTight) this.#process.setTight(isTight);
    this.#isTight = isTight;
    const usedBytes = this.#process.usedBytes();
    this.#lowestBytes = Math.min(this.#lowestBytes, usedBytes);
    if (!isTight) return relaxedCheckMs;
    if (usedBytes > this.#lowestBytes + growthShare * this.#process.limitBytes())
      this.#allowedAtMs.returnFreePages = 0;
    if (this.#isAbove(tightShare)) this.#apply('returnFreePages');
    if (this.#isAbove(criticalShare)) this.#apply('collect');
    return tightCheckMs;
  }

  #isAbove(share: number): boolean {
    return this.#process.usedBytes() > share * this.#process.limitBytes();
  }

  #apply(remedy: 'returnFreePages' | 'collect'): void {
    const beganMs = this.#process.nowMs();
    if (beganMs < this.#allowedAtMs[remedy]) return;
    this.#process[remedy]();
    this.#allowedAtMs[remedy] = beganMs + (this.#process.nowMs() - beganMs) / timeShareMax;
    this.#lowestBytes = this.#process.usedBytes();
  }
}
