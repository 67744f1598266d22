/** A cluster prunes after each point, for weeks. The tests ask which point a restore to each time would get. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ListedPoint, ownerName, pointId, pointsToKeep } from '../../../bucket/rules/point-key.ts';
import { pointsOfWindow } from './recovery-window.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
/** Points are never exactly on time. */
const stepMs = 901_000;

class Pruned {
  points: ListedPoint[] = [];
  nowMs = 20_000 * dayMs + 12_345;
  generation = 0;
  windowMs = 7 * dayMs;
  #number = 0;

  write(timeMs: number, failedPartitions = 0): ListedPoint {
    const { generation, windowMs, nowMs } = this;
    const number = ++this.#number;
    const id = pointId(ownerName(generation, 0), number);
    const point = { id, key: id, bytes: 1, generation, number, timeMs, failedPartitions };
    const all = [...this.points, point];
    const kept = [...pointsToKeep(all), ...pointsOfWindow(all, { windowMs, intervalMs: 900_000, nowMs })];
    this.points = all.filter((one) => kept.includes(one));
    return point;
  }

  run(ms: number, fails = (_number: number): boolean => false, afterEach = (): void => {}): void {
    for (const end = this.nowMs + ms; this.nowMs < end; afterEach()) {
      this.nowMs += stepMs;
      this.write(Math.max(this.nowMs, (this.points.at(-1)?.timeMs ?? 0) + 1), Number(fails(this.#number)));
    }
  }

  /** The time that a restore to this age loses. */
  lostMs(ageMs: number, points = this.points): number {
    const wanted = this.nowMs - ageMs;
    return wanted - Math.max(...points.map(({ timeMs }) => timeMs).filter((timeMs) => timeMs <= wanted));
  }
}

function requireWeek(cluster: Pruned, points: ListedPoint[], lateMs: number): void {
  assert.ok(cluster.lostMs(hourMs, points) <= lateMs);
  for (const hours of [2, 9, 22]) assert.ok(cluster.lostMs(hours * hourMs, points) <= hourMs + lateMs);
  for (const days of [1, 3, 6.5, 7]) assert.ok(cluster.lostMs(days * dayMs, points) <= dayMs + lateMs);
  assert.ok(cluster.points.length <= 42, `${cluster.points.length} points`);
  assert.ok(cluster.nowMs - cluster.points[0]!.timeMs <= 8 * dayMs + lateMs);
}

test('after each pruning, a restore reaches each time of the week, also its very start', () => {
  const cluster = new Pruned();
  cluster.run(8 * dayMs);
  cluster.run(2 * dayMs, undefined, () => requireWeek(cluster, cluster.points, stepMs));
});

test('without a window, two points stay', () => {
  const cluster = new Pruned();
  cluster.windowMs = 0;
  cluster.run(dayMs);
  assert.equal(cluster.points.length, 2);
});

test('complete points reach through the week, although two of three points are not complete', () => {
  const cluster = new Pruned();
  cluster.run(10 * dayMs, (number) => number % 3 > 0);
  const complete = cluster.points.filter(({ failedPartitions }) => failedPartitions === 0);
  requireWeek(cluster, complete, 3 * stepMs);
});

test('a partition that always fails does not cost the others their week', () => {
  const cluster = new Pruned();
  cluster.run(10 * dayMs, () => true);
  requireWeek(cluster, cluster.points, stepMs);
});

test('the last point before a long stop, or a jump of all clocks, stays for a whole window', () => {
  const cluster = new Pruned();
  cluster.run(2 * dayMs);
  const last = cluster.points.at(-1)!;
  cluster.nowMs += 365 * dayMs;
  cluster.run(7 * dayMs - hourMs);
  assert.equal(cluster.points[0], last);
  cluster.run(2 * hourMs);
  assert.notEqual(cluster.points[0], last);
});

test('after a point with a time in the future, later points still cover the week', () => {
  const cluster = new Pruned();
  cluster.run(dayMs);
  const earlier = cluster.points[0]!;
  cluster.write(cluster.nowMs + 365 * dayMs);
  assert.equal(cluster.points[0], earlier);
  cluster.run(10 * dayMs);
  const newest = cluster.points.at(-1)!.number;
  const days = new Set(cluster.points.map(({ number }) => Math.floor((newest - number) / 96)));
  for (let day = 0; day < 7; day++) assert.ok(days.has(day), `no point is ${day} days old`);
  assert.ok(cluster.points.length <= 45);
});

test('after the restore of an old point, the points before and after it still cover their times', () => {
  const cluster = new Pruned();
  cluster.run(8 * dayMs);
  cluster.generation++;
  const plan = cluster.write(cluster.points[3]!.timeMs);
  cluster.run(2 * hourMs);
  assert.ok(!cluster.points.includes(plan));
  cluster.run(8 * dayMs, undefined, () => requireWeek(cluster, cluster.points, stepMs));
});
