// Charges a budget for state that is replayed from logs and cannot be dropped: groups, share state and schemas.
//
// Such state can exceed its budget after a restart or a failover, and its clients are unknown then. So small clients may overdraw the
// budget a little. Only a load that would exhaust the heap is stopped.

import type { BudgetAnswer, Budget } from './budget.ts';
import { type StateKind, stateKinds } from './budget-table.ts';
import type { Budgets } from './budgets.ts';
import type { ClientKey } from './client-key.ts';

/** Fractions of the budget. */
const overdraftShare = 1 / 32;
const smallClientShare = 1 / 256;
const smallKeyShare = 1 / 64;
/** The fraction of the heap that all state may fill in a load. The launcher gives the heap 60 % of the memory. */
const loadedHeapShare = 0.75;
const loadedMemoryShare = 0.45;
/** Clients that are remembered for one key. */
const holdingsMax = 8;

interface Holding {
  readonly client: ClientKey;
  bytes: number;
}

const totalOf = (holdings: readonly Holding[]): number => holdings.reduce((sum, { bytes }) => sum + bytes, 0);

/** All logs of one kind on this broker. */
export class StoredMemory {
  readonly budget: Budget;
  /** For each log whose load was stopped: the estimated bytes of its whole state. */
  readonly unloaded: Map<LogMemory, number> = new Map();
  readonly #budgets: Budgets;
  #bytes = 0;
  #reserveShare = 0;
  #reserveBytes = 0;
  /** The growth since the budget became full, without loads. */
  #overdraftBytes = 0;

  constructor(budgets: Budgets, kind: StateKind) {
    this.#budgets = budgets;
    this.budget = budgets[kind];
  }

  /** Reserves room for the partitions of a failed broker. With them, this broker leads up to two thirds of its replicas. */
  reserveForFailover(led: number, hosted: number): void {
    this.#reserveShare = led === 0 ? 0 : Math.max(0, Math.min(1, (2 * hosted) / (3 * led) - 1));
    this.onResize(0, false);
  }

  /** The log has charged these bytes already. */
  onResize(bytes: number, isServing: boolean): void {
    const { budget } = this;
    this.#bytes += bytes;
    const reserveBytes = Math.floor(this.#bytes * this.#reserveShare);
    budget.charge(reserveBytes - this.#reserveBytes);
    this.#reserveBytes = reserveBytes;
    if (isServing) this.#overdraftBytes = budget.room > 0 ? 0 : this.#overdraftBytes + bytes;
  }

  /** `keyBytes` is the amount that clients hold in the key that grows. It is infinite for a new key. */
  admit(bytes: number, client: ClientKey, keyBytes: number = Infinity): BudgetAnswer {
    const { budget } = this;
    const { limit, room } = budget;
    const overdraft = this.#overdraftBytes + bytes - room;
    const overdraftMax = this.#bytes + bytes > this.#loadedBytesMax() ? 0 : limit * overdraftShare;
    // The amount of a small client shrinks with the free share of the overdraft, and faster for new keys. So many leaks leave some room.
    const free = overdraft <= 0 ? 1 : 1 - overdraft / overdraftMax;
    const smallBytes = limit * smallClientShare * (keyBytes === Infinity ? free * free : free);
    if (free >= 0 && budget.heldBy(client) <= smallBytes) return 'go';
    // A healthy application may have the same address and client id as one that leaks.
    if (keyBytes <= limit * smallKeyShare && overdraft <= overdraftMax / 2) return 'go';
    return budget.admit(bytes, client);
  }

  get isExhausted(): boolean {
    return this.budget.room === 0 && this.#bytes > this.#loadedBytesMax();
  }

  /** The memory limit with which all logs could be loaded. */
  get neededMiB(): number {
    let bytes = this.#bytes + this.#otherBytes();
    for (const [log, whole] of this.unloaded) bytes += whole - log.bytes;
    return Math.ceil(bytes / loadedMemoryShare / 2 ** 20);
  }

  #otherBytes(): number {
    return stateKinds.reduce((sum, kind) => sum + this.#budgets[kind].used, 0) - this.budget.used;
  }

  #loadedBytesMax(): number {
    const { heapBytes, memoryBytes } = this.#budgets.table.limits;
    const all = Math.min(heapBytes * loadedHeapShare, memoryBytes * loadedMemoryShare);
    // A broker that leads all of its replicas has one and a half budgets, whatever other state takes.
    return Math.max(all - this.#otherBytes(), 1.5 * this.budget.limit);
  }
}

/** The state of one log, and the clients that have made each of its keys grow. */
export class LogMemory {
  /** Names the client of the running command. Without it, growth is charged to the largest client of the key. */
  payer: (() => ClientKey) | undefined;
  /** False during a load. */
  isServing = false;
  readonly #all: StoredMemory;
  /** The largest first. */
  readonly #holdings = new Map<string, Holding[]>();
  #bytes = 0;

  constructor(all: StoredMemory) {
    this.#all = all;
  }

  get bytes(): number {
    return this.#bytes;
  }

  heldIn(key: string): number {
    return totalOf(this.#holdings.get(key) ?? []);
  }

  readonly resize = (key: string, bytes: number): void => {
    if (bytes === 0) return;
    if (bytes > 0) this.#grow(key, bytes);
    else this.#shrink(key, -bytes);
    this.#bytes += bytes;
    this.#all.onResize(bytes, this.isServing);
  };

  #grow(key: string, bytes: number): void {
    const { budget } = this.#all;
    const holdings = this.#holdings.get(key);
    const payer = this.payer?.() ?? holdings?.[0]!.client;
    const client = budget.charge(bytes, payer);
    if (payer === undefined) return;
    if (holdings === undefined) return void this.#holdings.set(key, [{ client, bytes }]);
    const known = holdings.find((one) => one.client === client);
    if (known === undefined) {
      if (holdings.length === holdingsMax) this.#disown(holdings.pop()!);
      holdings.push({ client, bytes });
    } else known.bytes += bytes;
    holdings.sort((a, b) => b.bytes - a.bytes);
  }

  /** The client of the removed part is not known, so the largest one is relieved. */
  #shrink(key: string, bytes: number): void {
    const { budget } = this.#all;
    const holdings = this.#holdings.get(key) ?? [];
    let left = bytes;
    while (left > 0 && holdings.length > 0) {
      const largest = holdings[0]!;
      const part = Math.min(left, largest.bytes);
      budget.release(part, largest.client);
      largest.bytes -= part;
      left -= part;
      if (largest.bytes === 0) holdings.shift();
    }
    budget.release(left);
    if (holdings.length === 0) this.#holdings.delete(key);
    else holdings.sort((a, b) => b.bytes - a.bytes);
  }

  #disown({ client, bytes }: Holding): void {
    this.#all.budget.release(bytes, client);
    this.#all.budget.charge(bytes);
  }

  /** Returns the reason why a load must stop. `readShare` is the fraction of the log that it has read. */
  loadProblem(readShare: number): string | undefined {
    const all = this.#all;
    all.unloaded.delete(this);
    if (!all.isExhausted) return undefined;
    all.unloaded.set(this, readShare > 0 ? this.#bytes / readShare : this.#bytes);
    return `its state does not fit into the memory. Give this broker at least ${all.neededMiB} MiB`;
  }

  /** The state was dropped. Another load may follow. */
  clear(): void {
    for (const holdings of this.#holdings.values()) for (const one of holdings) this.#disown(one);
    this.#holdings.clear();
    this.isServing = false;
    this.resize('', -this.#bytes);
  }

  close(): void {
    this.clear();
    this.#all.unloaded.delete(this);
  }
}
