// Compacts 20 million keys in one partition, under a real memory limit. It needs root, and the memory
// controller of cgroup v1.

import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { caudalPeer, thisMachine } from '../../support/caudal.ts';
import { until } from '../../support/until.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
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
