// The stored state of share groups: this broker's share coordinator, and the way to all others. Their code is loaded when the cluster
// uses share groups.

import type { SharePartitionKey } from '../rules/state/share-state.ts';
import { shareStateTopic } from '../../../host/coordinator/internal-topics.ts';
import type { ShareStates } from '../share-states.ts';
import { ShareStateHost } from '../state/state-host.ts';
import { batchBytesMax } from '../../../limits.ts';
import { observeShareState } from './state-gauges.ts';
import { deleteShareGroupStateRoute } from '../routes/state/delete-share-group-state.ts';
import { initializeShareGroupStateRoute } from '../routes/state/initialize-share-group-state.ts';
import { readShareGroupStateSummaryRoute } from '../routes/state/read-share-group-state-summary.ts';
import { readShareGroupStateRoute } from '../routes/state/read-share-group-state.ts';
import { writeShareGroupStateRoute } from '../routes/state/write-share-group-state.ts';
import type { BrokerContext } from '../../../parts/context.ts';
import type { Part } from '../../../parts/part.ts';
import type { PartitionsPart } from '../../../parts/partitions.ts';

type DeadLetterListener = (keys: readonly SharePartitionKey[]) => void;

export interface ShareStatePart extends Part {
  readonly shareStates: ShareStates;
  readonly onWaitingDeadLetters: (listener: DeadLetterListener) => void;
}

export function shareStatePart(
  { ports, tasks, brokerId, metadata, config, cluster, internalTopics }: BrokerContext,
  { replicas, membership, coordinatorReads }: PartitionsPart,
): ShareStatePart {
  const listeners: DeadLetterListener[] = [];
  const host = new ShareStateHost({
    ...ports,
    tasks: tasks.child('share-state'),
    nodeTasks: cluster.tasks,
    brokerId,
    metadata,
    membership,
    replicas,
    readPath: coordinatorReads,
    topics: internalTopics,
    peers: cluster.peers?.('share-state'),
    config,
    batchBytesMax,
    onWaitingDeadLetters(keys) {
      for (const listener of listeners) listener(keys);
    },
  });
  return {
    shareStates: host.states,
    onWaitingDeadLetters: (listener) => void listeners.push(listener),
    routes: [
      deleteShareGroupStateRoute(host),
      initializeShareGroupStateRoute(host),
      readShareGroupStateRoute(host),
      readShareGroupStateSummaryRoute(host),
      writeShareGroupStateRoute(host),
    ],
    coordinator: { keyType: 2, topic: shareStateTopic },
    start: () => host.start(),
    observe: (registry) => observeShareState(host, registry),
    onMetadata: (delta) => host.onMetadata(delta),
    onLateLeader: (topic) => host.onLateLeader(topic),
    stop: () => host.stop(),
  };
}
