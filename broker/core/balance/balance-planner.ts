// Plans the next small changes that repair and balance the cluster. The host executes them with the same commands that administrators use,
// and asks again when the metadata has changed. So each plan starts from facts, and a new controller continues where the last one has
// stopped.
//
// The most urgent moves come first: away from brokers that must be empty or are gone, then more replicas of internal topics, then away from
// nearly full disks. Replicas are spread evenly (`fair-shares.ts`) only while the cluster is healthy and nothing else moves.

import { assertNever } from '../../../common/base/assert.ts';
import type { BrokerId, MonotonicMs } from '../../../common/base/brand.ts';
import { type Absence, absenceOf, isDraining } from '../config/broker-marks.ts';
import { brokerStateOf } from '../metadata/brokers.ts';
import type { BrokerConfig } from '../config/config-tables.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { Move, PartitionRef } from './balance-requests.ts';
import { type PartitionSurvey, surveyPartitions } from './broker-loads.ts';
import { BrokerPresences } from './broker-presence.ts';
import { planDiskRelief } from './disk-relief.ts';
import { DiskUses } from './disk-uses.ts';
import { planEvacuation } from './evacuation.ts';
import { planFairShares } from './fair-shares.ts';
import { planLeaderShares } from './leader-shares.ts';
import { MovePlan } from './move-plan.ts';
import { preferredElections } from './preferred-leaders.ts';
import { Repairs } from './repairs.ts';
import { planReplicationFactors } from './replication-factors.ts';

export type BalanceConfig = Pick<
  BrokerConfig,
  | 'autoLeaderRebalanceEnable'
  | 'autoReplicaRebalanceEnable'
  | 'offsetsTopicReplicationFactor'
  | 'shareCoordinatorStateTopicReplicationFactor'
  | 'transactionStateLogReplicationFactor'
  | 'brokerRestartingGraceMs'
  | 'brokerGoneGraceMs'
>;

export interface BalancePlan {
  /** Partitions whose first replica should lead. */
  readonly elections: readonly PartitionRef[];
  readonly moves: readonly Move[];
  /** New values of `broker.absence`. */
  readonly absences: ReadonlyMap<BrokerId, Absence>;
  /** Time of the next plan if the metadata does not change. Infinity: there is none. */
  readonly nextAt: number;
}

/** A broker is steady when it has been in sync for this time. Only a steady broker gets leaderships, and replicas for an even spread. */
export const steadyMs = 30_000;
/**
 * Clients of a moved partition need new metadata, and a new replica needs all records. So only a hundredth of all partitions changes at
 * once, and at most a hundred.
 */
const changesMaxOf = (partitionCount: number): number =>
  Math.min(100, Math.max(5, Math.ceil(partitionCount / 100)));

/** Time from the end of a move until the reports of the brokers show it: its files are deleted after a minute. */
const reliefPauseMs = 180_000;

interface Findings {
  readonly survey: PartitionSurvey;
  readonly steady: ReadonlySet<BrokerId>;
  readonly disks: DiskUses;
  readonly now: MonotonicMs;
}

export class BalancePlanner {
  /** These brokers are not steady, although they may be in sync. */
  sick: readonly BrokerId[] = [];
  readonly #presences = new BrokerPresences();
  readonly #repairs = new Repairs();
  /** Earliest time to relieve a disk. Infinity while replicas leave one. */
  #nextReliefAt = 0;

