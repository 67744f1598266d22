// The change feed with a scripted admin endpoint: changes reach the listeners, an outage is reported as a possible change of
// everything, and polls end with the cluster and with the last listener.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { after, test } from 'node:test';

import { silentLogger } from '../../common/port/logger.ts';
import { systemClock } from '../../common/os/clock.ts';
import { systemRandom } from '../../common/os/random.ts';
import { systemTimers } from '../../common/os/timers.ts';
import { patienceMs } from '../../test/support/patience.ts';
import { BrokerAccess } from './broker-access.ts';
import { ChangeFeed } from './change-feed.ts';
import { clusterAt, FixedStores } from './testing/fixed-stores.ts';

/** An admin endpoint whose polls stay pending until the test answers them. */
class Endpoint {
  readonly #server: Server;
  readonly #polls: { readonly after: string | null; readonly response: ServerResponse }[] = [];
  readonly #wanted: (() => void)[] = [];

  constructor() {
    this.#server = createServer((request, response) => {
      const { searchParams } = new URL(request.url ?? '', 'http://broker');
      this.#polls.push({ after: searchParams.get('after'), response });
      this.#wanted.shift()?.();
    });
    after(() => this.close());
  }

  async open(): Promise<string> {
    this.#server.listen(0, '127.0.0.1');
    await once(this.#server, 'listening');
    return `http://127.0.0.1:${this.port}`;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  /** Closes immediately, including pending polls. */
  close(): void {
    this.#server.closeAllConnections();
    this.#server.close();
  }

  /** Resolves with the next poll. `after` is its cursor, or null. */
  async poll(): Promise<{ readonly after: string | null; readonly response: ServerResponse }> {
    if (this.#polls.length === 0) await within(new Promise<void>((resolve) => this.#wanted.push(resolve)));
    const poll = this.#polls.shift();
    assert.ok(poll !== undefined);
    return poll;
  }

  async answer(changes: object): Promise<string | null> {
    const { after: cursor, response } = await this.poll();
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify({ cursor: 'c', reset: false, topics: [], groups: [], ...changes }));
    return cursor;
  }
}

function within<T>(promise: Promise<T>): Promise<T> {
  return Promise.race([
    promise,
    new Promise<never>((_, reject) => {
      setTimeout(() => reject(new Error(`nothing happened within ${patienceMs} ms`)), patienceMs).unref();
    }),
  ]);
}

/** Records the calls of a listener in order. */
class Heard {
  readonly #heard: unknown[] = [];
  #wanted: (() => void) | undefined;

  readonly listener = (cluster: { readonly name: string }, names: readonly string[] | undefined): void => {
    this.#heard.push([cluster.name, names]);
    this.#wanted?.();
  };

  async next(): Promise<unknown> {
    if (this.#heard.length === 0) await within(new Promise<void>((resolve) => (this.#wanted = resolve)));
    return this.#heard.shift();
  }
}

function feedOver(stores: FixedStores): {
  readonly access: BrokerAccess;
  readonly feed: ChangeFeed;
  readonly stop: AbortController;
} {
  const access = new BrokerAccess({ stores });
  const stop = new AbortController();
  after(() => {
    stop.abort();
    access.close();
  });
  const feed = new ChangeFeed({
    access,
    clock: systemClock,
    timers: systemTimers,
    random: systemRandom,
    logger: silentLogger,
  });
  return { access, feed, stop };
}

test('listeners get the changed names of their subject, and undefined after a reset', async () => {
  const broker = new Endpoint();
  const stores = new FixedStores();
  stores.put(clusterAt('one', { bootstrapServers: 'b:9092', adminUrl: await broker.open() }));
  const { feed, stop } = feedOver(stores);
  const topics = new Heard();
  const groups = new Heard();
  feed.subscribe('topics', topics.listener, stop.signal);
  feed.subscribe('groups', groups.listener, stop.signal);

  assert.equal(await broker.answer({ cursor: 'e:1', reset: true }), null);
  assert.deepEqual(await topics.next(), ['one', undefined]);
  assert.deepEqual(await groups.next(), ['one', undefined]);
  assert.equal(await broker.answer({ cursor: 'e:2', topics: ['orders'] }), 'e:1');
  assert.deepEqual(await topics.next(), ['one', ['orders']]);
  assert.equal(await broker.answer({ cursor: 'e:3', groups: ['g'] }), 'e:2');
  assert.deepEqual(await groups.next(), ['one', ['g']]);
});

test('listeners get undefined after an outage, even if the cursor is still valid', async () => {
  const broker = new Endpoint();
  const stores = new FixedStores();
  stores.put(clusterAt('one', { bootstrapServers: 'b:9092', adminUrl: await broker.open() }));
  const { feed, stop } = feedOver(stores);
  const heard = new Heard();
  feed.subscribe('topics', heard.listener, stop.signal);
  await broker.answer({ cursor: 'e:1', reset: true });
  await heard.next();
  for (const status of [503, 404]) {
    const { response } = await broker.poll();
    response.statusCode = status;
    response.end('{}');
  }
  assert.equal(await broker.answer({ cursor: 'e:1' }), 'e:1');
  assert.deepEqual(await heard.next(), ['one', undefined]);
});

test('a single failed poll is retried without a reset', async () => {
  const broker = new Endpoint();
  const stores = new FixedStores();
  stores.put(clusterAt('one', { bootstrapServers: 'b:9092', adminUrl: await broker.open() }));
  const { feed, stop } = feedOver(stores);
  const heard = new Heard();
  feed.subscribe('topics', heard.listener, stop.signal);
  await broker.answer({ cursor: 'e:1', reset: true });
  await heard.next();
  (await broker.poll()).response.destroy();
  assert.equal(await broker.answer({ cursor: 'e:2', topics: ['t'] }), 'e:1');
  assert.deepEqual(await heard.next(), ['one', ['t']]);
});

test('a poll is aborted when its cluster is deleted or the last listener unsubscribes', async () => {
  const first = new Endpoint();
  const second = new Endpoint();
  const stores = new FixedStores();
  stores.put(clusterAt('first', { bootstrapServers: 'b:9092', adminUrl: await first.open() }));
  stores.put(clusterAt('second', { bootstrapServers: 'b:9092', adminUrl: await second.open() }));
  const { feed, stop } = feedOver(stores);
  feed.subscribe('topics', () => undefined, stop.signal);
  const { response: gone } = await first.poll();
  const { response: unheard } = await second.poll();
  stores.remove({ namespace: 'kafka', name: 'first' });
  await within(once(gone, 'close'));
  assert.equal(unheard.closed, false);
  stop.abort();
  await within(once(unheard, 'close'));
});

test('connections are closed when the last listener unsubscribes', async () => {
  const stores = new FixedStores();
  stores.put(clusterAt('one', { bootstrapServers: 'b:9092' }));
  const { access, feed, stop } = feedOver(stores);
  const other = new AbortController();
  feed.subscribe('topics', () => undefined, stop.signal);
  feed.subscribe('groups', () => undefined, other.signal);
  const { kafka } = access.of({ namespace: 'kafka', name: 'one' });
  other.abort();
  assert.equal(access.of({ namespace: 'kafka', name: 'one' }).kafka, kafka);
  stop.abort();
  await assert.rejects(kafka.any(), { name: 'ClientClosedError' });
});
