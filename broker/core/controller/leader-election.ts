// ElectLeaders (KIP-183, KIP-460): an administrator asks for the preferred leader, or for any leader at the risk of lost records.

import type { Decision } from '../../../common/base/machine.ts';
import { designatedLeaderIn } from '../../../common/protocol/designated-leader.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  electLeadersResponse,
  type ElectLeadersRequest,
  type ElectLeadersResponse,
  type ElectLeadersResponsePartitionResult,
} from '../../../common/protocol/generated/elect-leaders.ts';
import type { MetadataRecord } from '../metadata/metadata-record.ts';
import { noLeader } from '../metadata/partition-image.ts';
import { storedTopicNamed, type TopicImage } from '../metadata/topics.ts';
import { apiError, noError, type ApiError } from './api-error.ts';
import type { ControllerView } from './controller-view.ts';
import { uncleanCandidatesOf } from './partition-change.ts';
import { PartitionChanges } from './partition-changes.ts';

const electionTypes = ['preferred', 'unclean'] as const;

interface ElectionOrder {
  readonly type: (typeof electionTypes)[number];
  /** The only broker that an unclean election may choose. */
  readonly designated: number | undefined;
}

export function decideLeaderElection(
  view: ControllerView,
  { electionType, topicPartitions }: ElectLeadersRequest,
): Decision<MetadataRecord, ElectLeadersResponse> {
  const type = electionTypes[electionType];
  if (type === undefined) {
    return { records: [], response: electLeadersResponse({ errorCode: errorCode.INVALID_REQUEST }) };
  }
  const { topics } = view.image;
  const changes = new PartitionChanges(view);
  const elect = (
    name: string,
    partitions: Iterable<number>,
    designated?: number,
  ): ElectLeadersResponsePartitionResult[] =>
    Array.from(partitions, (partitionId) => ({
      partitionId,
      ...electLeader(changes, storedTopicNamed(topics, name), partitionId, { type, designated }),
    }));
  const replicaElectionResults =
    topicPartitions === null
      ? Array.from(topics.visibleByName.values(), ({ name, partitions }) => ({
          topic: name,
          partitionResult: elect(name, partitions.keys()).filter(
            (result) => result.errorCode !== errorCode.ELECTION_NOT_NEEDED,
          ),
        }))
      : topicPartitions.map(({ topic, partitions, unknownTags }) => ({
          topic,
          partitionResult: elect(topic, partitions, designatedLeaderIn(unknownTags)),
        }));
  return { records: changes.records, response: electLeadersResponse({ replicaElectionResults }) };
}

function electLeader(
  changes: PartitionChanges,
  topic: TopicImage | undefined,
  index: number,
  { type, designated }: ElectionOrder,
): ApiError {
  const before = topic === undefined ? undefined : changes.current(topic, index);
  if (topic === undefined || before === undefined) {
    return apiError('UNKNOWN_TOPIC_OR_PARTITION', 'This server does not host this topic-partition.');
  }
  const notNeeded = apiError('ELECTION_NOT_NEEDED', 'Leader election not needed for topic partition.');
  if (type === 'preferred') {
    const [preferred] = before.replicas;
    if (before.leader === preferred) return notNeeded;
    const { leader } = changes.change(topic, index, { preferredLeader: true });
    return leader === preferred
      ? noError
      : apiError('PREFERRED_LEADER_NOT_AVAILABLE', 'The preferred leader was not available.');
  }
  if (before.leader !== noLeader) return notNeeded;
  const config = { ...changes.configOf(topic), uncleanLeaderElectionEnable: true };
  const uncleanCandidates = uncleanCandidatesOf(before).filter((id) => id === (designated ?? id));
  const { leader } = changes.change(topic, index, { uncleanCandidates }, config);
  return leader === noLeader
    ? apiError('ELIGIBLE_LEADERS_NOT_AVAILABLE', 'Eligible topic partition leaders are not available.')
    : noError;
}
