// DescribeProducers (key 61, KIP-664), version 0. Returns the state that partitions keep of idempotent and transactional producers.
//
// A reserved partition lists none. No local coordinator knows the producers in its log, so tools would take their open
// transactions for hanging ones.

import { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  type DescribeProducersRequest,
  type DescribeProducersResponse,
  type DescribeProducersResponsePartition,
  describeProducersApi,
  describeProducersResponse,
} from '../../../../common/protocol/generated/describe-producers.ts';
import { type AnyRoute, route } from '../../route.ts';
import { inSlices } from '../../request-slicer.ts';
import { atOnce, mapInSteps, type Steps } from '../../../../common/protocol/steps/steps.ts';

/** Each takes about 500 bytes until the response is sent. */
const listedProducersMax = 100_000;
const tooMany = 'the response has too many producers, so it lists only those with an open transaction';

function describe(
  replicas: ReplicaManager,
  topic: string,
  index: number,
  room: { producers: number },
): DescribeProducersResponsePartition {
  const partition = replicas.leaderOf(replicas.visibleTopicByName(topic), index);
  if (!(partition instanceof PartitionLeader)) return refused(index, partition.errorCode);
  const state = partition.stored.log.producers;
  const fits = state.size <= room.producers;
  const listed = fits
    ? state.active()
    : Array.from(state.transactions.openProducers(), (id) => state.get(id)!);
  if (fits) room.producers -= state.size;
  const producers = partition.isReserved ? [] : listed;
  return {
    partitionIndex: index,
    errorCode: errorCode.NONE,
    errorMessage: fits ? null : tooMany,
    activeProducers: producers.map((entry) => ({
      producerId: entry.producerId,
      producerEpoch: entry.producerEpoch,
      lastSequence: entry.batches.at(-1)?.lastSequence ?? -1,
      lastTimestamp: entry.lastTimestamp,
      coordinatorEpoch: entry.coordinatorEpoch,
      currentTxnStartOffset: entry.currentTxnFirstOffset,
    })),
  };
}

function refused(partitionIndex: number, code: number): DescribeProducersResponsePartition {
  return { partitionIndex, errorCode: code, errorMessage: null, activeProducers: [] };
}

function* respond(
  request: DescribeProducersRequest,
  each: (topic: string, index: number) => DescribeProducersResponsePartition,
): Steps<DescribeProducersResponse> {
  const response = describeProducersResponse();
  for (const { name, partitionIndexes } of request.topics)
    response.topics.push({
      name,
      partitions: yield* mapInSteps(partitionIndexes, (index) => each(name, index)),
    });
  return response;
}

export function describeProducersRoute(replicas: ReplicaManager): AnyRoute {
  return route(describeProducersApi, {
    guard: (guards) => guards.describeProducers,
    quota: { kind: 'request' },
    cost: { kind: 'listing', subjectOf: () => 'producers' },
    handle: (request, context) => {
      const room = { producers: listedProducersMax };
      return inSlices(
        context,
        respond(request, (topic, index) => describe(replicas, topic, index, room)),
      );
    },
    failure: (request, code) => atOnce(respond(request, (_, index) => refused(index, code))),
  });
}