  plan(
    image: MetadataImage,
    config: BalanceConfig,
    now: MonotonicMs,
    disks: DiskUses = new DiskUses(),
  ): BalancePlan {
    const { brokers, topics } = image;
    const survey = surveyPartitions(image);
    this.#presences.observe(brokers, survey.loads, now);
    const steady = new Set(
      [...brokers.keys()].filter(
        (id) =>
          this.#presences.hasLasted(id, 'in-sync', steadyMs) &&
          !isDraining(image, id) &&
          !this.sick.includes(id),
      ),
    );
    const elections = config.autoLeaderRebalanceEnable
      ? preferredElections(topics, steady, changesMaxOf(topics.partitionCount))
      : [];
    const moves = this.#planMoves(image, config, { survey, steady, disks, now });
    const absences = this.#planAbsences(image, config);
    return { elections, moves, absences, nextAt: this.#presences.nextAt };
  }

  /** The end of a grace goes into the metadata, for the placement of new partitions and for the next controller. */
  #planAbsences(image: MetadataImage, config: BalanceConfig): Map<BrokerId, Absence> {
    const absences = new Map<BrokerId, Absence>();
    for (const { id, fenced } of image.brokers.values()) {
      const graceMs = Math.max(config.brokerGoneGraceMs, graceMsOf(image, config, id));
      const hasExpired = absenceOf(image, id) === 'expired';
      if (!hasExpired && this.#presences.hasLasted(id, 'away', graceMs)) absences.set(id, 'expired');
      // It has returned without a restart.
      if (hasExpired && !fenced) absences.set(id, 'gone');
    }
    return absences;
  }

  #planMoves(image: MetadataImage, config: BalanceConfig, { survey, steady, disks, now }: Findings): Move[] {
    const { brokers, topics } = image;
    const isUsable = (id: BrokerId): boolean =>
      brokerStateOf(brokers, id) === 'active' && !isDraining(image, id);
    const undone = this.#repairs.takeBack(topics, isUsable);
    if (undone.length > 0) return undone;
    const gone = new Set([...survey.loads.keys()].filter((id) => this.#isGone(image, config, id)));
    const leaving = new Set([...brokers.keys()].filter((id) => isDraining(image, id))).union(gone);
    const plan = new MovePlan({
      brokers,
      takers: [...brokers.values()].filter(({ id }) => isUsable(id)),
      loads: survey.loads,
      disks,
      movesMax: changesMaxOf(topics.partitionCount) - survey.moving,
    });
    const remaining = [...brokers.keys()].filter((id) => !leaving.has(id)).length;
    planEvacuation(topics, plan, { leaving, remaining });
    this.#repairs.add(plan.moves, topics, gone);
    planReplicationFactors(
      image,
      plan,
      new Map([
        ['__consumer_offsets', config.offsetsTopicReplicationFactor],
        ['__share_group_state', config.shareCoordinatorStateTopicReplicationFactor],
        ['__transaction_state', config.transactionStateLogReplicationFactor],
      ]),
    );
    if (!config.autoReplicaRebalanceEnable) return plan.moves;
    if (survey.moving + plan.moves.length === 0) this.#relieve(image, plan, now);
    if (!survey.isAtRest || plan.moves.length > 0) return plan.moves;
    const hasSettled = (id: BrokerId): boolean =>
      this.#presences.hasLasted(id, 'in-sync', config.brokerGoneGraceMs);
    planFairShares(topics, plan, { steady, hasSettled });
    if (plan.moves.length === 0) planLeaderShares(topics, plan, steady);
    return plan.moves;
  }

  /** Call it only while no replica moves. The first call after a relief begins the pause. */
  #relieve({ topics, brokers }: MetadataImage, plan: MovePlan, now: MonotonicMs): void {
    this.#nextReliefAt = Math.min(this.#nextReliefAt, now + reliefPauseMs);
    if (now < this.#nextReliefAt) return;
    planDiskRelief(topics, plan, brokers.keys());
    if (plan.moves.length > 0) this.#nextReliefAt = Infinity;
  }

  /** True if other brokers must replace the replicas of this broker. An administrator has removed it, or its grace has ended. */
  #isGone(image: MetadataImage, config: BalanceConfig, id: BrokerId): boolean {
    if (!image.brokers.has(id)) return true;
    return this.#presences.hasLasted(id, 'away', graceMsOf(image, config, id));
  }
}

function graceMsOf(image: MetadataImage, config: BalanceConfig, id: BrokerId): number {
  const absence = absenceOf(image, id);
  switch (absence) {
    case 'restarting':
      return config.brokerRestartingGraceMs;
    case 'gone':
      return config.brokerGoneGraceMs;
    case 'volume-lost':
    case 'expired':
      return 0;
    default:
      return assertNever(absence);
  }
}
