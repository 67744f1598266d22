// All open connections of the broker, over all listeners. Enforces the connection limits (total and per address). One timer sweeps
// all connections and closes those that are idle or send too slowly.

import type { ConnectionLimits } from '../../../common/peer/limits.ts';
import type { Clock } from '../../../common/port/clock.ts';
import type { TimerHandle, Timers } from '../../../common/port/timers.ts';
import type { Connection } from './connection.ts';

export interface ConnectionTableOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly limits: ConnectionLimits;
  /** `connections.max.idle.ms`. */
  readonly idleMs: number;
  /** The current limits: dynamic configurations can change them. */
  readonly bounds: () => ConnectionBounds;
  readonly onSweep?: () => void;
}

/** Limits for new connections. Lowering them does not close open connections. */
export interface ConnectionBounds {
  /** `max.connections`. */
  readonly connectionsMax: number;
  /** `max.connections.per.ip`. */
  readonly connectionsPerAddressMax: number;
  /** `max.connections.per.ip.overrides`, by address. */
  readonly connectionsPerAddressOverrides?: ReadonlyMap<string, number>;
}

export class ConnectionTable {
  readonly #options: ConnectionTableOptions;
  readonly #connections = new Set<Connection>();
  readonly #perAddress = new Map<string, number>();
  #nextId = 1;
  #timer: TimerHandle | undefined;

  constructor(options: ConnectionTableOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#connections.size;
  }

  /** Requests that have started and have no response yet. */
  get waitingRequests(): number {
    let count = 0;
    for (const connection of this.#connections) count += connection.waitingRequests;
    return count;
  }

  values(): Iterable<Connection> {
    return this.#connections;
  }

  nextId(): number {
    return this.#nextId++;
  }

  /** The reason to refuse a connection from `address`; undefined if it is accepted. A protected one may exceed the total. */
  refusal(address: string, isProtected = false): string | undefined {
    const { connectionsMax, connectionsPerAddressMax, connectionsPerAddressOverrides } =
      this.#options.bounds();
    if (!isProtected && this.#connections.size >= connectionsMax) return 'max.connections is reached';
    const allowed = connectionsPerAddressOverrides?.get(address) ?? connectionsPerAddressMax;
    const open = this.#perAddress.get(address) ?? 0;
    return open >= allowed ? 'max.connections.per.ip is reached' : undefined;
  }

  add(connection: Connection): void {
    this.#connections.add(connection);
    const { remoteAddress } = connection;
    this.#perAddress.set(remoteAddress, (this.#perAddress.get(remoteAddress) ?? 0) + 1);
    this.#timer ??= this.#options.timers.after(this.#sweepIntervalMs, () => this.#sweep());
  }

  remove(connection: Connection): void {
    if (!this.#connections.delete(connection)) return;
    const { remoteAddress } = connection;
    const left = (this.#perAddress.get(remoteAddress) ?? 1) - 1;
    if (left === 0) this.#perAddress.delete(remoteAddress);
    else this.#perAddress.set(remoteAddress, left);
    if (this.#connections.size > 0) return;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  get #sweepIntervalMs(): number {
    const { idleMs, limits } = this.#options;
    const shortest = Math.min(limits.lingerMs, limits.frameGraceMs, idleMs < 0 ? Infinity : idleMs);
    return Math.min(limits.sweepIntervalMsMax, Math.max(10, shortest / 4));
  }

  #sweep(): void {
    this.#timer = this.#options.timers.after(this.#sweepIntervalMs, () => this.#sweep());
    const now = this.#options.clock.monotonic();
    for (const connection of this.#connections) connection.sweep(now);
    this.#options.onSweep?.();
  }
}
