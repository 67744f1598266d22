/** A tiered partition with thousands of generated objects. Each has one record, and is an hour newer than the one before it. */
import { partitionPrefix } from '../../../broker/features/bucket/rules/object-key.ts';
import type { LeaderObjectManager } from '../../../broker/features/tiering/upload/leader-object-manager.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { objectSeries } from '../world/generated-logs.ts';
import { eraseAndElect } from './election-fixture.ts';
import { tiered, type TieredFixture } from './tiered-fixture.ts';

export const hourMs = 3_600_000;

export const managerOf = ({ cluster }: TieredFixture): LeaderObjectManager =>
  cluster.broker(3).tiered!.objectManagerOf(cluster.replica(3).leader!)!;

/** Broker 3 has the only replica, and gets the objects by an unclean election. Resolves to their prefix. */
export async function createLongLog(fixture: TieredFixture, count: number): Promise<string> {
  const { cluster, bucket } = fixture;
  await cluster.create(orders, [3], { ...tiered, 'retention.ms': '-1' });
  await fixture.writeObjects(1, 3);
  for (const key of fixture.keys) bucket.objects.delete(key);
  const { identity, store } = cluster.broker(3).storage;
  const { clusterId } = identity;
  const { topicId } = cluster.log(3);
  const now = Math.floor(store.context.clock.wall());
  const timeOf = (file: number): number => now - (count - file) * hourMs;
  bucket.generated.add(
    objectSeries({ clusterId, topicId, index: 0, count, startOffset: 0, leaderEpoch: 0, timeOf }),
  );
  await eraseAndElect(fixture, 3);
  await fixture.untilLeads(3);
  await cluster.until(() => managerOf(fixture).summary !== undefined);
  return partitionPrefix(clusterId, topicId, 0);
}

/** Begins a leader epoch without a loss. */
export async function restartLeader(fixture: TieredFixture): Promise<void> {
  await fixture.cluster.stop(3);
  await fixture.cluster.start([3]);
  await fixture.untilLeads(3);
}
