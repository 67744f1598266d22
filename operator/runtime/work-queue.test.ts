// The work queue: unique keys, no parallel work on one key, a back-off per key, and a separate subqueue for deletions.

import assert from 'node:assert/strict';
import test from 'node:test';
import { Prng } from '../../common/base/prng.ts';
import { SimClock } from '../../test/sim/world/sim-clock.ts';
import { SimRandom } from '../../test/sim/world/sim-random.ts';
import { SimTimers } from '../../test/sim/world/sim-timers.ts';
import type { ObjectKey } from './kubernetes.ts';
import { type Subqueue, WorkQueue } from './work-queue.ts';

const key = (name: string): ObjectKey => ({ namespace: 'red', name });

interface Handed {
  readonly name: string;
  readonly atMs: number;
}

class Fixture {
  readonly timers = new SimTimers();
  readonly queue = new WorkQueue({
    clock: new SimClock(this.timers),
    timers: this.timers,
    random: new SimRandom(new Prng(1)),
  });
  readonly handed: Handed[] = [];

  /** A worker that records the keys that it gets. The test itself calls `finish`. */
  async work(subqueue: Subqueue = 'changes'): Promise<void> {
    for (;;) {
      const next = await this.queue.next(subqueue);
      if (next === undefined) return;
      this.handed.push({ name: next.name, atMs: this.timers.nowMs });
    }
  }

  names(): string[] {
    return this.handed.map(({ name }) => name);
  }

  async run(ms: number): Promise<void> {
    await this.timers.run({ untilMs: this.timers.nowMs + ms });
  }
}

test('a key that is added several times is handed out once, in the order of the first additions', async () => {
  const fixture = new Fixture();
  for (const name of ['a', 'b', 'a', 'c', 'b']) fixture.queue.add(key(name));
  assert.equal(fixture.queue.depth, 3);
  void fixture.work();
  await fixture.run(0);
  for (const name of fixture.names()) fixture.queue.finish(key(name), { kind: 'forget' });
  await fixture.run(1000);
  assert.deepEqual(fixture.names(), ['a', 'b', 'c']);
});

test('a key that is added while a worker has it is handed out again after finish, not before', async () => {
  const fixture = new Fixture();
  void fixture.work();
  void fixture.work();
  fixture.queue.add(key('a'));
  await fixture.run(1);
  fixture.queue.add(key('a'));
  fixture.queue.add(key('a'));
  await fixture.run(1000);
  assert.deepEqual(fixture.names(), ['a']);
  fixture.queue.finish(key('a'), { kind: 'forget' });
  await fixture.run(0);
  assert.deepEqual(fixture.names(), ['a', 'a']);
  fixture.queue.finish(key('a'), { kind: 'forget' });
  await fixture.run(1000);
  assert.deepEqual(fixture.names(), ['a', 'a']);
  assert.equal(fixture.queue.size, 0);
});

test('the back-off of a failing key doubles up to five minutes, and a success resets it', async () => {
  const fixture = new Fixture();
  void fixture.work();
  fixture.queue.add(key('a'));
  await fixture.run(0);
  const waits: number[] = [];
  for (let failures = 1; failures <= 20; failures++) {
    const failedAt = fixture.timers.nowMs;
    fixture.queue.finish(key('a'), { kind: 'retry' });
    await fixture.timers.run({ until: () => fixture.handed.length > failures });
    waits.push(fixture.timers.nowMs - failedAt);
  }
  waits.forEach((wait, index) => {
    const whole = Math.min(300_000, 5 * 2 ** index);
    assert.ok(wait >= whole / 2 && wait <= whole, `wait ${index}: ${wait}`);
  });
  fixture.queue.finish(key('a'), { kind: 'forget' });
  fixture.queue.add(key('a'));
  await fixture.run(0);
  const failedAt = fixture.timers.nowMs;
  fixture.queue.finish(key('a'), { kind: 'retry' });
  await fixture.run(5);
  assert.equal(fixture.handed.length, 22 + 1);
  assert.ok(fixture.handed.at(-1)!.atMs - failedAt <= 5);
});

