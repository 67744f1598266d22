// Finds the partitions for which a source broker has not really answered for a long time: it has throttled each fetch, or has left them out of
// its responses. Without an answer, the copy of a partition cannot notice that by itself.

import type { MirrorProblem } from '../../../../../common/protocol/mirror/mirror-problem.ts';
import type { SourcePlace } from './source-session.ts';

const reportMs = 30_000;

export const unservedProblem = (isThrottled: boolean): MirrorProblem => ({
  cause: 'source-error',
  message: isThrottled
    ? `A quota of the source cluster has throttled all fetches for ${reportMs / 1000} s. Raise consumer_byte_rate there, for the user of the mirror or for the client id caudal-mirror-copy.`
    : `The source cluster has left the partition out of its responses for ${reportMs / 1000} s, without an error.`,
});

export class UnservedPartitions {
  #since: ReadonlyMap<SourcePlace, number> = new Map();

  /** `unserved` are those of the last fetch. Returns the ones that are worth a report. */
  onFetch(unserved: readonly SourcePlace[], now: number): SourcePlace[] {
    if (unserved.length === 0 && this.#since.size === 0) return [];
    const since = new Map(unserved.map((place) => [place, this.#since.get(place) ?? now]));
    this.#since = since;
    return unserved.filter((place) => now - since.get(place)! >= reportMs);
  }
}
