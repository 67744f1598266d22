// Predicts when the first unread record of a group passes a limit of the retention. Two samples of the backlog show how fast its age and
// its size grow. Retention deletes whole segments, so the record may live longer, but not shorter.

/** The records that a group has not read. */
export interface BacklogSample {
  readonly atMs: number;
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

/** Consumers commit every five seconds. Samples that are closer together show no speed. */
const spanMsMin = 10_000;
/** A backlog below this age, and below this share of each limit, is normal between two commits. */
const usualAgeMs = 60_000;
const usualShare = 0.1;

function msUntil(limit: number, value: number, growthPerMs: number): number {
  if (limit < 0) return Infinity;
  if (value >= limit) return 0;
  return growthPerMs > 0 ? (limit - value) / growthPerMs : Infinity;
}

/** Returns Infinity if the group keeps up. Without an earlier sample, it assumes that the group has stopped. */
export function msUntilExpiry(
  { retentionMs, retentionBytes }: RetentionLimits,
  now: BacklogSample,
  earlier: BacklogSample | undefined,
): number {
  const { records, bytes, ageMs } = now;
  const isSmall = (value: number, limit: number): boolean => limit < 0 || value < usualShare * limit;
  const isUsual = ageMs < usualAgeMs && isSmall(ageMs, retentionMs) && isSmall(bytes, retentionBytes);
  if (records === 0 || isUsual) return Infinity;
  const showsSpeed = earlier !== undefined && earlier.records > 0 && now.atMs - earlier.atMs >= spanMsMin;
  const before = showsSpeed
    ? earlier
    : { atMs: now.atMs - Math.max(1, ageMs), records: 0, bytes: 0, ageMs: 0 };
  const growth = (of: keyof BacklogSample): number => (now[of] - before[of]) / (now.atMs - before.atMs);
  const expiryMs = Math.min(
    msUntil(retentionMs, ageMs, Math.min(1, growth('ageMs'))),
    msUntil(retentionBytes, bytes, growth('bytes')),
  );
  const catchUpMs = msUntil(records, 0, -growth('records'));
  return catchUpMs < expiryMs ? Infinity : expiryMs;
}
