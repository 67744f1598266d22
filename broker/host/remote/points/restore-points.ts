// Restore points on one broker. A restore point is a backup in the bucket: the metadata of the cluster, and the offsets
// and copies of each partition. `restore/` and `topic-restore/` read it.
//
//   active controller                           each leader
//   point-driver.ts -> point-survey.ts  -- SavePartitions -->  save-jobs.ts -> partition-saver.ts
//        |                                                                          |
//        +--> writes the point last (point-store.ts)       uploads objects and copies
//
// The newest point also names the cluster that owns the objects, so every broker checks it before a put or a delete
// (`ownership.ts`).

import type { BrokerId } from '../../../../common/base/brand.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import { savePartitionsApi } from '../../../../common/protocol/generated/save-partitions.ts';
import { restoreStateOf } from '../../../core/metadata/restore-state.ts';
import { bucketLimitsWithin } from '../../../limits.ts';
import type { BrokerPeers } from '../../broker-peers.ts';
import { BrokerCalls } from '../../broker-calls.ts';
import { ConcurrencyLimit } from '../../replication/concurrency-limit.ts';
import type { TieredStorage, TieredStorageOptions } from '../tiered-storage.ts';
import { LastPoint } from './last-point.ts';
import { OtherClusters } from './other-clusters.ts';
import { Ownership } from './ownership.ts';
import { PointCatalog } from './point-catalog.ts';
import { PointDriver } from './point-driver.ts';
import { PointStore } from './point-store.ts';
import { SaveJobs } from './save-jobs.ts';

export interface RestorePointsOptions extends Omit<TieredStorageOptions, 'bucket' | 'voterIds'> {
  readonly brokerId: BrokerId;
  readonly tiered: TieredStorage;
  readonly peers: BrokerPeers | undefined;
}

const tickMs = 1_000;
/** The tick until the bucket is tested. It is short, because uploads wait for the first check of the ownership. */
const firstTicksMs = 100;
const attempts = 6;
/** A copy of 8 MiB is in memory up to three times: when it is sent, when it is read back, and as garbage. */
const copyMemoryBytes = 24 << 20;

export class RestorePoints {
  readonly jobs: SaveJobs;
  readonly store: PointStore;
  readonly catalog: PointCatalog;
  readonly otherClusters: OtherClusters;
  /** Undefined if `caudal.remote.stop.wait.ms` is 0, so that the broker stops without a last point. */
  readonly lastPoint: LastPoint | undefined;
  readonly #tiered: TieredStorage;
  readonly #brokers: BrokerCalls;
  readonly #ownership: Ownership;
  readonly #driver: PointDriver;

  constructor(options: RestorePointsOptions) {
    const { ports, storage, replicas, tiered } = options;
    const { calls, check } = tiered;
    const storeWith = (tries: number, clusterId: string = storage.identity.clusterId): PointStore =>
      new PointStore({
        calls,
        crc32c: ports.crc32c,
        clusterId,
        retry: (work) => calls.retry(tries, work),
        checksChecksums: () => check.checksChecksums === true,
      });
    const store = storeWith(attempts);
    const { uploadBytesMax } = bucketLimitsWithin(ports.memoryBytesMax);
    const copying = new ConcurrencyLimit(Math.max(1, Math.floor(uploadBytesMax / copyMemoryBytes)));
    // The check makes only one attempt, because the put or delete that waits for it has its own retries.
    const ownership = new Ownership({
      ...options,
      store: storeWith(1),
      onAnswer: (problem) => {
        tiered.ownerProblem = problem;
        tiered.knowsOwner = true;
      },
    });
    calls.beforeChange = async (key) => {
      if (key === check.key) return;
      await ownership.refresh();
      if (ownership.problem !== undefined) throw new ObjectStoreError('denied', ownership.problem.message);
    };
    this.store = store;
    this.catalog = new PointCatalog(store);
    tiered.removed.isInPoint = async (topicId) =>
      restoreStateOf(options.metadata.image()).begun > 0 && (await this.catalog.has(topicId));
    this.#tiered = tiered;
    this.#ownership = ownership;
    this.#brokers = new BrokerCalls(options);
    this.jobs = new SaveJobs({ ports, tiered, store, pool: storage.pool, copying }, replicas);
    this.#driver = new PointDriver({
      ...options,
      store,
      catalog: this.catalog,
      ownership,
      review: tiered.review,
      isActive: () => options.isActiveController() && !calls.isClosed,
      ask: (broker, request) =>
        this.#brokers.ask(broker, savePartitionsApi, request, (own) => this.jobs.answer(own)),
      pause: (ms) => calls.pause(ms),
      featureProblem: () => tiered.feature.raiseNow(),
    });
    this.otherClusters = new OtherClusters({
      ...options,
      ownId: storage.identity.clusterId,
      reader: {
        calls,
        retry: (work) => calls.retry(attempts, work),
        pointsOf: (id) => storeWith(attempts, id),
      },
    });
    const waitMs = options.config().caudalRemoteStopWaitMs;
    const bucketProblem = (): string | undefined => (check.problem ?? ownership.problem)?.message;
    const pause = (ms: number): Promise<void> => calls.pause(ms);
    this.lastPoint =
      waitMs > 0
        ? new LastPoint({ ...options, brokers: this.#brokers, bucketProblem, pause, waitMs })
        : undefined;
  }

  /** Resolves when the calls to the bucket are closed. */
  async run(): Promise<void> {
    const { calls, check } = this.#tiered;
    void this.lastPoint?.keepConnections(() => calls.isClosed);
    while (!calls.isClosed) {
      await calls.pause(check.isTested ? tickMs : firstTicksMs);
      if (!check.isTested || calls.isClosed) continue;
      this.#driver.tick();
      if (check.problem === undefined) this.otherClusters.tick();
      // Usually a put or a delete triggers the check. But a broker that is not known to own the objects attempts
      // neither, so the check is repeated here.
      if (check.problem === undefined && (!this.#tiered.knowsOwner || this.#ownership.problem !== undefined))
        await this.#refreshOwnership();
    }
    this.#brokers.close();
  }

  async #refreshOwnership(): Promise<void> {
    try {
      await this.#ownership.refresh();
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
    }
  }
}
