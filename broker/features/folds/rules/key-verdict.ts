// Decides whether the key merge (`../key-merge.ts`) appends the newest record that a closed partition has of a key.
//
// For example, the target has the join offset 40 and the last stable offset 50:
//
//   The target has the key            Verdict
//   never, or only at 30              append       The record of the closed partition is the newest one.
//   at 45, committed                  superseded   The record of the target is newer.
//   at 45, in an aborted transaction  append
//   at 55                             undecided    Its transaction may still commit or abort.

export type KeyVerdict = 'append' | 'superseded' | 'undecided';

/**
 * Both offsets are of the newest record of the key in the target from the join offset on, or -1. `committedAt` counts only committed records
 * below `stableEnd`, the last stable offset. `writtenAt` counts all records.
 */
export function keyVerdict(committedAt: number, writtenAt: number, stableEnd: number): KeyVerdict {
  if (committedAt >= 0) return 'superseded';
  return writtenAt >= stableEnd ? 'undecided' : 'append';
}
