// Fetch (key 1), versions 4-18. Requests name topics up to version 12, and use topic ids from version 13 on. Sessions exist from
// version 7 on (`fetch-session.ts`). Versions 0-3 need converted records, and go to `old/old-fetch.ts`.
//
// - The response has whole batches, from the one that contains the fetch offset on. The first batch is returned even if it is
//   larger than the limits (KIP-74). Otherwise all records together stay within `maxBytes`.
// - The response waits up to `maxWaitMs` for `minBytes`, which is limited to `maxBytes`. An error in any partition is returned at
//   once.
// - A fetch offset below the log start offset or above the log end offset gets OFFSET_OUT_OF_RANGE, with -1 for all offsets, so
//   that clients call ListOffsets.
// - A consumer that gives its rack is sent to an in-sync replica there (version 11). Followers serve consumers up to the high watermark
//   that they know. Outside of the ISR, they send such a consumer back, because they may get no more records.
// - A follower reads all written records. The leader counts the records below its fetch offset as replicated. So it must send its
//   current broker epoch (version 15). Otherwise all partitions have an error: a forged replica id must not change the state of a
//   partition.
// - Records below the local start come from the bucket. A follower with a bucket gets OFFSET_MOVED_TO_TIERED_STORAGE instead.
// - A reader that copies or compares logs passes order barriers, and gets empty batches (`common/protocol/mirror/copy-fetch.ts`).
// - A consumer needs the right Read on each topic, at each request of a session. A follower needs ClusterAction.

