// Predicts when the first unread record of a group passes a limit of the retention. Retention deletes whole segments, so the record may
// live longer, but not shorter.
//
// The backlog of a healthy group grows between two commits, and falls with each one. So growth alone means nothing. A group gets a forecast
// only if its backlog has grown by more than a tolerance, and still grows. The tolerance follows from the falls that were seen and from
// the room up to the limit. It is at most half of that room, so a group that stops is always warned in time.
//
// The age and the size of a backlog each have their own history of values. For example, a group commits every
// 5 minutes. The age of its backlog then falls 5 minutes below its peak, so it may grow by twice that.

/** The records that a group has not read. */
export interface BacklogSample {
  readonly atMs: number;
  /** The committed offset. */
  readonly offset: number;
  readonly records: number;
  readonly bytes: number;
  /** Age of the first record. */
  readonly ageMs: number;
}

/** -1: no limit. */
export interface RetentionLimits {
  readonly retentionMs: number;
  readonly retentionBytes: number;
}

/** The speed of a group is measured over this time at least, if there are samples. */
const spanMs = 30_000;
/** Consumers commit every five seconds. Samples that are closer together show no speed. */
const spanMsMin = 10_000;
/** A backlog below this age, and below this share of each limit, is normal between two commits. */
const usualAgeMs = 60_000;
const usualShare = 0.1;
/** A group may pause for this share of the time that it has left, and at most for this time, before it counts as stopped. */
const pauseShare = 0.1;
const pauseMsMax = 3_600_000;
/** Above this share of a limit, a group counts as stopped until its first samples show that it keeps up. */
const nearShare = 0.8;
/** A fall is forgotten when the backlog has stayed low for this multiple of the pause that caused it, and for `pauseMsMax`. */
const fallMemoryFactor = 10;
/** A backlog still grows if its peak rises at this share of the speed of a group that has stopped. */
const growthShareMin = 0.02;
/** Below this share of that speed, the growth is smaller than the noise of the commits. It then shows only over a long time. */
const slowGrowthShare = 0.1;
const pointsMax = 24;

interface HistoryPoint {
  readonly atMs: number;
  readonly value: number;
  readonly records: number;
  /** The highest value since the point before. */
  readonly high: number;
  /** The largest fall before that highest value. */
  readonly fall: number;
}

const peakOf = (points: readonly HistoryPoint[]): number => Math.max(0, ...points.map(({ high }) => high));

/** The history of the age or the size of one backlog. */
class BacklogHistory {
  readonly #measure: 'ageMs' | 'bytes';
  /** Oldest first. Older points are further apart. */
  #points: HistoryPoint[] = [];
  /** The growth of the value per millisecond if the group reads nothing. */
  #stoppedRate = 0;
  #peak = 0;
  #fall = 0;
  #fallExpiresAtMs = 0;

  constructor(measure: 'ageMs' | 'bytes') {
    this.#measure = measure;
  }

