/** A cut may empty a compacted or tiered log. Such a replica is not elected, and the leader's log is emptied only if the plan says so. */
import assert from 'node:assert/strict';
import { cutEmptiesLog } from '../../../../broker/features/mirror/leader/log-cuts.ts';
import { applyCuts, fenceTopics, planCuts } from '../../../../client/admin/cuts/mirror-cuts.ts';
import { takeRestorePoint } from '../../../../client/admin/restore-points.ts';
import { surveyMirrorApi, surveyMirrorRequest } from '../../../../common/protocol/generated/survey-mirror.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import type { MirrorSide } from '../mirror-side.ts';
import { mirrorStory, type TwoClusters, type TwoClustersOptions } from '../two-clusters.ts';
import {
  createMirror,
  cut,
  failback,
  failOver,
  leave,
  recovery,
  stateOf,
  untilCopied,
  write,
} from './cut-steps.ts';

const compacted = { 'cleanup.policy': 'compact', 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0' };
const tiered = { 'remote.storage.enable': 'true', 'segment.ms': '1000' };
const kinds = [
  ['compacted', compacted],
  ['tiered', tiered],
] as const;

/** The records below the cut. */
const common = ['k-old', 'other'];

/** Only a broker with these settings compacts its logs, or removes uploaded records from its disk. */
const eager = ['log.cleaner.backoff.ms=1000', 'log.local.retention.ms=1000'];
const lazy = ['log.cleaner.backoff.ms=3600000', 'log.retention.check.interval.ms=1000'];
const threeBrokers = (minInSync: number): TwoClustersOptions => ({
  source: { brokers: 3, hasBucket: true, settings: [...lazy, `min.insync.replicas=${minInSync}`] },
  target: { hasBucket: true },
});

async function writeLost(side: MirrorSide): Promise<void> {
  for (const value of ['k-lost', 'x', 'y']) {
    await write(side, [value]);
    await side.world.sleep(3_000);
  }
}

/** Prepares a failback of the replicas 2 and 3. Its cut empties only the follower, which is 3. */
async function beforeFailback(
  { source: a, target: b }: TwoClusters,
  configs: Record<string, string>,
): Promise<void> {
  await a.stop(3);
  await a.startWith(3, eager);
  await a.eventually('broker 3 is back', () => !a.isFenced(3));
  await a.create(orders, [2, 3], configs);
  await write(a, common);
  await failOver(a, b, () => writeLost(a));
  // It uploads the records of a tiered log.
  await takeRestorePoint(a.cluster);
  await a.eventually('the follower passes the cut', () => cutEmptiesLog(a.replica(3).stored, common.length));
}

/** Returns what a failover finds after the loss of the source cluster. */
async function afterFailover(side: MirrorSide): Promise<readonly string[]> {
  await side.untilWhole();
  await leave(side, 'stop');
  return side.client.read(orders);
}

for (const [kind, configs] of kinds) {
  for (const list of ['ISR', 'ELR'] as const)
    mirrorStory(
      `a member of the ${list} is not elected after a cut has emptied its ${kind} log`,
      async (clusters) => {
        const { source: a } = clusters;
        await beforeFailback(clusters, configs);
        if (list === 'ELR') await a.stop(3);
        const plan = await fenceTopics(a.cluster, failback);
        assert.equal(plan.cuts[0]!.kind, 'cut');
        assert.deepEqual(a.partition().eligibleLeaderReplicas, list === 'ELR' ? [3] : []);
        const crash = a.until(() => a.log(2).logEndOffset === common.length).then(() => a.kill(2));
        await Promise.allSettled([applyCuts(a.cluster, failback, plan)]);
        await crash;
        clusters.cutLink();
        if (list === 'ELR') await a.start([3]);
        await a.eventually('the controller misses the leader', () => a.isFenced(2) && !a.isFenced(3));
        await a.start([2]);
        assert.deepEqual(await afterFailover(a), common);
      },
      threeBrokers(list === 'ELR' ? 2 : 1),
    );

  mirrorStory(
    `a cut is refused if a new leader would empty a ${kind} log that the plan keeps`,
    async (clusters) => {
      const { source: a } = clusters;
      await beforeFailback(clusters, configs);
      const plan = await fenceTopics(a.cluster, failback);
      await a.stop(2);
      await assert.rejects(applyCuts(a.cluster, failback, plan), /orders-0 would be emptied/);
      assert.equal((await planCuts(a.cluster, failback)).cuts[0]!.kind, 'copy-again');
      await cut(a, failback);
      await untilCopied(a, clusters.target);
      assert.deepEqual(await a.client.read(orders), common);
    },
    threeBrokers(1),
  );

  mirrorStory(
    `a ${kind} log that has failed does not pass its cut while a person reads the plan`,
    async (clusters) => {
      const { source, target, world } = clusters;
      const delays = { 'min.compaction.lag.ms': '60000', 'local.retention.ms': '60000' };
      await source.create(orders, [2, 3], { ...configs, ...delays });
      await write(source, common);
      await createMirror(target, source);
      await source.stop(3);
      await writeLost(source);
      await untilCopied(target, source);
      await takeRestorePoint(target.cluster);
      source.cut(2, 3);
      await source.start([3]);
      source.kill(2);
      await source.eventually('the partition has no leader', () => source.partition().leader === -1);
      await source.admin.elect('unclean');
      await target.eventually('the partition fails', () => stateOf(target)!.partitions[0]!.failure !== '');
      const plan = await planCuts(target.cluster, recovery);
      assert.equal(plan.cuts[0]!.kind, 'cut');
      await world.sleep(70_000);
      await applyCuts(target.cluster, recovery, plan);
      clusters.cutLink();
      assert.deepEqual(await afterFailover(target), common);
    },
    { ...threeBrokers(1), target: { hasBucket: true, settings: eager } },
  );
}

mirrorStory(
  'a leader that restarts before its cut does not compact beyond it',
  async (clusters) => {
    const { source: a, target: b } = clusters;
    await a.create(orders, [2, 3], compacted);
    await write(a, common);
    await failOver(a, b, () => writeLost(a));
    // A checkpoint stores the high watermark, which limits the compaction after a start.
    await a.world.sleep(61_000);
    const plan = await fenceTopics(a.cluster, failback);
    const crash = a.until(() => stateOf(a)?.phase === 'copying').then(() => a.kill(2));
    await Promise.allSettled([applyCuts(a.cluster, failback, plan)]);
    await crash;
    clusters.cutLink();
    await a.eventually('the controller misses the leader', () => a.isFenced(2));
    await a.startWith(2, ['log.cleaner.backoff.ms=1']);
    assert.deepEqual(await afterFailover(a), common);
  },
  threeBrokers(1),
);

mirrorStory(
  'with flush.mode=replicated, a power cut of the leader at its cut loses no record below it',
  async (clusters) => {
    const { source: a, target: b } = clusters;
    await a.create(orders, [2, 3], { 'flush.mode': 'replicated' });
    await write(a, common);
    await failOver(a, b, () => write(a, ['lost']));
    const plan = await fenceTopics(a.cluster, failback);
    const crash = a.until(() => stateOf(a)?.phase === 'copying').then(() => a.cutPower(2));
    await Promise.allSettled([applyCuts(a.cluster, failback, plan)]);
    await crash;
    clusters.cutLink();
    await a.start([2]);
    assert.deepEqual(await afterFailover(a), common);
  },
  threeBrokers(1),
);

mirrorStory(
  'a filling disk does not move the local start beyond a planned cut',
  async (clusters) => {
    const { source: a, target: b } = clusters;
    await a.create(orders, 1, { ...tiered, 'local.retention.ms': '3600000' });
    await write(a, common);
    await a.world.sleep(3_000);
    await failOver(a, b, () => writeLost(a));
    await takeRestorePoint(a.cluster);
    const plan = await fenceTopics(a.cluster, failback);
    assert.equal(plan.cuts[0]!.kind, 'cut');
    const { disk } = a.machine(1);
    disk.capacityBytes = Math.ceil(disk.usedBytes * 1.05);
    await a.eventually('the disk gives up segments', () => a.log(1).localStartOffset > 0);
    await a.world.sleep(10_000);
    assert.equal(a.log(1).localStartOffset, common.length);
    await applyCuts(a.cluster, failback, plan);
    clusters.cutLink();
    assert.deepEqual(await afterFailover(a), common);
  },
  { source: { hasBucket: true, settings: lazy }, target: { hasBucket: true } },
);

for (const [kind, configs] of [...kinds, ['plain', {}]] as const)
  mirrorStory(
    `a leader ${kind === 'plain' ? 'gives' : 'refuses'} a controller of release 0.2.0 the cut of a ${kind} log`,
    async ({ source: a, target: b }) => {
      await a.create(orders, [2, 3], configs);
      await write(a, common);
      await failOver(a, b, () => write(a, ['lost']));
      const request = surveyMirrorRequest({ name: 'other', cutPlanId: 1, cutTopics: [orders] });
      const ask = async (): Promise<string | undefined> =>
        (await a.raw.ask(2, { api: surveyMirrorApi, version: 0, request })).cuts[0]?.message;
      await a.eventually('the search ends', async () => (await ask()) !== undefined);
      assert.match((await ask())!, kind === 'plain' ? /^$/ : /Upgrade the controllers/);
    },
    threeBrokers(1),
  );
