// Reminds leaders of records that wait for their dead letters. A new leader finds such records only when it loads the state, and
// without members no fetch causes that load. So the broker of the share coordinator asks the leader to describe the partition,
// which also loads it. Failures are ignored, because the coordinator repeats the reminder periodically.

import type { BrokerId } from '../../../../common/base/brand.ts';
import { isPeerFailure } from '../../../../common/peer/peer-connection.ts';
import { describeSharePartitionsApi } from '../../../../common/protocol/generated/describe-share-partitions.ts';
import { noLeader } from '../../../core/metadata/partition-image.ts';
import type { SharePartitionKey } from '../rules/state/share-state.ts';
import { shareLimits } from '../../../limits.ts';
import { describeQueue } from './queue-description.ts';
import type { ShareLeaderDependencies } from './share-dependencies.ts';
import type { SharePartitionRegistry } from './share-partition-registry.ts';

const timeoutMs = 10_000;

async function remindPeer(
  { peers }: ShareLeaderDependencies,
  to: BrokerId,
  keys: readonly SharePartitionKey[],
): Promise<void> {
  try {
    for (const [groupId, ofGroup] of Map.groupBy(keys, (key) => key.groupId)) {
      const request = { groupId, partitions: ofGroup.slice(0, shareLimits.describedPartitionsMax) };
      // The call negotiates versions first. A broker of Apache Kafka lacks this API, and would close the connection.
      await peers?.call(to, describeSharePartitionsApi, { request, timeoutMs, negotiates: true });
    }
  } catch (error) {
    if (!isPeerFailure(error)) throw error;
  }
}

export async function remindLeaders(
  dependencies: ShareLeaderDependencies,
  partitions: SharePartitionRegistry,
  keys: readonly SharePartitionKey[],
): Promise<void> {
  const { visibleById } = dependencies.image().topics;
  const isLedHere = (key: SharePartitionKey): boolean => !('errorCode' in partitions.leaderOf(key));
  const byLeader = Map.groupBy(
    keys.filter((key) => !isLedHere(key)),
    ({ topicId, partition }) => visibleById.get(topicId)?.partitions[partition]?.leader ?? noLeader,
  );
  byLeader.delete(noLeader);
  await Promise.all([
    ...keys.filter(isLedHere).map((key) => describeQueue(dependencies, partitions, key)),
    ...Array.from(byLeader, ([leader, ofLeader]) => remindPeer(dependencies, leader, ofLeader)),
  ]);
}
