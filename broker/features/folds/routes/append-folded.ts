// AppendFolded (key 1022), version 0. The leader of a closed partition passes a batch to the leader of its target. That leader handles it
// like a Produce request in the version of the client, with these differences:
//
// - The batch gets the producer id of its lane, and a new checksum.
// - The coordinator of its transaction is asked with the real producer id. It adds the target, also for an old client.

import type { Folds } from '../folds.ts';
import { fitsIntoLane, laneVerifier, moveIntoLane } from '../lane-batches.ts';
import type { TransactionVerifier } from '../../../host/replication/append/transactional-batches.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';
import type { Crc32c } from '../../../../common/port/checksum.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  appendFoldedApi,
  type AppendFoldedRequest,
  type AppendFoldedResponse,
  appendFoldedResponse,
} from '../../../../common/protocol/generated/append-folded.ts';
import type { RequestContext } from '../../../server/request-context.ts';
import type { AppendGate, RequestGate } from '../../../server/api/produce/append-gate.ts';
import { partitionAnswer } from '../../../server/api/produce/delayed-produce.ts';
import type { ProduceHandler } from '../../../server/api/produce/produce.ts';
import { type AnyRoute, route } from '../../../server/route.ts';

export interface AppendFoldedDependencies {
  readonly produce: ProduceHandler;
  readonly replicas: ReplicaManager;
  readonly folds: Folds;
  readonly crc32c: Crc32c;
  readonly partitionVerifier: TransactionVerifier;
}

export type AppendToTarget = (
  request: AppendFoldedRequest,
  context: RequestContext,
) => Promise<AppendFoldedResponse>;

/** The returned context has no `access`: the leader of the closed partition has checked the rights of the client. */
const asProduce = (context: RequestContext, apiVersion: number): RequestContext => ({
  apiKey: context.apiKey,
  apiVersion,
  correlationId: context.correlationId,
  clientId: context.clientId,
  connection: context.connection,
  receivedAt: context.receivedAt,
  chunk: undefined,
  afterSend: (callback) => context.afterSend(callback),
  isClosed: () => context.isClosed(),
  closeConnection: (reason) => context.closeConnection(reason),
  onClose: (callback) => context.onClose(callback),
});

/**
 * The gate for one forwarded batch. It adds the conditions of the target to `foldGate`. The other gates have passed the batch at its closed
 * partition.
 */
const targetGate = (
  { folds, partitionVerifier }: AppendFoldedDependencies,
  foldGate: AppendGate,
  request: AppendFoldedRequest,
): RequestGate => ({
  isFromClient: false,
  isRedirected: (topic, partition) => foldGate.isRedirected(topic, partition),
  mustWait: () => folds.work?.target.mustWait(request) ?? true,
  untilReady: async () => (await folds.loaded()).target.untilReady(request),
  verifier: () =>
    folds.work!.target.admit(request) === undefined ? laneVerifier(partitionVerifier, request) : undefined,
  intercept(produce, topic, leader, data) {
    const refusal = folds.work!.target.admit(request);
    return refusal === undefined
      ? foldGate.intercept(produce, topic, leader, data)
      : partitionAnswer(data.index, refusal, null);
  },
});

/** Hands the batch to Produce before it returns, so batches keep their order. It changes the batch of `request`. */
export async function appendFolded(
  dependencies: AppendFoldedDependencies,
  foldGate: AppendGate,
  request: AppendFoldedRequest,
  context: RequestContext,
): Promise<AppendFoldedResponse> {
  const { replicas, crc32c, produce } = dependencies;
  const { topicId, transactionalId, acks, timeoutMs, batch } = request;
  const topic = replicas.visibleTopicById(topicId);
  if (topic === undefined) return appendFoldedResponse({ errorCode: errorCode.NOT_LEADER_OR_FOLLOWER });
  if (acks === 0) return appendFoldedResponse({ errorCode: errorCode.INVALID_REQUIRED_ACKS });
  if (!fitsIntoLane(batch)) {
    const errorMessage = 'a closed partition takes no batches of this producer id';
    return appendFoldedResponse({ errorCode: errorCode.INVALID_RECORD, errorMessage });
  }
  moveIntoLane(request, crc32c);
  const partitionData = [{ index: request.target, records: batch }];
  const response = await produce.handle(
    { transactionalId, acks, timeoutMs, topicData: [{ name: topic.name, topicId, partitionData }] },
    asProduce(context, request.produceVersion),
    targetGate(dependencies, foldGate, request),
  );
  const {
    errorCode: code,
    errorMessage,
    baseOffset,
    logAppendTimeMs,
  } = response!.responses[0]!.partitionResponses[0]!;
  return { errorCode: code, errorMessage, baseOffset, logAppendTimeMs };
}

export const appendFoldedRoute = (handle: AppendToTarget): AnyRoute =>
  route(appendFoldedApi, {
    guard: 'betweenNodes',
    // The broker that got the batch from the client has counted it.
    quota: { kind: 'betweenNodes' },
    cost: { kind: 'urgent', isWrite: true },
    overlaps: true,
    handle,
    failure: (_, code) => appendFoldedResponse({ errorCode: code }),
  });
