/**
 * Connections that do not speak Kafka's protocol, stay silent, or send incomplete requests. The broker closes them in time, they
 * use little memory, and other producers are not affected.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { afterEach, beforeEach, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { apiVersionsApi, apiVersionsRequest } from '../../../common/protocol/generated/api-versions.ts';
import { metadataApi, metadataRequest } from '../../../common/protocol/generated/metadata.ts';
import type { CaudalPeer } from '../../support/caudal.ts';
import { atOnceMs, longWaitMs } from '../../support/patience.ts';
import { adopt, stopChild } from '../../support/process.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';
import { ConnectionClosed, readAnswer, WireConnection } from '../../support/wire/connection.ts';
import { requestBody, requestFrame } from '../../support/wire/request-frame.ts';
import { batchesOf } from '../../support/wire/responses.ts';
import { assertError, brokerOfFile, eventually, onKafka } from '../../support/brokers/peer-fixture.ts';
import { until } from '../../support/until.ts';

const idleMs = 5_000;
const broker = brokerOfFile({ 'connections.max.idle.ms': `${idleMs}` });
const mib = 1_048_576;
// The idle timeout has closed the client of the previous test.
beforeEach(async () => {
  broker().client = await broker().connect();
});
const flood = fileURLToPath(new URL('../server/flood.ts', import.meta.url));
/** Apache Kafka closes only a few idle connections per second. */
const crowd = onKafka ? 60 : 500;

const linux = process.platform === 'linux' ? false : 'reads /proc';
const residentBytes = (pid: number): number =>
  Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1]) * 1024;
const descriptors = (pid: number): number => readdirSync(`/proc/${pid}/fd`).length;

/** Number of connections that Caudal has closed because they were idle. */
async function idleCloses(): Promise<number> {
  const { admin } = broker().peer as CaudalPeer;
  const metrics = await (await fetch(`http://${admin}/metrics`)).text();
  return Number(/^caudal_connections_closed_total\{.*reason="idle".*\} (\d+)$/m.exec(metrics)?.[1] ?? 0);
}

const floodsNow = new Set<ChildProcess>();
// A flood that a failed test left behind would keep this process alive.
afterEach(async () => {
  for (const child of floodsNow) await stopChild(child, 'SIGKILL');
  floodsNow.clear();
});

interface Flood {
  readonly child: ChildProcess;
  closed: number;
}

/** Starts a process that opens `count` connections of a kind (test/process/server/flood.ts). Resolves when all are open. */
async function startFlood(kind: string, count: number): Promise<Flood> {
  const port = broker().peer.bootstrap.split(':')[1]!;
  const child = adopt(
    spawn(process.execPath, [flood, port, kind, `${count}`], { stdio: ['pipe', 'pipe', 'inherit'] }),
  );
  floodsNow.add(child);
  const running: Flood = { child, closed: 0 };
  const ready = new Promise<void>((resolve) => {
    createInterface({ input: child.stdout! }).on('line', (line) => {
      if (line === 'ready') resolve();
      if (line === 'closed') running.closed++;
    });
  });
  await Promise.race([
    ready,
    once(child, 'exit').then(() => assert.fail(`the flood of ${kind} ended early`)),
  ]);
  return running;
}

/** Appends records continuously and counts them. Stops on the first error. `stop` waits for more than ten records. */
async function steadyProducer(): Promise<{ stop: () => Promise<{ appended: number; worstMs: number }> }> {
  const client = await broker().connect();
  const topic = await broker().topic();
  let stopped = false;
  let appended = 0;
  let worstMs = 0;
  const running = (async (): Promise<void> => {
    while (!stopped) {
      const began = performance.now();
      assert.equal(await client.append(topic, batchOf([record(`${appended}`)])), appended);
      worstMs = Math.max(worstMs, performance.now() - began);
      appended++;
      await sleep(5);
    }
  })();
  return {
    stop: async () => {
      await until('more than ten records are appended', () => appended > 10).finally(() => (stopped = true));
      await running;
      await client.close();
      return { appended, worstMs };
    },
  };
}

/**
 * Kinds of connections that run together (test/process/server/flood.ts), their description, and true if the broker can reject them
 * immediately.
 */
const invalidClients: readonly (readonly [readonly string[], string, boolean])[] = [
  [['http'], 'HTTP requests', true],
  [['tls'], 'TLS handshakes', true],
  [['huge'], 'frames that claim 2 GiB', true],
  [['negative'], 'frames of a negative length', true],
  [['zero'], 'frames of length 0', true],
  [['garbage'], 'frames of garbage', true],
  [
    // Apache Kafka allocates the claimed frame size, 100 MB each.
    onKafka ? ['three-bytes'] : ['three-bytes', 'half-large'],
    'three bytes or the start of a 100 MB frame, then silence',
    false,
  ],
  [['idle'], 'silence', false],
];

for (const [kinds, what, atOnce] of invalidClients) {
  test(`${crowd} connections with ${what} are closed, use little memory, and do not affect a producer`, {
    skip: linux,
  }, async () => {
    const pid = broker().peer.pid!;
    const producer = await steadyProducer();
    await sleep(300);
    const before = residentBytes(pid);
    const idleBefore = onKafka ? 0 : await idleCloses();
    const began = performance.now();
    const floods = await Promise.all(kinds.map((kind) => startFlood(kind, crowd)));
    let most = residentBytes(pid);
    await eventually(
      async () => {
        most = Math.max(most, residentBytes(pid));
        return floods.reduce((sum, { closed }) => sum + closed, 0);
      },
      (closed) => closed === crowd * kinds.length,
    );
    const tookMs = performance.now() - began;
    if (!atOnce) assert.ok(tookMs >= idleMs * 0.8, `closed after ${tookMs} ms`);
    else if (!onKafka)
      assert.ok(
        (await idleCloses()) < idleBefore + crowd / 2,
        'the connections were closed as idle instead of immediately',
      );
    const { appended, worstMs } = await producer.stop();
    assert.ok(worstMs < atOnceMs, `${appended} appended, the slowest in ${worstMs} ms`);
    const grown = (most - before) / mib;
    assert.ok(grown < 50, `resident memory grew by ${grown.toFixed(1)} MiB`);
  });
}

