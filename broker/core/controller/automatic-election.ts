// Ends an automatic unclean election for which several replicas run. The active controller has asked them how far their logs reach
// (`host/controller/log-comparer.ts`).

import type { BrokerId, TopicId } from '../../../common/base/brand.ts';
import { furthestFirst, type LogReach } from '../../../common/base/history/log-reach.ts';
import type { Decision } from '../../../common/base/machine.ts';
import type { MetadataRecord } from '../metadata/metadata-record.ts';
import { storedTopic } from '../metadata/topics.ts';
import type { ControllerView } from './controller-view.ts';
import { automaticCandidates } from './partition-change.ts';
import { PartitionChanges } from './partition-changes.ts';

/** A replica that has not told its reach has the leader epoch -1. */
export interface ReplicaReach extends LogReach {
  readonly broker: BrokerId;
}

export interface ComparedLogs {
  readonly topicId: TopicId;
  readonly index: number;
  /** The leader epoch of the partition when the replicas were asked. */
  readonly leaderEpoch: number;
  /** Among equal logs, the first one wins. */
  readonly replicas: readonly ReplicaReach[];
}

/** Leaves out each partition whose comparison is outdated, because it has had a leader since, or because other replicas run now. */
export function decideAutomaticElections(
  view: ControllerView,
  comparisons: readonly ComparedLogs[],
): Decision<MetadataRecord, void> {
  const changes = new PartitionChanges(view);
  for (const { topicId, index, leaderEpoch, replicas } of comparisons) {
    const topic = storedTopic(view.image.topics, topicId);
    const partition = topic?.partitions[index];
    if (topic === undefined || partition?.leaderEpoch !== leaderEpoch) continue;
    const candidates = automaticCandidates(partition, view.image.brokers);
    const compared = replicas.filter(({ broker }) => candidates.includes(broker));
    if (compared.length < candidates.length) continue;
    const uncleanCandidates = compared.toSorted(furthestFirst).map(({ broker }) => broker);
    changes.change(topic, index, { uncleanCandidates });
  }
  return { records: changes.records, response: undefined };
}
