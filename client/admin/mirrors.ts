/**
 * Creates, steers and describes mirrors. The command, the operator, the console and simulations share these functions.
 *
 * Invariants:
 * - A view has only values that JSON can hold. `null` means unknown: a lag is never 0 because the source cluster has not answered.
 * - If the cluster runs Apache Kafka or a release without mirrors, only `mirrorsIfAny` succeeds. The others reject with an ApiError of
 *   UNSUPPORTED_VERSION.
 */
import { sleep } from '../../common/port/timers.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import { alterMirrorApi, alterMirrorRequest } from '../../common/protocol/generated/alter-mirror.ts';
import {
  describeMirrorsApi,
  describeMirrorsRequest,
  type DescribeMirrorsResponse,
} from '../../common/protocol/generated/describe-mirrors.ts';
import { isForwardingOn } from '../../common/protocol/mirror/forward-setting.ts';
import type { Api } from '../../common/protocol/schema.ts';
import type { MirrorPhase } from '../../common/protocol/mirror/topic-mirror.ts';
import type { Cluster } from '../cluster.ts';
import { ApiError } from '../errors.ts';
import { isFinalized } from './features.ts';

export type MirrorVerb = 'create' | 'alter' | 'start' | 'pause' | 'resume' | 'promote' | 'stop' | 'delete';

export interface MirrorAlteration {
  readonly name: string;
  readonly action: MirrorVerb;
  /** For `create` and `alter`. The value null removes a setting. */
  readonly configs?: Readonly<Record<string, string | null>>;
  /** Names or regular expressions. Without any, the action concerns all topics of the mirror. */
  readonly topics?: readonly string[] | undefined;
  /** Stores the settings although the source cluster does not answer. */
  readonly skipsSourceCheck?: boolean;
  /** For `stop`: also aborts a committed transaction that has lost its marker, if the next one of its producer is incomplete. */
  readonly abortsCommitted?: boolean;
  readonly validateOnly?: boolean;
}

export interface MirrorRemark {
  /** A name for programs, such as `login-failed`. A later release may add names. */
  readonly cause: string;
  readonly message: string;
  /** Null if the remark concerns the whole mirror. */
  readonly topic: string | null;
}

export interface MirrorAlterationResult {
  /** The topics that the action has selected. */
  readonly topics: readonly string[];
  /** The reasons why the topics cannot be promoted, or why the check of the source cluster has failed. */
  readonly blockers: readonly MirrorRemark[];
  /** Facts that a person should know before a promotion or a failover. */
  readonly warnings: readonly MirrorRemark[];
}

/** The cluster has refused an action. A blocked promotion or failover has the code POLICY_VIOLATION. */
export class MirrorRefusedError extends ApiError {
  readonly result: MirrorAlterationResult;
  constructor(code: number, resource: string, detail: string | null, result: MirrorAlterationResult) {
    super(code, resource, detail);
    this.result = result;
  }
}

export interface MirrorProblemView extends MirrorRemark {
  readonly partition: number | null;
}

export interface MirroredPartitionView {
  readonly partition: number;
  readonly endOffset: number | null;
  readonly sourceEndOffset: number | null;
  readonly lagMs: number | null;
  /** Null until the partition is promoted or stopped. */
  readonly resetOffset: number | null;
}

export interface MirroredTopicView {
  readonly name: string;
  readonly phase: MirrorPhase;
  readonly changedAtMs: number;
  readonly partitionCount: number;
  readonly lagRecords: number | null;
  readonly lagMs: number | null;
  /** Offsets that the source cluster deleted before they were copied. */
  readonly lostOffsets: number;
  /** The reason why the last promotion was given up. Null otherwise. */
  readonly promotionProblem: string | null;
  /** When a failback has last fenced or cut the topic. Missing without one, and with older brokers. */
  readonly failbackAtMs?: number;
  /** The reasons why the topic cannot be promoted now. */
  readonly blockers: readonly { readonly cause: string; readonly message: string }[];
  /** Empty unless the caller has asked for partitions. */
  readonly partitions: readonly MirroredPartitionView[];
}

