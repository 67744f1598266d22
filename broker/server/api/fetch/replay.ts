// Recognizes the response of a reader that catches up. Such a response gives way to producers.

import type { FetchResult } from '../../../host/replication/read/fetch-result.ts';
import type { WatchedTarget } from './watched-partition.ts';

/** True if the response has old records, and no producer waits for its reader. */
export function isReplay(
  targets: readonly WatchedTarget[],
  results: readonly FetchResult[],
  isFollower: boolean,
): boolean {
  let hasOldRecords = false;
  for (let index = 0; index < targets.length; index++) {
    const { partition, fetchOffset } = targets[index]!;
    const { log } = partition.stored;
    // If the old records have filled the response, the awaited ones come with the next.
    if (isFollower && partition.highWatermark <= fetchOffset && fetchOffset < log.writtenOffset) return false;
    hasOldRecords ||= results[index]!.read.bytes > 0 && log.tail.find(fetchOffset) < 0;
  }
  return hasOldRecords;
}
