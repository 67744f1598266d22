// Applies the quotas of requests to one connection. A request above its quota is executed. Its response tells the throttle time, and
// the connection is paused for that time (KIP-219). So a client that ignores the field is limited too.
//
// - A new connection does not escape a debt: its first request with a byte quota waits until the debt is repaid.
// - A pause ends within a second when its quota changes.

import type { MonotonicMs } from '../../../common/base/brand.ts';
import type { MetadataImage } from '../../core/metadata/image.ts';
import type { TimerHandle, Timers } from '../../../common/port/timers.ts';
import type { InFlightRequest } from '../connection/in-flight-request.ts';
import type { ConnectionInfo } from '../request-context.ts';
import type { ClientQuotas } from './client-quotas.ts';
import type { QuotaAccount } from './quota-ledger.ts';
import { claimsToBeFromBroker } from './route-quota.ts';

export interface Throttling {
  readonly quotas: ClientQuotas;
  readonly image: () => MetadataImage;
  readonly timers: Timers;
  /** True if the client may send the requests of brokers. */
  readonly mayActAsBroker: (connection: ConnectionInfo) => boolean;
}

interface Pause {
  readonly until: number;
  /** The account whose debt is the reason. */
  readonly account: QuotaAccount | undefined;
  /** False while a request waits without having been told why. Reading continues then, to notice that its client gives up. */
  readonly stopsReading: boolean;
}

/** `request_percentage` counts hundredths of a second. */
const requestMsPerUnit = 10;
const checkEveryMs = 1_000;
const int32Max = 2 ** 31 - 1;

export class ConnectionThrottle {
  readonly #throttling: Throttling;
  readonly #onResume: () => void;
  /** Gets the time by which a pause has become longer. */
  readonly #onPaused: (ms: number) => void;
  #pause: Pause | undefined;
  #timer: TimerHandle | undefined;
  /** Start of the current request. Undefined while there are no quotas. */
  #beganAt: MonotonicMs | undefined;
  /** The accounts that this connection has used. */
  #known: WeakSet<QuotaAccount> | undefined;

  constructor(throttling: Throttling, onResume: () => void, onPaused: (ms: number) => void) {
    this.#throttling = throttling;
    this.#onResume = onResume;
    this.#onPaused = onPaused;
  }

  get stopsReading(): boolean {
    return this.#pause?.stopsReading === true;
  }

  /** True if the cluster had any quota at the last `mayBegin`. */
  get hasQuotas(): boolean {
    return this.#beganAt !== undefined;
  }

  /** Holds back the first request of a new connection. */
  delay(ms: number): void {
    this.#pauseFor(ms, undefined, false);
  }

