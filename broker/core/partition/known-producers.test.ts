/** The ranges of known producers, and a state that retains only those. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Offset } from '../../../common/base/brand.ts';
import { Prng } from '../../../common/base/prng.ts';
import { knownProducersIn, knownProducersTag } from './fetch-tags.ts';
import { boundsOf, hasExpired } from './known-producers.ts';
import { forwardedProducerId, resetProducerId } from './producer-id-ranges.ts';
import { ProducerState } from './producer-state.ts';

function write(state: ProducerState, producerId: number, offset: number, transactional = false): void {
  const batch = { producerId, producerEpoch: 0, baseSequence: 0, recordsCount: 1, transactional };
  state.apply(batch, offset as Offset, offset as Offset, 0);
}

const idsOf = (state: ProducerState): number[] => state.active().map(({ producerId }) => producerId);

test('no known or evicted producer counts as expired, with any number of ranges', () => {
  const prng = new Prng(1);
  for (let round = 0; round < 300; round++) {
    const ids = new Set(Array.from({ length: prng.between(0, 40) }, () => prng.between(0, 99)));
    const evictedUpTo = prng.pick([-1, prng.between(0, 99)]);
    const rangesMax = prng.pick([1, 2, 5, Infinity]);
    const bounds = boundsOf(Float64Array.from(ids).sort(), evictedUpTo, rangesMax);
    assert.ok(bounds.length <= 2 * rangesMax, `round ${round}`);
    const known = knownProducersIn([knownProducersTag({ end: 1, bounds })])!;
    for (let id = 0; id <= 100; id++) {
      const isNeeded = ids.has(id) || id <= evictedUpTo;
      if (isNeeded || rangesMax === Infinity)
        assert.equal(hasExpired(known, id, 0), !isNeeded, `round ${round}, id ${id}`);
    }
  }
});

test('the widest gaps stay between the ranges', () => {
  assert.deepEqual(boundsOf(Float64Array.of(1, 5, 900, 903, 5_000), -1, 3), [1, 5, 900, 903, 5_000, 5_000]);
});

test('a copy keeps a producer that writes after the end of the ranges', () => {
  const state = new ProducerState();
  state.retainsOnly = { end: 2, bounds: [] };
  for (const offset of [0, 1, 2]) write(state, 10 + offset, offset);
  assert.deepEqual(idsOf(state), [12]);
});

test('a copy keeps an expired producer until its marker, and still notes the abort', () => {
  const state = new ProducerState();
  state.retainsOnly = { end: 9, bounds: [] };
  write(state, 7, 3, true);
  assert.deepEqual([idsOf(state), state.transactions.firstOpen], [[7], 3]);
  const aborted = state.applyMarker(
    { kind: 'abort', producerId: 7, producerEpoch: 0, coordinatorEpoch: 0 },
    4,
    0,
  );
  assert.deepEqual([idsOf(state), aborted?.firstOffset, state.isInUse], [[], 3, true]);
});

test('a copy keeps the forwarded batches of a producer that has its real id after a reset marker', () => {
  const state = new ProducerState();
  state.retainsOnly = { end: 9, bounds: [7, 7] };
  write(state, forwardedProducerId(7), 0);
  write(state, forwardedProducerId(8), 1);
  state.applyMarker(
    { kind: 'abort', producerId: resetProducerId, producerEpoch: 0, coordinatorEpoch: 0 },
    2,
    0,
  );
  assert.deepEqual([idsOf(state), state.reset?.markerOffset], [[7], 2]);
});