  /** With `restarts`, the earlier points say nothing about the present speed. */
  add(sample: BacklogSample, restarts: boolean): void {
    const { atMs, records, ageMs, [this.#measure]: value } = sample;
    if (ageMs > 0) this.#stoppedRate = value / ageMs;
    if (atMs > this.#fallExpiresAtMs && this.#fall > 0) {
      this.#peak = 0;
      this.#fall = 0;
    }
    this.#peak = Math.max(this.#peak, value);
    const belowPeak = this.#peak - value;
    // The fall is larger than any before, or the backlog is back in the upper half of it. Both renew its memory.
    const isNewOrRepeated = belowPeak > this.#fall || belowPeak < this.#fall / 2;
    this.#fall = Math.max(this.#fall, belowPeak);
    if (isNewOrRepeated)
      this.#fallExpiresAtMs = atMs + Math.max(pauseMsMax, fallMemoryFactor * this.#asMs(this.#fall));
    if (restarts) this.#points = [];
    this.#points.push({ atMs, value, high: value, records, fall: this.#fall });
    if (this.#points.length > pointsMax) this.#thinOut(atMs);
  }

  /** The time in which the backlog of a stopped group grows by this much. */
  #asMs(growth: number): number {
    return this.#stoppedRate > 0 ? growth / this.#stoppedRate : 0;
  }

  /** Removes the point that leaves the smallest gap, in proportion to its age. */
  #thinOut(nowMs: number): void {
    const points = this.#points;
    const gaps = points
      .slice(1, -1)
      .map(({ atMs }, at) => (points[at + 2]!.atMs - points[at]!.atMs) / (nowMs - atMs + spanMs));
    const at = 1 + gaps.indexOf(Math.min(...gaps));
    const { high, fall } = points.splice(at, 1)[0]!;
    if (high > points[at]!.high) points[at] = { ...points[at]!, high, fall };
  }

  msUntil(limit: number, isStopped: boolean): number {
    const now = this.#points.at(-1)!;
    if (limit < 0) return Infinity;
    if (now.value >= limit) return 0;
    const grownSince = this.#grownSince(limit);
    const base = grownSince ?? (isStopped || this.#isNewAndNearLimit(limit) ? this.#recent() : undefined);
    if (base === undefined) return Infinity;
    const elapsedMs = now.atMs - base.atMs;
    const showsSpeed = base.records > 0 && elapsedMs >= spanMsMin;
    const measured = showsSpeed ? (now.value - base.value) / elapsedMs : this.#stoppedRate;
    // An age grows at most as fast as the clock, and exactly so for a group that counts as stopped.
    const ageGrowth = grownSince === undefined ? 1 : Math.min(1, measured);
    const growth = this.#measure === 'ageMs' ? ageGrowth : measured;
    const expiryMs = growth > 0 ? (limit - now.value) / growth : Infinity;
    // All records of a burst have about the same age. So the age grows although the group will soon have read them.
    const readRecords = showsSpeed ? base.records - now.records : 0;
    return readRecords > 0 && (now.records * elapsedMs) / readRecords < expiryMs ? Infinity : expiryMs;
  }

  /** The growth of the value during the longest pause that a group may take at this point. */
  #pauseGrowth(limit: number, { value }: HistoryPoint): number {
    return Math.min(pauseShare * (limit - value), pauseMsMax * this.#stoppedRate);
  }

  /** The newest point that shows a speed, or else the oldest one. */
  #recent(points: readonly HistoryPoint[] = this.#points): HistoryPoint | undefined {
    const nowMs = this.#points.at(-1)!.atMs;
    return points.findLast(({ atMs }) => nowMs - atMs >= spanMs) ?? points[0];
  }

  /** The point since which the backlog has grown by more than the tolerance. Undefined if there is none, or the growth has ended. */
  #grownSince(limit: number): HistoryPoint | undefined {
    const now = this.#points.at(-1)!;
    const toleranceAt = (point: HistoryPoint): number =>
      Math.min((limit - point.value) / 2, Math.max(2 * this.#fall, this.#pauseGrowth(limit, point)));
    const lower = this.#points.filter(
      (point) => point.atMs < now.atMs && point.value < limit && now.value - point.value > toleranceAt(point),
    );
    const base = this.#recent(lower);
    if (base !== undefined && this.#growsNow(base)) return base;
    return lower.findLast((point) => this.#growsSlowly(point));
  }

  /** True if the newest points have the highest value since `base`. */
  #growsNow(base: HistoryPoint): boolean {
    const now = this.#points.at(-1)!;
    const since = this.#points.filter(({ atMs }) => atMs > base.atMs);
    const peak = since.reduce((highest, point) => (point.high > highest.high ? point : highest));
    // After a usual fall, the backlog needs some time and some samples to reach a new peak.
    const intervalMs = now.atMs - this.#points.at(-2)!.atMs;
    const lateMs = Math.max(spanMs, 4 * this.#asMs(peak.fall) + 2 * intervalMs);
    const earlier = since.filter(({ atMs }) => now.atMs - atMs > lateMs);
    return peak.high - peakOf(earlier) > growthShareMin * lateMs * this.#stoppedRate;
  }

  /** True if the group is only a little too slow: the last quarter of the time since `base` has at least an eighth of the growth. */
  #growsSlowly(base: HistoryPoint): boolean {
    const now = this.#points.at(-1)!;
    const growth = now.value - base.value;
    const elapsedMs = now.atMs - base.atMs;
    if (growth >= slowGrowthShare * elapsedMs * this.#stoppedRate) return false;
    const since = this.#points.filter(({ atMs }) => atMs > base.atMs);
    const earlier = since.filter(({ atMs }) => now.atMs - atMs >= elapsedMs / 4);
    return earlier.length > 0 && peakOf(since) - peakOf(earlier) > growth / 8;
  }

  /** True if the history is too short for `#grownSince`, and has not shown that the group keeps up. */
  #isNewAndNearLimit(limit: number): boolean {
    const first = this.#points[0]!;
    const now = this.#points.at(-1)!;
    const isNew = now.atMs - first.atMs <= 2 * this.#asMs(this.#pauseGrowth(limit, first));
    // The growth of a slow group needs some time to exceed the fall of one commit.
    const isTooEarly = now.atMs - first.atMs < Math.min(4 * this.#asMs(this.#fall), 2 * spanMs);
    const keepsUp = !isTooEarly && now.value - first.value < 1.5 * this.#fall;
    return isNew && now.value >= nearShare * limit && !keepsUp;
  }
}

/** The forecast for one group in one partition. */
export class ExpiryForecast {
  readonly #ages = new BacklogHistory('ageMs');
  readonly #sizes = new BacklogHistory('bytes');
  #last: BacklogSample | undefined;
  /** The committed offset has risen since the first sample, or since the last reset. */
  #hasAdvanced = false;

  add(sample: BacklogSample, limits: RetentionLimits): void {
    const last = this.#last ?? sample;
    if (sample.offset !== last.offset) this.#hasAdvanced = sample.offset > last.offset;
    // A backlog cannot age faster than the clock. So the group was reset, or has got records with old timestamps.
    const hasJumped = sample.ageMs - last.ageMs > sample.atMs - last.atMs + spanMsMin;
    // The age of the same record jumps only because its estimate changes, as when another reader loads the index of its segment.
    const isSameRecord = sample.offset === last.offset && last.records > 0;
    const restarts = (hasJumped && !isSameRecord) || sample.offset < last.offset || isUsual(sample, limits);
    this.#ages.add(sample, restarts);
    this.#sizes.add(sample, restarts);
    this.#last = sample;
  }

  /**
   * Counts from the last sample. Returns Infinity if the group keeps up. A group without members counts as stopped, unless it was seen to
   * commit: consumers that assign partitions to themselves are no members.
   */
  msUntilExpiry(limits: RetentionLimits, hasMembers: boolean): number {
    if (this.#last === undefined || isUsual(this.#last, limits)) return Infinity;
    const isStopped = !hasMembers && !this.#hasAdvanced;
    return Math.min(
      this.#ages.msUntil(limits.retentionMs, isStopped),
      this.#sizes.msUntil(limits.retentionBytes, isStopped),
    );
  }
}

function isUsual({ records, bytes, ageMs }: BacklogSample, limits: RetentionLimits): boolean {
  const isSmall = (value: number, limit: number): boolean => limit < 0 || value < usualShare * limit;
  return (
    records === 0 ||
    (ageMs < usualAgeMs && isSmall(ageMs, limits.retentionMs) && isSmall(bytes, limits.retentionBytes))
  );
}