  /** Called before a request is decoded. Returns false if it must wait. */
  mayBegin(): boolean {
    if (this.#pause !== undefined) return false;
    const { quotas, image } = this.#throttling;
    this.#beganAt = quotas.follow(image()) ? quotas.clock.monotonic() : undefined;
    return true;
  }

  /** Called before the handler. Returns false if the request must wait; it is then offered again later. */
  admits(request: InFlightRequest): boolean {
    if (this.#beganAt === undefined) return true;
    const account = this.#bytesAccountOf(request);
    if (account === undefined) return true;
    const { allowance } = account;
    const debtMs = this.#known?.has(account) === true ? 0 : allowance.debtMs(this.#beganAt);
    (this.#known ??= new WeakSet()).add(account);
    if (debtMs > 0) {
      this.#pauseFor(debtMs, account, false);
      return false;
    }
    const { quota } = request.route;
    if (quota.kind === 'fetch') {
      // A larger response would be followed by a pause that is longer than the timeouts of the client.
      const { perSecond, burstMs } = allowance.terms;
      quota.limit(request.body, Math.ceil((perSecond * burstMs) / 1_000));
    } else this.#charge(account, request.bytes);
    return true;
  }

  /** Called when the handler has returned. The time for which a request waits afterwards is free. */
  onHandled(request: InFlightRequest): void {
    if (this.#beganAt === undefined) return;
    const account = this.#timeAccountOf(request);
    if (account !== undefined)
      this.#charge(account, (this.#throttling.quotas.clock.monotonic() - this.#beganAt) / requestMsPerUnit);
  }

  /** Called before the response, also if there is none. Charges the work of the conversion thread, and that in slices. */
  onAnswered(request: InFlightRequest): void {
    const workMs = (request.conversionMs ?? 0) + (request.slicedMs ?? 0);
    if (this.#beganAt === undefined || workMs === 0) return;
    const account = this.#timeAccountOf(request);
    if (account !== undefined) this.#charge(account, workMs / requestMsPerUnit);
  }

  /** Returns the response with its throttle time. */
  tell(request: InFlightRequest, answer: object): object {
    if (this.#beganAt === undefined) return answer;
    const { quotas } = this.#throttling;
    const { quota } = request.route;
    if (quota.kind === 'fetch') {
      const account = this.#bytesAccountOf(request);
      if (account !== undefined) this.#charge(account, quota.bytesOf(answer));
    }
    // The controller has applied the quota of mutations.
    const { throttleTimeMs: toldMs = 0 } = answer as { readonly throttleTimeMs?: number };
    this.#pauseFor(toldMs, undefined, true);
    if (this.#pause === undefined) return answer;
    const leftMs = Math.max(0, Math.round(this.#pause.until - quotas.clock.monotonic()));
    return { ...answer, throttleTimeMs: Math.min(leftMs, int32Max) };
  }

  close(): void {
    this.#timer?.cancel();
  }

  /** A request that claims to come from a broker is exempt only if its sender may act as one. */
  #isExempt({ route: { quota }, body, apiVersion, connection }: InFlightRequest): boolean {
    if (quota.kind === 'exempt') return true;
    const isFromBroker = claimsToBeFromBroker(quota, body, apiVersion);
    return isFromBroker && this.#throttling.mayActAsBroker(connection);
  }

  #timeAccountOf(request: InFlightRequest): QuotaAccount | undefined {
    const { quotas } = this.#throttling;
    if (quotas.request.isEmpty || this.#isExempt(request)) return undefined;
    return quotas.accountOf(quotas.request, request);
  }

  #bytesAccountOf(request: InFlightRequest): QuotaAccount | undefined {
    const { quotas } = this.#throttling;
    const { kind } = request.route.quota;
    if (kind === 'produce') return quotas.accountOf(quotas.produce, request);
    if (kind !== 'fetch' || quotas.fetch.isEmpty || this.#isExempt(request)) return undefined;
    return quotas.accountOf(quotas.fetch, request);
  }

  #charge(account: QuotaAccount, count: number): void {
    const now = this.#throttling.quotas.clock.monotonic();
    account.used += count;
    account.allowance.take(count, now);
    this.#pauseFor(account.allowance.debtMs(now), account, true);
  }

  /** The longest of several pauses counts. */
  #pauseFor(ms: number, account: QuotaAccount | undefined, stopsReading: boolean): void {
    if (ms <= 0) return;
    const { quotas, timers } = this.#throttling;
    const until = quotas.clock.monotonic() + ms;
    if (until <= (this.#pause?.until ?? Number.NEGATIVE_INFINITY)) return;
    if (account !== undefined) account.throttledMs += ms;
    this.#onPaused(Math.min(ms, until - (this.#pause?.until ?? Number.NEGATIVE_INFINITY)));
    this.#pause = { until, account, stopsReading };
    this.#timer ??= timers.after(Math.min(ms, checkEveryMs), () => this.#check());
  }

  #check(): void {
    const { quotas, image, timers } = this.#throttling;
    const { until, account } = this.#pause!;
    quotas.follow(image());
    const leftMs = account?.isClosed === true ? 0 : Math.round(until - quotas.clock.monotonic());
    this.#timer = leftMs > 0 ? timers.after(Math.min(leftMs, checkEveryMs), () => this.#check()) : undefined;
    if (leftMs > 0) return;
    this.#pause = undefined;
    this.#onResume();
  }
}
