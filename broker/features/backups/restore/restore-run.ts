// The state that all steps of a restore share: the calls to the bucket, their retries, and the report of progress.

import type { RestoreProgress } from '../../../../common/admin-api/restore-progress.ts';
import { Tasks } from '../../../../common/flow/tasks.ts';
import { type ObjectStore, ObjectStoreError } from '../../../../common/port/object-store.ts';
import type { BrokerPorts } from '../../../ports.ts';
import { BucketCalls } from '../../bucket/bucket-calls.ts';
import { InvalidationStore } from '../../bucket/invalid/invalidation-store.ts';
import { startHeartbeats } from '../../bucket/points/heartbeat.ts';
import { PointStore } from '../../bucket/points/point-store.ts';
import { RestoreMeter } from './restore-meter.ts';

/** The restore cannot go on. The message is one line for the administrator. */
export class RestoreError extends Error {
  override readonly name = 'RestoreError';
}

export interface RestoreOptions {
  readonly ports: Pick<BrokerPorts, 'disk' | 'clock' | 'timers' | 'random' | 'crc32c' | 'logger'>;
  /** Undefined if the settings name no bucket. */
  readonly bucket: ObjectStore | undefined;
  /** For this time, a call is repeated while the bucket does not answer. Once the restore has begun, also while it refuses the credentials. */
  readonly patienceMs: number;
  /** The time for refused credentials before the restore has begun. Without it, they get only a few attempts. */
  readonly loginPatienceMs?: number;
  /** Resolves when the process must stop. */
  readonly ending?: Promise<unknown> | undefined;
  /** Called at the start with a function that describes the present progress, and at the end with undefined. */
  readonly onProgress?: (progress: (() => string) | undefined) => void;
  /** The same for programs. */
  readonly onRestore?: ((progress: (() => RestoreProgress) | undefined) => void) | undefined;
}

const reportMs = 5_000;
const heldReportMs = 60_000;
const temporaryCodes: ReadonlySet<string> = new Set(['unavailable', 'throttled', 'checksum']);
/** A key may be in rotation, and a new role or the token server of a new pod may not work yet. */
const loginCodes: ReadonlySet<string> = new Set(['credentials', 'denied']);
/** Other errors need an administrator. */
const otherAttempts = 3;

const stopped = (): RestoreError => new RestoreError('the restore was stopped; the next start continues it');

/** The runs on the two buckets of a clone share it. */
interface SharedRun {
  readonly options: RestoreOptions;
  readonly meter: RestoreMeter;
  readonly calls: BucketCalls[];
  hasBegun: boolean;
  /** The codes of the errors that the log has named since its last quiet report. */
  readonly loggedCodes: Set<string>;
}

export class RestoreRun {
  readonly ports: RestoreOptions['ports'];
  readonly calls: BucketCalls;
  /** The number of requests that have failed because the bucket did not answer. */
  outages = 0;
  readonly meter: RestoreMeter;
  readonly #shared: SharedRun;

  private constructor(bucket: ObjectStore, shared: SharedRun) {
    this.ports = shared.options.ports;
    this.calls = new BucketCalls(bucket, this.ports, new Tasks(this.ports, 'restore'));
    this.meter = shared.meter;
    this.#shared = shared;
    shared.calls.push(this.calls);
  }

  /** The restore has work to lose, or has taken the bucket. From now on, it waits for credentials as for the end of an outage. */
  begin(): void {
    this.#shared.hasBegun = true;
  }

  /** Returns a run on another bucket, which reports its progress through this one, and is stopped with it. */
  beside(bucket: ObjectStore): RestoreRun {
    return new RestoreRun(bucket, this.#shared);
  }

  /** Runs `work`, and logs its progress every few seconds. An ObjectStoreError becomes a RestoreError. */
  static async with<T>(options: RestoreOptions, work: (run: RestoreRun) => Promise<T>): Promise<T> {
    const { ports, bucket, ending, onProgress, onRestore } = options;
    if (bucket === undefined) throw new RestoreError('a restore needs the bucket: set caudal.remote.url');
    const meter = new RestoreMeter(ports.clock);
    const shared: SharedRun = { options, meter, calls: [], hasBegun: false, loggedCodes: new Set() };
    const run = new RestoreRun(bucket, shared);
    const reports = new Tasks(ports, 'restore-reports');
    reports.repeat(reportMs, () => {
      meter.sample();
      if (meter.failures.size === 0) shared.loggedCodes.clear();
      const { wait, ...figures } = meter.progress();
      const fields = { progress: meter.text(), ...figures, ...(wait && { waitsFor: wait.reason }) };
      // The warnings of `hold` replace these reports.
      if (wait?.reason !== 'confirmation') ports.logger.info('the restore goes on', fields);
      return reportMs;
    });
    void ending?.then(() => (reports.isStopped ? undefined : shared.calls.forEach((calls) => calls.close())));
    onProgress?.(() => meter.text());
    onRestore?.(() => meter.progress());
    try {
      return await work(run);
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      if (run.calls.isClosed) throw stopped();
      throw new RestoreError(`the restore cannot use the bucket (${error.code}): ${error.message}`);
    } finally {
      reports.cancel();
      // A request beside the one that has failed would otherwise be repeated for ever, and keep the process alive.
      for (const calls of shared.calls) calls.tasks.cancel();
      onProgress?.(undefined);
      onRestore?.(undefined);
    }
  }

  /** Undefined for an error that gets only a few attempts. */
  #patienceMsFor({ code }: ObjectStoreError): number | undefined {
    const { options, hasBegun } = this.#shared;
    if (loginCodes.has(code)) return hasBegun ? options.patienceMs : options.loginPatienceMs;
    return temporaryCodes.has(code) ? options.patienceMs : undefined;
  }

  async retry<T>(work: () => Promise<T>): Promise<T> {
    const { clock, logger } = this.ports;
    const { meter, loggedCodes } = this.#shared;
    const startMs = clock.monotonic();
    let refusedMs: number | undefined;
    let otherFailures = 0;
    let shown: ObjectStoreError | undefined;
    for (let failures = 0; ; failures++) {
      try {
        return await work().finally(() => shown && meter.failures.delete(shown));
      } catch (error) {
        if (!(error instanceof ObjectStoreError) || this.calls.isClosed) throw error;
        if (error.code === 'unavailable') this.outages++;
        const sinceMs = loginCodes.has(error.code) ? (refusedMs ??= clock.monotonic()) : startMs;
        const patienceMs = this.#patienceMsFor(error);
        const givesUp =
          patienceMs === undefined
            ? ++otherFailures >= otherAttempts
            : clock.monotonic() >= sinceMs + patienceMs;
        if (givesUp) throw error;
        meter.failures.add((shown = error));
        if (!loggedCodes.has(error.code))
          logger.warn('the restore waits for the bucket', { code: error.code, reason: error.message });
        loggedCodes.add(error.code);
      }
      await this.calls.pause(this.calls.backOffMs(failures));
    }
  }

  /** Throws RestoreError if the process must stop. */
  async pause(ms: number): Promise<void> {
    await this.calls.pause(ms);
    if (this.calls.isClosed) throw stopped();
  }

  /** Makes no further request, and reports `reason` until the process stops. Only a new start can go on. */
  async hold(reason: string): Promise<never> {
    this.meter.wait = { reason: 'confirmation', message: reason };
    for (;;) {
      this.ports.logger.warn('this node does not take the bucket', { reason });
      await this.pause(heldReportMs);
    }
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
