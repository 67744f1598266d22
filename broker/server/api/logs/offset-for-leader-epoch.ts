// OffsetForLeaderEpoch (key 23), versions 0-4. Returns the end offset of a leader epoch. With it, a consumer detects that records
// which it has read were truncated (KIP-320). For an unknown epoch, both fields are -1.
// A group coordinator also asks with it where the transactions begin that a loss has opened again.

import { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import { epochEndAt } from '../../../host/replication/read/epoch-ends.ts';
import { reopenedFrom } from '../../../host/replication/read/reopened-transactions.ts';
import type { NotServed, ReplicaManager } from '../../../host/replication/replica-manager.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  type OffsetForLeaderEpochRequest,
  type OffsetForLeaderEpochRequestPartition,
  type OffsetForLeaderEpochResponse,
  type OffsetForLeaderEpochResponsePartition,
  offsetForLeaderEpochApi,
  offsetForLeaderEpochResponse,
} from '../../../../common/protocol/generated/offset-for-leader-epoch.ts';
import { reopenedFields, reopenedOffsetIn } from '../../../../common/protocol/history/reopened-offset.ts';
import { type AnyRoute, route } from '../../route.ts';
import { inSlices } from '../../request-slicer.ts';
import { atOnce, mapInSteps, type Steps } from '../../../../common/protocol/steps/steps.ts';

function answer(partition: number, code: number): OffsetForLeaderEpochResponsePartition {
  return { partition, errorCode: code, leaderEpoch: -1, endOffset: -1 };
}

function lookUp(
  partition: PartitionLeader | NotServed,
  asked: OffsetForLeaderEpochRequestPartition,
): OffsetForLeaderEpochResponsePartition {
  if (!(partition instanceof PartitionLeader)) return answer(asked.partition, partition.errorCode);
  const { currentLeaderEpoch } = asked;
  if (currentLeaderEpoch >= 0 && currentLeaderEpoch < partition.leaderEpoch)
    return answer(asked.partition, errorCode.FENCED_LEADER_EPOCH);
  if (currentLeaderEpoch > partition.leaderEpoch)
    return answer(asked.partition, errorCode.UNKNOWN_LEADER_EPOCH);
  const end = epochEndAt(partition, asked.leaderEpoch);
  if (end === undefined) return answer(asked.partition, errorCode.NONE);
  return {
    partition: asked.partition,
    errorCode: errorCode.NONE,
    leaderEpoch: end.epoch,
    endOffset: end.endOffset,
  };
}

function* respond(
  request: OffsetForLeaderEpochRequest,
  each: (topic: string, asked: OffsetForLeaderEpochRequestPartition) => OffsetForLeaderEpochResponsePartition,
): Steps<OffsetForLeaderEpochResponse> {
  const response = offsetForLeaderEpochResponse();
  for (const { topic, partitions } of request.topics)
    response.topics.push({ topic, partitions: yield* mapInSteps(partitions, (asked) => each(topic, asked)) });
  return response;
}

export function offsetForLeaderEpochRoute(replicas: ReplicaManager): AnyRoute {
  return route(offsetForLeaderEpochApi, {
    guard: (guards) => guards.offsetForLeaderEpoch,
    quota: { kind: 'request', isFromBroker: ({ replicaId }) => replicaId >= 0 },
    cost: { kind: 'urgent' },
    handle: async (request, context) => {
      const searches: (() => Promise<unknown>)[] = [];
      const steps = respond(request, (topic, asked) => {
        const leader = replicas.leaderOf(replicas.visibleTopicByName(topic), asked.partition);
        const found = lookUp(leader, asked);
        const cut = reopenedOffsetIn(asked.unknownTags);
        if (cut !== undefined && leader instanceof PartitionLeader && found.errorCode === errorCode.NONE)
          searches.push(async () => Object.assign(found, reopenedFields(await reopenedFrom(leader, cut))));
        return found;
      });
      const response = await inSlices(context, steps);
      for (const search of searches) await search();
      return response;
    },
    failure: (request, code) => atOnce(respond(request, (_, asked) => answer(asked.partition, code))),
  });
}
