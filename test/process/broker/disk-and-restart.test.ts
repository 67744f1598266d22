// Starts with disk problems: a full disk, a read-only disk, and partition folders that are not in the metadata. The broker deletes
// nothing, loses no acknowledged record, and works again without manual steps when the problem is solved.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, unlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { errorCode } from '../../../common/protocol/error-codes.ts';
import { atOnceMs, patienceMs } from '../../support/patience.ts';
import { batchOf, batchOfBytes, record } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';
import { BrokerCommand } from '../../support/brokers/broker-command.ts';
import { fillUp, setReadOnly, smallDisk } from '../../support/brokers/small-disk.ts';

const timeout = 90_000;
const topics = ['orders', 'payments', 'returns'];

async function started(context: TestContext, dataDir: string): Promise<BrokerCommand> {
  const broker = await BrokerCommand.start({ dataDir });
  context.after(() => broker.child.kill('SIGKILL'));
  return broker;
}

async function connected(context: TestContext, broker: BrokerCommand): Promise<WireClient> {
  const client = await WireClient.connect(broker.address('kafka'));
  context.after(() => client.close());
  return client;
}

/** Produces like a client: retries KAFKA_STORAGE_ERROR for up to `patienceMs`. */
async function appendSoon(client: WireClient, topic: string, value: string): Promise<void> {
  for (const end = performance.now() + patienceMs; ; await sleep(50)) {
    const answer = await client.produce(topic, batchOf([record(value)]));
    if (answer.errorCode === errorCode.NONE) return;
    assert.equal(answer.errorCode, errorCode.KAFKA_STORAGE_ERROR);
    assert.ok(performance.now() < end, `writes to ${topic} are still rejected after ${patienceMs} ms`);
  }
}

const valuesOf = async (client: WireClient, topic: string): Promise<string[]> =>
  (await client.readAll(topic)).map(({ value }) => Buffer.from(value!).toString());

const partitionFoldersOf = (dataDir: string): string[] =>
  readdirSync(dataDir)
    .filter((name) => /-\d+$/.test(name))
    .toSorted();

/** Starts a new broker and writes one record to the topic `orders`. */
async function startedWithOrders(context: TestContext, dataDir: string): Promise<BrokerCommand> {
  const broker = await started(context, dataDir);
  const client = await connected(context, broker);
  await client.createTopic('orders');
  await client.append('orders', batchOf([record('kept')]));
  await client.close();
  return broker;
}

test('after a kill on a full disk, the broker has all topics and records, and rejects writes until there is space', {
  timeout,
}, async (context) => {
  const folder = smallDisk(context, 128);
  if (folder === undefined) return context.skip('this process cannot mount a small file system');
  const dataDir = join(folder, 'data');
  const first = await started(context, dataDir);
  const before = await connected(context, first);
  for (const topic of topics) {
    await before.createTopic(topic);
    await before.append(topic, batchOf([record(`first of ${topic}`)]));
  }
  const folders = partitionFoldersOf(dataDir);
  const filler = join(folder, 'filler');
  fillUp(filler);
  const began = performance.now();
  const refused = await before.produce('orders', batchOfBytes(500_000));
  assert.equal(refused.errorCode, errorCode.KAFKA_STORAGE_ERROR);
  assert.ok(performance.now() - began < atOnceMs, 'the rejection must be immediate');
  first.child.kill('SIGKILL');
  await first.ended;

  fillUp(join(folder, 'last-bytes'));
  const second = await started(context, dataDir);
  const client = await connected(context, second);
  // The rejected batch may exist or not, so only the first record is checked.
  for (const topic of topics) assert.equal((await valuesOf(client, topic))[0], `first of ${topic}`);
  assert.deepEqual(partitionFoldersOf(dataDir), folders, 'no folder may be renamed or deleted');
  const again = await client.produce('payments', batchOfBytes(500_000));
  assert.equal(again.errorCode, errorCode.KAFKA_STORAGE_ERROR);

  for (const file of [filler, join(folder, 'last-bytes')]) unlinkSync(file);
  for (const topic of topics) await appendSoon(client, topic, 'after');
  const [oldest, ...more] = await valuesOf(client, 'payments');
  assert.deepEqual([oldest, more.at(-1)], ['first of payments', 'after']);
  await client.close();
  assert.equal((await second.end('SIGTERM')).code, 0);
});

