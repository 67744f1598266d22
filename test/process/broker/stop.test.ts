// A graceful shutdown with many connections:
// - Pending requests are answered: fetches with the available records, joins with NOT_COORDINATOR.
// - Each connection ends with a FIN, not with a reset.
// - /readyz fails during the shutdown, while /livez succeeds.
// - The process does not wait for clients.

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import net from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { errorName } from '../../../common/protocol/error-codes.ts';
import { atOnceMs } from '../../support/patience.ts';
import { WireSide } from '../../support/groups/group-side.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { batchOfBytes } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';
import { BrokerCommand } from '../../support/brokers/broker-command.ts';

const idleCount = 1_000;
const pendingCount = 50;

interface Watched {
  readonly socket: net.Socket;
  /** Resolves at the end of the connection, to `fin` or an error code. */
  readonly ended: Promise<string>;
}

function watch(address: string): Promise<Watched> {
  const [host, port] = address.split(':');
  return new Promise((resolve, reject) => {
    const socket = net.connect(Number(port), host);
    const ended = new Promise<string>((tell) => {
      socket.once('end', () => tell('fin'));
      socket.on('error', (error: NodeJS.ErrnoException) => tell(error.code ?? error.message));
    });
    socket.once('error', reject);
    socket.once('connect', () => resolve({ socket: socket.resume(), ended }));
  });
}

test('SIGTERM answers 100 pending requests and closes 1,000 idle connections with a FIN', {
  timeout: 120_000,
}, async (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'caudal-stop-'));
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  const words = ['--set', 'group.initial.rebalance.delay.ms=60000'];
  const broker = await BrokerCommand.start({ dataDir: join(folder, 'data'), words });
  context.after(() => broker.child.kill('SIGKILL'));
  const address = broker.address('kafka');
  const client = await WireClient.connect(address);
  await client.createTopic('quiet');
  const side = await WireSide.connect(address, 'g');
  const joins = Array.from({ length: pendingCount }, () =>
    side.join({ version: 3, rebalanceTimeoutMs: 60_000 }),
  );
  const readers = await Promise.all(Array.from({ length: pendingCount }, () => WireClient.connect(address)));
  const fetches = readers.map((reader) => reader.fetch('quiet', { offset: 0, maxWaitMs: 60_000 }));
  const idle: Watched[] = [];
  for (let at = 0; at < idleCount; at++) idle.push(await watch(address));
  const admin = `http://${broker.address('admin')}`;
  const waiting = async (): Promise<number> => {
    const text = await (await fetch(`${admin}/metrics`)).text();
    return Number(/^caudal_requests_waiting (\d+)$/m.exec(text)?.[1] ?? -1);
  };
  while ((await waiting()) < 2 * pendingCount) await new Promise((resolve) => setTimeout(resolve, 20));
  // The kernel resets connections that the broker has not accepted yet. It accepts them in order, so one response shows that it has all.
  const last = await WireClient.connect(address);
  await last.createTopic('last');

  const { code, tookMs } = await broker.end('SIGTERM');
  assert.equal(code, 0, broker.err.join('\n'));
  assert.ok(tookMs < atOnceMs, `${tookMs} ms`);
  for (const { errorCode } of await Promise.all(joins)) assert.equal(errorName(errorCode), 'NOT_COORDINATOR');
  for (const answer of await Promise.all(fetches)) assert.equal(errorName(answer.errorCode), 'NONE');
  const ends = new Map<string, number>();
  for (const { ended } of idle) ends.set(await ended, (ends.get(await ended) ?? 0) + 1);
  assert.deepEqual(ends, new Map([['fin', idleCount]]));
  for (const { socket } of idle) socket.destroy();
  for (const one of [...readers, client, last]) await one.close().catch(() => undefined);
  await side.close().catch(() => undefined);
});

test('during a shutdown, /readyz returns 503, /livez returns 200, and new connections are refused', {
  timeout: 120_000,
}, async (context) => {
  const folder = mkdtempSync(join(tmpdir(), 'caudal-stop-'));
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  const broker = await BrokerCommand.start({ dataDir: join(folder, 'data') });
  context.after(() => broker.child.kill('SIGKILL'));
  const slow = await WireClient.connect(broker.address('kafka'));
  context.after(() => slow.close());
  await slow.createTopic('large');
  for (let count = 0; count < 30; count++) await slow.append('large', batchOfBytes(900_000));
  const admin = `http://${broker.address('admin')}`;
  assert.equal((await fetch(`${admin}/readyz`)).status, 200);
  // This client does not read its response, so the shutdown lasts until its timeout.
  slow.connection.pause();
  slow
    .fetch('large', { offset: 0, maxWaitMs: 0, maxBytes: 30_000_000, partitionMaxBytes: 30_000_000 })
    .catch(() => undefined);
  await eventually(
    async () => (await fetch(`${admin}/metrics`)).text(),
    (text) => /^kafka_server_brokertopicmetrics_totalfetchrequests_total\{topic="large"\} [1-9]/m.test(text),
  );

  broker.child.kill('SIGTERM');
  await broker.until(() => broker.log('broker stops') !== undefined);
  const ready = await fetch(`${admin}/readyz`);
  assert.equal(ready.status, 503);
  assert.match(await ready.text(), /the broker is stopping/);
  assert.equal((await fetch(`${admin}/livez`)).status, 200);
  await assert.rejects(watch(broker.address('kafka')), { code: 'ECONNREFUSED' });
  assert.equal(await broker.ended, 0);
});
