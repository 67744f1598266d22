/** Destroys kept records before their deadline. Only the listed offsets of the given entries are destroyed. */
import type { Uuid } from '../../common/base/brand.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import { destroyKeptRecordsApi } from '../../common/protocol/generated/destroy-kept-records.ts';
import type { Cluster } from '../cluster.ts';
import { ApiError, ClientClosedError, KafkaClientError } from '../errors.ts';
import { type KeptGap, type ListedKeptEntry, listKept, placeOf } from './kept-list.ts';

export interface KeptDestruction {
  readonly entry: ListedKeptEntry;
  /** Why records of the entry may still exist. Undefined if all are gone. */
  readonly obstacle: string | undefined;
}

/** `entries` are in one place, and belong to one partition. */
async function destroyTogether(
  cluster: Cluster,
  entries: readonly ListedKeptEntry[],
): Promise<KeptDestruction[]> {
  const { topic, topicId, partition, place, brokerId } = entries[0]!;
  try {
    const response = await (await cluster.node(brokerId)).request(destroyKeptRecordsApi, {
      topic,
      topicId: topicId as Uuid,
      partitionIndex: partition,
      isInBucket: place === 'bucket',
      entries: entries.map(({ id, startOffset, endOffset }) => ({ id, startOffset, endOffset })),
    });
    if (response.errorCode !== errorCode.NONE)
      throw new ApiError(response.errorCode, topic, response.errorMessage);
    const obstacles = new Map(response.entries.map(({ id, obstacle }) => [id, obstacle ?? undefined]));
    return entries.map((entry) => ({
      entry,
      obstacle: obstacles.has(entry.id) ? obstacles.get(entry.id) : 'the broker gave no result',
    }));
  } catch (error) {
    const isDenied = error instanceof ApiError && error.code === errorCode.TOPIC_AUTHORIZATION_FAILED;
    if (!(error instanceof KafkaClientError) || error instanceof ClientClosedError || isDenied) throw error;
    const obstacle = (error instanceof ApiError && error.detail) || error.message;
    return entries.map((entry) => ({ entry, obstacle }));
  }
}

/** A new note in the bucket gives the same objects another entry, so the broker finds nothing under the old id. */
const overlapInBucket = (left: ListedKeptEntry, right: ListedKeptEntry): boolean =>
  left.place === 'bucket' &&
  right.place === 'bucket' &&
  left.topicId === right.topicId &&
  left.partition === right.partition &&
  left.leaderEpoch === right.leaderEpoch &&
  left.startOffset < right.endOffset &&
  right.startOffset < left.endOffset;

/** A place that fails does not stop the others. A repeated call is harmless. Rejects with ApiError if the client may not delete a topic. */
export async function destroyKept(
  cluster: Cluster,
  entries: readonly ListedKeptEntry[],
): Promise<KeptDestruction[]> {
  const groups = Map.groupBy(entries, ({ topicId, partition, place, brokerId }) =>
    [topicId, partition, place, brokerId].join(' '),
  );
  const results: KeptDestruction[][] = [];
  for (const group of groups.values()) results.push(await destroyTogether(cluster, group));
  // A listing also corrects the metrics and hints of the bucket, which would otherwise wait for the next restore point.
  const left: ListedKeptEntry[] = [];
  for (const topic of new Set(entries.filter(({ place }) => place === 'bucket').map((entry) => entry.topic)))
    for (const entry of (await listKept(cluster, { topic })).entries) left.push(entry);
  return results.flat().map(({ entry, obstacle }) => ({
    entry,
    obstacle:
      obstacle ??
      (left.some((one) => overlapInBucket(one, entry)) ? 'they are still kept; try again' : undefined),
  }));
}

/** Names the records that have stayed. */
export const gapsAfter = (results: readonly KeptDestruction[]): KeptGap[] =>
  results.flatMap(({ entry, obstacle }) => {
    const { topic, partition, startOffset, endOffset } = entry;
    const problem = `offsets ${startOffset} to ${endOffset - 1} of ${topic}-${partition}: ${obstacle}`;
    return obstacle === undefined ? [] : { place: placeOf(entry), problem };
  });
