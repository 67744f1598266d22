/**
 * Leader election: only the operator that holds the Lease (coordination.k8s.io/v1) reconciles.
 *
 * Invariants:
 * - Clocks of other machines are not trusted. A lease has expired when this process has seen it unchanged for its whole duration.
 * - The holder measures its deadline from before it sent the renewal, and stops well before others may take the lease.
 * - A lost lease stays lost, and this process writes nothing more.
 */
import { type MonotonicMs, monotonicAdd } from '../../common/base/brand.ts';
import type { MetricRegistry } from '../../common/base/metrics.ts';
import type { Clock } from '../../common/port/clock.ts';
import type { Logger } from '../../common/port/logger.ts';
import type { Random } from '../../common/port/random.ts';
import type { TimerHandle, Timers } from '../../common/port/timers.ts';
import { between } from '../runtime/backoff.ts';
import { isConflict, KubeError, type KubeObject, type ObjectKey } from '../runtime/kubernetes.ts';
import { deployments, leases } from '../runtime/resources.ts';
import { leaderMetrics } from '../runtime/runtime-metrics.ts';
import { sleep } from '../runtime/waiting.ts';
import { type ApiClient, type Fence, unreachable } from './api-client.ts';
import { claimed, emptyLease, holderOf, type Lease, released } from './lease-record.ts';
import { collectionPath, objectPath } from './resource-path.ts';

export interface LeaseTimes {
  /** Time without a renewal after which others may take the lease. */
  readonly durationMs: number;
  /** Time after the last renewal at which the holder stops. The difference to the duration is the time for writes in flight. */
  readonly renewDeadlineMs: number;
  readonly retryMs: number;
}

export const leaseTimes: LeaseTimes = { durationMs: 15_000, renewDeadlineMs: 10_000, retryMs: 2_000 };

export interface LeaseDeps {
  /** A client without a fence and with its own rate limit: other requests must not delay a renewal. */
  readonly api: ApiClient;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: MetricRegistry;
}

export interface LeaseOptions {
  readonly key: ObjectKey;
  /** Unique for each process, also after a restart on the same machine. */
  readonly identity: string;
  /** Namespaces that the installation watches; none means all. */
  readonly namespaces: readonly string[];
  /** The Deployment of the operator, in the namespace of the lease. It owns a lease that this process creates. */
  readonly deployment?: string | undefined;
  readonly times?: LeaseTimes;
}

/** The lease from acquisition to loss or release. */
export interface Leadership extends Fence {
  /** Time since the lease was lost, at the latest since its deadline; 0 while it is held. */
  endedMs(): number;
  /** Releases the lease for the next operator. Call it when no write is in flight. Never rejects. */
  release(): Promise<void>;
}

export class LeaseElector {
  readonly #deps: LeaseDeps;
  readonly #options: LeaseOptions;
  readonly #times: LeaseTimes;
  /** The lease as last read, and the time when this version was first seen. */
  #observed: { readonly text: string; readonly since: MonotonicMs } = { text: '', since: 0 as MonotonicMs };

  constructor(deps: LeaseDeps, options: LeaseOptions) {
    this.#deps = deps;
    this.#options = options;
    this.#times = options.times ?? leaseTimes;
    deps.metrics.cell(leaderMetrics.isLeader, [options.key.name]).set(0);
  }

  /** Waits until this process holds the lease. Resolves with undefined if `signal` is aborted first. Never rejects. */
  async acquire(signal: AbortSignal): Promise<Leadership | undefined> {
    const { timers, random, logger, metrics } = this.#deps;
    const { key } = this.#options;
    let holder = '';
    while (!signal.aborted) {
      try {
        const found = await this.#tryToAcquire(signal);
        if (typeof found !== 'string') return found;
        if (found !== holder)
          logger.info('Lease is held by another operator', { lease: key.name, holder: found });
        holder = found;
      } catch (error) {
        if (signal.aborted) break;
        metrics.cell(leaderMetrics.renewFailures, [key.name]).add(1);
        logger.warn('Lease could not be acquired', { lease: key.name, error: unreachable(error).message });
      }
      const { retryMs } = this.#times;
      await sleep(timers, between(random, retryMs, retryMs * 1.2), signal);
    }
    return undefined;
  }