import { assert } from '../../../../common/base/assert.ts';
import type { TopicId, BrokerId } from '../../../../common/base/brand.ts';
import {
  DelayedFetch,
  type FetchDependencies,
  type FetchResult,
  type ReadablePartition,
  releaseAll,
  unreadResult,
} from '../../../host/replication/read/delayed-fetch.ts';
import { ConsumerReads } from '../../../host/replication/read/consumer-reads.ts';
import { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { HostedTopic, NotServed, ReplicaManager } from '../../../host/replication/replica-manager.ts';
import type { ReplicationThrottle } from '../../../host/replication/replication-throttle.ts';
import { nothingRead, recordCountOf } from '../../../log/read/log-reader.ts';
import { errorCode, type ErrorCode } from '../../../../common/protocol/error-codes.ts';
import {
  type FetchRequest,
  type FetchResponse,
  type FetchResponsePartition,
  type FetchResponseResponse,
  fetchApi,
  fetchResponse,
} from '../../../../common/protocol/generated/fetch.ts';
import {
  type FetchPlan,
  type FetchSessionCache,
  noSession,
  type SessionFault,
} from './fetch-session-cache.ts';
import { clientOfRequest } from '../../../budget/client-key.ts';
import { prepareNext } from './fetch-session.ts';
import type { RequestContext } from '../../request-context.ts';
import type { WatchedPartition, WatchedTarget } from './watched-partition.ts';
import { CurrentLeaders, unknownLeader } from '../current-leaders.ts';
import type { Answer } from '../../handler.ts';
import { type AnyRoute, route, isOldVersion } from '../../route.ts';
import type { UnknownTag } from '../../../../common/protocol/reader.ts';
import type { Tiering } from '../../../host/replication/tiering.ts';
import { inSlices } from '../../request-slicer.ts';
import { mapInSteps } from '../../../../common/protocol/steps/steps.ts';
import { isCopyFetch } from '../../../../common/protocol/mirror/copy-fetch.ts';
import { followerTags } from '../../../host/replication/read/follower-tags.ts';
import { isReplay } from './replay.ts';
import { type SendPath, sendPathOf } from '../../../log/read/read-result.ts';
import { codeOf, sessionCodeOf } from './fetch-error-codes.ts';

export interface FetchHandlerDependencies extends FetchDependencies {
  readonly replicas: ReplicaManager;
  readonly sessions: FetchSessionCache;
  /** Maximum of record bytes in one response, whatever the request allows (`fetch.max.bytes`). */
  readonly maxBytes: (isFollower?: boolean) => number;
  /** `remote.fetch.max.wait.ms`. */
  readonly remoteWaitMs: () => number;
  readonly observer: FetchObserver;
}

/** Gets each partition of a response, for metrics. `topic` is undefined for an unknown topic. */
export interface FetchObserver {
  onFetched(topic: string, bytes: number, byFollower?: boolean, path?: SendPath): void;
  onFetchFailed(topic: string | undefined, errorCode: number): void;
}

/** A response with more partitions is built in slices. All partitions are still read in one step. */
const partitionsAtOnce = 2_000;

const topicIdVersion = 13;
const currentLeaderVersion = 16;
/** From this version on, consumers may read from followers. */
const nearestReplicaVersion = 11;
/** The reader of segmentio/kafka-go uses this version. */
const kafkaGoVersion = 10;
const failedOutcome = (code: ErrorCode): Outcome => ({
  code,
  result: {
    fault: undefined,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    divergingEpoch: undefined,
    read: nothingRead,
    aborted: [],
  },
});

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
type Outcomes = Map<WatchedPartition, Outcome | undefined>;

export class FetchHandler {
  readonly #dependencies: FetchHandlerDependencies;
  readonly #reads: ConsumerReads;
  readonly #kafkaGoReads: ConsumerReads;

  constructor(dependencies: FetchHandlerDependencies) {
    this.#dependencies = dependencies;
    this.#reads = new ConsumerReads(dependencies.readPath, { mayBeKafkaGo: false });
    this.#kafkaGoReads = new ConsumerReads(dependencies.readPath, { mayBeKafkaGo: true });
  }

  handle(request: FetchRequest, context: RequestContext): Answer<FetchResponse> {
    const usesTopicIds = context.apiVersion >= topicIdVersion;
    const { sessions, replicas, readsBatchOfEach = false } = this.#dependencies;
    const follower = followerOf(request);
    const isCopy = follower === undefined && isCopyFetch(request);
    const plan = this.#plan(request, context, follower);
    if (typeof plan === 'string') return fetchResponse({ errorCode: sessionCodeOf[plan] });
    const { session } = plan;
    const epoch = session?.epoch;
    const outcomes: Outcomes = new Map();
    const targets: readonly WatchedTarget[] =
      follower === undefined
        ? this.#forConsumer(plan, request, context, outcomes)
        : this.#forFollower(plan, usesTopicIds, follower, outcomes);
    const heldMs =
      follower === undefined ? Infinity : holdThrottled(follower, targets, replicas.leaderThrottle);
    const reads = context.apiVersion === kafkaGoVersion ? this.#kafkaGoReads : this.#reads;
    const bytesMax = this.#dependencies.maxBytes(follower !== undefined);
    const fetch = new DelayedFetch(
      targets,
      {
        minBytes: request.minBytes,
        maxBytes: Math.max(0, Math.min(request.maxBytes, bytesMax)),
        maxWaitMs: outcomes.size > targets.length ? 0 : Math.min(request.maxWaitMs, heldMs),
        remoteWaitMs:
          follower === undefined && outcomes.size <= targets.length ? this.#dependencies.remoteWaitMs() : 0,
        reader: follower !== undefined ? 'follower' : committedOnly(request) ? 'committed' : 'uncommitted',
        passesBarrier: isCopy,
        consumerReads: follower !== undefined || isCopy || readsBatchOfEach ? undefined : reads,
        room: follower === undefined ? context.connection.memory?.roomFor(context) : undefined,
        takesFileRanges: context.connection.sendsFiles === true && !readsBatchOfEach,
      },
      this.#dependencies,
      session?.hasIdle === true ? session : undefined,
    );
    const finish = (results: FetchResult[]): Answer<FetchResponse> => {
      context.afterSend(() => releaseAll(results));
      context.givesWay =
        isReplay(fetch.targets, results, follower !== undefined) && replicas.producers.areActive;
      fetch.targets.forEach((target, index) => {
        const { watched, partition } = target;
        const result = results[index]!;
        if (follower !== undefined)
          replicas.leaderThrottle?.onCopied(partition.stored.log, follower.id, result.read.bytes);
        outcomes.set(watched, {
          code: result.fault === undefined ? errorCode.NONE : codeOf[result.fault],
          result,
          recordCount: result.read.bytes === 0 ? 0 : (result.read.inFile?.records ?? target.recordCount),
          tags: follower !== undefined || isCopy ? this.#tagsOf(target, result, isCopy) : undefined,
        });
      });
      return this.#respond(plan, outcomes, { request, usesTopicIds, context }, () => {
        // After a later request of the session, the positions in the targets are outdated.
        if (session !== undefined && session.epoch === epoch) prepareNext(session, fetch.targets, results);
      });
    };
    const results = fetch.run();
    if (!(results instanceof Promise)) return finish(results);
    if (follower === undefined) context.respondNow = () => fetch.respondNow();
    context.onClose(() => {
      fetch.cancel();
      // A reader that misses a response must start a new session.
      if (session !== undefined) sessions.drop(session.id);
    });
    return results.then(finish);
  }

  #plan(
    request: FetchRequest,
    context: RequestContext,
    follower?: FetchingFollower,
  ): FetchPlan | SessionFault {
    const { sessions, clock, replicas } = this.#dependencies;
    const isBroker = follower !== undefined && replicas.brokers.has(follower.id);
    context.connection.isFollower = isBroker;
    const { access } = context;
    const owner = {
      usesTopicIds: context.apiVersion >= topicIdVersion,
      follower: isBroker ? follower.id : undefined,
      principal: access?.principal,
      client: request.sessionEpoch === 0 ? clientOfRequest(context) : undefined,
    };
    return sessions.plan(request, owner, clock.monotonic(), access?.version);
  }

  #tagsOf(
    { partition, fetchOffset }: WatchedTarget,
    { read }: FetchResult,
    isCopy: boolean,
  ): UnknownTag[] | undefined {
    if (isCopy) {
      const { replicas } = this.#dependencies;
      const topic = replicas.storedTopic(partition.stored.log.topicId);
      return topic && replicas.rules.layoutTags(topic);
    }
    if (!(partition instanceof PartitionLeader)) return undefined;
    return followerTags(partition, fetchOffset, read.bytes);
  }

  /** Returns the partitions that the follower may copy, in the order of the plan. The others go to `outcomes`. */
  #forFollower(
    plan: FetchPlan,
    usesTopicIds: boolean,
    follower: FetchingFollower,
    outcomes: Outcomes,
  ): WatchedTarget[] {
    const { replicas } = this.#dependencies;
    const find = (topic: HostedTopic | undefined, partition: number): PartitionLeader | NotServed =>
      replicas.leaderOf(topic, partition);
    const targets = this.#targets(plan, { usesTopicIds, isFollower: true }, outcomes, find);
    const { tiering } = replicas;
    return targets.filter(
      (target) =>
        reportFollower(follower, target, outcomes) &&
        !(tiering && sendToBucket(tiering, follower, target, outcomes)),
    );
  }

  /** Returns the partitions that the consumer may read here, in the order of the plan. The others go to `outcomes`. */
  #forConsumer(
    plan: FetchPlan,
    { rackId }: FetchRequest,
    { apiVersion, access }: RequestContext,
    outcomes: Outcomes,
  ): WatchedTarget[] {
    const { replicas } = this.#dependencies;
    const reader = { usesTopicIds: apiVersion >= topicIdVersion, access };
    const targets = this.#targets(plan, reader, outcomes, (topic, partition) =>
      apiVersion < nearestReplicaVersion
        ? replicas.leaderOf(topic, partition)
        : replicas.readableOf(topic, partition),
    );
    return rackId === '' ? targets : targets.filter((target) => !sendToNearest(rackId, target, outcomes));
  }

  #targets<Partition extends ReadablePartition>(
    plan: FetchPlan,
    {
      usesTopicIds,
      isFollower,
      access,
    }: { readonly usesTopicIds: boolean; readonly isFollower?: true } & Pick<RequestContext, 'access'>,
    outcomes: Outcomes,
    find: (topic: HostedTopic | undefined, partition: number) => Partition | NotServed,
  ): WatchedTarget<Partition>[] {
    const { replicas } = this.#dependencies;
    const targets: WatchedTarget<Partition>[] = [];
    // Followers also copy deleted topics.
    const byId = (id: TopicId): HostedTopic | undefined =>
      isFollower ? replicas.storedTopic(id) : replicas.visibleTopicById(id);
    for (const watched of plan.watched) {
      const topic = usesTopicIds ? byId(watched.topicId) : replicas.visibleTopicByName(watched.topic);
      const name = usesTopicIds ? topic?.name : watched.topic;
      if (name !== undefined && access?.check('Read', 'Topic', name) === false) {
        outcomes.set(watched, failedOutcome(errorCode.TOPIC_AUTHORIZATION_FAILED));
        continue;
      }
      const partition = find(topic, watched.partition);
      if (!('errorCode' in partition)) {
        targets.push(watched.targetOn(partition));
        outcomes.set(watched, undefined);
      } else if (topic === undefined && usesTopicIds)
        outcomes.set(watched, failedOutcome(errorCode.UNKNOWN_TOPIC_ID));
      else outcomes.set(watched, failedOutcome(partition.errorCode));
    }
    return targets;
  }

  #respond(
    plan: FetchPlan,
    outcomes: Outcomes,
    how: { readonly request: FetchRequest; readonly usesTopicIds: boolean; readonly context: RequestContext },
    onComplete: () => void,
  ): Answer<FetchResponse> {
    const { observer, replicas, sessions } = this.#dependencies;
    const topics = new Map<string, FetchResponseResponse>();
    const leaders = new CurrentLeaders(replicas.brokers, how.context.connection.listenerName);
    const byFollower = isFromFollower(how.request);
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
}

