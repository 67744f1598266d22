// Every change of an existing partition goes through `partitionChange`: elections, changes of the ISR, reassignments, and the
// effects of brokers that are fenced or have lost records. Its input is the partition, the request, and facts about brokers and
// settings. It returns the record, or undefined if nothing changes.
//
// The ISR has the replicas that take part in every commit. Its members are active brokers. Only if there is none, brokers that are
// shutting down stay in it and serve until they stop.
//
// The ELR (KIP-966) has the replicas that left the ISR while it was smaller than `min.insync.replicas`. Since then, the high
// watermark has not advanced, so they have every committed record too. Without an ISR, a member of the ELR becomes the leader. The
// leader may have a lower minimum than the controller, so the lower one counts.
//
// A partition without a live member of ISR and ELR has no leader until one returns. Only `unclean.leader.election.enable` allows
// another replica to lead, which may lose committed records. If all complete replicas are lost, that election waits for a replica that has
// kept its disk. If several replicas run or start, it waits until their logs are compared (`automatic-election.ts`).
// A feature may allow the election without that setting (`FeatureRules.electsUncleanly`).

import { assert } from '../../../common/base/assert.ts';
import type { BrokerId, PartitionId, TopicId, Uuid } from '../../../common/base/brand.ts';
import {
  partitionChangeRecord,
  type PartitionChangeRecord,
} from '../../../common/protocol/generated/record/partition-change-record.ts';
import { withLoss } from '../../../common/protocol/history/possible-losses.ts';
import { brokerStateOf, type BrokersImage } from '../metadata/brokers.ts';
import type { TopicConfig } from '../config/config-tables.ts';
import {
  isReassigning,
  minIsrOf,
  noLeader,
  ownPartitionFields,
  sameItems,
  targetReplicas,
  type PartitionImage,
} from '../metadata/partition-image.ts';
import { directoryOf } from './topics/placement.ts';
import { type OffsetGaps, withDueGap } from '../../../common/protocol/history/offset-gaps.ts';

export interface ExistingPartition {
  readonly topicId: TopicId;
  readonly partitionId: PartitionId;
  readonly image: PartitionImage;
}

export type ReplicaAssignment = Pick<PartitionImage, 'replicas' | 'addingReplicas' | 'removingReplicas'>;

/** Without any field, the partition is only adapted to the facts. */
export interface WantedChange {
  /** The ISR that the leader proposes. New members must be active. */
  readonly isr?: readonly BrokerId[];
  /** True: the leader has recovered from an unclean election. */
  readonly hasRecovered?: boolean;
  /** The log of the recovered leader has had an unproven tail from this offset on. */
  readonly unprovenOffset?: number | undefined;
  /** Starts, replaces or cancels a reassignment. */
  readonly assignment?: ReplicaAssignment;
  /** True: a client has chosen that assignment. The partition notes the time. */
  readonly isByClient?: boolean;
  /** True: the first replica shall lead, although another one can. */
  readonly preferredLeader?: boolean;
  /** This replica shall lead, if it is in the ISR. */
  readonly leader?: BrokerId | undefined;
  /** An unclean election takes the first of these replicas that runs. */
  readonly uncleanCandidates?: readonly BrokerId[];
  /** Broker that has returned after an unclean stop. */
  readonly uncleanStop?: BrokerId;
  /** True: that broker acknowledges records in its page cache, whatever the topic demands. */
  readonly ignoresFlushMode?: boolean;
  /** True: the next leader must recover, as after an unclean election. */
  readonly mustRecover?: boolean;
  /** Broker that has returned without the log directory of this replica. */
  readonly lostReplica?: BrokerId;
  /** True: the present leader begins a new epoch. */
  readonly beginsEpoch?: boolean;
  /** Replaces the offset gaps of the partition. */
  readonly gaps?: OffsetGaps;
  /** The log directory where a broker keeps its replica. */
  readonly directory?: { readonly broker: BrokerId; readonly id: Uuid };
}

export interface PartitionFacts {
  readonly brokers: BrokersImage;
  readonly now: number;
  /** Brokers that an operator drains. They lead only if no other replica can. */
  readonly draining?: ReadonlySet<BrokerId>;
  /** The `min.insync.replicas` of each broker, if it is known. Undefined if the topic has its own. */
  readonly minInsyncOfBrokers?: ReadonlyMap<BrokerId, number> | undefined;
  readonly answersInQuorum?: ((id: BrokerId) => boolean) | undefined;
  /** True: the log continues after an offset gap if the election is unclean. */
  readonly getsGap?: boolean;
  readonly config: Pick<TopicConfig, 'minInsyncReplicas' | 'uncleanLeaderElectionEnable' | 'flushMode'>;
}

