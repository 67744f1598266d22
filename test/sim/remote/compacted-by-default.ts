/** Makes tiered topics compacted, which the controller refuses. Older releases allowed it, and a setting at the start still does it. */
import type { TieredFixture } from './tiered-fixture.ts';

/** Resolves when each partition has its preferred leader again. */
export async function compactByRestart({ cluster, admin }: TieredFixture): Promise<void> {
  const ids = [...cluster.brokers.keys()];
  cluster.settings.push('log.cleanup.policy=compact');
  cluster.kill(...ids);
  await cluster.start(ids);
  await cluster.untilWhole();
  await cluster.until(() => cluster.partitions().every(({ leader, replicas }) => leader === replicas[0]));
  // The connections of the administrator have ended with the brokers.
  await admin.client.retry(() => admin.client.admin());
}
