/**
 * Parses the responses of the admin endpoint about groups. Invalid optional fields are omitted. A response without its required
 * fields throws BrokersUnavailableError. Pure.
 */
import type { GroupRetention, ShareBacklog } from '../../common/admin-api/group-status.ts';
import type { OffsetMove } from '../api/v1alpha1/consumer-group.ts';
import type {
  GroupFacts,
  GroupMember,
  GroupPartition,
  Lag,
  Rebalance,
  ResetOutcome,
} from '../consumer-group/admin.ts';
import { BrokersUnavailableError } from '../runtime/brokers.ts';

type Json = Readonly<Record<string, unknown>>;

const isObject = (value: unknown): value is Json => typeof value === 'object' && value !== null;

const objects = (value: unknown): readonly Json[] => (Array.isArray(value) ? value.filter(isObject) : []);

const number = <K extends string>(from: Json, key: K): { readonly [name in K]?: number } => {
  const value = from[key];
  return Number.isSafeInteger(value) ? ({ [key]: value } as { readonly [name in K]?: number }) : {};
};

const text = <K extends string>(from: Json, key: K): { readonly [name in K]?: string } => {
  const value = from[key];
  return typeof value === 'string' && value !== ''
    ? ({ [key]: value } as { readonly [name in K]?: string })
    : {};
};

function misread(what: string): never {
  throw new BrokersUnavailableError(`the brokers sent an invalid response: ${what} was expected`);
}

/** Returns the groups by id, for `groupFacts`. */
export function groupAnswers(answer: unknown): ReadonlyMap<string, unknown> {
  if (!isObject(answer) || !Array.isArray(answer['groups'])) misread('a list of groups');
  return new Map(objects(answer['groups']).map((group) => [String(group['groupId']), group]));
}

/** Merges the answers of several brokers. Those that do not coordinate a group say that it is not available. */
export function answersOfCoordinators(
  brokers: readonly ReadonlyMap<string, unknown>[],
): ReadonlyMap<string, unknown> {
  const merged = new Map<string, unknown>();
  for (const [groupId, answer] of brokers.flatMap((groups) => [...groups]))
    if (!merged.has(groupId) || (isObject(answer) && answer['available'] !== false))
      merged.set(groupId, answer);
  return merged;
}

/** Parses one group. Returns undefined while its coordinator is not available. */
export function groupFacts(answer: unknown): GroupFacts | undefined {
  if (!isObject(answer)) misread('a group');
  const { available, found } = answer;
  if (available === false) return undefined;
  if (typeof found !== 'boolean') misread('a group');
  const { state = found ? 'Unknown' : 'Dead' } = text(answer, 'state');
  const { protocol } = answer;
  const lastRebalance = rebalanceIn(answer['lastRebalance']);
  return {
    found,
    state,
    ...(protocol === 'classic' || protocol === 'consumer' || protocol === 'share' ? { protocol } : {}),
    ...number(answer, 'generation'),
    ...number(answer, 'coordinator'),
    ...text(answer, 'lastResetId'),
    ...(lastRebalance === undefined ? {} : { lastRebalance }),
    members: objects(answer['members']).map(memberIn),
    partitions: objects(answer['partitions']).map(partitionIn).toSorted(byPlace),
  };
}

const memberIn = (member: Json): GroupMember => ({
  memberId: String(member['memberId']),
  ...text(member, 'instanceId'),
  ...text(member, 'clientId'),
  ...text(member, 'host'),
  partitions: number(member, 'partitions').partitions ?? 0,
});

const partitionIn = (partition: Json): GroupPartition => ({
  topic: String(partition['topic']),
  partition: number(partition, 'partition').partition ?? misread('a partition'),
  ...number(partition, 'committedOffset'),
  ...number(partition, 'startOffset'),
  ...number(partition, 'endOffset'),
  ...text(partition, 'memberId'),
  ...number(partition, 'memberCount'),
  lag: lagIn(partition['lag']),
  ...(isObject(partition['backlog']) && { backlog: backlogIn(partition['backlog']) }),
  ...(isObject(partition['retention']) && { retention: retentionIn(partition['retention']) }),
});

function backlogIn(backlog: Json): ShareBacklog {
  const count = (key: keyof ShareBacklog): number => number(backlog, key)[key] ?? misread('a backlog');
  return {
    ready: count('ready'),
    locked: count('locked'),
    waitingForBackoff: count('waitingForBackoff'),
    waitingForKey: count('waitingForKey'),
    waitingForDeadLetter: count('waitingForDeadLetter'),
    usefulWorkers: count('usefulWorkers'),
    busyWorkers: count('busyWorkers'),
    ...text(backlog, 'deadLetterError'),
  };
}

const retentionIn = (retention: Json): GroupRetention => ({
  expiresInSeconds: number(retention, 'expiresInSeconds').expiresInSeconds,
  lostRecords: number(retention, 'lostRecords').lostRecords ?? misread('a number of lost records'),
  losses: objects(retention['losses']).map((loss) => ({
    fromOffset: number(loss, 'fromOffset').fromOffset ?? misread('an offset'),
    endOffset: number(loss, 'endOffset').endOffset ?? misread('an offset'),
    firstTimestamp: number(loss, 'firstTimestamp').firstTimestamp ?? -1,
    lastTimestamp: number(loss, 'lastTimestamp').lastTimestamp ?? -1,
    expiredAt: number(loss, 'expiredAt').expiredAt ?? misread('a time'),
  })),
});

function byPlace(left: GroupPartition, right: GroupPartition): number {
  if (left.topic !== right.topic) return left.topic < right.topic ? -1 : 1;
  return left.partition - right.partition;
}

/** Parses a lag. Seconds may have a fraction and are rounded. */
function lagIn(value: unknown): Lag {
  if (!isObject(value)) return {};
  const seconds = value['seconds'];
  return {
    ...number(value, 'records'),
    ...number(value, 'bytes'),
    ...(typeof seconds === 'number' && Number.isFinite(seconds) ? { seconds: Math.round(seconds) } : {}),
  };
}

function rebalanceIn(value: unknown): Rebalance | undefined {
  if (!isObject(value)) return undefined;
  const { timeMs } = number(value, 'timeMs');
  const { reason } = text(value, 'reason');
  return timeMs === undefined || reason === undefined ? undefined : { timeMs, reason };
}

export function resetOutcome(answer: unknown): ResetOutcome {
  if (!isObject(answer) || !Array.isArray(answer['offsets'])) misread('the moves of a reset');
  return {
    alreadyDone: answer['alreadyDone'] === true,
    fencedMembers: number(answer, 'fencedMembers').fencedMembers ?? 0,
    offsets: objects(answer['offsets']).map(moveIn),
  };
}

const moveIn = (move: Json): OffsetMove => ({
  topic: String(move['topic']),
  partition: number(move, 'partition').partition ?? misread('a partition'),
  ...number(move, 'from'),
  to: number(move, 'to').to ?? misread('an offset'),
});

export function rebalancedMembers(answer: unknown): number {
  return isObject(answer) ? (number(answer, 'members').members ?? 0) : misread('the members of a rebalance');
}
