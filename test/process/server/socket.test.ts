// The endpoint on real sockets. Hostile peers are disconnected and use little memory, a correct client next to them is not
// affected, and all memory is released in the end.

import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fetchApi, fetchRequest, fetchResponse } from '../../../common/protocol/generated/fetch.ts';
import { metadataApi, metadataRequest } from '../../../common/protocol/generated/metadata.ts';
import { route } from '../../../broker/server/route.ts';
import { atOnceMs } from '../../support/patience.ts';
import { correlationIds, encodeRequest } from '../../support/server/endpoint.ts';
import { flood, metadataRoute, PlainSocket, startLive, type LiveEndpoint } from './live-endpoint.ts';
import { plainPolicy } from '../../support/route-policies.ts';
import { until } from '../../support/until.ts';

const mib = 1024 * 1024;
const metadata = (correlationId: number): Uint8Array =>
  encodeRequest({ api: metadataApi, version: 12, correlationId, body: metadataRequest() });

function assertAllReleased({ services, table }: LiveEndpoint): void {
  assert.deepEqual(
    [services.pool.usedBytes, services.budget.usedBytes, services.writers.usedCount, table.size],
    [0, 0, 0, 0],
  );
}

/** A client that sends requests one after another and records its longest wait. */
async function steadyClient(
  port: number,
): Promise<{ stop: () => Promise<{ count: number; worstMs: number }> }> {
  const client = await PlainSocket.connect(port);
  let running = true;
  let count = 0;
  let worstMs = 0;
  const loop = async (): Promise<void> => {
    while (running) {
      const began = performance.now();
      const before = client.receivedBytes;
      client.socket.write(metadata(count));
      await until('a response', () => client.receivedBytes > before || client.isClosed);
      assert.equal(client.isClosed, false);
      worstMs = Math.max(worstMs, performance.now() - began);
      count++;
    }
  };
  const done = loop();
  return {
    stop: async () => {
      running = false;
      await done;
      assert.deepEqual(
        correlationIds(client.received()),
        Array.from({ length: count }, (_, index) => index),
      );
      client.socket.destroy();
      return { count, worstMs };
    },
  };
}

test('closes hostile peers of eight kinds, and a correct client is not affected', async (context: TestContext) => {
  const live = await startLive(context, { idleMs: 1500 });
  const { port } = live.listener;
  const steady = await steadyClient(port);
  const rss = process.memoryUsage().rss;
  let rssMost = 0;
  for (const kind of ['http', 'tls', 'huge', 'negative', 'zero', 'garbage', 'three-bytes', 'half-large']) {
    const { closed, stop } = await flood(port, kind, 500);
    rssMost = Math.max(rssMost, process.memoryUsage().rss);
    await until(`500 of ${kind} to be closed`, () => closed() === 500);
    await stop();
  }
  const { count, worstMs } = await steady.stop();
  const grownMib = (rssMost - rss) / mib;
  context.diagnostic(
    `good client: ${count} answers, worst ${worstMs.toFixed(1)} ms; memory +${grownMib.toFixed(1)} MiB`,
  );
  assert.ok(grownMib < 50, `${grownMib} MiB more`);
  assert.ok(worstMs < atOnceMs);
  assert.ok(
    live.logger.lines.length > 0 && live.logger.lines.length < 200,
    `${live.logger.lines.length} log lines`,
  );
  await until('all connections to close', () => live.table.size === 0);
  assertAllReleased(live);
  await live.close(0);
});

test('2,000 idle connections use less than 25 kB each', async (context: TestContext) => {
  const live = await startLive(context);
  const warm = await flood(live.listener.port, 'idle', 200);
  await warm.stop();
  await until('the first connections to close', () => live.table.size === 0);
  const before = process.memoryUsage();
  const idle = await flood(live.listener.port, 'idle', 2000);
  await until('all connections to be accepted', () => live.table.size === 2000);
  const after = process.memoryUsage();
  const perConnection = (after.rss - before.rss) / 2000;
  context.diagnostic(
    `per idle connection: ${Math.round(perConnection)} bytes resident, ${Math.round((after.heapUsed - before.heapUsed) / 2000)} of them heap in use`,
  );
  assert.ok(perConnection < 25_000, `${perConnection} bytes each`);
  assert.deepEqual([live.services.pool.usedBytes, live.services.writers.usedCount], [0, 0]);
  await idle.stop();
  await until('all connections to close', () => live.table.size === 0);
  assertAllReleased(live);
  await live.close(0);
});

test('limits the memory of a client that does not read its responses', async (context: TestContext) => {
  const live = await startLive(context, { limits: { outputBytesMax: 64 * 1024 } });
  const client = await PlainSocket.connect(live.listener.port);
  const other = await steadyClient(live.listener.port);
  client.socket.pause();
  const count = 500_000;
  const all = Buffer.concat(Array.from({ length: count }, (_, index) => metadata(index)));
  client.socket.write(all);
  await sleep(300);
  const { services } = live;
  context.diagnostic(
    `${services.budget.usedBytes} bytes of requests held, ${client.socket.writableLength} not taken`,
  );
  assert.ok(services.budget.usedBytes <= mib);
  assert.ok(services.writers.usedCount <= 32);
  client.socket.resume();
  let seen = -1;
  await until('all responses', () => {
    const quiet = seen === client.receivedBytes;
    seen = client.receivedBytes;
    return quiet && client.socket.writableLength === 0 && services.budget.usedBytes === 0;
  });
  assert.deepEqual(
    correlationIds(client.received()),
    Array.from({ length: count }, (_, index) => index),
  );
  await other.stop();
  client.socket.destroy();
  await until('all connections to close', () => live.table.size === 0);
  assertAllReleased(live);
  await live.close(0);
});

