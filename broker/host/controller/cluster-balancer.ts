// Improves the distribution of replicas and leaderships, on the active controller only. The planner decides (core/balance). This class
// calls it when the metadata has changed, or when a waiting time has ended, and executes its plan like a request of an administrator. Once
// a minute, it asks the brokers how full their disks are.

import { type BalanceConfig, BalancePlanner, steadyMs } from '../../core/balance/balance-planner.ts';
import {
  type Move,
  moveRequest,
  type PartitionRef,
  preferredElectionRequest,
} from '../../core/balance/balance-requests.ts';
import { DiskUses } from '../../core/balance/disk-uses.ts';
import type { MetadataImage } from '../../core/metadata/image.ts';
import type { BrokerId } from '../../../common/base/brand.ts';
import { isPeerFailure } from '../../../common/peer/peer-connection.ts';
import type { Loop, Tasks } from '../../../common/flow/tasks.ts';
import type { BrokerPorts } from '../../ports.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { describeLogDirsApi } from '../../../common/protocol/generated/describe-log-dirs.ts';
import type { BrokerPeers } from '../broker-peers.ts';
import { storeAbsence } from './absence-reports.ts';
import { type ControllerGate, ProposalError } from './controller-gate.ts';
import type { MetadataView } from '../metadata/metadata-view.ts';

export interface ClusterBalancerOptions {
  readonly ports: Pick<BrokerPorts, 'clock' | 'logger'>;
  readonly tasks: Tasks;
  /** The committed metadata of this node. */
  readonly metadata: MetadataView;
  /** The controller of this node. */
  readonly controller: ControllerGate;
  readonly brokers: BrokerPeers;
  readonly config: (image: MetadataImage) => BalanceConfig;
  /** Sick brokers that the metadata shows as active. */
  readonly sick: () => readonly BrokerId[];
}

/** Time between two plans. */
const pauseMsMin = 1_000;
/** A plan reads all partitions, so the pause grows with their number: 10 s for a million. */
const partitionsPerPauseMs = 100;
/** Pause after a move was refused, for example because a broker has too many partitions. */
const refusedMs = 60_000;
/** There is a plan at least every hour. A grace can be longer than a timer can wait. */
const pauseMsMax = 3_600_000;
const diskReportMs = 60_000;

export class ClusterBalancer {
  readonly #options: ClusterBalancerOptions;
  /** Ends when this node is no longer the active controller. */
  #leadership: Tasks | undefined;
  #plans: Loop | undefined;
  #disks = new DiskUses();
  /** The brokers at the last plan. */
  #plannedBrokers: MetadataImage['brokers'] | undefined;

  constructor(options: ClusterBalancerOptions) {
    this.#options = options;
    options.metadata.subscribe(() => this.#planSoon());
  }

  begin(): void {
    const planner = new BalancePlanner();
    this.#leadership = this.#options.tasks.child('balancer');
    const diskReports = this.#leadership.repeat(Infinity, () => this.#askForDisks());
    this.#plans = this.#leadership.repeat(Infinity, () => this.#balance(planner, diskReports));
    this.#disks = new DiskUses();
    this.#plannedBrokers = undefined;
    this.#planSoon();
  }

  end(): void {
    this.#leadership?.cancel();
  }

  close(): void {
    this.end();
    this.#options.brokers.close();
  }

  async #askForDisks(): Promise<number> {
    const { brokers, metadata, config } = this.#options;
    const image = metadata.image();
    if (!config(image).autoReplicaRebalanceEnable) return diskReportMs;
    const disks = new DiskUses();
    const call = { request: { topics: null }, timeoutMs: diskReportMs / 6 };
    const reports = Array.from(image.brokers.values(), async ({ id, fenced }) => {
      try {
        if (!fenced) disks.onReport(id, await brokers.call(id, describeLogDirsApi, call));
      } catch (error) {
        if (!isPeerFailure(error)) throw error;
      }
    });
    await Promise.all(reports);
    this.#disks = disks;
    this.#planSoon();
    return diskReportMs;
  }

  #planSoon(): void {
    const pauseMs = this.#options.metadata.image().topics.partitionCount / partitionsPerPauseMs;
    this.#plans?.wake(Math.max(pauseMsMin, pauseMs));
  }

  async #balance(planner: BalancePlanner, diskReports: Loop): Promise<number> {
    const { ports, metadata, controller, config } = this.#options;
    const image = metadata.image();
    // A new broker must have reported before it gets its fair share.
    if (image.brokers !== this.#plannedBrokers) diskReports.wake(steadyMs / 2);
    this.#plannedBrokers = image.brokers;
    planner.sick = this.#options.sick();
    const plan = planner.plan(image, config(image), ports.clock.monotonic(), this.#disks);
    try {
      if (plan.elections.length > 0) await this.#elect(plan.elections);
      if (plan.moves.length > 0) await this.#move(plan.moves);
      for (const [id, absence] of plan.absences) await storeAbsence(controller, id, absence);
    } catch (error) {
      if (!(error instanceof ProposalError)) throw error;
      ports.logger.warn('the cluster is not balanced yet', { reason: error.message });
      this.#planSoon();
    }
    // The end of a sickness may change no metadata.
    const limitMs = planner.sick.length > 0 ? steadyMs : pauseMsMax;
    return Math.min(Math.max(0, plan.nextAt - ports.clock.monotonic()), limitMs);
  }

  async #elect(partitions: readonly PartitionRef[]): Promise<void> {
    const { ports, controller } = this.#options;
    await controller.propose('electLeaders', preferredElectionRequest(partitions));
    ports.logger.info('leaderships return to the preferred leaders', { partitions: partitions.length });
  }

  async #move(moves: readonly Move[]): Promise<void> {
    const { ports, controller } = this.#options;
    const { responses } = await controller.propose('alterReassignments', moveRequest(moves));
    ports.logger.info('replicas move to other brokers', { partitions: moves.length });
    const refused = responses
      .flatMap(({ partitions }) => partitions)
      .find((partition) => partition.errorCode !== errorCode.NONE);
    if (refused === undefined) return;
    ports.logger.warn('some replicas cannot move', { reason: refused.errorMessage });
    this.#plans?.wake(refusedMs);
  }
}
