/** A start finds a truncation, and cannot tell which later records are valid. The replica is copied again, or waits for a repair. */
import assert from 'node:assert/strict';
import { recoveryCheckpointName } from '../../../broker/log/files/recovery-checkpoint.ts';
import { planPartitionRepair } from '../../../broker/repair/partition-repair.ts';
import { offset } from '../../../common/base/brand.ts';
import { keyed, valuesFrom } from '../../support/wire/bystanders.ts';
import { markWalAsOlder } from '../log/older-wal.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import type { SimDisk } from '../world/sim-disk.ts';
import { type RepairFixture, repairStory } from './repair-fixture.ts';

const causes = {
  'a lost checkpoint': {
    flushMode: 'durable',
    apply: (disk: SimDisk): void => disk.remove(`/data/${recoveryCheckpointName}`),
  },
  'a crash of an older release': { flushMode: 'replicated', apply: markWalAsOlder },
};

async function create(fixture: RepairFixture, replicas: number[], flushMode: string): Promise<void> {
  await fixture.client
    .at(replicas[0]!)
    .createTopic(orders, { replicas: [replicas], configs: { 'flush.mode': flushMode } });
  await fixture.write('a', 'b');
  await fixture.leaderOf().append(orders, [keyed('c')]);
  await fixture.cluster.broker(1).storage.checkpointer.run();
}

/** Kills broker 1 between the truncation of the last record and its checkpoint. */
async function killInTruncation({ cluster }: RepairFixture, end = 2): Promise<void> {
  const replica = cluster.replica(1);
  const { truncator } = cluster.broker(1).storage.store;
  replica.resign();
  void replica.rewrite(() => truncator.truncate(replica.stored, offset(end), 'uncommitted'));
  await cluster.until(() => replica.stored.log.logEndOffset === end);
  cluster.kill(1);
}

function assertRefused({ cluster }: RepairFixture): void {
  assert.match(cluster.broker(1).storage.damaged.get('orders-0') ?? 'it is served', /truncated to offset 2/);
}

/** Returns the text of the plan. */
async function repair(fixture: RepairFixture): Promise<string> {
  await fixture.cluster.stop(1);
  const { lines, execute } = await planPartitionRepair(fixture.context(), 'orders-0');
  assert.ok(execute, lines.join('\n'));
  await execute();
  await fixture.start();
  return lines.join('\n');
}

for (const [cause, { flushMode, apply }] of Object.entries(causes)) {
  repairStory(
    `after a truncation and ${cause}, the only replica is offline until its repair`,
    ['alone', 'in a cluster'],
    async (fixture) => {
      await create(fixture, [1], flushMode);
      await killInTruncation(fixture);
      apply(fixture.disk);
      await fixture.start();
      assertRefused(fixture);
      const { replicas } = fixture.cluster.broker(1);
      const answer = replicas.leaderOf(replicas.visibleTopicByName(orders), 0);
      assert.match(JSON.stringify(answer), /caudal repair partition orders-0/);
      // The write-ahead log no longer has the truncation.
      await fixture.cluster.stop(1);
      await fixture.start();
      assertRefused(fixture);
      assert.match(await repair(fixture), /offsets 0 to 1\nLost.*: unknown\n.*truncated to offset 2/);
      await fixture.assertContinuesAfter('a', 'b');
    },
  );

  repairStory(
    `after a truncation and ${cause}, the repair keeps the log start`,
    ['alone'],
    async (fixture) => {
      await create(fixture, [1], flushMode);
      await fixture.leaderOf().deleteRecords(orders, 1);
      await killInTruncation(fixture);
      apply(fixture.disk);
      await fixture.start();
      await repair(fixture);
      assert.equal(await fixture.leaderOf().logStart(orders), 1);
      assert.deepEqual(await valuesFrom(fixture.leaderOf(), orders, 1), ['b']);
    },
  );

  repairStory(
    `after a truncation and ${cause}, a follower is copied again`,
    ['in a cluster'],
    async (fixture) => {
      const { cluster } = fixture;
      await create(fixture, [2, 1], flushMode);
      await killInTruncation(fixture);
      apply(fixture.disk);
      await fixture.start();
      await cluster.untilWhole();
      assert.ok(cluster.warnings.includes('1: a damaged replica is copied again'));
      assert.deepEqual(await cluster.values(1), ['a', 'b', 'c']);
      await cluster.stop(1);
      await fixture.start();
      assert.equal(cluster.broker(1).storage.damaged.size, 0);
    },
  );
}

repairStory(
  'after a truncation, a power cut and a lost checkpoint, the repair keeps the records of the write-ahead log',
  ['alone'],
  async (fixture) => {
    await create(fixture, [1], 'durable');
    await fixture.write('d');
    await fixture.leaderOf().append(orders, [keyed('e')]);
    await killInTruncation(fixture, 4);
    fixture.cluster.cutPower(1);
    causes['a lost checkpoint'].apply(fixture.disk);
    await fixture.start();
    assert.match(await repair(fixture), /after the repair: offsets 0 to 3\n/);
    await fixture.assertContinuesAfter('a', 'b', 'c', 'd');
  },
);
