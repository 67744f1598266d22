/** DescribeLoad on three simulated brokers: what it counts, what it leaves out, and its windows. */
import assert from 'node:assert/strict';
import { mock, test } from 'node:test';

import { ClusterBalancer } from '../../../broker/host/controller/cluster-balancer.ts';
import { deleteTopics } from '../../../client/admin/admin.ts';
import { Connection } from '../../../client/connection.ts';
import { MetricRegistry } from '../../../common/base/metrics.ts';
import {
  describeLoadApi,
  type DescribeLoadResponse,
} from '../../../common/protocol/generated/describe-load.ts';
import { fetchApi } from '../../../common/protocol/generated/fetch.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import { prometheusText } from '../../../common/telemetry/prometheus.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { fetchOf, produceOf } from '../../support/wire/requests.ts';
import { QueueFixture } from '../share-stories/queue-fixture.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';
import { brokerPort } from '../world/sim-broker.ts';
import { simEpochMs } from '../world/sim-clock.ts';
import { askBroker } from '../world/sim-request.ts';

const batch = batchOf([record('x'.repeat(1_000), { timestamp: simEpochMs })]);
const nothing = { bytesIn: 0, batches: 0, bytesOut: 0, reads: 0 };

class LoadStory {
  readonly three: ClusterOfThree;
  #nextHost = 20;

  constructor(three: ClusterOfThree) {
    this.three = three;
  }

  static play(story: (load: LoadStory) => Promise<void>, brokerSettings: string[]): Promise<void> {
    const three = new ClusterOfThree(1, brokerSettings);
    return three.world.run(async () => {
      await three.startAll();
      await three.create('orders', [1, 2, 3]);
      await story(new LoadStory(three));
    }, 3_600_000);
  }

