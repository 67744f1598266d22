/** The load of a coordinator, a deletion, and a start with kept records, each at two sizes. */
import assert from 'node:assert/strict';
import { mock, test } from 'node:test';
import { CoordinatorBatchReader } from '../../../broker/host/coordinator/coordinator-batch.ts';
import { UnnotedElections } from '../../../broker/host/coordinator/losses/unnoted-elections.ts';
import { Segment } from '../../../broker/log/segment/segment.ts';
import { offsetsTopic, ReadingGroup } from '../../sim/readers/reading-group.ts';
import { Administrator } from '../../sim/scenario/administrator.ts';
import { ScenarioClient } from '../../sim/scenario/scenario-client.ts';
import type { Actors } from '../../sim/scenario/scenario.ts';
import { orders, ScriptedCluster } from '../../sim/scenario/scripted-cluster.ts';
import { SimDisk } from '../../sim/world/sim-disk.ts';
import type { LeaderEpoch } from '../../../common/base/brand.ts';
import { timedBatch } from '../../sim/log/log-fixture.ts';
import { FoldingTopic } from '../../sim/fold/folding-topic.ts';

/** `costOf` starts the brokers. It runs with `size`, and with 8 times as much. */
function slope(title: string, size: number, costOf: (actors: Actors, size: number) => Promise<number>): void {
  const run = (count: number): Promise<number> => {
    const cluster = new ScriptedCluster(1);
    cluster.settings.push('log.wal.file.bytes=2097152', 'caudal.topic.undelete.ms=0');
    const actors = { cluster, client: new ScenarioClient(cluster), admin: new Administrator(cluster) };
    return cluster.world.run(() => costOf(actors, count)).finally(() => mock.restoreAll());
  };
  test(title, async (context) => {
    const small = await run(size);
    const large = await run(8 * size);
    context.diagnostic(`${small} and ${large}`);
    assert.ok(small > 0 && large <= 1.5 * small);
  });
}

/** Counts the calls of a method from now on. The result has the most calls in one turn of any broker. */
function longestTurn<Name extends string>(
  cluster: ScriptedCluster,
  prototype: Record<NoInfer<Name>, (...values: never[]) => unknown>,
  name: Name,
): { calls: number } {
  const original = prototype[name];
  const byTurn = new Map<string, number>();
  const longest = { calls: 0 };
  mock.method(prototype, name as never, function (this: unknown, ...values: never[]): unknown {
    const turn = cluster.machines.map(({ turns }) => turns).join();
    byTurn.set(turn, (byTurn.get(turn) ?? 0) + 1);
    longest.calls = Math.max(longest.calls, byTurn.get(turn)!);
    return original.apply(this, values);
  });
  return longest;
}

/** Appends segments of one batch to a partition that broker 1 leads. */
async function addSegments(cluster: ScriptedCluster, partition: number, count: number): Promise<void> {
  const { store } = cluster.broker(1).storage;
  const { stored } = cluster.replica(1, orders, partition);
  for (let at = 0; at < count; at++) {
    store.append(stored, timedBatch([cluster.machine(1).clock.wall()]), undefined, 0 as LeaderEpoch);
    store.endOfTurn();
    await cluster.world.sleep(2);
    stored.log.roll();
  }
}

slope('a coordinator replays a limited number of batches in a turn', 130, async (actors, commits) => {
  const { cluster, client, admin } = actors;
  await cluster.startAll();
  const group = await ReadingGroup.start(actors, {}, [3]);
  await client.keepConnection(3);
  for (let offset = 1; offset <= commits; offset++) await client.commit(3, offset);
  const longest = longestTurn(cluster, CoordinatorBatchReader.prototype, 'read');
  await admin.move([2], offsetsTopic);
  assert.deepEqual(await group.offsets(), [commits]);
  return longest.calls;
});

slope('the shards of a coordinator share one search for losses', 3, async (actors, shards) => {
  const { cluster } = actors;
  cluster.settings[0] = `offsets.topic.num.partitions=${shards}`;
  await cluster.startAll();
  await cluster.create('other', 1);
  const searches = mock.method(UnnotedElections.prototype, 'partitionsOf');
  await ReadingGroup.start(actors);
  return searches.mock.calls.filter((call) => call.arguments[0].name === 'other').length;
});

slope(
  'the deletion of a topic closes a limited number of segments in a turn',
  12,
  async (actors, partitions) => {
    const { cluster, admin } = actors;
    await cluster.startAll();
    await FoldingTopic.create(
      actors,
      Array.from({ length: partitions }, () => [1]),
      {},
    );
    for (let partition = 0; partition < partitions; partition++) await addSegments(cluster, partition, 10);
    const { log } = cluster.replica(1, orders, partitions - 1).stored;
    const longest = longestTurn(cluster, Segment.prototype, 'leave');
    await admin.deleteTopic();
    await cluster.until(() => log.closed);
    return longest.calls;
  },
);

slope(
  'a start reads a limited number of entries of kept records in a turn',
  20,
  async ({ cluster, client }, entries) => {
    await cluster.startAll();
    await cluster.create(orders, [3]);
    for (let from = 0; from < entries; from++) {
      await client.write(3, 'kept');
      await cluster
        .broker(3)
        .storage.store.kept.keep(cluster.log(3), [{ reason: 'missing-object', from, end: from + 1 }]);
    }
    await cluster.stop(3);
    const longest = longestTurn(cluster, SimDisk.prototype, 'open');
    await cluster.start([3]);
    assert.equal(cluster.broker(3).storage.store.kept.list().length, entries);
    return longest.calls;
  },
);