const none: readonly BrokerId[] = [];

export function partitionChange(
  partition: ExistingPartition,
  wanted: WantedChange,
  facts: PartitionFacts,
): PartitionChangeRecord | undefined {
  const before = partition.image;
  const complete = completeReplicas(before, wanted, facts);
  const proposed = wanted.isr ?? before.isr.filter((id) => complete.includes(id));
  const assignment = wanted.assignment ?? before;
  const isr = usable(
    proposed.filter((id) => assignment.replicas.includes(id)),
    facts.brokers,
  );
  const assigned = withoutFinishedReassignment({ ...before, ...assignment, isr });
  const led = withLeader(
    {
      ...assigned,
      directories: directoriesOf(before, assigned.replicas, wanted, facts),
      eligibleLeaderReplicas: assigned.replicas.filter((id) => complete.includes(id) && !isr.includes(id)),
      leaderRecoveryState: wanted.hasRecovered === true ? 0 : before.leaderRecoveryState,
      ...(wanted.mustRecover === true && { leaderRecoveryState: 1 }),
    },
    wanted,
    facts,
  );
  const isUnclean = led.leader !== noLeader && isr.length === 0 && !complete.includes(led.leader);
  const hasLostCache = complete.some((id) => id === wanted.uncleanStop) && !isDurable(wanted, facts);
  const loss = { leaderEpoch: before.leaderEpoch + 1, atMs: facts.now, offset: -1 };
  const wantedGaps = wanted.gaps ?? before.gaps;
  const gaps = isUnclean && facts.getsGap === true ? withDueGap(wantedGaps) : wantedGaps;
  const after = {
    ...led,
    ...(gaps && { gaps }),
    ...notedTail(before, wanted),
    ...(wanted.isByClient === true && { assignedAtMs: Math.floor(facts.now) }),
    ...((isUnclean || hasLostCache) && { losses: withLoss(before.losses, loss) }),
    eligibleLeaderReplicas: led.isr.length < leaderMinIsr(led, facts) ? led.eligibleLeaderReplicas : none,
    lastKnownElr: lastLeader(before, led, wanted),
  };
  // The log of a leader may end earlier after an unclean stop. Its readers notice this only by a new epoch (KIP-101). And a leader must
  // not count fetches for a replica that is lost: in the new epoch, there are none from its old log.
  const isNewTerm =
    after.leader !== noLeader &&
    (wanted.beginsEpoch === true ||
      after.leader === wanted.uncleanStop ||
      hasCompleteLog(before, wanted.lostReplica));
  const record = recordOf(partition, after, isNewTerm);
  if (record === undefined) return undefined;
  assertValid(before, after, record);
  assert(
    after.isr.length + after.eligibleLeaderReplicas.length > 0 ||
      complete.length === 0 ||
      facts.config.uncleanLeaderElectionEnable,
    'a partition must keep a replica with its committed records',
  );
  return record;
}

/**
 * The leader commits nothing while the ISR is smaller. A leader of Apache Kafka, or of a release before 0.5.0, does not tell its start
 * settings. So it may commit alone, unless the metadata has a value for it.
 */
function leaderMinIsr(partition: PartitionImage, { config, minInsyncOfBrokers }: PartitionFacts): number {
  const here = config.minInsyncReplicas;
  const ofLeader = minInsyncOfBrokers === undefined ? here : (minInsyncOfBrokers.get(partition.leader) ?? 1);
  return Math.min(minIsrOf(partition, here), minIsrOf(partition, ofLeader));
}

/** The loss of the last election gets the first offset of its unproven tail. */
function notedTail(
  { losses = [], leaderRecoveryState }: PartitionImage,
  { unprovenOffset }: WantedChange,
): Pick<PartitionImage, 'losses'> {
  const at = losses.findLastIndex(({ offset }) => offset < 0);
  if (unprovenOffset === undefined || leaderRecoveryState === 0 || at < 0) return {};
  return { losses: losses.with(at, { ...losses[at]!, returnOffset: Math.max(0, unprovenOffset) }) };
}

/** With `flush.mode=durable`, members of the ISR acknowledge only what is on their disk. */
const isDurable = ({ ignoresFlushMode = false }: WantedChange, { config }: PartitionFacts): boolean =>
  config.flushMode === 'durable' && !ignoresFlushMode;

