/** Starts, changes and describes folds. A fold reduces the number of partitions of a topic (`common/protocol/fold.ts`). */
import type { TopicId } from '../../common/base/brand.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import { decodeFold, type Fold } from '../../common/protocol/fold.ts';
import { describeFoldsApi } from '../../common/protocol/generated/describe-folds.ts';
import {
  foldPartitionsApi,
  foldPartitionsRequest,
  type FoldPartitionsRequest,
} from '../../common/protocol/generated/fold-partitions.ts';
import { changedSincePlan, shownFields } from '../../common/protocol/history/shown-topics.ts';
import { ProtocolError } from '../../common/protocol/protocol-error.ts';
import type { Cluster } from '../cluster.ts';
import type { Connection } from '../connection.ts';
import { ApiError } from '../errors.ts';
import { ChangedSincePlanError, requireUnchanged } from '../plan-check.ts';

/** The last fold of each topic, also if it has ended. Brokers of Apache Kafka have none. */
export async function lastFolds(cluster: Cluster, topics: readonly string[]): Promise<Map<string, Fold>> {
  return lastFoldsAt(await cluster.any(), topics);
}

/** The same, as one broker knows them. */
export async function lastFoldsAt(
  connection: Connection,
  topics: readonly string[],
): Promise<Map<string, Fold>> {
  const folds = new Map<string, Fold>();
  if (!connection.serves(describeFoldsApi)) return folds;
  const response = await connection.request(describeFoldsApi, { topics: [...topics] });
  for (const { name, errorCode: code, fold: bytes } of response.topics) {
    if (code !== errorCode.NONE && code !== errorCode.UNKNOWN_TOPIC_OR_PARTITION)
      throw new ApiError(code, name);
    try {
      if (bytes !== null) folds.set(name, decodeFold(bytes));
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      throw new ApiError(errorCode.UNKNOWN_SERVER_ERROR, name, error.message);
    }
  }
  return folds;
}

/** The folds that have not ended, by topic. */
export async function describeFolds(cluster: Cluster, topics: readonly string[]): Promise<Map<string, Fold>> {
  return new Map([...(await lastFolds(cluster, topics))].filter(([, { phase }]) => phase !== 'done'));
}

/** True before the phase `gone`, unless the fold is being undone. All clients still see the partitions that the fold closes. */
export const isDraining = ({ phase }: Fold): boolean =>
  phase === 'prepare' || phase === 'fold' || phase === 'drain';

/** Begins a fold, changes its deadline, or undoes it. Rejects with ApiError, also if the topic has not the id of the plan. */
export async function foldPartitions(
  cluster: Cluster,
  request: Pick<FoldPartitionsRequest, 'name' | 'count'> & Partial<FoldPartitionsRequest>,
  topicId?: string,
): Promise<void> {
  const shown =
    topicId === undefined ? [] : [{ topic: request.name, topicId: topicId as TopicId, partitions: [] }];
  await requireUnchanged(cluster, shown, []);
  const response = await cluster.askAdmin(
    foldPartitionsApi,
    foldPartitionsRequest({ ...request, ...shownFields(shown) }),
  );
  if (response.errorCode === changedSincePlan) throw new ChangedSincePlanError(`topic ${request.name}`);
  if (response.errorCode !== errorCode.NONE)
    throw new ApiError(response.errorCode, request.name, response.errorMessage);
}