export interface MirroredGroupView {
  readonly groupId: string;
  readonly state: string;
  readonly sourceMembers: number | null;
  readonly topics: readonly string[];
  /** The reason why its members wait. Empty if they do not. */
  readonly message: string;
}

export interface AbortedTransactionView {
  readonly topic: string;
  readonly partition: number;
  readonly producerId: number;
  readonly firstOffset: number;
}

export interface MirrorLagView {
  /** The sum over the topics that are neither promoted nor stopped. */
  readonly lagRecords: number | null;
  /** The maximum over these topics. */
  readonly lagMs: number | null;
}

export interface MirrorView extends MirrorLagView {
  readonly name: string;
  readonly state: string;
  /** Null until the source cluster has answered. */
  readonly sourceClusterId: string | null;
  /** The value of a secret is null. */
  readonly configs: Readonly<Record<string, string | null>>;
  readonly problems: readonly MirrorProblemView[];
  readonly topics: readonly MirroredTopicView[];
  readonly groups: readonly MirroredGroupView[];
  /** Each broker counts from its start, so these two sums can fall. An error is one batch that a producer must retry or give up. */
  readonly forwardedRecords: number;
  readonly forwardErrors: number;
  readonly abortedTransactionCount: number;
  /** At most 100 for each partition. */
  readonly abortedTransactions: readonly AbortedTransactionView[];
}

