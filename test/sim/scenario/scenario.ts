/**
 * A test that tells one story about a cluster of whole brokers. At its start, brokers 1 to 3 serve and vote, and broker 1 is the active
 * controller. After its end, the cluster must become whole again, with equal bytes in all replicas.
 * CAUDAL_SEED (1) selects the delays of disks and network. TEST_SCALE repeats each story with further seeds.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  firstLeaderEpochOf,
  type FoldedTopic,
  startOffsetOf,
} from '../../../broker/core/metadata/feature-records/fold.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchLeaderEpoch,
  isControlBatch,
} from '../../../common/protocol/record-batch.ts';
import { seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { wholeLog } from '../world/whole-log.ts';
import { Administrator } from './administrator.ts';
import { ScenarioClient } from './scenario-client.ts';
import { orders, ScriptedCluster } from './scripted-cluster.ts';

export interface Actors {
  readonly cluster: ScriptedCluster;
  readonly client: ScenarioClient;
  readonly admin: Administrator;
}

/** Configuration of a topic. */
export const twoInSync = { 'min.insync.replicas': '2' } as const;
/** Setting of the brokers. */
export const frequentSnapshots = 'metadata.log.max.record.bytes.between.snapshots=500';

type Story = (actors: Actors, seed: number) => Promise<void>;

export const scenario = (title: string, story: Story): void => scenarioWith()(title, story);

/** Like `scenario`, with settings for all brokers. */
export const scenarioWith =
  (...settings: readonly string[]) =>
  (title: string, story: Story): void => {
    const first = seedOfRun(1);
    for (let seed = first; seed < first + seedCount(1); seed++)
      test(`${title} (seed ${seed})`, () => play(seed, story, settings));
  };

/** Runs a story outside of a test, as a mutation test does. */
export function play(
  seed: number,
  story: Story,
  settings: readonly string[] = [],
  hasBucket = false,
): Promise<void> {
  const cluster = new ScriptedCluster(seed);
  if (hasBucket) cluster.world.addBucket();
  cluster.settings.push(...settings);
  return cluster.world.run(async () => {
    await cluster.startAll();
    await cluster.until(() => cluster.broker(1).quorum!.node.raft.voterChangeProblem() === undefined);
    await story({ cluster, client: new ScenarioClient(cluster), admin: new Administrator(cluster) }, seed);
    await assertRecovers(cluster);
  });
}

async function assertRecovers(cluster: ScriptedCluster): Promise<void> {
  cluster.heal();
  await cluster.start([1, 2, 3].filter((id) => !cluster.brokers.has(id)));
  await cluster.world.sleep(1_000);
  await cluster.untilWhole();
  for (const [partition, { replicas }] of cluster.partitions().entries()) {
    const logs = replicas.map((id) => cluster.log(id, orders, partition));
    await cluster.until(() => logs.every(({ writtenOffset }) => writtenOffset === logs[0]!.logEndOffset));
    const topic = cluster.image.topics.visibleByName.get(orders)!;
    const copies = await Promise.all(
      logs.map(async (log) => withoutSkippedMarkers(await wholeLog(log), topic, partition)),
    );
    assert.ok(
      copies.every((copy) => copy.equals(copies[0]!)),
      `the replicas of partition ${partition} differ`,
    );
  }
}

/**
 * A gone partition has only markers below its start offset. If it reopens, a follower that was behind skips them. The markers of a removed
 * partition with the same index are kept here, because no replica may still have them.
 */
function withoutSkippedMarkers(log: Buffer, topic: FoldedTopic, partition: number): Buffer {
  const isSkipped = (at: number): boolean =>
    isControlBatch(log, at) &&
    batchBaseOffset(log, at) < startOffsetOf(topic, partition) &&
    batchLeaderEpoch(log, at) >= firstLeaderEpochOf(topic, partition);
  let at = 0;
  while (at < log.length && isSkipped(at)) at += batchBytes(log, at);
  return log.subarray(at);
}

/** Asserts that `work` ends within this simulated time. */
export async function assertWithin(
  { world: { timers } }: ScriptedCluster,
  limitMs: number,
  work: Promise<unknown>,
): Promise<void> {
  const beganMs = timers.nowMs;
  await work;
  assert.ok(timers.nowMs - beganMs <= limitMs, `it took ${timers.nowMs - beganMs} ms`);
}

/** Asserts that a request has no response after half a simulated second. */
export async function assertPending(
  { world }: ScriptedCluster,
  response: Promise<unknown>,
  message = 'the request waits',
): Promise<void> {
  assert.equal(await Promise.race([response, world.sleep(500).then(() => 'pending')]), 'pending', message);
}
