// Nodes that are only controllers send no heartbeats. They still judge the brokers, and their own disk.

import assert from 'node:assert/strict';
import test from 'node:test';
import { ClusterClient } from '../../support/wire/cluster-client.ts';
import { memberSettings } from '../world/cluster-of-three.ts';
import { startBroker } from '../world/sim-broker.ts';
import { SimClient } from '../world/sim-client.ts';
import { SimWorld } from '../world/sim-world.ts';

const settingsOf = (id: number): string[] => [
  ...memberSettings(id).filter((setting) => !setting.startsWith('listeners=')),
  ...(id <= 3
    ? ['process.roles=controller', `listeners=CONTROLLER://10.0.0.${id}:9093`]
    : ['process.roles=broker', `listeners=PLAINTEXT://10.0.0.${id}:9092`]),
];

for (const laterMs of [0, 3_000])
  test(`a separate controller with a stalled disk resigns, and a broker that stalls ${laterMs} ms later leaves the ISR`, async () => {
    const world = new SimWorld(1);
    const machines = [1, 2, 3, 4, 5, 6].map((id) => world.machine(`10.0.0.${id}`));
    await world.run(async () => {
      const nodes = await Promise.all(
        machines.map((machine, at) => startBroker(machine, { settings: settingsOf(at + 1) })),
      );
      while (nodes[0]!.quorum!.node.raft.voters.size < 3) await world.sleep(500);
      await world.sleep(1_000);
      const active = (): number => nodes.findIndex(({ quorum }) => quorum!.isHere);
      const client = new ClusterClient(new SimClient(world.machine('10.0.1.1'), machines.slice(4)).cluster);
      await client.createTopic('orders', { replicas: [[4, 5, 6]] });
      const first = active();
      const stall = (at: number): void => {
        machines[at]!.device.stall();
        // The node must write this change. Its answer may be lost with the leadership.
        void client.createTopic(`other-${at}`, { replicas: [[5]] }).catch(() => undefined);
      };
      stall(first);
      await world.sleep(laterMs);
      stall(3);
      await world.sleep(6_000);
      assert.ok(active() >= 0 && active() !== first);
      const { metadata, health } = nodes[4]!;
      // A broker that stalls during the election may be fenced instead.
      if (laterMs > 0)
        assert.deepEqual(
          health!.verdict.findings.map(({ broker, cause, outcome }) => [broker, cause, outcome]),
          [[4, 'stalled-disk', 'demoted']],
        );
      assert.deepEqual(metadata.image().topics.visibleByName.get('orders')!.partitions[0]!.isr, [5, 6]);
    });
  });
