// A large compaction and a cold replay under a real memory limit. It needs root, and the memory
// controller of cgroup v1.

import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { type CaudalPeer, caudalPeer, thisMachine } from '../../support/caudal.ts';
import { evictFile } from '../../support/page-cache.ts';
import { until } from '../../support/until.ts';
import { batchOf, batchOfBytes, record } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';

const keys = 20_000_000;
const batchKeys = 10_000;
const limitMs = 1_200_000;

/** Returns the folder of a new child of this process's cgroup, or undefined if there can be none. */
function limitedGroup(): string | undefined {
  if (process.getuid?.() !== 0 || !existsSync('/sys/fs/cgroup/memory')) return undefined;
  const own = /:memory:(.*)/.exec(readFileSync('/proc/self/cgroup', 'utf8'))![1];
  const group = `/sys/fs/cgroup/memory${own}/caudal-keys-${process.pid}`;
  mkdirSync(group);
  writeFileSync(`${group}/memory.limit_in_bytes`, String(512 << 20));
  return group;
}

async function startIn(group: string, context: TestContext): Promise<CaudalPeer> {
  const within = ['sh', '-c', 'echo $$ > "$0/cgroup.procs" && exec "$@"', group];
  const broker = await caudalPeer({
    host: { ...thisMachine, within },
    settings: { 'log.cleaner.backoff.ms': '500' },
  });
  context.after(async () => {
    await broker.remove();
    rmdirSync(group);
  });
  await broker.start();
  return broker;
}

const keyWords = new Uint32Array(batchKeys);
const records = Array.from(keyWords, (_, index) =>
  record('value', { key: new Uint8Array(keyWords.buffer, 4 * index, 4) }),
);

function batchFrom(firstKey: number): Uint8Array {
  for (let index = 0; index < batchKeys; index++) keyWords[index] = firstKey + index;
  return batchOf(records);
}

test('a broker with 512 MiB compacts 20 million keys within 400 MiB', {
  timeout: 2 * limitMs,
}, async (context) => {
  const group = limitedGroup();
  if (group === undefined) return context.skip('a memory limit needs root and cgroup v1');
  const broker = await startIn(group, context);
  const client = await WireClient.connect(broker.bootstrap);
  context.after(() => client.close());
  await client.createTopic('table', { configs: { 'segment.bytes': String(32 << 20) } });
  for (let key = 0; key < keys; key += batchKeys) await client.append('table', batchFrom(key));
  await client.append('table', batchFrom(keys / 2));
  assert.equal(
    await client.alterTopic('table', { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': '1' }),
    0,
  );

  const numbersOf = (field: string): number[] =>
    Array.from(
      readFileSync(broker.logFile, 'utf8').matchAll(new RegExp(`"${field}":(\\d+)`, 'g')),
      ([, value]) => Number(value),
    );
  const sumOf = (field: string): number => numbersOf(field).reduce((sum, value) => sum + value, 0);
  const mebibytesOf = (field: string): number =>
    Number(new RegExp(`${field}:\\s+(\\d+)`).exec(readFileSync(`/proc/${broker.pid}/status`, 'utf8'))![1]) >>
    10;
  const isClean = (): boolean => numbersOf('cleanedOffset').includes(keys + batchKeys);
  await until('the whole log is compacted', isClean, { limitMs, pauseMs: 500 });
  context.diagnostic(`peak ${mebibytesOf('VmHWM')} MiB, at the end ${mebibytesOf('VmRSS')} MiB`);
  context.diagnostic(
    `${numbersOf('cleanedOffset').length} passes read ${sumOf('bytesRead')} bytes and wrote ${sumOf('bytesWritten')}`,
  );
  assert.equal(sumOf('recordsRemoved'), batchKeys);
  assert.ok(mebibytesOf('VmHWM') <= 400);
  assert.ok(sumOf('bytesWritten') <= 64 << 20);
});

test('a cold replay leaves most of its pages inactive', { timeout: limitMs }, async (context) => {
  const group = limitedGroup();
  if (group === undefined) return context.skip('a memory limit needs root and cgroup v1');
  const broker = await startIn(group, context);
  const batches = 800;
  const batch = batchOfBytes(250_000);
  const writer = await WireClient.connect(broker.bootstrap);
  await writer.createTopic('history');
  for (let count = 0; count < batches; count++) await writer.append('history', batch);
  await writer.close();
  await broker.stop();
  await broker.start();
  const client = await WireClient.connect(broker.bootstrap);
  context.after(() => client.close());
  const read = (offset: number): Promise<unknown> =>
    client.fetchPartition('history', { offset, partitionMaxBytes: 1 << 20 });
  await until('a fetch uses sendfile', async () => {
    await read(0);
    return /path="sendfile"\} [1-9]/.test(await (await fetch(`http://${broker.admin}/metrics`)).text());
  });
  await evictFile(`${broker.dataFolder}/history-0/${'0'.repeat(20)}.log`);
  const shareOf = (list: string): number =>
    Number(new RegExp(`^${list} (\\d+)`, 'm').exec(readFileSync(`${group}/memory.stat`, 'utf8'))![1]) /
    (batches * batch.length);
  const before = shareOf('active_file');
  for (let offset = 0; offset < batches; offset += 4) await read(offset);
  const active = shareOf('active_file') - before;
  context.diagnostic(`active ${active.toFixed(2)}, inactive ${shareOf('inactive_file').toFixed(2)}`);
  assert.ok(active < 0.2 && shareOf('inactive_file') > 0.5);
});
