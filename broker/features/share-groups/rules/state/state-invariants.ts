// Asserts the invariants of the stored share state on each decision of `ShareStateMachine`, before its records are applied.
//
// Each assertion compares a new record with the state before it. So it holds for any command and for any stored state, also one
// that Apache Kafka or an older release has written. A replay asserts nothing, because its records come from the disk.
//
// See `docs/internals/share-groups.md#invariants`.

import { assert } from '../../../../../common/base/assert.ts';
import type { ShareSnapshotValue } from '../../../../../common/protocol/generated/record/share-snapshot-value.ts';
import type { StateBatch } from './share-state.ts';
import { isFinished } from './state-batches.ts';
import type { StateRecord } from './state-records.ts';

/** Asserts that a record changes the epochs and the start offset only as its operation may. */
export function assertAllowedChange(
  operation: string,
  before: ShareSnapshotValue,
  record: StateRecord,
): void {
  const after = record.value;
  if (after === null) return;
  const stateEpoch = 'stateEpoch' in after ? after.stateEpoch : before.stateEpoch;
  assert(stateEpoch >= before.stateEpoch, 'the stored state epoch falls');
  assert(
    after.leaderEpoch <= before.leaderEpoch || operation === 'read',
    'only a read raises the leader epoch',
  );
  if (operation === 'initialize') return;
  assert(stateEpoch === before.stateEpoch, 'only an initialization changes the state epoch');
  assert(after.leaderEpoch >= before.leaderEpoch, 'the stored leader epoch falls');
  // A read lowers the start offset if the log of the new leader has lost its end.
  assert(after.startOffset >= before.startOffset || operation === 'read', 'the stored start offset falls');
}

/** Asserts that no written batch has an offset that is finished in `stored`. Both lists must be results of `mergeBatches`. */
export function assertFinishedUntouched(written: readonly StateBatch[], stored: readonly StateBatch[]): void {
  for (const { firstOffset, lastOffset } of written)
    for (let at = indexAt(stored, firstOffset); (stored[at]?.firstOffset ?? Infinity) <= lastOffset; at++)
      assert(!isFinished(stored[at]!), 'a write changes a finished record');
}

/** Returns the index of the first batch that ends at or after `offset`. */
function indexAt(batches: readonly StateBatch[], offset: number): number {
  let low = 0;
  let high = batches.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (batches[middle]!.lastOffset < offset) low = middle + 1;
    else high = middle;
  }
  return low;
}
