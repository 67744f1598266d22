// Turns the metadata of a restore point into that of a new cluster. It has no brokers yet, and no partition has a leader. All replicas are
// eligible, because each broker downloads the same records before it registers.

import type { PartitionRecord } from '../../../../common/protocol/generated/record/partition-record.ts';
import { producerIdsRecord } from '../../../../common/protocol/generated/record/producer-ids-record.ts';
import {
  lossesIn,
  type PossibleLoss,
  withLoss,
} from '../../../../common/protocol/history/possible-losses.ts';
import { configResourceType } from '../../../core/metadata/configs.ts';
import type { MetadataRecord } from '../../../core/metadata/metadata-record.ts';
import { noLeader, ownPartitionFields } from '../../../core/metadata/partition-image.ts';
import {
  bucketDirectoryId,
  restoreResourceType,
} from '../../../core/metadata/feature-records/restore-state.ts';
import { compareSpread } from '../../../core/placement/location.ts';
import { type LocatedBroker, ReplicaSpread } from '../../../core/placement/replica-spread.ts';
import { type DueGap, gapsIn, withDueGap } from '../../../../common/protocol/history/offset-gaps.ts';

/**
 * True for the records that a restore point saves. False for registrations and settings of single nodes, and for the
 * state of restore points, which is stored as configurations of the type `restoreResourceType`.
 */
export function isAboutCluster({ type, value }: MetadataRecord): boolean {
  if (type !== 'ConfigRecord') return !/^(Register|BrokerRegistration)/.test(type);
  const { resourceType, resourceName } = value;
  return resourceType === configResourceType.broker
    ? resourceName === ''
    : resourceType !== restoreResourceType;
}

const withPartitions = (
  records: readonly MetadataRecord[],
  change: (partition: PartitionRecord) => Partial<PartitionRecord>,
): MetadataRecord[] =>
  records.map((record) =>
    record.type === 'PartitionRecord'
      ? { ...record, value: { ...record.value, ...change(record.value) } }
      : record,
  );

export interface RestoredEnd extends PossibleLoss {
  /** Undefined if the log continues without an offset gap. */
  readonly gap?: Partial<DueGap> | undefined;
}

/**
 * Sets the next producer id and the leader epochs, so that the restored cluster repeats no number of the lost one. `endOf` returns the new
 * epoch of a partition, the end of its restored log, and the time. The lost cluster may have had records from there on.
 */
export const withJumps = (
  records: readonly MetadataRecord[],
  nextProducerId: number,
  endOf: (partition: PartitionRecord) => RestoredEnd,
): MetadataRecord[] => [
  ...withPartitions(
    records.filter(({ type }) => type !== 'ProducerIdsRecord'),
    (partition) => {
      const { gap, ...end } = endOf(partition);
      const gaps = gapsIn(partition.unknownTags);
      // The election of the first leader raises the epoch once more.
      const losses = withLoss(lossesIn(partition.unknownTags), { ...end, leaderEpoch: end.leaderEpoch + 1 });
      // This drops the time of a client's assignment, because the restore places the replicas.
      return {
        leaderEpoch: end.leaderEpoch,
        ...ownPartitionFields(losses, undefined, gap ? withDueGap(gaps, gap) : gaps),
      };
    },
  ),
  { type: 'ProducerIdsRecord', value: producerIdsRecord({ brokerId: -1, nextProducerId }) },
];

/**
 * A partition keeps its brokers if the new cluster has exactly those of the old one, and no other choice spreads it better over their racks
 * and machines. Otherwise it is placed as a new one, with at most one replica on each broker. A reassignment counts as finished.
 */
export function placedOn(
  records: readonly MetadataRecord[],
  brokers: readonly LocatedBroker[],
): MetadataRecord[] {
  const wanted = ({ replicas, removingReplicas }: PartitionRecord): number[] =>
    replicas.filter((id) => !removingReplicas.includes(id));
  const old = new Set(
    records.flatMap(({ type, value }) => (type === 'PartitionRecord' ? wanted(value) : [])),
  );
  const byId = new Map(brokers.map((broker): [number, LocatedBroker] => [broker.id, broker]));
  const isSame = old.size === byId.size && old.isSubsetOf(byId);
  const spread = new ReplicaSpread({ live: brokers });
  let turn = 0;
  const place = (ids: readonly number[]): LocatedBroker[] => {
    const anew = spread.place(turn++, Math.min(ids.length, brokers.length));
    const before = isSame ? ids.map((id) => byId.get(id)!) : anew;
    return compareSpread(anew, before) < 0 ? anew : before;
  };
  return withPartitions(records, (partition) => {
    const replicas = place(wanted(partition)).map(({ id }) => id);
    return {
      replicas,
      // This reserved id marks a replica that its broker must still download. The registration names the real
      // directory.
      directories: replicas.map(() => bucketDirectoryId),
      isr: [],
      addingReplicas: [],
      removingReplicas: [],
      eligibleLeaderReplicas: replicas,
      lastKnownElr: null,
      leader: noLeader,
      leaderRecoveryState: 0,
    };
  });
}