test('closes an idle connection after the timeout, but not one with a pending fetch', async (context: TestContext) => {
  const gate = Promise.withResolvers<void>();
  const waiting = route(fetchApi, {
    ...plainPolicy,
    handle: async () => {
      await gate.promise;
      return fetchResponse();
    },
    failure: () => fetchResponse(),
  });
  const live = await startLive(context, { idleMs: 1_000, routes: [waiting, metadataRoute] });
  const silent = await PlainSocket.connect(live.listener.port);
  const fetching = await PlainSocket.connect(live.listener.port);
  fetching.socket.write(
    encodeRequest({ api: fetchApi, version: 12, correlationId: 5, body: fetchRequest() }),
  );
  await until('the idle connection to close', () => silent.isClosed);
  // This connection is as old as the other one, and just as idle.
  await sleep(1_000);
  assert.equal(fetching.isClosed, false);
  gate.resolve();
  await until('the fetch response', () => fetching.receivedBytes > 0);
  await until('the other connection to close', () => fetching.isClosed);
  assertAllReleased(live);
  await live.close(0);
});

test('enforces the maximum number of connections, in total and per address', async (context: TestContext) => {
  for (const options of [{ connectionsMax: 3 }, { connectionsPerAddressMax: 3 }]) {
    const live = await startLive(context, options);
    const clients: PlainSocket[] = [];
    for (let index = 0; index < 6; index++) clients.push(await PlainSocket.connect(live.listener.port));
    await until(
      'three connections to be refused',
      () => clients.filter(({ isClosed }) => isClosed).length === 3,
    );
    assert.equal(live.table.size, 3);
    assert.equal(live.logger.lines.length, 3);
    clients.find(({ isClosed }) => !isClosed)?.socket.destroy();
    await until('one connection to close', () => live.table.size === 2);
    const next = await PlainSocket.connect(live.listener.port);
    next.socket.write(metadata(1));
    await until('a response', () => next.receivedBytes > 0);
    for (const client of [...clients, next]) client.socket.destroy();
    await live.close(0);
    assertAllReleased(live);
  }
});

test('close() waits for running requests up to the grace period and refuses new connections', async (context: TestContext) => {
  const gate = Promise.withResolvers<undefined>();
  let begun = 0;
  const slow = route(fetchApi, {
    ...plainPolicy,
    handle: async (_request, context) => {
      begun++;
      if (context.correlationId === 1) await gate.promise;
      else await new Promise(() => {});
      return fetchResponse();
    },
    failure: () => fetchResponse(),
  });
  const live = await startLive(context, { routes: [slow, metadataRoute] });
  const { port } = live.listener;
  const answered = await PlainSocket.connect(port);
  const stuck = await PlainSocket.connect(port);
  const idle = await PlainSocket.connect(port);
  const fetch = (correlationId: number): Uint8Array =>
    encodeRequest({ api: fetchApi, version: 12, correlationId, body: fetchRequest() });
  answered.socket.write(fetch(1));
  stuck.socket.write(fetch(2));
  await until('both requests to start', () => begun === 2);
  const began = performance.now();
  const closing = live.close(3_000);
  await until('the idle connection to close', () => idle.isClosed);
  await assert.rejects(PlainSocket.connect(port), { code: 'ECONNREFUSED' });
  gate.resolve(undefined);
  await until('the connection with a response to close', () => answered.isClosed);
  assert.deepEqual(correlationIds(answered.received()), [1]);
  await closing;
  assert.ok(performance.now() - began < atOnceMs);
  await until('the connection without a response to close', () => stuck.isClosed);
  assert.equal(live.table.size, 0);
});

test('decodes large requests that the network splits, with and without direct reads', async (context: TestContext) => {
  for (const directReads of [true, false]) {
    const live = await startLive(context, { network: { directReads } });
    const client = await PlainSocket.connect(live.listener.port);
    const topics = Array.from({ length: 40_000 }, (_, index) => ({
      topicId: '' as never,
      name: `topic-with-a-long-name-${'x'.repeat(index % 150)}`,
    }));
    const large = encodeRequest({
      api: metadataApi,
      version: 8,
      correlationId: 2,
      body: metadataRequest({ topics }),
    });
    assert.ok(large.length > 3 * mib);
    client.socket.write(metadata(1));
    client.socket.write(large);
    client.socket.write(metadata(3));
    await until('three responses', () => correlationIds(client.received()).length === 3);
    assert.deepEqual(correlationIds(client.received()), [1, 2, 3]);
    client.socket.destroy();
    await until('all connections to close', () => live.table.size === 0);
    assertAllReleased(live);
    await live.close(0);
  }
});
