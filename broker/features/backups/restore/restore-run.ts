// The state that all steps of a restore share: the calls to the bucket, their retries, and the report of progress.

import { Tasks } from '../../../../common/flow/tasks.ts';
import { type ObjectStore, ObjectStoreError } from '../../../../common/port/object-store.ts';
import type { BrokerPorts } from '../../../ports.ts';
import { BucketCalls } from '../../bucket/bucket-calls.ts';
import { InvalidationStore } from '../../bucket/invalid/invalidation-store.ts';
import { startHeartbeats } from '../../bucket/points/heartbeat.ts';
import { PointStore } from '../../bucket/points/point-store.ts';

/** The restore cannot go on. The message is one line for the administrator. */
export class RestoreError extends Error {
  override readonly name = 'RestoreError';
}

export interface RestoreOptions {
  readonly ports: Pick<BrokerPorts, 'disk' | 'clock' | 'timers' | 'random' | 'crc32c' | 'logger'>;
  /** Undefined if the settings name no bucket. */
  readonly bucket: ObjectStore | undefined;
  /** For this time, a call is repeated while the bucket does not answer. */
  readonly patienceMs: number;
  /** Resolves when the process must stop. */
  readonly ending?: Promise<unknown> | undefined;
  /** Called at the start with a function that describes the present progress, and at the end with undefined. */
  readonly onProgress?: (progress: (() => string) | undefined) => void;
}

const reportMs = 5_000;
const heldReportMs = 60_000;
/** These errors are retried for `patienceMs`. Other errors need an administrator, so they get only a few attempts. */
const temporaryCodes: ReadonlySet<string> = new Set(['unavailable', 'throttled', 'checksum']);
const otherAttempts = 3;

const stopped = (): RestoreError => new RestoreError('the restore was stopped; the next start repeats it');

/** The runs on the two buckets of a clone share it. */
interface RunProgress {
  step: () => string;
  /** The error of the last request to a bucket, until a request succeeds. */
  problem?: string | undefined;
  readonly calls: BucketCalls[];
}

export class RestoreRun {
  readonly ports: RestoreOptions['ports'];
  readonly calls: BucketCalls;
  /** The number of requests that have failed because the bucket did not answer. */
  outages = 0;
  readonly #patienceMs: number;
  /** True once `hold` is called. Its warnings replace the reports of progress. */
  #isHeld = false;
  readonly #progress: RunProgress;

  private constructor(
    { ports, patienceMs }: Pick<RestoreOptions, 'ports' | 'patienceMs'>,
    bucket: ObjectStore,
    progress: RunProgress,
  ) {
    this.ports = ports;
    this.calls = new BucketCalls(bucket, ports, new Tasks(ports, 'restore'));
    this.#patienceMs = patienceMs;
    this.#progress = progress;
    progress.calls.push(this.calls);
  }

  /** Describes the current step for the report of progress. Each step replaces it. */
  get step(): () => string {
    return this.#progress.step;
  }

  set step(step: () => string) {
    this.#progress.step = step;
  }

  /** Returns a run on another bucket, which reports its progress through this one, and is stopped with it. */
  beside(bucket: ObjectStore): RestoreRun {
    return new RestoreRun({ ports: this.ports, patienceMs: this.#patienceMs }, bucket, this.#progress);
  }

  /** Runs `work`, and logs its progress every few seconds. An ObjectStoreError becomes a RestoreError. */
  static async with<T>(options: RestoreOptions, work: (run: RestoreRun) => Promise<T>): Promise<T> {
    const { ports, bucket, ending, onProgress } = options;
    if (bucket === undefined) throw new RestoreError('a restore needs the bucket: set caudal.remote.url');
    const shared: RunProgress = { step: () => 'looking for restore points', calls: [] };
    const run = new RestoreRun(options, bucket, shared);
    const progress = (): string =>
      `${run.step()}${shared.problem === undefined ? '' : `; the bucket fails: ${shared.problem}`}`;
    const reports = new Tasks(ports, 'restore-reports');
    reports.repeat(reportMs, () => {
      if (run.#isHeld) return Infinity;
      ports.logger.info('the restore goes on', { progress: progress() });
      return reportMs;
    });
    void ending?.then(() => (reports.isStopped ? undefined : shared.calls.forEach((calls) => calls.close())));
    onProgress?.(progress);
    try {
      return await work(run);
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      if (run.calls.isClosed) throw stopped();
      throw new RestoreError(`the restore cannot use the bucket (${error.code}): ${error.message}`);
    } finally {
      reports.cancel();
      onProgress?.(undefined);
    }
  }

  async retry<T>(work: () => Promise<T>): Promise<T> {
    const { clock } = this.ports;
    const end = clock.monotonic() + this.#patienceMs;
    let otherFailures = 0;
    for (let failures = 0; ; failures++) {
      try {
        const result = await work();
        this.#progress.problem = undefined;
        return result;
      } catch (error) {
        if (!(error instanceof ObjectStoreError) || this.calls.isClosed) throw error;
        const isTemporary = temporaryCodes.has(error.code);
        if (!isTemporary) otherFailures++;
        if (error.code === 'unavailable') this.outages++;
        const givesUp = isTemporary ? clock.monotonic() >= end : otherFailures >= otherAttempts;
        if (givesUp) throw error;
        this.#progress.problem = error.message;
      }
      await this.calls.pause(this.calls.backOffMs(failures));
    }
  }

  /** Makes no further request, and reports `reason` until the process stops. Only a new start can go on. */
  async hold(reason: string): Promise<never> {
    this.#isHeld = true;
    this.step = () => reason;
    while (!this.calls.isClosed) {
      this.ports.logger.warn('this node does not take the bucket', { reason });
      await this.calls.pause(heldReportMs);
    }
    throw stopped();
  }

  /** Shows with heartbeats that the restored cluster is alive, although none of its brokers serves yet. */
  async whileAlive<T>(clusterId: string, intervalMs: number, work: () => Promise<T>): Promise<T> {
    const stop = startHeartbeats({ ports: this.ports, calls: this.calls, clusterId, intervalMs });
    try {
      return await work();
    } finally {
      stop();
    }
  }

  /** The access to the records of the points of a cluster (`../topic-restore/saved-records.ts`). */
  savedRecordsOf(
    clusterId: string,
  ): Pick<RestoreRun, 'ports' | 'calls' | 'retry'> & { readonly store: PointStore } {
    const { ports, calls } = this;
    return { ports, calls, retry: (work) => this.retry(work), store: this.pointsOf(clusterId) };
  }

  invalidationsOf(clusterId: string): InvalidationStore {
    const retry = <T>(work: () => Promise<T>): Promise<T> => this.retry(work);
    return new InvalidationStore({ calls: this.calls, crc32c: this.ports.crc32c, clusterId, retry });
  }

  pointsOf(clusterId: string): PointStore {
    const { calls, ports } = this;
    const retry = <T>(work: () => Promise<T>): Promise<T> => this.retry(work);
    const { crc32c, random } = ports;
    const options = { calls, crc32c, random, budget: ports.timers.budget, clusterId, retry };
    return new PointStore({ ...options, checksChecksums: () => false });
  }
}
