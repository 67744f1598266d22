// The sizes that connections get. test/process/server/receive-queues.test.ts checks them against the kernel.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MonotonicMs } from '../../../common/base/brand.ts';
import type { Clock } from '../../../common/port/clock.ts';
import type { ReceiveQueue, ReceiveQueueState, Stream } from '../../../common/port/network.ts';
import { Budget } from '../../budget/budget.ts';
import { type ClientKey, clientKey } from '../../budget/client-key.ts';
import { SocketMemory } from './socket-memory.ts';

const kib = 1024;
const mib = 1024 * kib;
const limit = 32 * mib;

class FakeSocket implements ReceiveQueue, ReceiveQueueState {
  readonly memory: { readonly clientKey: ClientKey };
  readonly roundTripMs: number;
  segmentBytes = 1_460;
  queuedBytes = 0;
  sinceDropMs = 0;
  sizeBytes: number | 'released' = 0;
  isPaused = false;
  isFollower = false;
  #onStep: (() => void) | undefined;
  #bytesUntilStep = 0;

  constructor(name: string, roundTripMs: number) {
    this.memory = { clientKey: clientKey(name) };
    this.roundTripMs = roundTripMs;
  }

  step(): void {
    const onStep = this.#onStep;
    this.#onStep = undefined;
    onStep?.();
  }