test('closes an idle connection after the timeout, but not one with a pending fetch', async () => {
  const topic = await broker().topic();
  const waiting = await broker().connect();
  // Apache Kafka may close it, because it counts a connection with a pending request as idle.
  const fetch = waiting
    .fetchPartition(topic, { offset: 0, maxWaitMs: longWaitMs, minBytes: 1 })
    .catch((error: unknown) => {
      assert.ok(onKafka && error instanceof ConnectionClosed, String(error));
    });
  const silent = await WireConnection.connect(broker().peer.bootstrap);
  const began = performance.now();
  await silent.request(metadataApi, 9, metadataRequest({ topics: [] }));
  await silent.closed;
  const tookMs = performance.now() - began;
  assert.ok(tookMs >= idleMs * 0.9, `closed after ${tookMs} ms`);
  await sleep(idleMs * 1.6);
  const writer = await broker().connect();
  await writer.append(topic, batchOf([record('at last')]));
  await writer.close();
  const answer = await fetch;
  if (answer !== undefined) {
    assertError(answer.errorCode, errorCode.NONE);
    assert.equal(batchesOf(answer)[0]?.header.baseOffset, 0);
  }
  await waiting.close();
});

test('releases the file descriptors of connections whose peer no longer responds', {
  skip: linux,
}, async () => {
  const pid = broker().peer.pid!;
  const count = onKafka ? crowd : 5_000;
  await sleep(500);
  const before = descriptors(pid);
  const closed = async (): Promise<number> => (onKafka ? 0 : idleCloses());
  const closedBefore = await closed();
  const gone = await startFlood('idle', count);
  // On a busy machine, the first connections reach the timeout before the broker has accepted the last.
  await eventually(
    async () => descriptors(pid) - before + (await closed()) - closedBefore,
    (accepted) => accepted >= count * 0.9,
  );
  // SIGSTOP keeps the connections of the process open, but silent.
  gone.child.kill('SIGSTOP');
  await eventually(
    () => Promise.resolve(descriptors(pid)),
    (open) => open <= before + 5,
  );
  const client = await WireClient.connect(broker().peer.bootstrap);
  assert.ok((await client.producerId()).producerId >= 0);
  await client.close();
});

test('answers an unknown version of ApiVersions in a format that each client can read', async () => {
  const connection = await WireConnection.connect(broker().peer.bootstrap);
  const body = requestBody(apiVersionsApi, 3, apiVersionsRequest());
  for (const apiVersion of [6, 99, 32767, -1]) {
    connection.send(requestFrame(apiVersionsApi, 3, body, { apiVersion, correlationId: apiVersion }));
    const frame = await connection.nextFrame();
    const answer = readAnswer(apiVersionsApi, 0, { frame, correlationId: apiVersion });
    assertError(answer.errorCode, errorCode.UNSUPPORTED_VERSION);
    const own = answer.apiKeys.find(({ apiKey }) => apiKey === apiVersionsApi.key);
    assert.deepEqual([own?.minVersion, own?.maxVersion], [0, apiVersionsApi.stableVersion]);
  }
  // The connection stays usable.
  const known = await connection.request(apiVersionsApi, 0, apiVersionsRequest());
  assertError(known.errorCode, errorCode.NONE);
  await connection.close();
});

test('answers 2,000 pipelined requests in order', async () => {
  const connection = await WireConnection.connect(broker().peer.bootstrap);
  const count = 2_000;
  const frames = Array.from({ length: count }, (_, correlationId) =>
    requestFrame(metadataApi, 9, requestBody(metadataApi, 9, metadataRequest({ topics: [] })), {
      correlationId,
    }),
  );
  connection.send(Buffer.concat(frames));
  for (let correlationId = 0; correlationId < count; correlationId++)
    readAnswer(metadataApi, 9, { frame: await connection.nextFrame(), correlationId });
  await connection.close();
});

test('limits the memory of clients that never read their responses', { skip: linux }, async () => {
  const pid = broker().peer.pid!;
  const topic = await broker().topic();
  await broker().client.append(topic, batchOf([record(new Uint8Array(900_000))]));
  const before = residentBytes(pid);
  const silentReaders = await Promise.all(
    Array.from({ length: 20 }, () => WireConnection.connect(broker().peer.bootstrap)),
  );
  const request = requestFrame(metadataApi, 9, requestBody(metadataApi, 9, metadataRequest()), {});
  const many = Buffer.concat(Array.from({ length: 10_000 }, () => request));
  for (const connection of silentReaders) {
    connection.pause();
    connection.send(many);
  }
  let most = before;
  for (let look = 0; look < 20; look++) {
    await sleep(100);
    most = Math.max(most, residentBytes(pid));
  }
  const grown = (most - before) / mib;
  // Each connection holds a backlog, 1 MB of responses, and the kernel buffers. Kafka keeps everything that one receive returns.
  assert.ok(onKafka || grown < 100, `resident memory grew by ${grown.toFixed(1)} MiB`);
  assert.equal(await broker().client.highWatermark(topic), 1);
  for (const connection of silentReaders) connection.destroy();
});
