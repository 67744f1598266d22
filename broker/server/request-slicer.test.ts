// The queue of large requests uses the whole of each slice.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MonotonicMs } from '../../common/base/brand.ts';
import { mapInSteps } from '../../common/protocol/steps/steps.ts';
import { Endpoint } from '../../test/support/server/endpoint.ts';
import { allInSlices, neverAbandoned, RequestSlicer } from './request-slicer.ts';

test('requests with little remaining work share a slice until it is spent', async (t) => {
  const { timers, clock } = new Endpoint({ routes: [] });
  const nextSlice = t.mock.method(timers.budget, 'nextSlice');
  const slicer = new RequestSlicer(timers.budget, clock);
  const request = { receivedAt: clock.monotonic(), isClosed: () => false };
  let ended = 0;
  for (let count = 0; count < 100; count++)
    void slicer
      .run(
        request,
        mapInSteps([], () => 0),
      )
      .then(() => ended++);
  await timers.run({ until: () => ended === 100 });
  const slices = nextSlice.mock.callCount();
  assert.ok(slices > 1 && slices < 50, `${slices} slices`);
});

test('steps that are never abandoned run for a closed connection, and their time counts for its request', async () => {
  const { timers, clock } = new Endpoint({ routes: [] });
  let nowMs = 0;
  const slicer = new RequestSlicer(timers.budget, {
    wall: () => clock.wall(),
    monotonic: () => nowMs as MonotonicMs,
  });
  const request = { receivedAt: clock.monotonic(), slicedMs: 1, isClosed: () => true };
  let results: number[] | undefined;
  const steps = mapInSteps([2, 3], (ms) => (nowMs += ms));
  void slicer.run(neverAbandoned(request), steps).then((all) => (results = all));
  await timers.run({ until: () => results !== undefined });
  assert.deepEqual([results, request.slicedMs], [[2, 5], 6]);
});

test('very many asynchronous items start in slices, and an early failure rejects the whole', async (t) => {
  const { timers, clock } = new Endpoint({ routes: [] });
  const nextSlice = t.mock.method(timers.budget, 'nextSlice');
  const slicer = new RequestSlicer(timers.budget, clock);
  const request = { receivedAt: clock.monotonic(), slicer, isClosed: () => false };
  const items = Array.from({ length: 1_000 }, (_, at) => at);
  const outcomes: unknown[] = [];
  const keep = (outcome: unknown): number => outcomes.push(outcome);
  void allInSlices(request, items, () => Promise.resolve(nextSlice.mock.callCount())).then(keep);
  void allInSlices(request, items, (at) =>
    at === 0 ? Promise.reject(new Error('first')) : Promise.resolve(at),
  ).catch(keep);
  await timers.run({ until: () => outcomes.length === 2 });
  const [slices, error] = outcomes as [number[], Error];
  assert.equal(slices.length, items.length);
  assert.ok(new Set(slices).size > 10);
  assert.equal(error.message, 'first');
});
