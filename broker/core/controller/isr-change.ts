// AlterPartition (KIP-497): the leader of a partition proposes a new ISR. Epochs reject proposals that are based on an old state.
//
// A proposal may end a reassignment. If the leader then is no replica any more, or is shutting down, another one is elected, and the
// sender gets NEW_LEADER_ELECTED although the change was made. A proposal may also have the offsets that the leader has chosen for a due gap.

import { brokerId, type BrokerId } from '../../../common/base/brand.ts';
import type { Decision } from '../../../common/base/machine.ts';
import { errorCode, type ErrorName } from '../../../common/protocol/error-codes.ts';
import {
  alterPartitionResponse,
  alterPartitionResponsePartition,
  type AlterPartitionRequest,
  type AlterPartitionRequestPartition,
  type AlterPartitionResponse,
  type AlterPartitionResponsePartition,
} from '../../../common/protocol/generated/alter-partition.ts';
import { reopenedOffsetIn } from '../../../common/protocol/history/reopened-offset.ts';
import { brokerStateOf, type BrokersImage } from '../metadata/brokers.ts';
import type { MetadataRecord } from '../metadata/metadata-record.ts';
import type { PartitionImage } from '../metadata/partition-image.ts';
import { storedTopic, type TopicImage } from '../metadata/topics.ts';
import type { ControllerView } from './controller-view.ts';
import { PartitionChanges } from './partition-changes.ts';
import { gapsIn, withChosenGap } from '../../../common/protocol/history/offset-gaps.ts';

/** Requests have version 3 or later, with a broker epoch for each member of the ISR. */
export function decideIsrChange(
  view: ControllerView,
  request: AlterPartitionRequest,
): Decision<MetadataRecord, AlterPartitionResponse> {
  const { brokers, topics } = view.image;
  const sender = brokerId(request.brokerId);
  if (brokers.get(sender)?.epoch !== request.brokerEpoch) {
    return { records: [], response: alterPartitionResponse({ errorCode: errorCode.STALE_BROKER_EPOCH }) };
  }
  const changes = new PartitionChanges(view);
  const response = alterPartitionResponse({
    topics: request.topics.map(({ topicId, partitions }) => {
      const topic = storedTopic(topics, topicId);
      return {
        topicId,
        partitions: partitions.map((proposal) =>
          topic === undefined
            ? refused(proposal, 'UNKNOWN_TOPIC_ID')
            : changeIsr(changes, topic, proposal, { sender, brokers }),
        ),
      };
    }),
  });
  return { records: changes.records, response };
}

const refused = (
  { partitionIndex }: AlterPartitionRequestPartition,
  error: ErrorName,
): AlterPartitionResponsePartition =>
  alterPartitionResponsePartition({ partitionIndex, errorCode: errorCode[error] });

interface ProposalContext {
  readonly sender: BrokerId;
  readonly brokers: BrokersImage;
}

function changeIsr(
  changes: PartitionChanges,
  topic: TopicImage,
  proposal: AlterPartitionRequestPartition,
  context: ProposalContext,
): AlterPartitionResponsePartition {
  const { partitionIndex } = proposal;
  const before = changes.current(topic, partitionIndex);
  if (before === undefined) return refused(proposal, 'UNKNOWN_TOPIC_OR_PARTITION');
  const error = epochError(before, proposal, context) ?? isrError(before, proposal, context);
  if (error !== undefined) return refused(proposal, error);
  const isr = proposal.newIsrWithEpochs.map((member) => brokerId(member.brokerId));
  const gap = gapsIn(proposal.unknownTags)?.spans[0];
  const after = changes.change(topic, partitionIndex, {
    ...(gap && before.gaps?.due && { gaps: withChosenGap(before.gaps, gap) }),
    isr,
    hasRecovered: proposal.leaderRecoveryState === 0,
    unprovenOffset: reopenedOffsetIn(proposal.unknownTags),
  });
  if (after.leader !== context.sender) return refused(proposal, 'NEW_LEADER_ELECTED');
  return alterPartitionResponsePartition({
    partitionIndex,
    leaderId: after.leader,
    leaderEpoch: after.leaderEpoch,
    isr: [...after.isr],
    leaderRecoveryState: after.leaderRecoveryState,
    partitionEpoch: after.partitionEpoch,
  });
}

function epochError(
  partition: PartitionImage,
  { leaderEpoch, partitionEpoch }: AlterPartitionRequestPartition,
  { sender }: ProposalContext,
): ErrorName | undefined {
  // The sender knows a later state than this controller, so there must be another one.
  if (leaderEpoch > partition.leaderEpoch || partitionEpoch > partition.partitionEpoch) {
    return 'NOT_CONTROLLER';
  }
  if (leaderEpoch < partition.leaderEpoch) return 'FENCED_LEADER_EPOCH';
  if (sender !== partition.leader) return 'INVALID_REQUEST';
  return partitionEpoch < partition.partitionEpoch ? 'INVALID_UPDATE_VERSION' : undefined;
}

function isrError(
  partition: PartitionImage,
  { newIsrWithEpochs: members, leaderRecoveryState }: AlterPartitionRequestPartition,
  { sender, brokers }: ProposalContext,
): ErrorName | undefined {
  const ids = new Set(members.map((member) => brokerId(member.brokerId)));
  const isWithinReplicas = [...ids].every((id) => partition.replicas.includes(id));
  if (ids.size < members.length || !isWithinReplicas || !ids.has(sender)) return 'INVALID_REQUEST';
  const isRecovering = leaderRecoveryState !== 0;
  if (isRecovering && (ids.size > 1 || partition.leaderRecoveryState === 0)) return 'INVALID_REQUEST';
  const isEligible = members.every((member) => {
    const id = brokerId(member.brokerId);
    const state = brokerStateOf(brokers, id);
    return (
      (state === 'active' || (state === 'shutting-down' && partition.isr.includes(id))) &&
      // Only the epoch shows that a broker has restarted since it was in sync (KIP-903). -1: unknown to the leader.
      (member.brokerEpoch === -1 || member.brokerEpoch === brokers.get(id)?.epoch)
    );
  });
  return isEligible ? undefined : 'INELIGIBLE_REPLICA';
}
