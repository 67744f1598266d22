/**
 * Three whole brokers lose their disks one after the other, as pods do whose claims are deleted together. An empty folder must not join the
 * last old broker: with the id of a cluster but none of its data, it would wait for ever, and hide the loss from the others.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { quorumCheck } from '../../../broker/observe/quorum-check.ts';
import { seedOfRun } from '../../support/seed.ts';
import { ClusterOfThree, memberSettings } from '../world/cluster-of-three.ts';
import { startBroker } from '../world/sim-broker.ts';

const situations = {
  'has no leader of the quorum': { waitMs: 10_000, stops: false },
  'stops, and has not yet noticed the end of the others': { waitMs: 0, stops: true },
};

for (const [title, { waitMs, stops }] of Object.entries(situations))
  test(`empty brokers do not join the last old one that ${title}, and then report the loss`, async () => {
    const cluster = new ClusterOfThree(seedOfRun(1));
    const { world, machines } = cluster;
    const ending = Promise.withResolvers<void>();
    const reasons = new Map<number, () => string | undefined>();
    await world.run(async () => {
      await Promise.all(
        machines.map(async (machine, index) => {
          const options = { settings: memberSettings(index + 1), ending: ending.promise };
          cluster.brokers.set(index + 1, await startBroker(machine, options));
        }),
      );
      const { node } = cluster.broker(1).quorum!;
      await cluster.until(() => node.raft.committedVoters.size === 3);
      const { clusterId } = cluster.broker(1).storage.identity;
      const last = node.raft.leaderId!;
      const first = [1, 2, 3].filter((id) => id !== last);
      const startEmpty = (id: number): void => {
        const machine = machines[id - 1]!;
        machine.replaceDisk();
        const onWait = (reason: () => string | undefined): void => void reasons.set(id, reason);
        const settings = memberSettings(id);
        world.watch(startBroker(machine, { settings, clusterId, hasExisted: true, onWait }));
      };

      if (stops) ending.resolve();
      for (const id of first) cluster.kill(id);
      await world.sleep(waitMs);
      for (const id of first) startEmpty(id);
      await world.sleep(5_000);
      cluster.kill(last);
      startEmpty(last);
      await world.sleep(5_000);
      assert.deepEqual(
        [1, 2, 3].map((id) => reasons.get(id)!()),
        Array.from({ length: 3 }, () => `no node of the list has data of cluster ${clusterId}`),
      );
    });
  });

test('a follower whose leader has vanished without a reset lets no empty broker join, and is never ready', async () => {
  const cluster = new ClusterOfThree(seedOfRun(1));
  const { world, machines } = cluster;
  await world.run(async () => {
    await cluster.startAll();
    const { leaderId } = cluster.broker(1).quorum!.node.raft;
    const [last, erased] = [1, 2, 3].filter((id) => id !== leaderId);
    machines[leaderId! - 1]!.cutPower();
    cluster.kill(erased!);
    await world.sleep(5_000);
    const machine = machines[erased! - 1]!;
    machine.replaceDisk();
    let reason: () => string | undefined;
    world.watch(startBroker(machine, { settings: memberSettings(erased!), onWait: (own) => (reason = own) }));
    await world.sleep(10_000);
    assert.match(reason!()!, /this node has no data, and waits for a leader/);
    // After each lost pre-vote, the follower tries its former leader again.
    for (let look = 0; look < 50; look++) {
      assert.equal(quorumCheck(cluster.broker(last!).quorum!.node).state, 'failed');
      await world.sleep(100);
    }
  });
});
