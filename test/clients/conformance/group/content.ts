/** Group members read all kinds of record contents unchanged. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { batchBaseOffset, batchRecordsCount } from '../../../../common/protocol/record-batch.ts';
import { codecs } from '../commands.ts';
import { assertSame, specimens } from '../specimens.ts';
import { patienceMs } from '../../../support/patience.ts';
import { record } from '../../../support/wire/batch.ts';
import type { Scenario } from './scenario.ts';
import type { ScenarioRun } from './scenario-run.ts';

const megabyte = 1_000_000;

async function headersAndNulls(run: ScenarioRun): Promise<void> {
  const topic = await run.topic(1);
  const notBeforeMs = Date.now() - 1;
  const written = specimens.map((one) => one.record);
  const records = written.map(({ key, value, headers, timestamp }) =>
    record(value, {
      key,
      headers: (headers ?? []).map(([name, data]) => ({ key: name, value: data })),
      timestamp: timestamp ?? Date.now(),
    }),
  );
  await run.writeBatch(topic, 0, records);
  const member = await run.join({ topics: [topic] });
  await run.until('all records are read', () => member.records.length >= written.length);
  assertSame(member.records, written, { offset: 0, notBeforeMs });
}

async function large(run: ScenarioRun): Promise<void> {
  const topic = await run.topic(1);
  const values = ['a', 'b', 'c'].map((letter) => Buffer.alloc(megabyte, `${letter} large record `));
  for (const value of values) await run.writeBatch(topic, 0, [record(value)]);
  const member = await run.join({ topics: [topic] });
  await run.until('all records are read', () => member.records.length >= values.length);
  assert.ok(values.every((value, at) => member.records[at]?.value?.equals(value) ?? false));
}

async function everyCodec(run: ScenarioRun): Promise<void> {
  const topic = await run.topic(codecs.length);
  const value = Buffer.alloc(20_000, 'compressible ');
  const records = Array.from({ length: 10 }, (_, at) => record(value, { key: Buffer.from(`${at}`) }));
  const written: string[] = [];
  for (const [partition, codec] of codecs.entries()) {
    written.push(...(await run.writeBatch(topic, partition, records, codec)));
  }
  const member = await run.join({ topics: [topic] });
  await run.untilRead([member], written);
  assert.ok(member.records.every((one) => one.value?.equals(value) ?? false));
}

/** Compaction can remove all records of a batch. It keeps the empty batch, because the producer state needs its sequence number. */
async function emptyBatch(run: ScenarioRun): Promise<void> {
  const configs = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0', 'segment.ms': '1000' };
  const topic = await run.topic(1, 't', configs);
  const start = Date.now() - 3_600_000;
  const batch = (step: number, keys: readonly string[]): Promise<string[]> => {
    const timestamp = start + step * 10_000;
    const records = keys.map((key) => record(key, { key: Buffer.from(key), timestamp }));
    return run.writeBatch(topic, 0, records);
  };
  const first = await batch(0, ['first']);
  await batch(1, ['a', 'b']);
  const again = await batch(2, ['a', 'b']);
  // Each replica compacts its own log, and may become the leader.
  const isEmpty = async (): Promise<boolean> => {
    const logs = await run.requests.fetchFromReplicas(topic, 0, 1);
    return logs.every(
      (log) => log.length > 0 && batchBaseOffset(log, 0) === 1 && batchRecordsCount(log, 0) === 0,
    );
  };
  // A replica may copy several batches into one segment. It compacts them only after later records have begun the next segment.
  const later: string[] = [];
  const deadline = performance.now() + patienceMs;
  for (let step = 3; !(await isEmpty()); step++) {
    assert.ok(performance.now() < deadline, 'compaction must empty the batch');
    later.push(...(await batch(step, [`later ${step}`])));
    // Each batch begins a segment, which is more work for a cleaner that is slow already.
    await sleep(Math.min(step * step * 20, 5_000));
  }
  const member = await run.join({ topics: [topic] });
  const left = [...first, ...again, ...later];
  await run.untilRead([member], left);
  assert.deepEqual(member.places, left);
}

export const content: readonly Scenario[] = [
  { title: 'headers, null keys, null and empty values', run: headersAndNulls },
  { title: 'a batch that is empty after compaction', run: emptyBatch },
  { title: 'records of 1 MB', run: large },
  { title: 'every codec', run: everyCodec },
];
