// Restore points on one broker. A restore point is a backup in the bucket: the metadata of the cluster, and the offsets
// and point files of each partition. `restore/` and `topic-restore/` read it.
//
//   active controller                           each leader
//   point-driver.ts -> point-survey.ts  -- SavePartitions -->  save-jobs.ts -> partition-saver.ts
//        |             point-cut.ts                            cut-notes.ts         |
//        +--> writes the point last (point-store.ts)       uploads objects and point files
//
// The newest point also names the cluster that owns the objects, so every broker checks it before a put or a delete
// (`../../bucket/owner/ownership.ts`). Heartbeats show a restore that this cluster is alive (`../../bucket/points/heartbeat.ts`).

import type { BackupProgress } from '../../../../common/admin-api/backup-progress.ts';
import type { BrokerId } from '../../../../common/base/brand.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import { savePartitionsApi } from '../../../../common/protocol/generated/save-partitions.ts';
import type { ConfigCache } from '../../../core/config/config-cache.ts';
import { restoreStateOf } from '../../../core/metadata/feature-records/restore-state.ts';
import { checkPeriods } from '../../bucket/rules/term.ts';
import { BudgetQueue } from '../../../budget/budget-queue.ts';
import type { BrokerPeers } from '../../../host/broker-peers.ts';
import { BrokerCalls } from '../../../host/broker-calls.ts';
import { pointAttempts } from '../../bucket/bucket-link.ts';
import { TermKeeper } from '../../bucket/owner/term-keeper.ts';
import type { TieredStorage, TieredStorageOptions } from '../../tiering/tiered-storage.ts';
import { startHeartbeats } from '../../bucket/points/heartbeat.ts';
import type { CutNotesContext } from './cut-notes.ts';
import { LastPoint } from './last-point.ts';
import { OtherClusters } from './other-clusters.ts';
import type { PointCatalog } from '../../bucket/points/point-catalog.ts';
import { PointDriver } from './point-driver.ts';
import type { PointStore } from '../../bucket/points/point-store.ts';
import { SaveJobs } from './save-jobs.ts';

export interface RestorePointsOptions
  extends Omit<TieredStorageOptions, 'bucket' | 'voterIds' | 'incarnationId'> {
  readonly brokerId: BrokerId;
  readonly tiered: TieredStorage;
  readonly peers: BrokerPeers | undefined;
  readonly configs: ConfigCache;
  readonly knowsController: () => boolean;
  readonly coordinator: CutNotesContext['coordinator'];
}

const tickMs = 1_000;
/** The tick until the bucket is tested. It is short, because uploads wait for the first check of the ownership. */
const firstTicksMs = 100;

export class RestorePoints {
  readonly jobs: SaveJobs;
  readonly store: PointStore;
  readonly catalog: PointCatalog;
  readonly otherClusters: OtherClusters;
  readonly terms: TermKeeper;
  /** Undefined if `caudal.remote.stop.wait.ms` is 0, so that the broker stops without a last point. */
  readonly lastPoint: LastPoint | undefined;
  readonly #options: RestorePointsOptions;
  readonly #brokers: BrokerCalls;
  readonly #driver: PointDriver;

  constructor(options: RestorePointsOptions) {
    const { ports, storage, tiered } = options;
    const { calls, check, ownership, points: store, catalog } = tiered.bucket.link;
    const copying = new BudgetQueue(ports.budgets.pointCopies);
    this.store = store;
    this.catalog = catalog;
    this.#options = options;
    this.#brokers = new BrokerCalls(options);
    this.jobs = new SaveJobs({ ports, tiered, store, pool: storage.pool, copying }, options);
    const isActive = (): boolean => options.isActiveController() && !calls.isClosed;
    this.terms = new TermKeeper({
      ...options,
      link: tiered.bucket.link,
      isActive: () => isActive() && tiered.bucket.feature.isRaised,
    });
    this.#driver = new PointDriver({
      ...options,
      store,
      catalog,
      ownership,
      review: tiered.bucket.review,
      access: tiered.bucket.link.unguarded,
      isActive,
      ask: (broker, request) =>
        this.#brokers.ask(broker, savePartitionsApi, request, (own) => this.jobs.answer(own)),
      pause: (ms) => calls.pause(ms),
      // The feature level `caudal.remote.version` is raised before the first write. The controller refuses that while a
      // node of the cluster cannot read objects.
      untilWritable: async () => {
        const permission = await tiered.bucket.feature.raiseNow();
        return permission.kind === 'granted' ? this.terms.untilHeld() : permission;
      },
    });
    this.otherClusters = new OtherClusters({
      ...options,
      ownId: storage.identity.clusterId,
      reader: {
        calls,
        retry: (work) => calls.retry(pointAttempts, work),
        pointsOf: (id) => tiered.bucket.link.pointsOf(id),
      },
    });
    const waitMs = options.config().caudalRemoteStopWaitMs;
    const bucketProblem = (): string | undefined => (check.problem ?? ownership.problem)?.message;
    this.lastPoint =
      waitMs > 0 ? new LastPoint({ ...options, brokers: this.#brokers, bucketProblem, waitMs }) : undefined;
  }

  start(): void {
    // `check` tests the bucket with a small object. `isTested` is true once its first test has ended, even with a
    // failure.
    const { ports, tasks, tiered, storage, metadata, config, isActiveController } = this.#options;
    const { knowsController, hasOldController } = this.#options;
    const { calls, check } = tiered.bucket.link;
    // Without a restore point, no restore can take the bucket.
    const hasPoints = (): boolean => restoreStateOf(metadata.image()).begun > 0;
    // The active controller writes the heartbeats for all nodes. Another node writes them if it knows no controller, or one of a release
    // without heartbeats, because its broker may still serve.
    startHeartbeats(
      { ports, calls, clusterId: storage.identity.clusterId, intervalMs: config().caudalRemoteHeartbeatMs },
      () => hasPoints() && (isActiveController() || !knowsController() || hasOldController()),
    );
    this.lastPoint?.keepConnections();
    const waitMs = (): number => (check.isTested ? tickMs : firstTicksMs);
    tasks.repeat(waitMs(), async () => {
      if (check.isTested) await this.#tick();
      return waitMs();
    });
  }

  async #tick(): Promise<void> {
    const { tasks, tiered, isActiveController } = this.#options;
    const { check, ownership } = tiered.bucket.link;
    this.#driver.tick();
    if (check.problem === undefined) this.otherClusters.tick();
    // Usually a put or a delete triggers the check. But a broker that is not known to own the objects attempts
    // neither, so the check is repeated here.
    if (check.problem === undefined && !ownership.mayChange) await this.#refreshOwnership();
    // So an idle cluster notices a takeover within 30 s, and answers a copy of itself.
    if (check.problem === undefined && tiered.bucket.feature.isRaised && isActiveController())
      tasks.run(() => this.#refreshOwnership(checkPeriods));
    this.terms.tick();
  }

  progress(): BackupProgress | undefined {
    return this.#driver.progress();
  }

  close(): void {
    this.#brokers.close();
  }

  async #refreshOwnership(periodsMax?: number): Promise<void> {
    try {
      await this.#options.tiered.bucket.link.ownership.refresh(periodsMax);
      this.terms.tick();
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
    }
  }
}
