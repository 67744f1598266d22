// WriteAheadLog: groups, truncation of pending batches, failed writes, partition handles and limits.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { offset, partitionId } from '../../../common/base/brand.ts';
import { DiskError } from '../../../common/port/disk.ts';
import { Prng } from '../../../common/base/prng.ts';
import { limits, lineOf, makeBench, openWal, settle, topic } from '../../../test/sim/log/wal-fixture.ts';
import type { WalClient } from './wal-group.ts';
import { WalOverflowError } from './write-ahead-log.ts';

test('appends during a write form one group, which is reported once per client', async () => {
  const { disk, wal, append } = await makeBench();
  const heard: string[] = [];
  const clients = [0, 1].map((id) =>
    wal.client(topic, partitionId(id), (next) => heard.push(`${id}:${next}`)),
  );
  const [one, two] = clients as [WalClient, WalClient];
  const before = disk.effectCount;
  append(one, 0);
  wal.commit();
  append(one, 1);
  append(two, 0);
  wal.commit();
  append(one, 2);
  wal.commit();
  assert.deepEqual(heard, []);
  assert.ok(wal.pendingBytes() > 0);
  await settle();
  assert.deepEqual(heard, ['0:1', '0:3', '1:1']);
  assert.equal(disk.effectCount - before, 2);
  assert.equal(wal.pendingBytes(), 0);
  append(two, 1);
  await settle();
  assert.equal(heard.length, 3, 'nothing is written before commit');
  await wal.close();
  assert.equal(heard.at(-1), '1:2', 'close writes pending batches');
});

test('a small append passes the waiting batches of other partitions, but no entry of its own', async () => {
  const { wal, append } = await makeBench();
  const heard: string[] = [];
  const [large, small, cut] = ['large', 'small', 'cut'].map((name, id) =>
    wal.client(topic, partitionId(id), (next) => heard.push(`${name}:${next}`)),
  ) as [WalClient, WalClient, WalClient];
  for (const baseOffset of [0, 1, 2]) append(large, baseOffset, 10_000);
  wal.commit();
  append(small, 0);
  append(large, 3);
  wal.truncate(cut, offset(0));
  append(cut, 0);
  wal.commit();
  await settle();
  assert.deepEqual(heard, ['large:1', 'large:2', 'small:1', 'large:4', 'cut:1']);
});

test('a small append passes neither the synced offset of its partition, nor its deletion', async () => {
  for (const kind of ['synced', 'drop']) {
    const { disk, wal, append } = await makeBench();
    const clientOf = (id: number): WalClient => wal.client(topic, partitionId(id), () => undefined);
    for (const baseOffset of [0, 1, 2]) append(clientOf(1), baseOffset, 10_000);
    wal.commit();
    if (kind === 'synced') wal.synced(clientOf(0), { end: 5, epochs: [] });
    else wal.drop(clientOf(0));
    const last = append(clientOf(1), 3, 10_000);
    const small = append(clientOf(0), 5);
    await wal.close();
    const { entries } = await openWal(disk);
    assert.deepEqual(entries.slice(-2), [lineOf(last, 1), lineOf(small)], kind);
  }
});

test('a truncation also applies to batches that are in flight, queued or being reported', async () => {
  const { wal, append } = await makeBench();
  const heard: number[] = [];
  const victim = wal.client(topic, partitionId(1), (next) => heard.push(next));
  const killer = wal.client(topic, partitionId(0), () => wal.truncate(victim, offset(4)));
  append(killer, 0);
  append(victim, 9);
  wal.commit();
  await settle();
  assert.deepEqual(heard, [4]);
  append(victim, 4);
  wal.commit();
  wal.truncate(victim, offset(2));
  append(victim, 2);
  wal.commit();
  await settle();
  assert.deepEqual(heard, [4, 2, 3]);
});

test('a failed write calls onFailure once; nothing is reported or retried after it', async () => {
  const { disk, wal, failures, append } = await makeBench();
  const heard: number[] = [];
  const client = wal.client(topic, partitionId(0), (next) => heard.push(next));
  disk.faults.writeFailures = 1;
  append(client, 0);
  wal.commit();
  append(client, 1);
  wal.commit();
  await settle();
  assert.equal(failures.length, 1);
  assert.ok(failures[0] instanceof DiskError && failures[0].code === 'io');
  const effects = disk.effectCount;
  append(client, 2);
  wal.truncate(client, offset(1), () => heard.push(-1));
  wal.commit();
  await settle();
  await wal.close();
  assert.deepEqual(heard, []);
  assert.equal(disk.effectCount, effects);
  assert.equal(failures.length, 1);
});

test('a partition that is opened again keeps its handle; a dropped one gets a new handle', async () => {
  const { wal, append } = await makeBench();
  const heard: string[] = [];
  const first = wal.client(topic, partitionId(0), () => heard.push('first'));
  append(first, 0);
  const again = wal.client(topic, partitionId(0), () => heard.push('again'));
  assert.equal(again, first);
  wal.commit();
  await settle();
  assert.deepEqual(heard, ['again']);
  append(again, 1);
  wal.drop(again);
  const other = wal.client(topic, partitionId(0), (next) => heard.push(`other ${next}`));
  assert.notEqual(other, first);
  append(other, 0);
  wal.commit();
  await settle();
  assert.deepEqual(heard, ['again', 'other 1']);
});

test('a batch larger than a group gets a group of its own; appends above pendingBytesMax are rejected', async () => {
  const { disk, wal, append } = await makeBench();
  let durable = 0;
  const client = wal.client(topic, partitionId(0), (next) => {
    durable = next;
  });
  const sent = [append(client, 0), append(client, 1, 40_000), append(client, 2)];
  wal.commit();
  await settle();
  assert.equal(durable, 3);
  const { entries } = await openWal(disk.survivor(new Prng(2)));
  assert.deepEqual(
    entries,
    sent.map((batch) => lineOf(batch)),
  );
  assert.throws(() => {
    for (let index = 3; ; index++) append(client, index, 20_000);
  }, WalOverflowError);
});

test('append accepts all batches for which hasRoom is true; control entries are always accepted', async () => {
  const body = 100;
  const batchBytes = body + 61;
  for (let spare = 0; spare < 1500; spare += 7) {
    const { wal, append } = await makeBench(undefined, { ...limits, pendingBytesMax: 4000 + spare });
    const client = wal.client(topic, partitionId(0), () => undefined);
    let next = 0;
    while (wal.hasRoom(batchBytes * 5, 5)) for (let run = 0; run < 5; run++) append(client, next++, body);
    assert.ok(next >= 5);
    assert.throws(() => append(client, next, 4000 + spare - wal.pendingBytes()), WalOverflowError);
    wal.truncate(client, offset(1));
    wal.startOffset(client, offset(1));
    wal.drop(client);
    await wal.close();
  }
});
