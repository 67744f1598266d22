/** Steps of the stories about unclean elections in a cluster with a bucket. */
import { orders } from '../scenario/scripted-cluster.ts';
import type { TieredFixture } from './tiered-fixture.ts';

/** Starts the broker, and resolves when it runs and the partition has no leader. */
export async function startLeaderless(
  { cluster }: TieredFixture,
  id: number,
  topic: string = orders,
): Promise<void> {
  await cluster.start([id]);
  await cluster.until(() => cluster.partition(topic).leader === -1 && !cluster.isFenced(id));
}

/** The only replica loses its disk, and is elected. It may not serve yet. */
export async function eraseAndElect(
  fixture: TieredFixture,
  id: number,
  topic: string = orders,
): Promise<void> {
  fixture.cluster.erase(id);
  await startLeaderless(fixture, id, topic);
  await fixture.admin.client.retry(() => fixture.admin.elect('unclean', topic));
}
