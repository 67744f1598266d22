// Delivers the records of the partitions that this broker leads to share groups. The code is loaded with the first request.

import type { SharePartitionKey } from '../rules/state/share-state.ts';
import type { ShareProgress } from '../../../../common/admin-api/group-status.ts';
import type { BrokerPeers } from '../../../host/broker-peers.ts';
import { onDemand } from '../../../host/on-demand.ts';
import type { PartitionOfTopic } from '../../../host/replication/read/leader-offsets.ts';
import type { ShareLeader } from '../leader/share-leader.ts';
import type { ReadPath } from '../../../host/replication/read/read-path.ts';
import { observeShareLeader } from './leader-gauges.ts';
import { describeSharePartitionsRoute } from '../routes/leader/describe-share-partitions.ts';
import { shareAcknowledgeRoute } from '../routes/leader/share-acknowledge.ts';
import { shareFetchRoute } from '../routes/leader/share-fetch.ts';
import type { WithShareRequests } from '../routes/leader/share-requests.ts';
import type { BrokerContext } from '../../../parts/context.ts';
import type { Part } from '../../../parts/part.ts';
import type { PartitionsPart } from '../../../parts/partitions.ts';
import type { ShareStatePart } from './state.ts';

export interface ShareLeaderPart extends Part {
  /** Undefined before the first request. */
  readonly shareLeader: () => ShareLeader | undefined;
  /** Loads a share partition that this broker leads. Resolves to false after an error. */
  readonly describeHere: (key: SharePartitionKey) => Promise<boolean>;
  /** Also for partitions that other brokers lead. */
  readonly shareProgress: (groupId: string, places: readonly PartitionOfTopic[]) => Promise<ShareProgress[]>;
}

export function shareLeaderPart(
  context: BrokerContext,
  { replicas, membership, lookUps }: PartitionsPart,
  { shareStates, onWaitingDeadLetters }: ShareStatePart,
  readPath: ReadPath,
): ShareLeaderPart {
  const { ports, cluster, deadlines, internalTopics, image, config, traffic } = context;
  const tasks = context.tasks.child('share-leader');
  let leaders: BrokerPeers | undefined;
  const requests = onDemand({
    importCode: () => import('../routes/leader/share-requests.ts'),
    create(code) {
      const peers = cluster.peers?.('dead-letters');
      const parts = {
        replicas,
        membership,
        shareStates,
        readPath,
        lookUps,
        deadlines,
        internalTopics,
        peers,
      };
      return new code.ShareRequests({ ...ports, ...parts, tasks, image, config }, traffic);
    },
    stop: ({ leader }) => leader.close(),
  });
  const withRequests: WithShareRequests = (use) =>
    requests.loaded === undefined ? requests.load().then(use) : use(requests.loaded);
  onWaitingDeadLetters((keys) => {
    if (requests.loaded !== undefined) void requests.loaded.leader.resumeDeadLetters(keys);
    else requests.loadInBackground({ ...ports, tasks }, ({ leader }) => void leader.resumeDeadLetters(keys));
  });
  const shareLeader = (): ShareLeader | undefined => requests.loaded?.leader;
  return {
    shareLeader,
    describeHere: async (key) => (requests.loaded ?? (await requests.load())).isDescribed(key),
    shareProgress: (groupId, places) =>
      withRequests((loaded) => {
        if (!tasks.isStopped) leaders ??= cluster.peers?.('share-backlog');
        return loaded.progress(groupId, places, leaders);
      }),
    routes: [
      shareFetchRoute(withRequests),
      shareAcknowledgeRoute(withRequests),
      describeSharePartitionsRoute(withRequests),
    ],
    observe: (registry) => observeShareLeader(shareLeader, registry, ports.clock),
    onMetadata({ before }) {
      const { configs, features } = image();
      if (before.configs !== configs || before.features !== features) shareLeader()?.configure();
    },
    stop() {
      tasks.cancel();
      requests.stop();
      leaders?.close();
    },
  };
}