test('without space for a second write-ahead file, the broker rejects writes immediately, and /readyz shows the reason', {
  timeout,
}, async (context) => {
  // The first write-ahead file needs 32 MB.
  const folder = smallDisk(context, 60);
  if (folder === undefined) return context.skip('this process cannot mount a small file system');
  const dataDir = join(folder, 'data');
  const first = await startedWithOrders(context, dataDir);
  first.child.kill('SIGKILL');
  await first.ended;

  const second = await started(context, dataDir);
  const client = await connected(context, second);
  const began = performance.now();
  const refused = await client.produce('orders', batchOf([record('lost')]));
  assert.equal(refused.errorCode, errorCode.KAFKA_STORAGE_ERROR);
  assert.ok(performance.now() - began < atOnceMs, 'the rejection must be immediate');
  const ready = await fetch(`http://${second.address('admin')}/readyz`);
  assert.match(await ready.text(), /no space left on device for another write-ahead file/);
  assert.deepEqual(await valuesOf(client, 'orders'), ['kept']);
  assert.equal(spawnSync('mount', ['-o', 'remount,size=128m', folder]).status, 0);
  await appendSoon(client, 'orders', 'after');
  assert.deepEqual(await valuesOf(client, 'orders'), ['kept', 'after']);
  await client.close();
  assert.equal((await second.end('SIGTERM')).code, 0);
});

test('partition folders that are not in the metadata are kept, also when a topic with the same name is created', {
  timeout,
}, async (context) => {
  const dataDir = mkdtempSync(join(tmpdir(), 'caudal-strays-'));
  context.after(() => rmSync(dataDir, { recursive: true, force: true }));
  const first = await startedWithOrders(context, dataDir);
  assert.equal((await first.end('SIGTERM')).code, 0);
  // A copy of the folder with a different topic ID, like that of a topic whose metadata was lost.
  cpSync(join(dataDir, 'orders-0'), join(dataDir, 'lost-0'), { recursive: true });
  const metadata = join(dataDir, 'lost-0', 'partition.metadata');
  writeFileSync(
    metadata,
    readFileSync(metadata, 'utf8').replace(/topic_id: .*/, 'topic_id: AAAAAAAAAAAAAAAAAAAAFQ'),
  );
  const log = '00000000000000000000.log';
  const bytes = readFileSync(join(dataDir, 'lost-0', log));
  assert.ok(bytes.length > 0);

  const second = await started(context, dataDir);
  assert.equal(second.log('broker serves')?.['strays'], 1);
  const client = await connected(context, second);
  assert.deepEqual(readFileSync(join(dataDir, 'lost-0', log)), bytes);
  await client.createTopic('lost');
  await client.append('lost', batchOf([record('new')]));
  assert.deepEqual(await valuesOf(client, 'lost'), ['new']);
  const aside = readdirSync(dataDir).filter((name) => name.startsWith('lost-0.') && name.endsWith('-stray'));
  assert.equal(aside.length, 1, readdirSync(dataDir).join());
  assert.deepEqual(readFileSync(join(dataDir, aside[0]!, log)), bytes);
  assert.deepEqual(await valuesOf(client, 'orders'), ['kept']);
  await client.close();
  assert.equal((await second.end('SIGTERM')).code, 0);
  const third = await started(context, dataDir);
  assert.deepEqual(
    readFileSync(join(dataDir, aside[0]!, log)),
    bytes,
    'the folder must also survive another start',
  );
  assert.equal((await third.end('SIGTERM')).code, 0);
});

test('on a read-only disk, the start fails with one line; when the disk is writable again, the broker has all records', {
  timeout,
}, async (context) => {
  const folder = smallDisk(context, 128);
  if (folder === undefined) return context.skip('this process cannot mount a small file system');
  const dataDir = join(folder, 'data');
  const first = await startedWithOrders(context, dataDir);
  first.child.kill('SIGKILL');
  await first.ended;

  setReadOnly(folder, true);
  for (let tries = 0; tries < 2; tries++) {
    const failed = new BrokerCommand({ dataDir });
    context.after(() => failed.child.kill('SIGKILL'));
    assert.notEqual(await failed.ended, 0);
    assert.equal(failed.words().length, 1, failed.err.join('\n'));
    assert.match(failed.words()[0]!, /EROFS|read-only/);
  }
  setReadOnly(folder, false);
  const next = await started(context, dataDir);
  const client = await connected(context, next);
  assert.deepEqual(await valuesOf(client, 'orders'), ['kept']);
  await client.append('orders', batchOf([record('after')]));
  await client.close();
  assert.equal((await next.end('SIGTERM')).code, 0);
});