  /** Receives what the size allows in one round trip. */
  receiveWindow(): void {
    for (let left = Number(this.sizeBytes) / 2; left >= this.segmentBytes; left -= this.segmentBytes)
      if ((this.#bytesUntilStep -= this.segmentBytes) <= 0) this.step();
  }

  receiveQueue = (): ReceiveQueue => this;
  afterReceived = (bytes: number, callback: () => void): void => {
    this.#bytesUntilStep = bytes;
    this.#onStep = callback;
  };
  measure = (): ReceiveQueueState => this;
  resize = (bytes: number): number => (this.sizeBytes = Math.floor(bytes));
  release = (): void => void (this.sizeBytes = 'released');
}

class Bench {
  readonly budget = new Budget(() => limit);
  readonly memory: SocketMemory;
  nowMs = 0;

  constructor(configuredBytes = 102_400) {
    const clock = { monotonic: () => this.nowMs as MonotonicMs } as Clock;
    this.memory = new SocketMemory(this.budget, clock, configuredBytes);
  }

  open(count: number, roundTripMs = 0.1): FakeSocket[] {
    return Array.from({ length: count }, () => {
      const socket = new FakeSocket(`${roundTripMs} ms`, roundTripMs);
      this.memory.add(socket, socket as unknown as Stream);
      return socket;
    });
  }

  send(sockets: readonly FakeSocket[], steps: number, stepMs = 10): void {
    for (let count = 0; count < steps; count++) {
      this.nowMs += stepMs;
      for (const socket of sockets) socket.step();
    }
  }

  sweepAfter(ms: number): void {
    this.nowMs += ms;
    this.memory.sweep();
  }
}

const sumOf = (sockets: readonly FakeSocket[]): number =>
  sockets.reduce((sum, { sizeBytes }) => sum + Number(sizeBytes), 0);

test('a far producer gets half of the budget beside thousands of quiet connections', () => {
  const bench = new Bench();
  const quiet = bench.open(3_000);
  bench.send(quiet, 5, 1_000);
  const far = bench.open(1, 100);
  bench.send(far, 7, 100);
  assert.deepEqual([sumOf(far), bench.budget.used, sumOf(quiet)], [limit / 2, limit / 2, 3_000 * 128 * kib]);
});

for (const count of [1, 10, 120, 1_500])
  test(`the queues of ${count} producers that arrive one after another stay within the budget`, () => {
    const bench = new Bench();
    const sockets: FakeSocket[] = [];
    while (sockets.length < count) {
      sockets.push(...bench.open(1));
      bench.send(sockets.slice(-1), 10);
      if (sockets.length % 10 === 0) bench.sweepAfter(0);
      assert.ok(sumOf(sockets) <= limit + 10 * 128 * kib, `${sockets.length} sockets`);
      if (sockets.length % 10 === 0) bench.send(sockets, 1);
    }
    bench.send(sockets, 30);
    assert.equal(bench.budget.used, sumOf(sockets));
    assert.ok(sockets.every(({ sizeBytes }) => Number(sizeBytes) >= Math.min(4 * mib, limit / 4 / count)));
    for (const socket of sockets) bench.memory.remove(socket);
    assert.equal(bench.budget.used, 0);
  });

test('near producers make room for a far one in small steps', () => {
  const bench = new Bench();
  const near = bench.open(20);
  bench.send(near, 10);
  const far = bench.open(1, 100);
  for (let count = 0; count < 20; count++) {
    const before = sumOf(near);
    bench.send([...far, ...near], 1);
    assert.ok(sumOf(near) >= 0.74 * before);
  }
  assert.ok(sumOf(far) > limit / 3, `${sumOf(far)} bytes`);
  assert.deepEqual(bench.budget.largest(1), [{ client: clientKey('100 ms'), amount: sumOf(far) }]);
});

test('a queue does not shrink while its client may send more than would fit, but at once when it is full', () => {
  const bench = new Bench();
  const sockets = bench.open(1, 100);
  const first = sockets[0]!;
  bench.send(sockets, 10);
  bench.send(bench.open(3, 100), 10);
  first.queuedBytes = limit / 4;
  bench.send(sockets, 5);
  first.isPaused = true;
  bench.sweepAfter(100);
  assert.equal(first.sizeBytes, limit / 2);
  first.queuedBytes = limit / 2;
  bench.sweepAfter(100);
  assert.equal(first.sizeBytes, limit / 8);
});

test('a producer that has become quiet keeps its size until another one needs it', () => {
  const bench = new Bench();
  const first = bench.open(1, 100);
  const second = bench.open(1, 100);
  bench.send(first, 10);
  bench.sweepAfter(60_000);
  assert.equal(sumOf(first), limit / 2);
  bench.send(second, 10);
  bench.sweepAfter(100);
  bench.send(second, 10);
  assert.ok(sumOf(first) < limit / 100 && sumOf(second) > 0.45 * limit);
});

for (const roundTripMs of [20, 150, 600])
  test(`a producer at ${roundTripMs} ms whose quiet queue was shrunk grows it again within 30 round trips`, () => {
    const bench = new Bench();
    const far = bench.open(1, roundTripMs);
    bench.send(far, 10);
    bench.sweepAfter(60_000);
    const others = bench.open(12, 100);
    bench.send(others, 10);
    bench.sweepAfter(100);
    assert.equal(sumOf(far), 16 * kib);
    for (const socket of others) bench.memory.remove(socket);
    for (let count = 0; count < 30; count++) {
      bench.nowMs += roundTripMs;
      far[0]!.receiveWindow();
    }
    assert.equal(sumOf(far), limit / 2);
  });

test('paused connections count once their queues fill, and until their bytes are read', () => {
  const bench = new Bench();
  const sockets = bench.open(1_000);
  for (const socket of sockets) socket.isPaused = true;
  bench.sweepAfter(1_000);
  assert.equal(bench.budget.used, 0);
  for (const socket of sockets) socket.queuedBytes = 100 * kib;
  bench.sweepAfter(1_000);
  bench.sweepAfter(1_000);
  assert.equal(bench.budget.used, 1_000 * 100 * kib);
  assert.ok(sumOf(sockets) < limit && bench.budget.measures.slowed > 0);
  for (const socket of sockets) socket.queuedBytes = 0;
  bench.sweepAfter(1_000);
  assert.equal(bench.budget.used, 0);
});

test('a queue on loopback keeps room for its large segments', () => {
  const bench = new Bench();
  const sockets = bench.open(1_000);
  for (const socket of sockets) socket.segmentBytes = 65_483;
  bench.send(sockets, 10);
  const sizes = sockets.map(({ sizeBytes }) => Number(sizeBytes));
  assert.ok(Math.min(...sizes) === 128 * kib && Math.max(...sizes) <= 1.2 * 128 * kib);
});

test('the kernel sizes the queue of a follower', () => {
  const bench = new Bench();
  const sockets = bench.open(1);
  bench.send(sockets, 1);
  sockets[0]!.isFollower = true;
  bench.send(sockets, 5);
  assert.deepEqual([sockets[0]!.sizeBytes, bench.budget.used], ['released', 0]);
});

test('socket.receive.buffer.bytes limits each queue to twice its value, unless it is the default or not positive', () => {
  const sizes = [1, 30_000, mib, 2 ** 31 - 1, 102_400, 0, -1].map((configuredBytes) => {
    const bench = new Bench(configuredBytes);
    const sockets = bench.open(1, 100);
    bench.send(sockets, 10);
    return sumOf(sockets);
  });
  assert.deepEqual(sizes, [16 * kib, 60_000, 2 * mib, limit / 2, limit / 2, limit / 2, limit / 2]);
});
