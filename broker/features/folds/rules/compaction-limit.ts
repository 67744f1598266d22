// Keeps compaction of a target below its join offset until the keys of its closed partitions are merged (`../key-merge.ts`).
//
// For example, the join offset is 40, and a client deletes a key with a tombstone at offset 45. If compaction removed this tombstone, the
// merge would not find the key in the target. It would append the old value from the closed partition, and the deleted key would return.

import { type FoldedTopic, joinOffsetOf, presentFold } from '../../../core/metadata/feature-records/fold.ts';

/** Returns the first offset that compaction must leave alone, or Infinity. */
export function compactionLimit(topic: FoldedTopic, partition: number): number {
  const fold = presentFold(topic);
  const awaitsKeys = fold?.copies === true && (fold.phase === 'fold' || fold.phase === 'drain');
  if (!awaitsKeys) return Infinity;
  if (partition < fold.to) return joinOffsetOf(fold, partition);
  // A mirror may have missed a whole fold. A closed partition can then have the tombstone for a key of another closed one.
  return topic.mirror?.fold === undefined ? Infinity : 0;
}