/** Stands for the broker epoch that requests before version 15 do not have. It matches no broker. */
const missingEpoch = -2;

/** Broker id and epoch in the request of a follower. */
interface FetchingFollower {
  readonly id: BrokerId;
  readonly epoch: number;
}

function followerOf({ replicaId, replicaState }: FetchRequest): FetchingFollower | undefined {
  if (replicaId >= 0) return { id: replicaId as BrokerId, epoch: missingEpoch };
  return replicaState.replicaId < 0
    ? undefined
    : { id: replicaState.replicaId as BrokerId, epoch: replicaState.replicaEpoch };
}

/** Reports the fetch offset to the leader. Returns false if the sender must not copy the partition. */
function reportFollower(
  { id, epoch }: FetchingFollower,
  target: WatchedTarget<PartitionLeader>,
  outcomes: Outcomes,
): boolean {
  const error = target.partition.followerError(id, epoch);
  if (error === undefined) target.partition.onFollowerFetch(id, epoch, target);
  else outcomes.set(target.watched, failedOutcome(error));
  return error === undefined;
}

/** Returns true if the follower must skip the records that are in the bucket. */
function sendToBucket(
  tiering: Tiering,
  { id }: FetchingFollower,
  { watched, partition }: WatchedTarget<PartitionLeader>,
  outcomes: Outcomes,
): boolean {
  const resumption = tiering.resumptionFor(partition, id, watched.position);
  if (resumption.kind === 'copy') return false;
  outcomes.set(watched, {
    code: errorCode.OFFSET_MOVED_TO_TIERED_STORAGE,
    result: unreadResult(partition),
    // Without tags, this error tells the follower to ask again.
    tags: resumption.kind === 'resume' ? resumption.tags : [],
  });
  return true;
}

