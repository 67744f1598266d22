/** Checks of the deliveries that workers have seen. */
import assert from 'node:assert/strict';
import type { Delivery } from './share-driver.ts';

/** The deliveries of each record, oldest first. */
export const byRecord = (deliveries: readonly Delivery[]): Map<number, Delivery[]> =>
  Map.groupBy(
    deliveries.toSorted((a, b) => a.receivedAt - b.receivedAt),
    ({ number }) => number,
  );

/**
 * Each of these records was accepted, and only one acceptance was confirmed. A client may still hand out a record that it has fetched from a
 * former leader. So the time of a delivery proves nothing, but a second confirmation shows that a leader has delivered a finished record.
 */
export function assertAcceptedOnce(deliveries: readonly Delivery[], numbers: readonly number[]): void {
  const acceptances = byRecord(deliveries.filter(({ isAccepted }) => isAccepted));
  const lost = numbers.filter((number) => !acceptances.has(number));
  assert.deepEqual(lost.slice(0, 20), [], `${lost.length} records are lost`);
  for (const ofRecord of acceptances.values()) {
    const confirmed = ofRecord.filter(({ confirmedAt }) => confirmedAt !== null);
    assert.ok(confirmed.length <= 1, `delivered again after a confirmation: ${JSON.stringify(ofRecord)}`);
  }
}

/** Returns the deliveries that came before the previous record with the same key was accepted. Keys take turns. */
export function earlyDeliveries(deliveries: readonly Delivery[], keys: number): Delivery[] {
  const acceptedAt = new Map<number, number>();
  for (const { number, isAccepted, acknowledgedAt } of deliveries)
    if (isAccepted) acceptedAt.set(number, Math.min(acknowledgedAt, acceptedAt.get(number) ?? Infinity));
  return deliveries.filter(
    ({ number, receivedAt }) => number >= keys && receivedAt < (acceptedAt.get(number - keys) ?? Infinity),
  );
}

/** After each confirmed release, the record has waited at least for its back-off. Returns the number of such waits. */
export function assertBackoff(deliveries: readonly Delivery[], backoffMs: number): number {
  /** The broker's clock counts whole milliseconds. */
  const roundingMs = 2;
  let waits = 0;
  for (const ofRecord of byRecord(deliveries).values())
    for (const release of ofRecord.filter(
      ({ isAccepted, confirmedAt }) => !isAccepted && confirmedAt !== null,
    ))
      for (const next of ofRecord.filter(
        ({ deliveryCount }) => deliveryCount === release.deliveryCount + 1,
      )) {
        const dueAt = release.acknowledgedAt + backoffMs * 2 ** (release.deliveryCount - 1);
        assert.ok(next.receivedAt + roundingMs >= dueAt, `retried too early: ${JSON.stringify(ofRecord)}`);
        waits++;
      }
  return waits;
}