  #connect(clientId: string, id: number): Promise<Connection> {
    const endpoint = { host: this.three.machines[id - 1]!.address, port: brokerPort };
    const options = { clientId, connectTimeoutMs: 1_000, requestTimeoutMs: 60_000 };
    return Connection.open(this.three.newMachine(this.#nextHost++).ports, endpoint, options);
  }

  async write(count: number, clientId = 'writer', topic = 'orders'): Promise<void> {
    const connection = await this.#connect(clientId, 1);
    for (let sent = 0; sent < count; sent++)
      await connection.request(produceApi, produceOf(topic, batch), { versionMax: 12 });
  }

  /** Sends batches of `bytes` for `ms`, each `periodMs`, with at most 8 in flight. Returns the reports of brokers 1 and 2 on that time. */
  async reportsOfWrites(bytes: number, periodMs: number, ms: number): Promise<DescribeLoadResponse[]> {
    const { world } = this.three;
    const request = produceOf('orders', batchOf([record('x'.repeat(bytes), { timestamp: simEpochMs })]), {
      acks: -1,
    });
    const connection = await this.#connect('writer', 1);
    const reports = (): Promise<DescribeLoadResponse[]> =>
      Promise.all([this.report(1, 0), this.report(2, 0)]);
    await world.sleep(1_000);
    await reports();
    const inFlight: Promise<unknown>[] = [];
    for (const until = world.timers.nowMs + ms; world.timers.nowMs < until; await world.sleep(periodMs)) {
      inFlight.push(connection.request(produceApi, request, { versionMax: 12 }));
      if (inFlight.length === 8) await inFlight.shift();
    }
    const [last] = await Promise.all([reports(), ...inFlight]);
    return last;
  }

  async read(offset: number, id = 1): Promise<void> {
    const connection = await this.#connect('reader', id);
    await connection.request(fetchApi, fetchOf('orders', { offset, maxWaitMs: 0 }), { versionMax: 12 });
  }

  /** Waits first, so that the window is long enough. */
  async report(id = 1, afterMs = 1_000): Promise<DescribeLoadResponse> {
    await this.three.world.sleep(afterMs);
    const { ports } = this.three.newMachine(this.#nextHost++);
    const { address } = this.three.machines[id - 1]!;
    return askBroker(ports, address, { api: describeLoadApi, version: 0, request: {} });
  }

  /** The counts of the first partition in the window, from its rates. */
  counts({ topics, windowMs }: DescribeLoadResponse, name = 'orders'): typeof nothing {
    const { id } = this.three.broker(1).replicas.visibleTopicByName(name)!;
    const partition = topics.find(({ topicId }) => topicId === id)!.partitions[0]!;
    const count = (rate: number): number => Math.round((rate * windowMs) / 1_000);
    return {
      bytesIn: count(partition.bytesInPerSecond),
      batches: count(partition.batchesPerSecond),
      bytesOut: count(partition.bytesOutPerSecond),
      reads: count(partition.readsPerSecond),
    };
  }
}

/** The story takes the place of the balancer, whose own requests would end the windows. */
function play(story: (load: LoadStory) => Promise<void>, settings: string[] = []): Promise<void> {
  const begin = mock.method(ClusterBalancer.prototype, 'begin', () => undefined);
  return LoadStory.play(story, ['caudal.topic.undelete.ms=600000', ...settings]).finally(() =>
    begin.mock.restore(),
  );
}

test('a leader counts appends, each replica counts its consumers, and nobody counts followers or empty reads', () =>
  play(async (load) => {
    await load.write(10);
    await load.three.world.sleep(1_000);
    await load.read(0);
    await load.read(10);
    await load.read(7, 2);
    const bytes = 10 * batch.length;
    const report = await load.report();
    assert.deepEqual(load.counts(report), { bytesIn: bytes, batches: 10, bytesOut: bytes, reads: 1 });
    assert.partialDeepStrictEqual(report.topics[0]!.partitions, [
      { index: 0, sizeBytes: bytes, uploadedBytes: 0, endOffset: 10 },
    ]);
    assert.ok(report.usableBytes > 0 && report.usableBytes < report.totalBytes);
    assert.deepEqual(load.counts(await load.report(2)), { ...nothing, bytesOut: 3 * batch.length, reads: 1 });
    assert.deepEqual(load.counts(await load.report(3)), nothing);
    assert.deepEqual(load.counts(await load.report()), nothing);
  }));

test('a consumer that is 20 s behind counts, and one that reads older records does not', () =>
  play(async (load) => {
    for (let step = 0; step < 9; step++) {
      await load.write(1);
      await load.read(Math.max(0, step - 2));
      assert.equal(load.counts(await load.report(1, 10_000)).reads, 1);
    }
    await load.read(0);
    assert.deepEqual(load.counts(await load.report()), nothing);
  }));

test('an early request repeats the report, and one after a long gap has sizes but no rates', () =>
  play(async (load) => {
    await load.write(2);
    const first = await load.report();
    await load.write(3);
    assert.deepEqual(await load.report(1, 0), first);
    assert.equal(load.counts(await load.report()).batches, 3);
    await load.write(4);
    const late = await load.report(1, 301_000);
    assert.partialDeepStrictEqual(late, {
      windowMs: 0,
      topics: [{ partitions: [{ endOffset: 9, bytesInPerSecond: 0 }] }],
    });
    await load.write(1);
    assert.equal(load.counts(await load.report()).batches, 1);
  }));

test('a replica keeps the counts of its window when it stops leading', () =>
  play(async (load) => {
    await load.write(5);
    load.three.broker(1).replicas.visibleTopicByName('orders')!.replicas[0]!.resign();
    assert.equal(load.counts(await load.report()).batches, 5);
  }));

test('only the topic of the busiest replica names its largest client', () =>
  play(async (load) => {
    await load.three.create('clicks', [1]);
    await load.write(6, 'shop');
    await load.write(2, 'small', 'clicks');
    await load.write(5, 'large', 'clicks');
    const { topics } = await load.report();
    assert.deepEqual(
      topics.map(({ client }) => client),
      [null, 'large'],
    );
  }));

test('a deleted topic is reported while it has replicas', () =>
  play(async (load) => {
    await load.three.create('kept', [1]);
    await load.write(2, 'writer', 'kept');
    const { id } = load.three.broker(1).replicas.visibleTopicByName('kept')!;
    await deleteTopics(load.three.client.cluster, ['kept']);
    const { topics } = await load.report();
    assert.equal(load.three.broker(1).replicas.visibleTopicByName('kept'), undefined);
    assert.equal(topics.find(({ topicId }) => topicId === id)?.partitions[0]?.sizeBytes, 2 * batch.length);
  }));

test('the report and the gauges tell how busy the process is', () =>
  play(async (load) => {
    const use = { busyShare: 0.9, lagMs: 30, capacity: 0.2 };
    load.three.machines[0]!.cpuUse = use;
    const registry = new MetricRegistry(10_000);
    load.three.broker(1).observe(registry);
    await load.three.world.sleep(1_000);
    const text = [...prometheusText(registry)].join('');
    assert.match(text, /^caudal_broker_busy_ratio 0.9$/m);
    assert.match(text, /^caudal_broker_capacity_cores 0.2$/m);
    assert.match(text, /^caudal_broker_wait_ratio 1$/m);
    assert.ok(Number(/^caudal_broker_disk_busy_ratio (\S+)$/m.exec(text)![1]) < 0.1);
    assert.partialDeepStrictEqual(await load.report(), { ...use, waitShare: 1 });
    assert.equal((await load.report(2)).waitShare, 0);
  }));

/** A slow broker keeps its roles. */
const withoutDemotions = ['caudal.health.enable=false'];

const assertWithin = (share: number, from: number, to: number): void =>
  assert.ok(share >= from && share <= to, `${share} is not within ${from} and ${to}`);

for (const [slow, role] of ['leader', 'follower'].entries())
  test(`the wait for the full disk of a ${role} counts for that broker alone, and ends with the load`, () =>
    play(async (load) => {
      load.three.machines[slow]!.device.bytesPerMs = 8_000;
      const reports = await load.reportsOfWrites(100_000, 1, 2_000);
      // A follower reports too little of its wait. docs/known-issues.md has that defect.
      assertWithin(reports[slow]!.waitShare, role === 'leader' ? 0.8 : 0.4, 1);
      assertWithin(reports[slow]!.diskBusyShare, role === 'leader' ? 0.7 : 0.6, 1);
      assertWithin(reports[1 - slow]!.waitShare, 0, 0.1);
      assertWithin((await load.report(slow + 1, 10_000)).waitShare, 0, 0.1);
    }, withoutDemotions));

test('the busy share of a slow disk that has never been full is near its use', () =>
  play(async (load) => {
    load.three.machines[0]!.device.bytesPerMs = 8_000;
    // Each byte is written twice: to the write-ahead log, and to its segment.
    // So this is 60 % of the disk, once the checkpoints have begun.
    await load.reportsOfWrites(96_000, 40, 25_000);
    const [atSixty] = await load.reportsOfWrites(96_000, 40, 10_000);
    assertWithin(atSixty!.diskBusyShare, 0.45, 0.9);
    assertWithin(atSixty!.waitShare, 0, 0.4);
  }, withoutDemotions));

test('a disk that always has a small write in flight is not busy', () =>
  play(async (load) => {
    load.three.machines[0]!.device.flushMs = 4;
    const [report] = await load.reportsOfWrites(100, 2, 2_000);
    // The simulated disk has a slow write now and then.
    assertWithin(report!.diskBusyShare, 0, 0.2);
    assert.equal(report!.waitShare, 0);
  }, withoutDemotions));

test('a share consumer counts as a reader', () =>
  QueueFixture.play({}, async (fixture) => {
    await fixture.produce(10);
    const worker = await fixture.member('worker');
    assert.equal((await worker.fetch({ maxWaitMs: 3_000 })).records.length, 10);
    const load = new LoadStory(fixture.three);
    const { bytesOut, reads } = load.counts(
      await load.report(fixture.three.partition('jobs').leader),
      'jobs',
    );
    assert.equal(reads, 1);
    assert.ok(bytesOut > 0);
  }));
