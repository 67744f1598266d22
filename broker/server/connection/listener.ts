// One listener of the Kafka endpoint. It binds the port and accepts connections. `close` first stops new connections and new
// requests, then waits up to `graceMs` for pending responses, then closes all connections.

import type { Network, Stream, StreamHandler, Listener } from '../../../common/port/network.ts';
import { sleep, type Timers } from '../../../common/port/timers.ts';
import { Connection } from './connection.ts';
import type { ConnectionServices } from './connection-services.ts';
import type { ConnectionTable } from './connection-table.ts';
import type { ListenerBounds } from './listener-bounds.ts';
import type { ConnectionRates } from '../quota/connection-rates.ts';
import type { ListenerTraits } from '../entry/entrance.ts';
import type { SaslListener } from './sasl-session.ts';
import type { SocketMemory } from './socket-memory.ts';

const pollMs = 10;

export interface KafkaListenerOptions {
  /** The name in `listeners`, for example PLAINTEXT. */
  readonly name: string;
  readonly network: Network;
  readonly timers: Timers;
  readonly services: ConnectionServices;
  readonly table: ConnectionTable;
  /** The current limits of this listener. Without them, only those of `table` apply. */
  readonly bounds?: () => ListenerBounds;
  readonly rates?: ConnectionRates | undefined;
  /** Without it, the kernel sizes the receive queues. */
  readonly sockets?: SocketMemory | undefined;
  readonly traits?: ListenerTraits;
  /** Undefined if the listener does not use SASL. */
  readonly sasl?: SaslListener | undefined;
}

export class KafkaListener {
  readonly #options: KafkaListenerOptions;
  readonly #connections = new Set<Connection>();
  #listener: Listener | undefined;
  #onEmpty: (() => void) | undefined;
  #closing = false;
  #unbound: Promise<void> | undefined;

  constructor(options: KafkaListenerOptions) {
    this.#options = options;
  }

  get name(): string {
    return this.#options.name;
  }

  get connectionCount(): number {
    return this.#connections.size;
  }

  /** The bound port; 0 before `listen`. */
  get port(): number {
    return this.#listener?.port ?? 0;
  }

  get host(): string {
    return this.#listener?.host ?? '';
  }

  /** Throws ListenError. */
  async listen(host: string, port: number): Promise<void> {
    const listener = await this.#options.network.listen(host, port, (stream) => this.#accept(stream));
    this.#listener = listener;
    if (this.#closing) await listener.close();
  }

  #accept(stream: Stream): StreamHandler | undefined {
    const { name, services, table, traits } = this.#options;
    const { remoteAddress } = stream;
    const verdict = this.#admit(remoteAddress);
    if (typeof verdict === 'string') {
      services.log.warn('connection refused', { reason: verdict, listener: name, remoteAddress });
      return undefined;
    }
    const connection = new Connection({
      id: table.nextId(),
      listenerName: name,
      stream,
      services,
      sasl: this.#options.sasl,
      onGone: (gone) => this.#forget(gone),
    });
    connection.throttle?.delay(verdict);
    table.add(connection);
    this.#options.sockets?.add(connection, stream);
    services.observer.onConnection(name);
    this.#connections.add(connection);
    if (traits !== undefined && services.entrance?.add(connection, traits) === false)
      connection.destroy('refused');
    return connection;
  }

  /** Returns the time for which a new connection must wait, or the reason to refuse it. */
  #admit(address: string): number | string {
    if (this.#closing) return 'the broker is shutting down';
    const { table, rates } = this.#options;
    const bounds = this.#options.bounds?.();
    const refusal = table.refusal(address, bounds?.isProtected);
    if (refusal !== undefined || bounds === undefined) return refusal ?? 0;
    if (this.#connections.size >= bounds.connectionsMax) return 'max.connections of the listener is reached';
    return rates?.admit(address, bounds.rates) ?? 0;
  }

  #forget(connection: Connection): void {
    this.#options.table.remove(connection);
    this.#options.sockets?.remove(connection);
    this.#options.services.entrance?.remove(connection);
    this.#connections.delete(connection);
    if (this.#connections.size === 0) this.#onEmpty?.();
  }

  /**
   * Stops accepting, and waits up to `waitMs` for the first requests of new connections. Clients such as franz-go do not retry when a
   * connection ends before its first response, because they suspect missing credentials.
   */
  async stopAccepting(waitMs: number): Promise<void> {
    this.#unbind();
    const isAnyStarting = (): boolean => this.#connections.values().some((one) => one.isStarting(waitMs));
    for (let waitedMs = 0; waitedMs < waitMs && isAnyStarting(); waitedMs += pollMs)
      await sleep(this.#options.timers, pollMs);
  }

  #unbind(): void {
    this.#closing = true;
    this.#unbound ??= this.#listener?.close();
  }

  /** Stops accepting immediately. Running requests have `graceMs` to get their responses. */
  async close(graceMs: number): Promise<void> {
    this.#unbind();
    for (const connection of this.#connections) connection.end();
    await this.#whenEmpty(graceMs);
    for (const connection of this.#connections) connection.destroy();
    await this.#unbound;
  }

  #whenEmpty(graceMs: number): Promise<void> {
    if (this.#connections.size === 0) return Promise.resolve();
    return new Promise((resolve) => {
      const timer = this.#options.timers.after(graceMs, resolve);
      this.#onEmpty = (): void => {
        timer.cancel();
        resolve();
      };
    });
  }
}
