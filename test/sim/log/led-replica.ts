/** Makes a replica the leader, as broker 1, without a cluster. */
import type { BrokerId } from '../../../common/base/brand.ts';
import { type PartitionImage, partitionFromRecord } from '../../../broker/core/metadata/partition-image.ts';
import type { LeaderContext, PartitionLeader } from '../../../broker/host/replication/partition-leader.ts';
import type { Replica } from '../../../broker/host/replication/replica.ts';
import { partitionRecord } from '../../../common/protocol/generated/record/partition-record.ts';
import { plainRules } from '../../../broker/host/replication/partition-rules.ts';
import type { TopicImage } from '../../../broker/core/metadata/topics.ts';

const ignore = (): void => undefined;

export const leaderOne: LeaderContext = {
  rules: () => plainRules,
  brokerId: 1 as BrokerId,
  clock: { monotonic: () => 0 as never },
  brokers: () => new Map(),
  proposals: { watch: ignore, forget: ignore, propose: ignore },
};

/** Broker 1 leads the partition. */
export const ledByOne = (
  epoch: number,
  replicas: readonly number[],
  isr: readonly number[] = replicas,
): PartitionImage =>
  partitionFromRecord(
    partitionRecord({ leader: 1, leaderEpoch: epoch, replicas: [...replicas], isr: [...isr] }),
  );

/** Broker 1 leads the only replica. */
export const lead = (replica: Replica, epoch: number): PartitionLeader =>
  replica.lead(
    ledByOne(epoch, [1]),
    { config: { minInsyncReplicas: 1 }, image: {} as TopicImage },
    leaderOne,
  );
