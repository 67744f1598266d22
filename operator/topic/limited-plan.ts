/**
 * Cuts the plan of a Topic to the limits of its namespace in `userNamespaces`. Pure.
 *
 * Invariants:
 * - The namespace gets no topic that is internal, is outside its names, or has an owner elsewhere, even a deleted one.
 * - No action raises its partitions or bytes above their limit, also if the brokers reject another action of the plan.
 * - A topic that it already has stays managed, with a warning if it is outside the limits.
 */
import type { UserNamespace } from '../api/v1alpha1/user.ts';
import { nameRefusal } from '../runtime/access/namespace-limits.ts';
import { limitsOf } from '../runtime/cluster-lookup.ts';
import type { BrokerCluster } from '../runtime/resources.ts';
import {
  belongsTo,
  type Footprint,
  footprintAfter,
  footprintIn,
  larger,
  noFootprint,
  type TopicFootprint,
} from './footprint.ts';
import { ownerWords } from './owner.ts';
import { type Action, planned, planOf, type Situation, type TopicPlan, topicNameOf } from './plan.ts';
import type { Problem } from './reasons.ts';

interface LimitedSituation extends Situation {
  readonly limits: UserNamespace;
  readonly others: Footprint;
}

/** `others` is the sum over the other topics of the namespace. */
export function limitedPlanOf(
  situation: Situation,
  cluster: BrokerCluster | undefined,
  others: Footprint = noFootprint,
): TopicPlan {
  const plan = planOf(situation);
  const limits = cluster && limitsOf(situation.topic, cluster);
  if (limits === undefined) return plan;
  const limited = { ...situation, limits, others };
  const { topic, observation } = situation;
  const isOwn = belongsTo(limits.namespace, observation.topic);
  const isUndelete = plan.actions[0]?.kind === 'undelete';
  const message =
    (isOwn ? undefined : takingRefusal(limited)) ??
    (isUndelete ? undeleteRefusal(limited, cluster?.spec.userNamespaces ?? []) : undefined);
  if (message !== undefined) return refused(situation, { reason: 'NotAllowed', message });
  const warning = isOwn ? warningOf(limited) : undefined;
  const excess = excessOf(limited, plan.actions);
  if (excess === undefined) return { ...plan, warning };
  // Later actions rely on earlier ones, as a fold does on strict ordering. So only the end of a plan is cut.
  let actions = plan.actions.slice(0, -1);
  while (excessOf(limited, actions) !== undefined) actions = actions.slice(0, -1);
  const problem: Problem = { reason: 'LimitExceeded', message: excess };
  if (actions.length === 0 && !isOwn) return refused(situation, problem);
  // The remaining actions may make room for the others, so the next plan decides.
  const problems = actions.length > 0 ? plan.problems : [...plan.problems, problem];
  return { ...planned(topic, observation.topic, { ...plan, actions, problems }), warning };
}

const refused = ({ topic, observation }: Situation, problem: Problem): TopicPlan =>
  planned(topic, observation.topic, { ownership: { kind: 'foreign', problem }, problems: [problem] });

function takingRefusal({ topic, observation, limits }: LimitedSituation): string | undefined {
  const owner = observation.topic?.owner ?? '';
  const refusal = nameRefusal(limits, 'topic', topicNameOf(topic));
  if (refusal !== undefined || owner === '') return refusal;
  return `The topic belongs to ${ownerWords(owner)}, outside this namespace. Choose another name. To hand the topic over, an administrator removes its setting caudal.owner.`;
}

/** The brokers do not tell the owner of a deleted topic, so only its name can show that it is not that of another team. */
function undeleteRefusal(
  { topic, limits }: LimitedSituation,
  all: readonly UserNamespace[],
): string | undefined {
  const name = topicNameOf(topic);
  const users = all.filter((one) => nameRefusal(one, 'topic', name) === undefined);
  if (users.every(({ namespace }) => namespace === limits.namespace)) return undefined;
  return `Another namespace may use the name ${name}, so the deleted topic may be its own. Remove the annotation caudal.dev/undelete, and ask an administrator to run caudal topic undelete.`;
}

/** Returns the most that the topic can have after the actions. The brokers may reject its settings, and accept the rest. */
export function peakOf({ topic, observation }: Situation, actions: readonly Action[]): TopicFootprint {
  const whole = footprintAfter(topic, observation, actions);
  const rest = actions.filter(({ kind }) => kind !== 'configure');
  const part = footprintAfter(topic, observation, rest);
  const grows = rest.some(({ kind }) => kind === 'grow');
  return { ...larger(whole, part), isUnbounded: whole.isUnbounded || (grows && part.isUnbounded) };
}

const unboundedWords =
  'This namespace has maxStoredBytes, so the topic needs retention.bytes in spec.config, and limitBytes if it has spec.retention. The oldest records of a larger partition are then deleted.';

/** Returns the reason if the actions raise the topic above a limit. */
function excessOf(situation: LimitedSituation, actions: readonly Action[]): string | undefined {
  if (actions.length === 0) return undefined;
  const { limits, others, observation } = situation;
  const { namespace, maxPartitions = Infinity, maxStoredBytes = Infinity } = limits;
  const before = footprintIn(namespace, observation.topic);
  const after = peakOf(situation, actions);
  const grows = after.partitions > before.partitions;
  if (grows && others.partitions + after.partitions > maxPartitions)
    return `This namespace may have ${maxPartitions} partitions. Its other topics have ${others.partitions}, and this one needs ${after.partitions}. Ask for fewer, or raise maxPartitions in userNamespaces of the BrokerCluster.`;
  if (maxStoredBytes < Infinity && after.isUnbounded && (grows || !before.isUnbounded)) return unboundedWords;
  if (after.bytes > before.bytes && others.bytes + after.bytes > maxStoredBytes)
    return `This namespace may store ${maxStoredBytes} bytes. Its other topics count with ${others.bytes}, and this one needs ${after.bytes}: its partitions times retention.bytes. Ask for less, or raise maxStoredBytes in userNamespaces of the BrokerCluster.`;
  return undefined;
}

/** The warning has no sums, so that one change does not rewrite the status of all Topics of the namespace. */
function warningOf({ topic, observation, limits, others }: LimitedSituation): string | undefined {
  const { namespace, maxPartitions = Infinity, maxStoredBytes = Infinity } = limits;
  const { partitions, bytes, isUnbounded } = footprintIn(namespace, observation.topic);
  const refusal = nameRefusal(limits, 'topic', topicNameOf(topic));
  if (refusal !== undefined) return `${refusal} It stays managed, but would not be created again.`;
  if (others.partitions + partitions > maxPartitions)
    return `This namespace has more than its ${maxPartitions} partitions (maxPartitions). Its topics stay, but get no more.`;
  if (others.bytes + bytes > maxStoredBytes)
    return `This namespace counts with more than its ${maxStoredBytes} bytes (maxStoredBytes). Its topics stay, but get no more.`;
  return maxStoredBytes < Infinity && isUnbounded ? unboundedWords : undefined;
}
