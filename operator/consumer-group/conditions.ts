/** Builds the conditions of a ConsumerGroup. Pure. Each message about a problem contains its solution. */
import type { ConsumerGroupSpec } from '../api/v1alpha1/consumer-group.ts';
import type { Condition, NewCondition, Wait } from '../api/v1alpha1/conditions.ts';
import type { ClusterAvailability } from '../runtime/brokers.ts';
import { missingWords } from '../runtime/cluster-lookup.ts';
import type { ConsumerGroup } from '../runtime/resources.ts';
import { conditionOf } from '../runtime/conditions.ts';
import { ownerWaitWords } from '../runtime/conflicts/owner-wait.ts';
import { withoutFinalPeriod } from '../runtime/words.ts';
import type { GroupFacts, Lag } from './admin.ts';
import { reconcilingCondition } from '../runtime/summary.ts';
import { waitFor } from '../runtime/waits/limits.ts';

/**
 * The outcome of a reconciliation:
 * - `told`: the brokers returned the state of the group.
 * - `unavailable`: the brokers did not respond.
 * - `cluster`: the cluster has no usable address.
 * - `refused`: the brokers rejected the settings or the reset.
 * - `reset-waiting`: the reset of a share group waits for its members to leave.
 * - `reset-unconfirmed`: the reset may have run before a restore or a failover.
 * - `other-protocol`: the spec is that of a share group, but the group is of another type.
 * - `level-too-low`: the spec needs a higher feature level than the cluster has.
 * - `not-allowed`: the group or a topic is outside the limits of the namespace.
 * - `conflict`: another resource manages the group.
 * - `owner-missing`: the brokers name another resource, which may be applied again.
 * - `deletion-blocked`: the group has members, so it cannot be deleted.
 * - `deletion-paused`: the resource is paused, so nothing is deleted.
 * - `deletion-refused`: the brokers rejected the deletion.
 */
export type Outcome =
  | {
      readonly kind: 'told';
      readonly facts: GroupFacts;
      readonly working?: string;
      readonly hasEarlyReset?: boolean;
    }
  | { readonly kind: 'unavailable'; readonly why: string }
  | { readonly kind: 'cluster'; readonly availability: Exclude<ClusterAvailability, 'addressed'> }
  | { readonly kind: 'refused'; readonly what: 'InvalidConfig' | 'ResetRefused'; readonly words: string }
  | { readonly kind: 'reset-waiting' }
  | { readonly kind: 'reset-unconfirmed' }
  | { readonly kind: 'other-protocol' }
  | { readonly kind: 'level-too-low'; readonly message: string }
  | { readonly kind: 'not-allowed'; readonly message: string }
  | { readonly kind: 'conflict'; readonly other: string }
  | { readonly kind: 'owner-missing'; readonly owner: string }
  | { readonly kind: 'deletion-blocked' }
  | { readonly kind: 'deletion-paused' }
  | { readonly kind: 'deletion-refused'; readonly words: string };

type GroupResource = Pick<ConsumerGroup, 'metadata' | 'spec'>;

interface Verdict {
  readonly ready: NewCondition['status'];
  readonly reason: string;
  readonly message: string;
  /** A wait: the operator continues or retries by itself. `stuck`: the user must act. */
  readonly course: 'settled' | Wait | 'stuck';
}

const clusterVerdicts = (
  group: GroupResource,
): Readonly<Record<Exclude<ClusterAvailability, 'addressed'>, Verdict>> => ({
  // Not `stuck`: the same kubectl command may create the cluster a moment later, and tools stop waiting when Stalled is True.
  missing: {
    ready: 'False',
    reason: 'ClusterNotFound',
    message: `The BrokerCluster ${missingWords(group)}.`,
    course: waitFor('ClusterNotFound'),
  },
  deleting: {
    ready: 'False',
    reason: 'ClusterDeleting',
    message: 'The BrokerCluster is being deleted. Delete this resource too.',
    course: 'settled',
  },
  off: {
    ready: 'False',
    reason: 'ClusterOff',
    message: 'The BrokerCluster is off. Set its replicas to 1 to continue.',
    course: 'settled',
  },
  starting: {
    ready: 'Unknown',
    reason: 'ClusterNotReady',
    message: 'The brokers have no address yet. The operator retries.',
    course: waitFor('ClusterNotReady'),
  },
});

const refusedNext = {
  InvalidConfig: 'Correct the spec.',
  ResetRefused: 'Correct spec.reset and give it another id.',
} as const;

const fixedVerdicts = {
  'reset-unconfirmed': {
    ready: 'False',
    reason: 'ResetUnconfirmed',
    message:
      'This cluster was restored or has had a mirror, so it cannot tell whether spec.reset has run before. Running it again could skip records. Remove spec.reset, or check the offsets in status.reset and set another id.',
    course: 'stuck',
  },
  'other-protocol': {
    ready: 'False',
    reason: 'NotAShareGroup',
    message:
      'A consumer group has this id, so nothing is changed. Remove spec.share, or delete that group. Its consumers then lose their offsets, and may skip records.',
    course: 'stuck',
  },
  'deletion-blocked': {
    ready: 'False',
    reason: 'DeletionBlocked',
    message:
      'The group has members, so it cannot be deleted. Stop its consumers to delete it with its offsets, or set deletionPolicy: Retain.',
    course: waitFor('DeletionBlocked'),
  },
  'deletion-paused': {
    ready: 'False',
    reason: 'DeletionBlocked',
    message:
      'Nothing is deleted while spec.paused is true. Set it to false to delete the group with its offsets, or set deletionPolicy: Retain.',
    course: 'stuck',
  },
} as const;

