// Deadlines of a replicated machine, in a heap that is ordered by time and updated lazily. A later time is only stored; the entry moves
// to its new position when its old time is reached. Each deadline has one valid entry. Obsolete entries are removed when they make up
// half of the heap.
//
// `shift` adds the time for which the event loop was stalled to all deadlines at once, so that nothing expires because the broker was
// busy.

import { wallMs, type WallMs } from './brand.ts';

interface Entry {
  readonly owner: string;
  readonly name: string;
  /** Time of the deadline, without the shift. */
  at: number;
  /** Time by which the heap has sorted the entry; never later than `at`. */
  queuedAt: number;
  isObsolete: boolean;
}

const obsoleteEntriesMax = 64;

export class Deadlines {
  readonly #owners = new Map<string, Map<string, Entry>>();
  #heap: Entry[] = [];
  #shiftMs = 0;
  #obsoleteCount = 0;

  get(owner: string, name: string): WallMs | undefined {
    const entry = this.#owners.get(owner)?.get(name);
    return entry === undefined ? undefined : wallMs(entry.at + this.#shiftMs);
  }

  set(owner: string, name: string, at: WallMs | undefined): void {
    const names = this.#owners.get(owner);
    const entry = names?.get(name);
    if (at === undefined) {
      if (names === undefined || entry === undefined) return;
      this.#markObsolete(entry);
      names.delete(name);
      if (names.size === 0) this.#owners.delete(owner);
      return;
    }
    const raw = at - this.#shiftMs;
    if (entry !== undefined && raw >= entry.queuedAt) {
      entry.at = raw;
      return;
    }
    if (entry !== undefined) this.#markObsolete(entry);
    const next: Entry = { owner, name, at: raw, queuedAt: raw, isObsolete: false };
    if (names === undefined) this.#owners.set(owner, new Map([[name, next]]));
    else names.set(name, next);
    this.#heap.push(next);
    this.#siftUp(this.#heap.length - 1);
  }

  removeAll(owner: string): void {
    const names = this.#owners.get(owner);
    if (names === undefined) return;
    for (const entry of names.values()) this.#markObsolete(entry);
    this.#owners.delete(owner);
  }

  shift(ms: number): void {
    this.#shiftMs += ms;
  }

  /** Returns the earliest deadline. */
  next(): { readonly owner: string; readonly at: WallMs } | undefined {
    for (;;) {
      const top = this.#heap[0];
      if (top === undefined) return undefined;
      if (top.isObsolete) {
        this.#obsoleteCount--;
        this.#removeTop();
      } else if (top.at > top.queuedAt) {
        top.queuedAt = top.at;
        this.#siftDown(0);
      } else {
        return { owner: top.owner, at: wallMs(top.at + this.#shiftMs) };
      }
    }
  }

  /** Returns the names of an owner whose deadline has passed at `now`, earliest first. */
  due(owner: string, now: WallMs): string[] {
    const raw = now - this.#shiftMs;
    return [...(this.#owners.get(owner)?.values() ?? [])]
      .filter((entry) => entry.at <= raw)
      .sort((one, other) => one.at - other.at)
      .map((entry) => entry.name);
  }

  #markObsolete(entry: Entry): void {
    entry.isObsolete = true;
    this.#obsoleteCount++;
    if (this.#obsoleteCount <= obsoleteEntriesMax || this.#obsoleteCount * 2 < this.#heap.length) return;
    this.#heap = this.#heap.filter((one) => !one.isObsolete);
    this.#obsoleteCount = 0;
    for (let index = (this.#heap.length >> 1) - 1; index >= 0; index--) this.#siftDown(index);
  }

  #removeTop(): void {
    const last = this.#heap.pop()!;
    if (this.#heap.length === 0) return;
    this.#heap[0] = last;
    this.#siftDown(0);
  }

  #siftUp(from: number): void {
    const heap = this.#heap;
    const entry = heap[from]!;
    let index = from;
    while (index > 0) {
      const parent = (index - 1) >> 1;
      if (heap[parent]!.queuedAt <= entry.queuedAt) break;
      heap[index] = heap[parent]!;
      index = parent;
    }
    heap[index] = entry;
  }

  #siftDown(from: number): void {
    const heap = this.#heap;
    const entry = heap[from]!;
    let index = from;
    for (;;) {
      let child = 2 * index + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && heap[child + 1]!.queuedAt < heap[child]!.queuedAt) child++;
      if (heap[child]!.queuedAt >= entry.queuedAt) break;
      heap[index] = heap[child]!;
      index = child;
    }
    heap[index] = entry;
  }
}