  /** Tries once to acquire the lease. Returns the leadership, or the identity of the current holder. */
  async #tryToAcquire(signal: AbortSignal): Promise<Leadership | string> {
    const { clock } = this.#deps;
    const { identity, namespaces } = this.#options;
    const existing = await this.#read(signal);
    const lease = existing ?? (await this.#newLease(signal));
    const holder = holderOf(lease);
    if (holder !== '' && holder !== identity && !this.#hasExpired(lease)) return holder;
    const sentAt = clock.monotonic();
    const { durationMs } = this.#times;
    const claim = claimed(lease, { identity, namespaces, durationMs, now: clock.wall() });
    const held =
      existing === undefined ? await this.#create(claim, signal) : await this.#write(claim, signal);
    // Throttled requests are retried, which may take longer than the lease is valid. The next attempt finds this process as holder.
    if (clock.monotonic() - sentAt >= this.#times.renewDeadlineMs)
      throw new KubeError(0, 'Timeout', 'the response arrived after the renewal deadline');
    return new LeaseTerm(this.#deps, this.#options, { lease: held, sentAt });
  }

  /** Without an owner, the lease would outlive its installation, and keep the namespaces from all later ones. */
  async #newLease(signal: AbortSignal): Promise<Lease> {
    const { key, deployment: name } = this.#options;
    const lease = emptyLease(key);
    if (name === undefined) return lease;
    try {
      const { metadata } = await this.#deps.api.request<KubeObject>({
        method: 'GET',
        path: objectPath(deployments, { namespace: key.namespace, name }),
        timeoutMs: this.#times.renewDeadlineMs / 2,
        signal,
      });
      const owner = {
        apiVersion: deployments.apiVersion,
        kind: deployments.kind,
        name,
        uid: metadata.uid ?? '',
      };
      return { ...lease, metadata: { ...lease.metadata, ownerReferences: [owner] } };
    } catch (error) {
      // Roles that users wrote for an earlier release lack this permission. A missing Deployment is an uninstall, and gets no lease.
      if (!(error instanceof KubeError && error.status === 403)) throw error;
      this.#deps.logger.warn('Lease gets no owner: delete it after an uninstall', { error: error.message });
      return lease;
    }
  }

  #hasExpired(lease: Lease): boolean {
    const now = this.#deps.clock.monotonic();
    const text = JSON.stringify(lease.spec ?? {});
    if (text !== this.#observed.text) this.#observed = { text, since: now };
    const seconds = lease.spec?.leaseDurationSeconds;
    const durationMs = seconds === undefined ? this.#times.durationMs : seconds * 1000;
    return now - this.#observed.since >= durationMs;
  }

  async #read(signal: AbortSignal): Promise<Lease | undefined> {
    try {
      return await this.#deps.api.request<Lease>({
        method: 'GET',
        path: objectPath(leases, this.#options.key),
        timeoutMs: this.#times.renewDeadlineMs / 2,
        signal,
      });
    } catch (error) {
      if (error instanceof KubeError && error.status === 404) return undefined;
      throw error;
    }
  }

  #create(lease: Lease, signal: AbortSignal): Promise<Lease> {
    return this.#deps.api.request<Lease>({
      method: 'POST',
      path: collectionPath(leases, this.#options.key.namespace),
      body: lease,
      timeoutMs: this.#times.renewDeadlineMs / 2,
      signal,
    });
  }

  #write(lease: Lease, signal: AbortSignal): Promise<Lease> {
    return this.#deps.api.request<Lease>(putOf(lease, this.#options, { signal, times: this.#times }));
  }
}

interface PutOptions {
  readonly signal: AbortSignal | undefined;
  readonly times: LeaseTimes;
}

/** The resource version in the body rejects the write if the lease has changed since it was read. */
function putOf(
  lease: Lease,
  { key }: LeaseOptions,
  { signal, times }: PutOptions,
): Parameters<ApiClient['request']>[0] {
  return {
    method: 'PUT',
    path: objectPath(leases, key),
    body: lease,
    timeoutMs: times.renewDeadlineMs / 2,
    ...(signal === undefined ? {} : { signal }),
  };
}

interface Renewal {
  readonly lease: Lease;
  /** Time just before the request was sent. */
  readonly sentAt: MonotonicMs;
}

