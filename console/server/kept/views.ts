/** Kept records by topic, as the page shows them. A request that writes names them by a fingerprint, so it acts only on what was shown. */
import { createHash } from 'node:crypto';

import type { Cluster } from '../../../client/cluster.ts';
import {
  type KeptGap,
  type KeptListing,
  type ListedKeptEntry,
  listKept,
  placeOf,
} from '../../../client/kept/kept-list.ts';
import { type KeptRange, keptRanges } from '../../../client/kept/kept-ranges.ts';
import type { KeptOffsets, TopicKeptRecords } from '../../api/kept/kept-records.ts';
import { HttpError } from '../http/errors.ts';

/** The latest time of JavaScript. A producer may send any number as a timestamp. */
const timeMsMax = 8.64e15;

const isTime = (ms: number): boolean => ms >= 0 && ms <= timeMsMax;

const fingerprintOf = (entries: readonly ListedKeptEntry[]): string =>
  createHash('sha256')
    .update(
      entries
        .map((one) => [one.partition, placeOf(one), one.id, one.startOffset, one.endOffset].join(' '))
        .sort()
        .join(),
    )
    .digest('base64url');

const offsetsOf = (range: KeptRange): KeptOffsets => ({
  partition: range.partition,
  firstOffset: String(range.startOffset),
  lastOffset: String(range.endOffset - 1),
  ...(isTime(range.firstTimestamp) && { firstTimestampMs: range.firstTimestamp }),
  ...(isTime(range.maxTimestamp) && { maxTimestampMs: range.maxTimestamp }),
  reason: range.reason,
  expiresAtMs: range.expiresAtMs,
  sizeBytes: String(range.bytes),
  brokerIds: [...range.brokerIds],
  isInBucket: range.isInBucket,
});

export const topicViews = (entries: readonly ListedKeptEntry[]): TopicKeptRecords[] =>
  Array.from(
    Map.groupBy(entries, ({ topicId }) => topicId),
    ([topicId, own]) => ({
      name: own[0]!.topic,
      topicId,
      fingerprint: fingerprintOf(own),
      ranges: keptRanges(own).map(offsetsOf),
    }),
  );

export function refuseGaps([gap]: readonly KeptGap[]): void {
  if (gap !== undefined) throw new HttpError(503, `Records may be missing (${gap.place}: ${gap.problem}).`);
}

/** Rejects with HttpError if the topic keeps nothing, or something else than the caller has seen. */
export async function chosenRecords(
  cluster: Cluster,
  topic: string,
  { topicId, fingerprint }: { readonly topicId: string; readonly fingerprint?: string },
): Promise<KeptListing> {
  const listing = await listKept(cluster, { topic });
  const entries = listing.entries.filter((entry) => entry.topicId === topicId);
  if (entries.length === 0) {
    // Someone who must erase records would take a 404 for proof that they are gone.
    refuseGaps(listing.gaps);
    throw new HttpError(404, `No kept records of ${topic} were found.`);
  }
  if (fingerprint !== undefined && fingerprint !== fingerprintOf(entries))
    throw new HttpError(
      409,
      `The kept records of ${topic} have changed. Nothing was done. Look at the list again.`,
    );
  return { ...listing, entries };
}