function verdictOf(outcome: Outcome, group: GroupResource): Verdict {
  const { scale } = group.spec;
  switch (outcome.kind) {
    case 'cluster':
      return clusterVerdicts(group)[outcome.availability];
    case 'unavailable':
      return {
        ready: 'Unknown',
        reason: 'BrokerUnavailable',
        message: `The group coordinator does not respond. The operator retries. ${outcome.why}`,
        course: waitFor('BrokerUnavailable'),
      };
    case 'refused':
      return {
        ready: 'False',
        reason: outcome.what,
        message: `The brokers rejected the request: ${withoutFinalPeriod(outcome.words)}. ${refusedNext[outcome.what]}`,
        course: 'stuck',
      };
    case 'reset-waiting': {
      const next =
        scale === undefined
          ? 'Stop its workers'
          : `The operator stops ${scale.targetRef.kind} ${scale.targetRef.name} until then. Stop all other workers`;
      const message = `The reset waits until the share group has no members. ${next}, or remove spec.reset.`;
      return { ready: 'False', reason: 'ResetWaiting', message, course: waitFor('ResetWaiting') };
    }
    case 'reset-unconfirmed':
    case 'other-protocol':
    case 'deletion-blocked':
    case 'deletion-paused':
      return fixedVerdicts[outcome.kind];
    case 'owner-missing': {
      const message = ownerWaitWords(`ConsumerGroup ${outcome.owner}`, 'group');
      return { ready: 'False', reason: 'WaitingForOwner', message, course: waitFor('WaitingForOwner') };
    }
    case 'level-too-low':
      return { ready: 'False', reason: 'FeatureLevelTooLow', message: outcome.message, course: 'stuck' };
    case 'not-allowed':
      return { ready: 'False', reason: 'NotAllowed', message: outcome.message, course: 'stuck' };
    case 'conflict':
      return {
        ready: 'False',
        reason: 'Conflict',
        message: `ConsumerGroup ${outcome.other} manages this group. Delete one of the two. This one only reports the status.`,
        course: 'stuck',
      };
    case 'deletion-refused':
      return {
        ready: 'False',
        reason: 'DeletionRefused',
        message: `The brokers rejected the deletion of the group: ${withoutFinalPeriod(outcome.words)}. The operator retries. Set deletionPolicy: Retain to keep the group.`,
        course: waitFor('DeletionRefused'),
      };
    case 'told':
      return toldVerdict(outcome);
  }
}

function toldVerdict({ facts, working, hasEarlyReset = false }: Extract<Outcome, { kind: 'told' }>): Verdict {
  if (working !== undefined) {
    return { ready: 'False', reason: 'Updating', message: working, course: waitFor('Updating') };
  }
  const state = facts.found
    ? 'The group matches its spec.'
    : 'The settings are applied. No consumer has joined or committed yet.';
  const message = hasEarlyReset
    ? 'The settings are applied. spec.reset waits for the first consumer.'
    : state;
  return { ready: 'True', reason: facts.found ? 'Reconciled' : 'NoGroupYet', message, course: 'settled' };
}

export function conditionsOf(outcome: Outcome, group: GroupResource): NewCondition[] {
  const { spec } = group;
  const { ready, reason, message, course } = verdictOf(outcome, group);
  const newConditions: NewCondition[] = [
    { type: 'Ready', status: ready, reason, message },
    reconcilingCondition(typeof course === 'object' && course, { reason, message }),
    { type: 'Stalled', status: course === 'stuck' ? 'True' : 'False', reason, message },
  ];
  if (spec.paused) {
    const pausedMessage = 'Nothing is changed while spec.paused is true. Set it to false to continue.';
    newConditions.push({ type: 'Paused', status: 'True', reason: 'Paused', message: pausedMessage });
  }
  return newConditions;
}

/** Reasons whose message may differ at each retry. The first message stays, so that the status is written once. */
const retryReasons: ReadonlySet<string> = new Set(['BrokerUnavailable', 'Updating', 'DeletionRefused']);

export const withStableMessages = (
  newConditions: readonly NewCondition[],
  before: readonly Condition[] | undefined,
): NewCondition[] =>
  newConditions.map((condition) => {
    const previous = conditionOf(before, condition.type);
    const isSame = previous?.status === condition.status && previous.reason === condition.reason;
    return isSame && retryReasons.has(condition.reason)
      ? { ...condition, message: previous.message }
      : condition;
  });

/** Hysteresis: after the lag was above `maxLag`, it must fall to this share of it before Lagging becomes False. */
const hysteresis = 0.9;

/** Returns the Lagging condition, or undefined without `maxLag`. `lag` is the exact value, not the rounded one in the status. */
export function laggingCondition(
  { maxLag, share }: ConsumerGroupSpec,
  lag: Lag | undefined,
  before: readonly Condition[] | undefined,
): NewCondition | undefined {
  if (maxLag === undefined) return undefined;
  if (lag?.records === undefined) {
    const message = 'The lag is unknown.';
    return { type: 'Lagging', status: 'Unknown', reason: 'LagUnknown', message };
  }
  const wasLagging = conditionOf(before, 'Lagging')?.status === 'True';
  const lagging = lag.records > (wasLagging ? maxLag * hysteresis : maxLag);
  const advice =
    share === undefined
      ? 'Add consumers, up to the number of partitions,'
      : 'See status.backlog. Add workers,';
  return lagging
    ? {
        type: 'Lagging',
        status: 'True',
        reason: 'AboveMaxLag',
        message: `The lag is above ${maxLag} records. ${advice} or find out why they are slow.`,
      }
    : {
        type: 'Lagging',
        status: 'False',
        reason: 'WithinMaxLag',
        message: `The lag is not above ${maxLag} records.`,
      };
}
