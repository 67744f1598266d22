/** Packed producers keep all their fields, and stay within their budget. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Offset } from '../../../common/base/brand.ts';
import { Prng } from '../../../common/base/prng.ts';
import { Budget } from '../../budget/budget.ts';
import { ProducerMemory } from './producer-memory.ts';
import { type ProducerEntry, ProducerState } from './producer-state.ts';
import { ProducerTable } from './producer-table.ts';

const sorted = (entries: Iterable<ProducerEntry>): ProducerEntry[] =>
  [...entries].sort((a, b) => a.producerId - b.producerId);

function anyEntry(prng: Prng, producerId: number): ProducerEntry {
  const small = (): number => prng.between(-1, 30_000);
  const large = (): Offset => (2 ** 50 + small()) as Offset;
  const batches = Array.from({ length: prng.pick([0, 1, 5, 15]) }, () => ({
    baseSequence: small(),
    lastSequence: small(),
    baseOffset: large(),
    lastOffset: large(),
    timestamp: large(),
  }));
  return {
    producerId,
    producerEpoch: small(),
    coordinatorEpoch: small(),
    batches,
    currentTxnFirstOffset: large(),
    lastTimestamp: large(),
  };
}

test('a table and its copies behave like maps', () => {
  const prng = new Prng(1);
  const pairs = [{ table: new ProducerTable(), model: new Map<number, ProducerEntry>() }];
  for (let step = 1; step <= 8_000; step++) {
    const { table, model } = prng.pick(pairs);
    const entry = anyEntry(prng, prng.between(0, 600));
    assert.deepEqual(table.get(entry.producerId), model.get(entry.producerId));
    if (prng.chance(0.3)) {
      table.delete(entry.producerId);
      model.delete(entry.producerId);
    } else {
      table.set(entry);
      model.set(entry.producerId, entry);
    }
    if (step % 2_000 === 0) pairs.push({ table: table.copy(), model: new Map(model) });
  }
  for (const { table, model } of pairs) {
    assert.deepEqual([table.length, sorted(table)], [model.size, sorted(model.values())]);
    for (const producerId of model.keys()) table.delete(producerId);
    assert.equal(table.bytes, 0);
  }
});

function write(state: ProducerState, producerId: number, offset: number, transactional = false): void {
  const batch = { producerId, producerEpoch: 0, baseSequence: 0, recordsCount: 1, transactional };
  state.apply(batch, offset as Offset, offset as Offset, 0);
  state.keep();
}

test('an idle producer takes less than 110 bytes, and keeps its idle time until it writes', () => {
  const state = new ProducerState();
  for (let id = 0; id < 5_000; id++) write(state, id, id);
  state.expire(0, 10);
  const listed = state.list();
  write(state, 7, 5_000);
  state.pack();
  assert.ok(state.bytes < 110 * 5_000, `${state.bytes} bytes`);
  assert.equal(state.expire(10, 10, listed), 4_999);
  assert.equal(state.get(7)?.batches.length, 2);
});

test('a full budget evicts the oldest producers without a transaction, and notes their ids', () => {
  const budget = new Budget(() => 100_000);
  const memory = new ProducerMemory(budget, () => 0);
  const state = memory.add(new ProducerState());
  write(state, 0, 0, true);
  for (let id = 2; id < 3_000; id++) {
    write(state, id, 2 * id);
    write(state, 1, 2 * id + 1);
    assert.ok(budget.used <= budget.limit);
  }
  assert.ok(state.isInTransaction(0, 0));
  assert.equal(state.get(1)?.batches.length, 5);
  for (let id = 2; id < 3_000; id++) assert.equal(state.get(id) === undefined, id <= state.evictedUpTo);
  memory.remove(state);
  assert.equal(budget.used, 0);
});

test('an early expiry takes the producers that are idle longest in all logs, and no more than it needs', () => {
  const hourMs = 3_600_000;
  let limit = Infinity;
  const budget = new Budget(() => limit);
  const memory = new ProducerMemory(budget, () => 10 * hourMs);
  const states = [memory.add(new ProducerState()), memory.add(new ProducerState())];
  // Each hour has 1,000 producers. Those of the last hour may still retry.
  for (let hour = 1; hour <= 10; hour++) {
    const state = states[hour % 2]!;
    for (let id = 1_000 * hour; id < 1_000 * (hour + 1); id++) write(state, id, id, id === 1_000);
    state.expire(hour * hourMs, Infinity);
    state.pack();
  }
  const left = (): number[] =>
    states.flatMap((state) => state.active().map(({ producerId }) => producerId)).sort((a, b) => a - b);
  limit = budget.used;
  Array.from(memory.relieve());
  const [open, oldest, ...others] = left();
  assert.equal(open, 1_000);
  assert.ok(oldest! > 4_200 && oldest! < 4_500, `the oldest is ${oldest}`);
  assert.equal(others.length, 10_999 - oldest!);
  Array.from(memory.relieve(0));
  assert.deepEqual([left()[1], left().length, states[0]!.evictedUpTo], [10_000, 1_001, -1]);
});

test('a producer that writes during an early expiry stays', () => {
  const memory = new ProducerMemory(new Budget(() => 1e9), () => 1e9);
  const state = memory.add(new ProducerState());
  for (let id = 0; id < 100; id++) write(state, id, id);
  state.expire(0, Infinity);
  const steps = memory.relieve(0);
  steps.next();
  write(state, 50, 100);
  Array.from(steps);
  assert.deepEqual([state.size, state.get(50)?.batches.length], [1, 2]);
});

test('an eviction spares the first 64 producers of transactions', () => {
  const state = new ProducerState();
  for (let id = 0; id < 1_000; id++) write(state, id, id, id >= 900);
  for (let producerId = 900; producerId < 1_000; producerId++)
    state.applyMarker(
      { kind: 'commit', producerId, producerEpoch: 1, coordinatorEpoch: 0 },
      2 * producerId,
      0,
    );
  state.keep();
  state.pack();
  state.evictOldest();
  for (let id = 900; id < 1_000; id++) assert.equal(state.get(id) !== undefined, id < 964, `producer ${id}`);
});
