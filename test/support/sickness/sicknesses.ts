/** What can befall one broker of a `SickCluster`. Each sickness lasts until `heal`. Clients always reach all brokers. */
import type { SickCluster } from './sick-cluster.ts';

export type Sickness = (cluster: SickCluster, id: number) => Promise<void>;

const daySeconds = 86_400;

/** The others cannot reach its port for replication. Its own connections and the quorum work. */
const unreachable: Sickness = async (cluster, id) => {
  const port = cluster.brokers.get(id)!.bootstrap.split(':')[1]!;
  for (const other of cluster.others(id)) await cluster.network.drop(other, id, { port });
};

export const sicknesses = {
  slowDisk: (cluster, id) => cluster.machine(id).setDisk({ flushMs: 300 }),
  stalledDisk: (cluster, id) => cluster.machine(id).setDisk({ isStalled: true }),
  unreachable,
  /** The effect of a stale name: after a restart, the connections of the others lead nowhere. */
  unreachableAfterRestart: async (cluster, id) => {
    await cluster.brokers.get(id)!.stop();
    await unreachable(cluster, id);
    await cluster.brokers.get(id)!.start();
  },
  badLink: async (cluster, id) => {
    const other = cluster.others(id)[0]!;
    await cluster.network.drop(id, other);
    await cluster.network.drop(other, id);
  },
  lossyLinks: async (cluster, id) => {
    for (const other of cluster.others(id)) await cluster.network.drop(other, id, { share: 0.5 });
  },
  narrowLinks: async (cluster, id) => {
    for (const other of cluster.others(id)) await cluster.network.narrow(other, id, 5);
  },
  clockAhead: (cluster, id) => cluster.machine(id).shiftClock(30 * daySeconds),
  clockBehind: (cluster, id) => cluster.machine(id).shiftClock(-30 * daySeconds),
} satisfies Record<string, Sickness>;