/** Marks throttled partitions, which get no records now. Returns the time until the first of them may continue. */
function holdThrottled(
  { id }: FetchingFollower,
  targets: readonly WatchedTarget[],
  throttle: ReplicationThrottle | undefined,
): number {
  let shortestMs = Infinity;
  if (throttle === undefined) return shortestMs;
  for (const target of targets) {
    const waitMs = throttle.waitMs(target.partition.stored.log, id);
    if (waitMs === 0) continue;
    target.isHeld = true;
    shortestMs = Math.min(shortestMs, waitMs);
  }
  return shortestMs;
}

/** Returns true if the consumer is sent to an in-sync replica in its rack (KIP-392), or back to the leader. */
function sendToNearest(rack: string, target: WatchedTarget, outcomes: Outcomes): boolean {
  const { watched, partition } = target;
  if (partition.isOutOfSync === true) {
    outcomes.set(watched, failedOutcome(errorCode.NOT_LEADER_OR_FOLLOWER));
    return true;
  }
  const nearest = partition instanceof PartitionLeader ? partition.replicaIn(rack, target) : undefined;
  if (nearest === undefined) return false;
  partition.fetches.answerFollowers();
  outcomes.set(watched, { code: errorCode.NONE, result: unreadResult(partition), nearest });
  return true;
}

const committedOnly = ({ isolationLevel }: FetchRequest): boolean => isolationLevel === 1;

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

const failure = (request: FetchRequest, code: number, { apiVersion }: RequestContext): FetchResponse =>
  apiVersion >= 7 ? fetchResponse({ errorCode: code }) : failedPartitions(request, code);

function failedPartitions(request: FetchRequest, code: number): FetchResponse {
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

const isFromFollower = (request: FetchRequest): boolean => followerOf(request) !== undefined;

function recordBytesOf({ responses }: FetchResponse): number {
  let bytes = 0;
  for (const { partitions } of responses)
    for (const { records } of partitions) for (const part of [records ?? []].flat()) bytes += part.length;
  return bytes;
}

export function fetchRoute(
  dependencies: FetchHandlerDependencies,
  handleOld: FetchHandler['handle'],
): AnyRoute {
  const handler = new FetchHandler(dependencies);
  return route(fetchApi, {
    guard: (guards) => guards.fetch(isFromFollower, failedPartitions),
    quota: {
      kind: 'fetch',
      isFromBroker: isFromFollower,
      limit(request, bytesMax) {
        request.maxBytes = Math.min(request.maxBytes, bytesMax);
      },
      bytesOf: recordBytesOf,
    },
    isWrite: false,
    handle: (request, context) =>
      isOldVersion(fetchApi, context.apiVersion)
        ? handleOld(request, context)
        : handler.handle(request, context),
    failure,
  });
}
