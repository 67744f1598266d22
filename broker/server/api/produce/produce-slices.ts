// Divides a Produce request for very many partitions, so that other clients are served between its slices. The batches of a slice are
// written to their logs before the next slice begins.

import { replicaLimits } from '../../../limits.ts';
import type {
  ProduceRequest,
  ProduceRequestTopicData,
  ProduceResponse,
  ProduceResponseResponse,
} from '../../../../common/protocol/generated/produce.ts';

export function partitionsOf({ topicData }: ProduceRequest): number {
  let partitions = 0;
  for (const { partitionData } of topicData) partitions += partitionData.length;
  return partitions;
}

export const needsSlices = (request: ProduceRequest): boolean =>
  partitionsOf(request) > replicaLimits.appendsPerTurn;

/** The slices have the partitions in their order. */
export function slicesOf(request: ProduceRequest): ProduceRequest[] {
  const slices: ProduceRequestTopicData[][] = [];
  let room = 0;
  for (const topic of request.topicData) {
    let from = 0;
    do {
      if (room === 0) {
        slices.push([]);
        room = replicaLimits.appendsPerTurn;
      }
      const partitionData = topic.partitionData.slice(from, from + room);
      slices.at(-1)!.push({ ...topic, partitionData });
      from += partitionData.length;
      room -= partitionData.length;
    } while (from < topic.partitionData.length);
  }
  return slices.map((topicData) => ({ ...request, topicData }));
}

/** Returns the response to `request`, given those to its slices. */
export function joinedResponse(request: ProduceRequest, parts: readonly ProduceResponse[]): ProduceResponse {
  const answers = parts
    .values()
    .flatMap(({ responses }) => responses.flatMap((one) => one.partitionResponses));
  const responses = request.topicData.map(
    ({ name, topicId, partitionData }): ProduceResponseResponse => ({
      name,
      topicId,
      partitionResponses: partitionData.map(() => answers.next().value!),
    }),
  );
  const endpoints = new Map(
    parts.flatMap(({ nodeEndpoints }) => nodeEndpoints).map((one) => [one.nodeId, one]),
  );
  return { responses, throttleTimeMs: 0, nodeEndpoints: [...endpoints.values()] };
}
