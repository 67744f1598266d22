// Tests that a real broker sends stored records by sendfile: intact, and only to the client that has asked for them.

import assert from 'node:assert/strict';
import { closeSync, fstatSync, openSync, readdirSync, readFileSync, statSync, writeSync } from 'node:fs';
import net from 'node:net';
import { join } from 'node:path';
import { after, before, test, type TestContext } from 'node:test';
import { openLinuxCalls } from '../../../broker/os/file-ranges/linux-calls.ts';
import { nodeFfi } from '../../../common/os/node-internals.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { fetchApi } from '../../../common/protocol/generated/fetch.ts';
import { type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { evictFile } from '../../support/page-cache.ts';
import { mustRun } from '../../support/process.ts';
import { until } from '../../support/until.ts';
import { record } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';
import { requestBody, requestFrame, withLength } from '../../support/wire/request-frame.ts';
import { fetchOf } from '../../support/wire/requests.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { incrementalAlterConfigsApi } from '../../../common/protocol/generated/incremental-alter-configs.ts';

const onLinux = { skip: process.platform !== 'linux' && 'only Linux has this path' };
const topics = ['a', 'b', 'c'];
/** Together they exceed the buffers of a connection. */
const valuesOf = (topic: string): string[] =>
  Array.from({ length: 80 }, (_, at) => `${at}`.padEnd(100_000, topic));
let broker: CaudalPeer;
let client: WireClient;

const logOf = (topic: string): string => join(broker.dataFolder, `${topic}-0`, `${'0'.repeat(20)}.log`);

async function sentBytes(path: string): Promise<number> {
  const text = await (await fetch(`http://${broker.admin}/metrics`)).text();
  const lines = text.matchAll(new RegExp(`^caudal_fetch_path_bytes_total\\{path="${path}"\\} (.+)$`, 'gm'));
  return [...lines].reduce((sum, [, value]) => sum + Number(value), 0);
}

/** Records are copied while the threads start. */
async function untilThreadsRun(): Promise<void> {
  const earlier = await sentBytes('sendfile.*');
  await until('a fetch uses sendfile', async () => {
    await client.fetchPartition('c', {});
    return (await sentBytes('sendfile.*')) > earlier;
  });
}

const fetchFrame = (topic: string): Uint8Array =>
  requestFrame(fetchApi, 11, requestBody(fetchApi, 11, fetchOf(topic, { partitionMaxBytes: 16 << 20 })));

function connect(): net.Socket {
  return net.connect({ host: '127.0.0.1', port: Number(broker.bootstrap.split(':')[1]) });
}

/** Keeps the file in the page cache until the end of the test. One log fits the usual limit of 8 MiB. */
function lockInCache(t: TestContext, path: string): void {
  const libc = nodeFfi()!.dlopen(null, {
    mmap: { arguments: ['int64', 'int64', 'int32', 'int32', 'int32', 'int64'], return: 'int64' },
    mlock: { arguments: ['int64', 'int64'], return: 'int32' },
    munmap: { arguments: ['int64', 'int64'], return: 'int32' },
  }).functions;
  const PROT_READ = 1;
  const MAP_SHARED = 1;
  const file = openSync(path, 'r');
  const { size } = fstatSync(file, { bigint: true });
  const address = libc.mmap(0n, size, PROT_READ, MAP_SHARED, file, 0n);
  closeSync(file);
  t.after(() => libc.munmap(address, size));
  assert.equal(libc.mlock(address, size), 0, 'this test needs `ulimit -l 8192`');
}

before(async () => {
  broker = await startCaudal();
  client = await WireClient.connect(broker.bootstrap);
  for (const topic of topics) {
    await client.createTopic(topic);
    for (const value of valuesOf(topic)) await client.append(topic, [record(value)]);
  }
  await client.close();
  await broker.stop();
  await broker.start();
  client = await WireClient.connect(broker.bootstrap);
});
after(async () => {
  await client.close();
  await broker.remove();
});

test('kcat reads by sendfile with checks of the CRC, and its second pass is trusted', {
  skip: onLinux.skip || (await skipWithout('kcat')),
}, async (t) => {
  // Some kernels evict pages although they have free memory, and an eviction rightly ends the trust.
  lockInCache(t, logOf('a'));
  await untilThreadsRun();
  const pass = async (path: string): Promise<void> => {
    const earlier = await sentBytes(path);
    const { stdout } = await mustRun('kcat', [
      '-b',
      broker.bootstrap,
      '-C',
      '-t',
      'a',
      '-e',
      '-X',
      'check.crcs=true',
    ]);
    assert.ok(stdout.toString() === `${valuesOf('a').join('\n')}\n`, 'kcat prints other values');
    assert.ok((await sentBytes(path)) - earlier > 6e6, `most bytes take the path ${path}`);
  };
  await pass('sendfile');
  const file = openSync(logOf('a'), 'r');
  const showsCache = openLinuxCalls().cachedPages(file, 0, 1) === 'all';
  closeSync(file);
  t.diagnostic(`cachestat works here: ${showsCache}`);
  await pass(showsCache ? 'sendfile_trusted' : 'sendfile');
});

/** Resolves with what the connection has got. It closes after `closeAt` bytes. */
function fetchAndClose(
  topic: string,
  expected: Uint8Array,
  closeAt: number,
  resets: boolean,
): Promise<'its bytes' | 'other bytes' | 'an early close'> {
  const socket = connect();
  let received = 0;
  let isOwn = true;
  socket.write(fetchFrame(topic));
  socket.on('data', (bytes: Buffer) => {
    isOwn &&= bytes.equals(expected.subarray(received, received + bytes.length));
    received += bytes.length;
    if (isOwn && received < closeAt) return;
    if (resets) socket.resetAndDestroy();
    else socket.destroy();
  });
  return new Promise((resolve, reject) => {
    socket
      .on('error', reject)
      .on('close', () =>
        resolve(!isOwn ? 'other bytes' : received < closeAt ? 'an early close' : 'its bytes'),
      );
  });
}

test(
  '3,000 connections that close during a response get only their own bytes, and leave no descriptor',
  onLinux,
  async () => {
    await untilThreadsRun();
    const expected: Uint8Array[] = [];
    for (const topic of topics) {
      client.connection.send(fetchFrame(topic));
      const response = withLength(await client.connection.nextFrame());
      const log = readFileSync(logOf(topic));
      assert.ok(log.equals(response.subarray(-log.length)), `the response ends with the log of ${topic}`);
      expected.push(response);
    }
    const goal = (await sentBytes('sendfile.*')) + 3_000 * statSync(logOf('a')).size;
    const descriptors = (): number => readdirSync(`/proc/${broker.pid}/fd`).length;
    const descriptorsBefore = descriptors();
    let next = 0;
    const connectOnce = async (): Promise<void> => {
      const number = next++;
      const topic = topics[number % 3]!;
      const response = expected[number % 3]!;
      const closeAt = number % 100 === 0 ? response.length : 1 + (number % 7) * 40_000;
      if (number % 500 === 250) await evictFile(logOf(topic));
      assert.equal(await fetchAndClose(topic, response, closeAt, number % 2 === 0), 'its bytes');
    };
    const connectInTurn = async (): Promise<void> => {
      for (let count = 0; count < 3_000 / 24; count++) await connectOnce();
    };
    await Promise.all(Array.from({ length: 24 }, connectInTurn));
    // A response is copied if a page is evicted during its verification. Its connection does not count.
    while ((await sentBytes('sendfile.*')) < goal) {
      assert.ok(next < 3_300, 'more responses are copied than evictions can explain');
      await connectOnce();
    }
    assert.doesNotMatch(readFileSync(broker.logFile, 'utf8'), /sendfile is paused/);
    await until('the broker has closed all descriptors', () => descriptors() <= descriptorsBefore);
  },
);

for (const finder of ['the sender', 'another read'])
  test(`a slow reader gets its whole response after an eviction that ${finder} finds`, onLinux, async () => {
    await untilThreadsRun();
    client.connection.send(fetchFrame('a'));
    const expected = withLength(await client.connection.nextFrame());
    const slow = connect();
    slow.write(fetchFrame('a'));
    await new Promise((resolve) => slow.once('readable', resolve));
    await evictFile(logOf('a'));
    if (finder === 'another read') await client.fetchPartition('a', { partitionMaxBytes: 16 << 20 });
    let received = 0;
    for await (const bytes of slow as AsyncIterable<Buffer>) {
      assert.ok(bytes.equals(expected.subarray(received, received + bytes.length)));
      received += bytes.length;
      if (received === expected.length) break;
    }
    assert.equal(received, expected.length);
  });

async function assertFindsDamage(topic: string): Promise<void> {
  const file = openSync(logOf(topic), 'r+');
  writeSync(file, '!', 4_050_000);
  closeSync(file);
  assert.equal((await client.fetchPartition(topic, { offset: 40 })).errorCode, errorCode.KAFKA_STORAGE_ERROR);
}

test('a broker stops during a stalled response, and its next process finds damage', onLinux, async () => {
  await untilThreadsRun();
  const stalled = connect().on('error', () => {});
  stalled.write(fetchFrame('b'));
  await new Promise((resolve) => stalled.once('readable', resolve));
  await broker.stop();
  stalled.destroy();
  await broker.start();
  client = await WireClient.connect(broker.bootstrap);
  await untilThreadsRun();
  await client.fetchPartition('b', { partitionMaxBytes: 1 });
  await assertFindsDamage('b');
});

test(
  'with caudal.verification.trust.ms=0, a broker finds a change of records that it has just sent',
  onLinux,
  async () => {
    await untilThreadsRun();
    const configs = [{ name: 'caudal.verification.trust.ms', configOperation: 0, value: '0' }];
    const request = { resources: [{ resourceType: 4, resourceName: '', configs }], validateOnly: false };
    const { responses } = await client.request(incrementalAlterConfigsApi, 1, request);
    assert.equal(responses[0]!.errorCode, errorCode.NONE);
    const copied = await sentBytes('copy');
    await until('a fetch is copied', async () => {
      await client.fetchPartition('c', {});
      return (await sentBytes('copy')) > copied;
    });
    await assertFindsDamage('c');
  },
);
