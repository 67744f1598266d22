// The clocks of all brokers, as one active controller has heard them. Its own clock has one vote, like the
// others. Reports age by the monotonic clock, so a jump of the controller's wall clock changes none of them.

import type { BrokerId } from '../../../common/base/brand.ts';
import {
  type ClockTimes,
  clockToleranceMs,
  type ClockVerdict,
  judgeClocks,
  wrongClocks,
} from './clock-rule.ts';
import type { HealthFinding } from './health-verdict.ts';

/** Both clocks of a machine at one moment, without any correction. */
export interface ClockReport {
  readonly wallMs: number;
  readonly monotonicMs: number;
}

export interface ClockHeartbeat {
  readonly broker: BrokerId;
  readonly brokerEpoch: number;
  /** Undefined from Apache Kafka and from release 0.3.0. Such a broker has no vote. */
  readonly report: ClockReport | undefined;
}

interface HeardClock extends ClockHeartbeat {
  readonly atMs: number;
  /** A heartbeat that was delayed looks like a clock that is behind. So it does not count. */
  readonly mayBeLate: boolean;
  /** Its wall clock minus `atMs`, in the last punctual report. */
  readonly base: number;
}

/** A new time counts if two heartbeats arrive as far apart as they were sent, within this time. */
const delayMsMax = 500;
/** If most brokers stay away for this time, the others decide without them. */
const absenceMs = 10_000;
/** A single clock waits longer. The other brokers may be recovering their logs. */
const loneAbsenceMs = 300_000;

export class ClockComparison {
  readonly #self: BrokerId;
  readonly #freshMs: number;
  readonly #heard = new Map<BrokerId, HeardClock>();
  #wrong = new Map<BrokerId, { readonly aheadMs: number; readonly sinceMs: number }>();
  #tooFewSinceMs: number | undefined;
  /** The last time of a majority, minus the monotonic clock. */
  #agreedBase: number;

  /** Each running broker reports within `freshMs`. */
  constructor(self: BrokerId, freshMs: number, agreedBase: number = Infinity) {
    this.#self = self;
    this.#freshMs = freshMs;
    this.#agreedBase = agreedBase;
  }

  hear(heartbeat: ClockHeartbeat, atMs: number): void {
    const { broker, brokerEpoch, report } = heartbeat;
    const last = this.#heard.get(broker);
    const delayMs =
      report && last?.report && last.brokerEpoch === brokerEpoch
        ? atMs - last.atMs - (report.monotonicMs - last.report.monotonicMs)
        : 0;
    const base = (report?.wallMs ?? 0) - atMs;
    const known = last?.base ?? base;
    const isPunctual = Math.abs(delayMs) <= delayMsMax;
    const mayBeLate = !isPunctual && Math.abs(base - known) > clockToleranceMs;
    this.#heard.set(broker, { ...heartbeat, atMs, mayBeLate, base: isPunctual ? base : known });
  }

  /** `brokers` are all registered ones, also if they are fenced. A new cluster expects at least `countMin`. */
  judge(own: ClockReport, brokers: Iterable<BrokerId>, countMin: number): ClockVerdict {
    const nowMs = own.monotonicMs;
    const nodes = new Set(brokers).add(this.#self);
    const times = new Map<BrokerId, number>();
    let count = Math.max(nodes.size, countMin);
    for (const { broker, report, atMs, mayBeLate, base } of this.#heard.values()) {
      if (!nodes.has(broker)) this.#heard.delete(broker);
      else if (report === undefined) count--;
      else if (!mayBeLate && nowMs - atMs <= this.#freshMs) times.set(broker, base + nowMs);
    }
    times.set(this.#self, own.wallMs);
    const verdict = judgeClocks(times, this.#votes(times.size, count, nowMs));
    this.#noteWrong(times, verdict, nowMs);
    return verdict;
  }

  /** Clocks that jump together are heard one after the other. So a finding needs a whole round of reports. */
  findings(nowMs: number): HealthFinding[] {
    const all = Array.from(
      this.#wrong,
      ([broker, { aheadMs, sinceMs }]): HealthFinding => ({
        broker,
        cause: 'wrong-clock',
        outcome: 'reported',
        forMs: Math.round(nowMs - sinceMs),
        measuredMs: aheadMs,
        usualMs: 0,
        peers: [],
      }),
    );
    return all.filter(({ forMs }) => forMs >= this.#freshMs);
  }

  #votes(heard: number, count: number, nowMs: number): number {
    this.#tooFewSinceMs = heard > count / 2 ? undefined : (this.#tooFewSinceMs ?? nowMs);
    const waitedMs = nowMs - (this.#tooFewSinceMs ?? nowMs);
    return waitedMs >= (heard > 1 ? absenceMs : loneAbsenceMs) ? heard : count;
  }

  #noteWrong(times: ClockTimes, verdict: ClockVerdict, nowMs: number): void {
    const before = this.#wrong;
    this.#wrong = new Map();
    if (verdict.outcome === 'agreed') this.#agreedBase = verdict.earliestMs - nowMs;
    for (const [broker, aheadMs] of wrongClocks(times, verdict))
      if (Math.abs(times.get(broker)! - nowMs - this.#agreedBase) > clockToleranceMs)
        this.#wrong.set(broker, { aheadMs, sinceMs: before.get(broker)?.sinceMs ?? nowMs });
  }
}
