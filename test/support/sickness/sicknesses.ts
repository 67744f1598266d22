/** What can befall one broker of a `SickCluster`. Each sickness lasts until `heal`. Clients always reach all brokers. */
import type { SickCluster } from './sick-cluster.ts';

export type Sickness = (cluster: SickCluster, id: number) => Promise<void>;

const daySeconds = 86_400;

/** The others cannot reach its port for replication. Its own connections and the quorum work. */
export const unreachable: Sickness = async (cluster, id) => {
  const port = cluster.brokers.get(id)!.bootstrap.split(':')[1]!;
  for (const other of cluster.others(id)) await cluster.network.drop(other, id, { port });
};

export const slowDisk: Sickness = (cluster, id) => cluster.machine(id).setDisk({ flushMs: 300 });

export const stalledDisk: Sickness = (cluster, id) => cluster.machine(id).setDisk({ isStalled: true });

/** The effect of a stale name: after a restart, the connections of the others lead nowhere. */
export const unreachableAfterRestart: Sickness = async (cluster, id) => {
  await cluster.brokers.get(id)!.stop();
  await unreachable(cluster, id);
  await cluster.brokers.get(id)!.start();
};

export const badLink: Sickness = async (cluster, id) => {
  const other = cluster.others(id)[0]!;
  await cluster.network.drop(id, other);
  await cluster.network.drop(other, id);
};

export const lossyLinks: Sickness = async (cluster, id) => {
  for (const other of cluster.others(id)) await cluster.network.drop(other, id, { share: 0.5 });
};

export const narrowLinks: Sickness = async (cluster, id) => {
  for (const other of cluster.others(id)) await cluster.network.narrow(other, id, 5);
};

export const clockAhead: Sickness = (cluster, id) => cluster.machine(id).shiftClock(30 * daySeconds);

export const clockBehind: Sickness = (cluster, id) => cluster.machine(id).shiftClock(-30 * daySeconds);
