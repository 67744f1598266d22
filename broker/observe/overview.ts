// Counts the partitions of each broker, from the metadata that this broker has. Loaded at the first request.

import type { BrokerId } from '../../common/base/brand.ts';
import { absenceOf, isDraining } from '../core/config/broker-marks.ts';
import { brokerStateOf } from '../core/metadata/brokers.ts';
import type { MetadataImage } from '../core/metadata/image.ts';
import { originalReplicas, targetReplicas } from '../core/metadata/partition-image.ts';
import type { BrokerOverview, ClusterOverview } from '../../common/admin-api/cluster-overview.ts';
import { storedTopics } from '../core/metadata/topics.ts';
import { type SafetySources, stoppingLossesIn } from './safety.ts';
import { brokerProblemsIn } from './broker-problems.ts';

/** Maximum number of topics that are named. */
const namedMax = 20;

interface Content {
  leaders: number;
  replicas: number;
  notInSync: number;
}

const unreplicatedTopics = ({ topics }: MetadataImage): string[] =>
  [...topics.visibleByName.values()]
    .filter(({ partitions }) => partitions.some((partition) => targetReplicas(partition).length === 1))
    .slice(0, namedMax)
    .map(({ name }) => name);

export function clusterOverview(sources: SafetySources): ClusterOverview {
  const image = sources.metadata.image();
  const contents = new Map<BrokerId, Content>();
  const contentOf = (id: BrokerId): Content => {
    const content = contents.get(id) ?? { leaders: 0, replicas: 0, notInSync: 0 };
    contents.set(id, content);
    return content;
  };
  let replicationFactorMax = 0;
  let topicsAtMax = new Set<string>();
  for (const { name, partitions } of storedTopics(image.topics))
    for (const partition of partitions) {
      contentOf(partition.leader).leaders++;
      for (const id of partition.replicas) contentOf(id).replicas++;
      for (const id of originalReplicas(partition))
        if (!partition.isr.includes(id)) contentOf(id).notInSync++;
      const factor = targetReplicas(partition).length;
      if (factor > replicationFactorMax) {
        replicationFactorMax = factor;
        topicsAtMax = new Set();
      }
      if (factor === replicationFactorMax && topicsAtMax.size < namedMax) topicsAtMax.add(name);
    }
  const raft = sources.quorum?.node.raft;
  const brokers = Array.from(
    image.brokers.values(),
    ({ id, rack, machine }): BrokerOverview => ({
      id,
      state: brokerStateOf(image.brokers, id),
      absence: absenceOf(image, id),
      rack,
      machine,
      voter: raft === undefined || raft.voters.find(id) !== undefined,
      draining: isDraining(image, id),
      ...contentOf(id),
    }),
  );
  const quorumLeader = raft === undefined ? brokers[0]?.id : raft.leaderId;
  const stoppingLosses = stoppingLossesIn(sources);
  return {
    quorumLeader: quorumLeader ?? -1,
    replicationFactorMax,
    topicsAtMax: [...topicsAtMax],
    unreplicatedTopics: unreplicatedTopics(image),
    brokers,
    brokerProblems: brokerProblemsIn(sources),
    ...(stoppingLosses && { stoppingLosses }),
  };
}
