// Builds the response of a Fetch from the outcome of each partition. In a session, it leaves out the partitions without news.

import { assert } from '../../../../common/base/assert.ts';
import type { BrokerId } from '../../../../common/base/brand.ts';
import { failedResult, type FetchResult } from '../../../host/replication/read/fetch-result.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';
import { recordCountOf } from '../../../log/read/log-reader.ts';
import { type SendPath, sendPathOf } from '../../../log/read/read-result.ts';
import { errorCode, type ErrorCode } from '../../../../common/protocol/error-codes.ts';
import {
  type FetchRequest,
  type FetchResponse,
  type FetchResponsePartition,
  type FetchResponseResponse,
  fetchResponse,
} from '../../../../common/protocol/generated/fetch.ts';
import type { UnknownTag } from '../../../../common/protocol/reader.ts';
import { mapInSteps } from '../../../../common/protocol/steps/steps.ts';
import type { Answer } from '../../handler.ts';
import type { RequestContext } from '../../request-context.ts';
import { inSlices } from '../../request-slicer.ts';
import { CurrentLeaders, unknownLeader } from '../current-leaders.ts';
import { committedOnly } from './fetch-request.ts';
import { type FetchPlan, type FetchSessionCache, noSession } from './fetch-session-cache.ts';
import type { WatchedPartition } from './watched-partition.ts';

/** Gets each partition of a response, for metrics. `topic` is undefined for an unknown topic. */
export interface FetchObserver {
  onFetched(topic: string, bytes: number, byFollower?: boolean, path?: SendPath): void;
  onFetchFailed(topic: string | undefined, errorCode: number): void;
}

export interface FetchResponseDependencies {
  readonly replicas: ReplicaManager;
  readonly sessions: FetchSessionCache;
  readonly observer: FetchObserver;
}

interface AnsweredFetch {
  readonly plan: FetchPlan;
  readonly request: FetchRequest;
  readonly usesTopicIds: boolean;
  readonly byFollower: boolean;
  readonly context: RequestContext;
}

interface Outcome {
  readonly code: ErrorCode;
  readonly result: FetchResult;
  readonly recordCount?: number | undefined;
  /** The consumer should fetch from this in-sync replica in its rack. */
  readonly nearest?: BrokerId;
  /** For the follower of a tiered or compacted topic, and for a reader that passes order barriers. */
  readonly tags?: UnknownTag[] | undefined;
}

/** The partitions of a response, in order. A partition has no outcome until it was read. */
export type Outcomes = Map<WatchedPartition, Outcome | undefined>;

/** A response with more partitions is built in slices. All partitions are still read in one step. */
const partitionsAtOnce = 2_000;

const currentLeaderVersion = 16;

export const failedOutcome = (code: ErrorCode): Outcome => ({ code, result: failedResult() });

export function respond(
  { observer, replicas, sessions }: FetchResponseDependencies,
  outcomes: Outcomes,
  how: AnsweredFetch,
  onComplete: () => void,
): Answer<FetchResponse> {
  const { plan, byFollower } = how;
  const topics = new Map<string, FetchResponseResponse>();
  const leaders = new CurrentLeaders(replicas.brokers, how.context.connection.listenerName);
  const add = (outcome: Outcome | undefined, watched: WatchedPartition): void => {
    assert(outcome !== undefined, 'a partition of a fetch was not read');
    const hasChanged = watched.tell(outcome.result, outcome.tags);
    const news = hasChanged || outcome.code !== errorCode.NONE || outcome.nearest !== undefined;
    if (plan.incremental && !news) return;
    const { read } = outcome.result;
    const key = how.usesTopicIds ? watched.topicId : watched.topic;
    let topic = topics.get(key);
    if (topic === undefined) {
      topic = { topic: watched.topic, topicId: watched.topicId, partitions: [] };
      topics.set(key, topic);
    }
    const known = how.usesTopicIds
      ? replicas.visibleTopicById(watched.topicId)
      : replicas.visibleTopicByName(watched.topic);
    const answer = partitionAnswer(watched.partition, outcome, committedOnly(how.request));
    if (how.context.apiVersion >= currentLeaderVersion)
      answer.currentLeader = leaders.forError(outcome.code, known, watched.partition);
    if (outcome.tags !== undefined) answer.unknownTags = outcome.tags;
    topic.partitions.push(answer);
    if (outcome.code === errorCode.OFFSET_MOVED_TO_TIERED_STORAGE) return;
    if (outcome.code !== errorCode.NONE) observer.onFetchFailed(known?.name, outcome.code);
    else if (known !== undefined) {
      observer.onFetched(known.name, read.bytes, byFollower, sendPathOf(read));
      how.context.client?.onRead(known.id, read.bytes, outcome.recordCount ?? recordCountOf(read.parts));
    }
  };
  const complete = (): FetchResponse => {
    onComplete();
    return {
      throttleTimeMs: 0,
      errorCode: errorCode.NONE,
      sessionId: plan.session?.id ?? noSession,
      responses: [...topics.values()],
      nodeEndpoints: leaders.endpoints,
    };
  };
  if (outcomes.size <= partitionsAtOnce) {
    outcomes.forEach(add);
    return complete();
  }
  how.context.onClose(() => sessions.drop(plan.session?.id ?? noSession));
  const steps = mapInSteps(outcomes, ([watched, outcome]) => add(outcome, watched));
  return Promise.resolve(inSlices(how.context, steps, 0)).then(complete);
}

function partitionAnswer(
  partition: number,
  { code, result, nearest }: Outcome,
  isCommittedOnly: boolean,
): FetchResponsePartition {
  return {
    partitionIndex: partition,
    errorCode: code,
    highWatermark: result.highWatermark,
    lastStableOffset: result.lastStableOffset,
    logStartOffset: result.logStartOffset,
    abortedTransactions: isCommittedOnly
      ? result.aborted.map(({ producerId, firstOffset }) => ({ producerId, firstOffset }))
      : null,
    preferredReadReplica: nearest ?? -1,
    records: result.read.inFile === undefined ? [...result.read.parts] : [result.read.inFile.range],
    divergingEpoch: result.divergingEpoch ?? { epoch: -1, endOffset: -1 },
    currentLeader: unknownLeader,
    snapshotId: { endOffset: -1, epoch: -1 },
  };
}

export function failedPartitions(request: FetchRequest, code: number): FetchResponse {
  return fetchResponse({
    responses: request.topics.map((topic) => ({
      topic: topic.topic,
      topicId: topic.topicId,
      partitions: topic.partitions.map((partition) =>
        partitionAnswer(partition.partition, failedOutcome(code as ErrorCode), false),
      ),
    })),
  });
}