interface MirrorAnswer {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

const pollMs = 200;
/** A broker without an active controller holds the request, but its other answers are still of use. */
const sideQuestionMs = 5_000;

/** Other retriable codes are final answers here. For example, UNKNOWN_TOPIC_OR_PARTITION means that the mirror lacks a topic. */
const passingCodes: ReadonlySet<number> = new Set([errorCode.NOT_CONTROLLER, errorCode.REQUEST_TIMED_OUT]);

/** Returns the first response whose error is final, or that has none. */
export function askAboutMirrors<Q, R extends MirrorAnswer>(
  cluster: Pick<Cluster, 'retry' | 'admin'>,
  api: Api<Q, R>,
  request: Q,
  resource: string,
): Promise<R> {
  return cluster.retry(async () => {
    const connection = await cluster.admin();
    if (!connection.serves(api))
      throw new ApiError(
        errorCode.UNSUPPORTED_VERSION,
        'the cluster',
        'the cluster cannot have mirrors: it runs Apache Kafka or an older release of Caudal. A mirror belongs to the cluster that gets the copy',
      );
    const answer = await connection.request(api, request);
    if (passingCodes.has(answer.errorCode))
      throw new ApiError(answer.errorCode, resource, answer.errorMessage);
    return answer;
  });
}

/**
 * Resolves when the decision is committed. `promote` and `stop` have only begun then: `untilMirrorSettles` waits for their end. Rejects
 * with MirrorRefusedError, or another error of the client.
 */
export async function alterMirror(
  cluster: Pick<Cluster, 'retry' | 'admin'>,
  alteration: MirrorAlteration,
): Promise<MirrorAlterationResult> {
  const { configs = {}, topics = [], ...rest } = alteration;
  const request = alterMirrorRequest({
    ...rest,
    configs: Object.entries(configs).map(([name, value]) => ({ name, value })),
    topics: [...topics],
  });
  const resource = `mirror ${alteration.name}`;
  const response = await askAboutMirrors(cluster, alterMirrorApi, request, resource);
  const result = {
    topics: response.topics.toSorted(),
    blockers: response.blockers.map(remarkOf),
    warnings: response.warnings.map(remarkOf),
  };
  if (response.errorCode !== errorCode.NONE)
    throw new MirrorRefusedError(response.errorCode, resource, response.errorMessage, result);
  return result;
}

export const remarkOf = ({ cause, message, topic }: MirrorRemark): MirrorRemark => ({
  cause,
  message,
  topic: topic === '' ? null : topic,
});

const known = (value: number): number | null => (value < 0 ? null : value);

/** True if clients write to all partitions of the topic, so the mirror no longer copies it. */
export const hasLeftMirror = ({ phase }: MirroredTopicView): boolean =>
  phase === 'promoted' || phase === 'stopped';

/** A setting keeps the spelling that a person has given, such as `TRUE`. */
export const forwardsWrites = ({ configs }: MirrorView): boolean =>
  isForwardingOn(new Map(Object.entries(configs)));

/** The lag is unknown if that of one topic is unknown, or if no topic is copied. */
export function mirrorLagOf(topics: readonly MirroredTopicView[]): MirrorLagView {
  const copied = topics.filter((topic) => !hasLeftMirror(topic));
  const total = (field: keyof MirrorLagView, combine: (a: number, b: number) => number): number | null => {
    const values = copied.flatMap((topic) => topic[field] ?? []);
    return values.length === 0 || values.length < copied.length ? null : values.reduce(combine);
  };
  return {
    lagRecords: total('lagRecords', (a, b) => a + b),
    lagMs: total('lagMs', (a, b) => Math.max(a, b)),
  };
}

type DescribedMirror = DescribeMirrorsResponse['mirrors'][number];

const topicViewOf = (topic: DescribedMirror['topics'][number]): MirroredTopicView => ({
  name: topic.name,
  phase: topic.phase as MirrorPhase,
  changedAtMs: topic.changedAtMs,
  partitionCount: topic.partitionCount,
  lagRecords: known(topic.lagRecords),
  lagMs: known(topic.lagMs),
  lostOffsets: topic.lostOffsets,
  promotionProblem: topic.promotionProblem === '' ? null : topic.promotionProblem,
  ...(topic.failbackAtMs >= 0 && { failbackAtMs: topic.failbackAtMs }),
  blockers: topic.blockers.map(({ cause, message }) => ({ cause, message })),
  partitions: topic.partitions.map((partition) => ({
    partition: partition.index,
    endOffset: known(partition.endOffset),
    sourceEndOffset: known(partition.sourceEndOffset),
    lagMs: known(partition.lagMs),
    resetOffset: known(partition.resetOffset),
  })),
});

const byName = (left: { readonly name: string }, right: { readonly name: string }): number =>
  left.name < right.name ? -1 : 1;

function mirrorViewOf(mirror: DescribedMirror): MirrorView {
  const topics = mirror.topics.map(topicViewOf).sort(byName);
  return {
    name: mirror.name,
    state: mirror.state,
    sourceClusterId: mirror.sourceClusterId === '' ? null : mirror.sourceClusterId,
    ...mirrorLagOf(topics),
    configs: Object.fromEntries(mirror.configs.toSorted(byName).map(({ name, value }) => [name, value])),
    problems: mirror.problems.map((problem) => ({
      ...remarkOf(problem),
      partition: known(problem.partitionIndex),
    })),
    topics,
    groups: mirror.groups.map(({ groupId, state, sourceMembers, topics: read, message }) => ({
      groupId,
      state,
      sourceMembers: known(sourceMembers),
      topics: read,
      message,
    })),
    forwardedRecords: mirror.forwardedRecords,
    forwardErrors: mirror.forwardErrors,
    abortedTransactionCount: mirror.abortedTransactionCount,
    abortedTransactions: mirror.abortedTransactions.map((aborted) => ({
      topic: aborted.topic,
      partition: aborted.partitionIndex,
      producerId: aborted.producerId,
      firstOffset: aborted.firstOffset,
    })),
  };
}

/** Returns the part of a description that concerns the topics with these names, or the whole mirror. */
export function viewOfTopics(mirror: MirrorView, names: readonly string[]): MirrorView {
  const selected = new Set(names);
  const topics = mirror.topics.filter(({ name }) => selected.has(name));
  const aborted = mirror.abortedTransactions.filter(({ topic }) => selected.has(topic));
  return {
    ...mirror,
    ...mirrorLagOf(topics),
    problems: mirror.problems.filter(({ topic }) => topic === null || selected.has(topic)),
    topics,
    groups: mirror.groups.filter((group) => group.topics.some((topic) => selected.has(topic))),
    abortedTransactionCount:
      aborted.length === mirror.abortedTransactions.length ? mirror.abortedTransactionCount : aborted.length,
    abortedTransactions: aborted,
  };
}

export interface MirrorQuery {
  /** Without names, all mirrors are described. */
  readonly names?: readonly string[];
  readonly includesPartitions?: boolean;
}

/** Returns the mirrors that exist, in the order of their names. Rejects with ApiError. */
export async function describeMirrors(cluster: Cluster, query: MirrorQuery = {}): Promise<MirrorView[]> {
  const { names = [], includesPartitions = false } = query;
  const request = describeMirrorsRequest({ names: [...names], includesPartitions });
  const resource = names.length === 0 ? 'the cluster' : `mirror ${names.join(', ')}`;
  return viewsOf(await askAboutMirrors(cluster, describeMirrorsApi, request, resource), resource);
}

/**
 * For callers that also work without mirrors. It asks only a cluster that has had a mirror, and only once, with a short timeout. Rejects
 * with the errors of the client.
 */
export async function mirrorsIfAny(
  cluster: Cluster,
  { includesPartitions = false }: Omit<MirrorQuery, 'names'> = {},
): Promise<MirrorView[]> {
  const connection = await cluster.any();
  if (!connection.serves(describeMirrorsApi) || !(await isFinalized(cluster, 'caudal.mirror.version')))
    return [];
  const request = describeMirrorsRequest({ includesPartitions });
  return viewsOf(
    await connection.request(describeMirrorsApi, request, { timeoutMs: sideQuestionMs }),
    'the cluster',
  );
}

function viewsOf(response: DescribeMirrorsResponse, resource: string): MirrorView[] {
  if (response.errorCode !== errorCode.NONE)
    throw new ApiError(response.errorCode, resource, response.errorMessage);
  return response.mirrors.map(mirrorViewOf).sort(byName);
}

/** Rejects with ApiError: RESOURCE_NOT_FOUND if there is no such mirror. */
export async function describeMirror(
  cluster: Cluster,
  name: string,
  options: Omit<MirrorQuery, 'names'> = {},
): Promise<MirrorView> {
  const [mirror] = await describeMirrors(cluster, { ...options, names: [name] });
  if (mirror === undefined)
    throw new ApiError(errorCode.RESOURCE_NOT_FOUND, `mirror ${name}`, `there is no mirror ${name}`);
  return mirror;
}

export interface MirrorWait {
  readonly timeoutMs: number;
  /** Called with each description that does not end the wait. */
  readonly onPoll?: (mirror: MirrorView) => void;
}

/** Describes the mirror until `isReached` is true, or the time is over. Returns the last description in both cases. */
export async function untilMirror(
  cluster: Cluster,
  name: string,
  isReached: (mirror: MirrorView) => boolean,
  { timeoutMs, onPoll }: MirrorWait,
): Promise<MirrorView> {
  const { clock, timers } = cluster.ports;
  const deadline = clock.monotonic() + timeoutMs;
  for (;;) {
    const mirror = await describeMirror(cluster, name);
    if (isReached(mirror) || clock.monotonic() >= deadline) return mirror;
    onPoll?.(mirror);
    await sleep(timers, pollMs);
  }
}

/** True in the phases that end without a person. */
export const isInTransition = ({ phase }: MirroredTopicView): boolean =>
  phase === 'holding' || phase === 'promoting' || phase === 'stopping';

/**
 * Waits for the end of a promotion or a failover of `topics`, which `alterMirror` has returned. The caller must look at their
 * phases: a promotion that was given up leaves them in `copying`, and after the timeout some are still in transition.
 */
export function untilMirrorSettles(
  cluster: Cluster,
  name: string,
  topics: readonly string[],
  wait: MirrorWait,
): Promise<MirrorView> {
  const selected = new Set(topics);
  const isSettled = (mirror: MirrorView): boolean =>
    !mirror.topics.some((topic) => selected.has(topic.name) && isInTransition(topic));
  return untilMirror(cluster, name, isSettled, wait);
}
