/** The metrics of a mirror, as Prometheus would get them from all running brokers. */
import assert from 'node:assert/strict';
import { mirrorMetrics } from '../../../broker/features/mirror/metrics.ts';
import { MetricRegistry } from '../../../common/base/metrics.ts';
import { prometheusText } from '../../../common/telemetry/prometheus.ts';
import { wholeLog } from '../world/whole-log.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { numberedRecords } from '../../support/wire/fixed-records.ts';
import { copyStory } from './copy/copy-story.ts';
import { Forwarding } from './forward/forwarding.ts';
import { startMirror, StoryMember } from './groups/group-fixture.ts';
import type { MirrorSide } from './mirror-side.ts';
import { mirrorStory } from './two-clusters.ts';

const lagRecords = `lag_records{mirror="old",topic="${orders}"}`;
const lagSeconds = `lag_seconds{mirror="old",topic="${orders}"}`;
const unknownLag = 'unknown_lag_topics{mirror="old"}';
const state = (name: string): string => `state{mirror="old",state="${name}"}`;
const problem = (cause: string): string => `problems{mirror="old",cause="${cause}"}`;

class MirrorScraper {
  readonly #side: MirrorSide;
  readonly #registries = new Map<number, MetricRegistry>();

  constructor(side: MirrorSide) {
    this.#side = side;
    for (const [id, broker] of side.brokers) {
      const registry = new MetricRegistry(1000);
      broker.observe(registry);
      this.#registries.set(id, registry);
    }
  }

  get text(): string {
    return [...this.#side.brokers.keys()]
      .flatMap((id) => [...prometheusText(this.#registries.get(id)!)])
      .join('');
  }

  /** Returns one value for each broker that exports the series. */
  values(series: string): number[] {
    const start = `caudal_mirror_${series} `;
    const lines = this.text.split('\n').filter((line) => line.startsWith(start));
    return lines.map((line) => Number(line.slice(start.length)));
  }

  until(series: string, values: readonly number[]): Promise<void> {
    return this.#side.eventually(`${series} is [${values.join()}]`, async () => {
      // A scrape reads all metrics of a broker, so it is done less often than the poll.
      await this.#side.world.sleep(500);
      return this.values(series).join() === values.join();
    });
  }
}

copyStory('metrics follow a mirror from its creation to its deletion', async (story) => {
  const { source, target, clusters, writer } = story;
  const metrics = new MirrorScraper(target);
  assert.doesNotMatch(metrics.text, /caudal_mirror/);
  await source.create(orders, 1, { 'retention.ms': '-1' });
  await story.write(['a', 'b', 'c']);
  const commit = await writer.begin('payments', orders, numberedRecords(0, 1));
  const recordBytes = (await wholeLog(source.log(1))).length;
  await commit('commit');
  await story.create();
  await metrics.until(lagRecords, [0]);
  for (const { name } of Object.values(mirrorMetrics))
    assert.ok(metrics.text.includes(`# HELP ${name} `), name);
  assert.deepEqual(metrics.values(state('copying')), [1]);
  assert.deepEqual(metrics.values(lagSeconds), [0]);
  assert.deepEqual(metrics.values('copied_records_total{mirror="old"}'), [4]);
  assert.deepEqual(metrics.values('copied_bytes_total{mirror="old"}'), [recordBytes]);

  clusters.cutLink();
  await metrics.until(lagRecords, []);
  await metrics.until(problem('source-unreachable'), [1]);
  assert.deepEqual(metrics.values(lagSeconds), []);
  assert.deepEqual(metrics.values(unknownLag), [1]);
  assert.deepEqual(metrics.values(state('copying')), [0]);
  assert.deepEqual(metrics.values(state('interrupted')), [1]);

  await story.steer('pause');
  await metrics.until(unknownLag, [0]);
  assert.deepEqual(metrics.values('topics{mirror="old",phase="paused"}'), [1]);
  await story.write(['d', 'e']);
  await story.write(['f']);
  await story.deleteBefore(7);
  clusters.restoreLink();
  await story.steer('resume');
  await metrics.until('lost_offsets{mirror="old"}', [2]);
  await metrics.until(problem('source-unreachable'), []);
  await metrics.until(lagRecords, [0]);
  assert.deepEqual(metrics.values('copied_records_total{mirror="old"}'), [5]);

  await story.steer('promote');
  await metrics.until(state('promoted'), [1]);
  assert.deepEqual(metrics.values(lagRecords), []);
  await story.write(['late']);
  await metrics.until(problem('source-still-written'), [1]);
  await story.steer('delete');
  assert.doesNotMatch(metrics.text, /mirror="old"/);
});

copyStory('a slow copy has a lag in records and in seconds', async (story) => {
  await story.source.create(orders, 1);
  await story.create({ 'caudal.rate.bytes': '1024' });
  const metrics = new MirrorScraper(story.target);
  await metrics.until(lagRecords, [0]);
  for (let count = 0; count < 50; count++) await story.write(['x'.repeat(1_000)]);
  await story.sleep(20_000);
  const [records = 0] = metrics.values(lagRecords);
  const [seconds = 0] = metrics.values(lagSeconds);
  assert.ok(records >= 10 && records < 50, `${records} records`);
  assert.ok(seconds > 5 && seconds < 25, `${seconds} s`);
});

copyStory(
  'a new active controller reports the partition that has lost its leader',
  async (story) => {
    const { source, target } = story;
    await source.create(orders, 1);
    await story.create();
    await target.admin.move([1]);
    const metrics = new MirrorScraper(target);
    await metrics.until(lagRecords, [0]);
    assert.deepEqual(metrics.values('topics{mirror="old",phase="copying"}'), [1, 1, 1]);
    target.kill(1);
    await metrics.until(problem('no-leader'), [1]);
    assert.deepEqual(metrics.values(lagRecords), []);
    assert.deepEqual(metrics.values(unknownLag), [1]);
    assert.deepEqual(metrics.values('topics{mirror="old",phase="copying"}'), [1, 1]);
  },
  { target: { brokers: 3 } },
);

mirrorStory('forwarded records, their bytes and errors are counted', async (clusters) => {
  const forwarding = await Forwarding.begin(clusters);
  const metrics = new MirrorScraper(clusters.target);
  await metrics.until(lagRecords, [0]);
  const batch = forwarding.batch('a');
  assert.equal(await forwarding.write(batch), 'offset 0');
  assert.deepEqual(metrics.values('forwarded_records_total{mirror="old"}'), [1]);
  assert.deepEqual(metrics.values('forwarded_bytes_total{mirror="old"}'), [batch.length]);
  assert.deepEqual(metrics.values('forward_errors_total{mirror="old"}'), [0]);
  clusters.cutLink();
  assert.doesNotMatch(await forwarding.write(batch), /^offset/);
  assert.deepEqual(metrics.values('forward_errors_total{mirror="old"}'), [1]);
  await metrics.until(problem('source-unreachable'), [1]);
  assert.doesNotMatch(await forwarding.write(batch), /^offset/);
  assert.deepEqual(metrics.values('forward_errors_total{mirror="old"}'), [2]);
});

mirrorStory('a group whose members wait is counted', async (clusters) => {
  await startMirror(clusters);
  const metrics = new MirrorScraper(clusters.target);
  await new StoryMember(clusters.source, 'classic', 'shop').untilJoined();
  await new StoryMember(clusters.target, 'classic', 'shop').join();
  await metrics.until('groups{mirror="old",state="waiting"}', [1]);
});