/** One term of leadership, with its renewals. */
class LeaseTerm implements Leadership {
  readonly #deps: LeaseDeps;
  readonly #options: LeaseOptions;
  readonly #times: LeaseTimes;
  readonly #lost = new AbortController();
  #lease: Lease;
  #validUntil: MonotonicMs;
  #deadline: TimerHandle;
  readonly #renewing: Promise<void>;

  constructor(deps: LeaseDeps, options: LeaseOptions, { lease, sentAt }: Renewal) {
    this.#deps = deps;
    this.#options = options;
    this.#times = options.times ?? leaseTimes;
    this.#lease = lease;
    this.#validUntil = monotonicAdd(sentAt, this.#times.renewDeadlineMs);
    this.#deadline = this.#startDeadline();
    deps.metrics.cell(leaderMetrics.isLeader, [options.key.name]).set(1);
    deps.logger.info('Lease is held', { lease: options.key.name, identity: options.identity });
    this.#renewing = this.#renew();
  }

  get signal(): AbortSignal {
    return this.#lost.signal;
  }

  holds(): boolean {
    return !this.#lost.signal.aborted && this.#deps.clock.monotonic() < this.#validUntil;
  }

  endedMs(): number {
    return Math.max(0, this.#deps.clock.monotonic() - this.#validUntil);
  }

  async release(): Promise<void> {
    const held = this.holds();
    this.#end('released');
    await this.#renewing;
    if (!held) return;
    const { api, clock, logger } = this.#deps;
    try {
      const lease = released(this.#lease, clock.wall());
      await api.request(putOf(lease, this.#options, { signal: undefined, times: this.#times }));
    } catch (error) {
      logger.warn('Lease could not be released', { error: unreachable(error).message });
    }
  }

  #startDeadline(): TimerHandle {
    const { clock, timers } = this.#deps;
    return timers.after(this.#validUntil - clock.monotonic(), () => this.#end('not renewed in time'));
  }

  #end(reason: string): void {
    if (this.#lost.signal.aborted) return;
    const { metrics, logger } = this.#deps;
    const { key } = this.#options;
    this.#deadline.cancel();
    const now = this.#deps.clock.monotonic();
    if (now < this.#validUntil) this.#validUntil = now;
    metrics.cell(leaderMetrics.isLeader, [key.name]).set(0);
    logger[reason === 'released' ? 'info' : 'error']('Lease is no longer held', {
      lease: key.name,
      reason,
    });
    this.#lost.abort(new KubeError(0, 'NotLeader', `the lease is no longer held: ${reason}`));
  }

  /** Never rejects. */
  async #renew(): Promise<void> {
    const { timers, metrics, logger } = this.#deps;
    const { key } = this.#options;
    for (;;) {
      await sleep(timers, this.#times.retryMs, this.signal);
      if (this.signal.aborted) return;
      try {
        await this.#renewOnce();
      } catch (error) {
        if (this.signal.aborted) return;
        metrics.cell(leaderMetrics.renewFailures, [key.name]).add(1);
        logger.warn('Lease could not be renewed', { lease: key.name, error: unreachable(error).message });
        if (isConflict(error)) await this.#readAgain();
      }
    }
  }

  async #renewOnce(): Promise<void> {
    const { api, clock } = this.#deps;
    const { identity } = this.#options;
    const sentAt = clock.monotonic();
    const claim = claimed(this.#lease, { identity, durationMs: this.#times.durationMs, now: clock.wall() });
    const options = { signal: this.signal, times: this.#times };
    this.#lease = await api.request<Lease>(putOf(claim, this.#options, options));
    if (!this.holds()) {
      this.#end('renewed too late');
      return;
    }
    this.#validUntil = monotonicAdd(sentAt, this.#times.renewDeadlineMs);
    this.#deadline.cancel();
    this.#deadline = this.#startDeadline();
  }

  /**
   * Reads the lease after a conflict. The cause is a changed label, an earlier renewal whose response was lost, or a new holder.
   */
  async #readAgain(): Promise<void> {
    const { api } = this.#deps;
    const { key, identity } = this.#options;
    try {
      const lease = await api.request<Lease>({
        method: 'GET',
        path: objectPath(leases, key),
        timeoutMs: this.#times.renewDeadlineMs / 2,
        signal: this.signal,
      });
      if (holderOf(lease) === identity) this.#lease = lease;
      else this.#end(`taken by ${holderOf(lease)}`);
    } catch {
      // Ignored: the lease ends at its deadline unless a renewal succeeds.
    }
  }
}
