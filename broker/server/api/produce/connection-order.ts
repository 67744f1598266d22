// Runs the requests of a connection in the order of their arrival, although some of them need asynchronous preparation.

import type { ConnectionInfo } from '../../request-context.ts';

export class ConnectionOrder {
  readonly #last = new WeakMap<ConnectionInfo, Promise<unknown>>();

  /** True while a request of the connection has not run yet. */
  isWaiting(connection: ConnectionInfo): boolean {
    return this.#last.has(connection);
  }

  /**
   * Runs `work` when `ready` has resolved and all earlier work of the connection has started. If `work` returns a promise, later work
   * does not wait for it. But later work waits for `lastStep`, which runs before `work` and needs the results of all earlier work.
   */
  async run<T>(
    connection: ConnectionInfo,
    ready: Promise<unknown>,
    work: () => T | Promise<T>,
    lastStep: () => Promise<unknown> | undefined = () => undefined,
  ): Promise<T> {
    // Each caller gets its own error: an earlier failure does not stop this request, and a rejection of `ready` must not count as
    // unhandled before it is awaited.
    const before = this.#last.get(connection)?.catch(() => undefined);
    ready.catch(() => undefined);
    const turn = Promise.resolve(before)
      .then(() => ready)
      .then(lastStep);
    const done = turn
      .then(() => ({ result: work() }))
      .finally(() => {
        if (this.#last.get(connection) === done) this.#last.delete(connection);
      });
    this.#last.set(connection, done);
    const { result } = await done;
    return result;
  }
}