/** Replicas that certainly have every committed record. */
function completeReplicas(
  { isr, eligibleLeaderReplicas }: PartitionImage,
  wanted: WantedChange,
  facts: PartitionFacts,
): readonly BrokerId[] {
  const { uncleanStop, lostReplica } = wanted;
  const present = [...isr, ...eligibleLeaderReplicas].filter((id) => id !== lostReplica);
  if (isDurable(wanted, facts)) return present;
  const complete = present.filter((id) => id !== uncleanStop);
  // All members may have stopped uncleanly. The last one to return then has the best log that is left.
  return complete.length > 0 ? complete : present;
}

/** Returns the active brokers, or else those that are shutting down. */
function usable(ids: readonly BrokerId[], brokers: BrokersImage): readonly BrokerId[] {
  const active = ids.filter((id) => brokerStateOf(brokers, id) === 'active');
  return active.length > 0 ? active : ids.filter((id) => brokerStateOf(brokers, id) !== 'fenced');
}

/**
 * A reassignment ends when all added replicas are in the ISR and the ISR does not get smaller by it. A broker that stays a replica
 * may be fenced meanwhile.
 */
function withoutFinishedReassignment(partition: PartitionImage): PartitionImage {
  if (!isReassigning(partition)) return partition;
  const { isr, addingReplicas } = partition;
  const replicas = targetReplicas(partition);
  const remaining = isr.filter((id) => replicas.includes(id));
  const original = isr.filter((id) => !addingReplicas.includes(id));
  const isFinished =
    remaining.length >= Math.max(1, Math.min(original.length, replicas.length)) &&
    addingReplicas.every((id) => isr.includes(id) || !replicas.includes(id));
  if (!isFinished) return partition;
  return { ...partition, replicas, isr: remaining, addingReplicas: none, removingReplicas: none };
}

/** The leader stays if it can. Otherwise the first possible replica is elected, in the order of the assignment. */
function withLeader(partition: PartitionImage, wanted: WantedChange, facts: PartitionFacts): PartitionImage {
  const { replicas, isr, leader, eligibleLeaderReplicas } = partition;
  if (wanted.leader !== undefined && isr.includes(wanted.leader))
    return { ...partition, leader: wanted.leader };
  if (isr.length > 0) {
    const able = replicas.filter((id) => isr.includes(id));
    const first = able.find((id) => facts.draining?.has(id) !== true) ?? able[0] ?? noLeader;
    const stays = isr.includes(leader) && !(wanted.preferredLeader === true && first === replicas[0]);
    return stays ? partition : { ...partition, leader: first };
  }
  const [eligible] = usable(eligibleLeaderReplicas, facts.brokers);
  if (eligible !== undefined) {
    const others = eligibleLeaderReplicas.filter((id) => id !== eligible);
    return { ...partition, leader: eligible, isr: [eligible], eligibleLeaderReplicas: others };
  }
  if (!facts.config.uncleanLeaderElectionEnable) return { ...partition, leader: noLeader };
  const [unclean] = usable(wanted.uncleanCandidates ?? soleCandidate(partition, facts), facts.brokers);
  if (unclean === undefined) return { ...partition, leader: noLeader };
  return {
    ...partition,
    leader: unclean,
    isr: [unclean],
    eligibleLeaderReplicas: none,
    leaderRecoveryState: 1,
  };
}

/** The last leader comes first, because it probably has the longest log. */
export const uncleanCandidatesOf = ({ lastKnownElr, replicas }: PartitionImage): readonly BrokerId[] => [
  ...lastKnownElr,
  ...replicas,
];

/**
 * The running replicas among which an automatic unclean election chooses. An empty leader would make the other replicas remove the last
 * copies. So they are awaited, unless their brokers are unregistered.
 */
export function automaticCandidates(partition: PartitionImage, brokers: BrokersImage): readonly BrokerId[] {
  const { eligibleLeaderReplicas, lastKnownElr, replicas } = partition;
  const withDisk = lastKnownElr.filter((id) => brokers.has(id) && replicas.includes(id));
  const awaitsDisk = eligibleLeaderReplicas.length === 0 && withDisk.length > 0;
  return usable([...new Set(awaitsDisk ? withDisk : uncleanCandidatesOf(partition))], brokers);
}

/** True if a fenced replica will probably run in a moment, because its node already answers in the quorum. */
export const hasStartingReplica = (
  { replicas }: PartitionImage,
  { brokers, answersInQuorum }: Pick<PartitionFacts, 'brokers' | 'answersInQuorum'>,
): boolean =>
  replicas.some((id) => brokerStateOf(brokers, id) === 'fenced' && answersInQuorum?.(id) === true);