test('a retry respects minDelayMs and maxDelayMs', async () => {
  const fixture = new Fixture();
  void fixture.work();
  fixture.queue.add(key('a'));
  await fixture.run(0);
  fixture.queue.finish(key('a'), { kind: 'retry', minDelayMs: 3000 });
  await fixture.run(2999);
  assert.equal(fixture.handed.length, 1);
  for (let failures = 0; failures < 30; failures++) {
    await fixture.run(5000);
    assert.equal(fixture.handed.length, failures + 2);
    fixture.queue.finish(key('a'), { kind: 'retry', maxDelayMs: 5000 });
  }
});

test('a failing key that changes its own object is retried at most once a second', async () => {
  const fixture = new Fixture();
  void fixture.work();
  fixture.queue.add(key('a'));
  await fixture.run(0);
  for (let pass = 1; pass <= 20; pass++) {
    // The reconciliation wrote a status. The watch reports this change while the reconciliation still runs.
    fixture.queue.add(key('a'));
    fixture.queue.finish(key('a'), { kind: 'retry' });
    await fixture.timers.run({ until: () => fixture.handed.length > pass });
  }
  const last = fixture.handed.slice(-5);
  for (const [index, { atMs }] of last.entries())
    if (index > 0) assert.ok(atMs - last[index - 1]!.atMs >= 999, `${atMs - last[index - 1]!.atMs} ms`);
});

test('a change triggers a scheduled reconciliation early, and finish replaces the schedule', async () => {
  const fixture = new Fixture();
  void fixture.work();
  fixture.queue.add(key('a'));
  await fixture.run(0);
  fixture.queue.finish(key('a'), { kind: 'after', delayMs: 500 });
  await fixture.run(499);
  assert.equal(fixture.handed.length, 1);
  await fixture.run(1);
  assert.equal(fixture.handed.length, 2);
  fixture.queue.finish(key('a'), { kind: 'after', delayMs: 10_000 });
  await fixture.run(4000);
  fixture.queue.add(key('a'));
  await fixture.run(0);
  assert.equal(fixture.handed.length, 3);
  fixture.queue.finish(key('a'), { kind: 'forget' });
  await fixture.run(60_000);
  assert.equal(fixture.handed.length, 3);
});

test('busy workers for changes do not delay deletions', async () => {
  const fixture = new Fixture();
  void fixture.work('deletions');
  // No worker takes changes, so these keys stay queued.
  for (let index = 0; index < 100; index++) fixture.queue.add(key(`stuck-${index}`));
  fixture.queue.add(key('stuck-7'), 'deletions');
  fixture.queue.add(key('gone'), 'deletions');
  await fixture.run(0);
  assert.deepEqual(fixture.names(), ['stuck-7', 'gone']);
});

test('a deletion does not wait for the back-off of earlier failures', async () => {
  const fixture = new Fixture();
  void fixture.work();
  void fixture.work('deletions');
  fixture.queue.add(key('a'));
  await fixture.run(0);
  for (let failures = 1; failures <= 16; failures++) {
    fixture.queue.finish(key('a'), { kind: 'retry' });
    await fixture.timers.run({ until: () => fixture.handed.length > failures });
  }
  fixture.queue.finish(key('a'), { kind: 'retry' });
  fixture.queue.add(key('a'), 'deletions');
  await fixture.run(0);
  assert.equal(fixture.handed.length, 18);
});

test('the retries of 1000 keys that fail together are spread over time', async () => {
  const fixture = new Fixture();
  for (let worker = 0; worker < 1000; worker++) void fixture.work();
  for (let index = 0; index < 1000; index++) fixture.queue.add(key(`a-${index}`));
  await fixture.run(0);
  for (let index = 0; index < 1000; index++) fixture.queue.finish(key(`a-${index}`), { kind: 'retry' });
  await fixture.run(1000);
  const again = fixture.handed.length - 1000;
  assert.ok(again >= 50 && again <= 75, `${again} in the first second`);
});

test('a closed queue hands out no keys, and its workers end', async () => {
  const fixture = new Fixture();
  const worker = fixture.work();
  fixture.queue.add(key('a'));
  await fixture.run(0);
  fixture.queue.finish(key('a'), { kind: 'after', delayMs: 10 });
  fixture.queue.close();
  await worker;
  fixture.queue.add(key('b'));
  await fixture.run(1000);
  assert.deepEqual(fixture.names(), ['a']);
});
