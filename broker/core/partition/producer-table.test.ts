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
  const memory = new ProducerMemory(budget);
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
  const rebuilt = new ProducerState();
  rebuilt.retainOnly(state.known());
  assert.equal(rebuilt.evictedUpTo, state.evictedUpTo, 'a truncation has lost the note');
  memory.remove(state);
  assert.equal(budget.used, 0);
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