function soleCandidate(partition: PartitionImage, facts: PartitionFacts): readonly BrokerId[] {
  if (hasStartingReplica(partition, facts)) return none;
  const candidates = automaticCandidates(partition, facts.brokers);
  return candidates.length === 1 ? candidates : none;
}

/**
 * While the partition has no leader, `lastKnownElr` has the last one, as in Kafka. If that one has lost its disk, the other replicas take
 * its place, until they lose theirs.
 */
function lastLeader(
  before: PartitionImage,
  { leader, replicas }: PartitionImage,
  { lostReplica }: WantedChange,
): readonly BrokerId[] {
  if (leader !== noLeader) return none;
  const last = before.leader === noLeader ? before.lastKnownElr : [before.leader];
  const isLastLeaderLost =
    last.length === 1 && last[0] === lostReplica && hasCompleteLog(before, lostReplica);
  return (isLastLeaderLost ? replicas : last).filter((id) => id !== lostReplica && replicas.includes(id));
}

const hasCompleteLog = ({ isr, eligibleLeaderReplicas }: PartitionImage, id: BrokerId | undefined): boolean =>
  [...isr, ...eligibleLeaderReplicas].some((one) => one === id);

function directoriesOf(
  before: PartitionImage,
  replicas: readonly BrokerId[],
  { lostReplica, directory }: WantedChange,
  { brokers }: PartitionFacts,
): readonly Uuid[] {
  if (replicas === before.replicas && lostReplica === undefined && directory === undefined)
    return before.directories;
  return replicas.map((id) => {
    if (id === directory?.broker) return directory.id;
    const known = id === lostReplica ? undefined : before.directories[before.replicas.indexOf(id)];
    return known ?? directoryOf(brokers, id);
  });
}

const changed = <T>(from: readonly T[], to: readonly T[]): T[] | null =>
  sameItems(from, to) ? null : [...to];

/** Returns undefined if `after` is the same as before, and no new term is needed. */
function recordOf(
  { topicId, partitionId, image: before }: ExistingPartition,
  after: PartitionImage,
  isNewTerm: boolean,
): PartitionChangeRecord | undefined {
  const changes = {
    isr: changed(before.isr, after.isr),
    replicas: changed(before.replicas, after.replicas),
    addingReplicas: changed(before.addingReplicas, after.addingReplicas),
    removingReplicas: changed(before.removingReplicas, after.removingReplicas),
    directories: changed(before.directories, after.directories),
    eligibleLeaderReplicas: changed(before.eligibleLeaderReplicas, after.eligibleLeaderReplicas),
    lastKnownElr: changed(before.lastKnownElr, after.lastKnownElr),
  };
  // A removed replica is fenced by the new epoch.
  const isElection =
    isNewTerm || after.leader !== before.leader || before.replicas.some((id) => !after.replicas.includes(id));
  const isRecoveryChange = after.leaderRecoveryState !== before.leaderRecoveryState;
  const isLoss = after.losses !== before.losses;
  const isAssigned = after.assignedAtMs !== before.assignedAtMs;
  const gaps = after.gaps === before.gaps ? undefined : after.gaps;
  const isSame = gaps === undefined && Object.values(changes).every((change) => change === null);
  if (!isElection && !isRecoveryChange && !isLoss && !isAssigned && isSame) return undefined;
  return partitionChangeRecord({
    topicId,
    partitionId,
    ...changes,
    ...(isElection ? { leader: after.leader } : {}),
    ...(isRecoveryChange ? { leaderRecoveryState: after.leaderRecoveryState } : {}),
    ...ownPartitionFields(
      isLoss ? after.losses : undefined,
      isAssigned ? after.assignedAtMs : undefined,
      gaps,
    ),
  });
}

function assertValid(before: PartitionImage, after: PartitionImage, record: PartitionChangeRecord): void {
  const { replicas, isr, eligibleLeaderReplicas: elr, leader } = after;
  assert(leader === noLeader ? isr.length === 0 : isr.includes(leader), 'the leader must be in the ISR');
  assert(
    isr.every((id) => replicas.includes(id)),
    'the ISR must be within the replicas',
  );
  assert(
    elr.every((id) => replicas.includes(id) && !isr.includes(id)),
    'the ELR must be within the replicas, and apart from the ISR',
  );
  assert(leader === before.leader || record.leader === leader, 'a leader change must raise the leader epoch');
}
