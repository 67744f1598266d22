// Decides from the metadata of the source cluster which of its brokers a mirrored partition is fetched from.
//
// The route `stay` keeps the present fetcher. `suspect` reports a failure that retries must confirm
// (`copy-problems.ts`).

import type { Uuid } from '../../../../../common/base/brand.ts';
import { zeroUuid } from '../../../../../common/base/uuid.ts';
import type { Endpoint } from '../../../../../common/port/network.ts';
import { errorCode } from '../../../../../common/protocol/error-codes.ts';
import type { MetadataResponse } from '../../../../../common/protocol/generated/metadata.ts';
import type { CopyFailure } from './copy-problems.ts';
import type { SourcePlace } from './source-session.ts';

export interface RoutedCopy {
  readonly topic: string;
  readonly partition: number;
  /** The id of the source topic when the copy began. Zero if it had none. */
  readonly sourceTopicId: Uuid;
  /** The place from which the partition is fetched now. Undefined if it has no fetcher. */
  readonly used: SourcePlace | undefined;
  /** An epoch that the source's metadata may go on naming, although the leader has refused it. */
  readonly outdatedEpoch: number | undefined;
}

type SourceRoute =
  | { readonly kind: 'stay' }
  | { readonly kind: 'fetch'; readonly place: SourcePlace; readonly endpoint: Endpoint }
  | { readonly kind: 'retry'; readonly code: number }
  | { readonly kind: 'suspect'; readonly failure: CopyFailure };

/** Returns the place of each partition that the source cluster has, by topic, or the error code of the topic. */
function placesIn({ topics }: MetadataResponse): Map<string, Map<number, SourcePlace> | number> {
  return new Map(
    topics.map(({ name, topicId, partitions, errorCode: code }) => {
      const topic = name ?? '';
      const places = partitions.map(
        ({ partitionIndex: partition, leaderId, leaderEpoch }) =>
          [partition, { topic, topicId, partition, leaderId, leaderEpoch }] as const,
      );
      return [topic, code === errorCode.NONE ? new Map(places) : code];
    }),
  );
}

/** True if a partition that has a fetcher must be attached again. Metadata with a lower epoch is from a broker that is behind. */
const hasMoved = (used: SourcePlace, place: SourcePlace): boolean =>
  place.topicId !== used.topicId ||
  place.leaderEpoch > used.leaderEpoch ||
  (place.leaderEpoch === used.leaderEpoch && place.leaderId !== used.leaderId);

export class SourceRoutes {
  readonly #brokers: MetadataResponse['brokers'];
  readonly #places: ReturnType<typeof placesIn>;

  constructor(metadata: MetadataResponse) {
    this.#brokers = metadata.brokers;
    this.#places = placesIn(metadata);
  }

  of({ topic, partition, sourceTopicId, used, outdatedEpoch }: RoutedCopy): SourceRoute {
    // A partition that has a fetcher learns its errors from the leader.
    const onError = (code: number): SourceRoute =>
      used === undefined ? { kind: 'retry', code } : { kind: 'stay' };
    const places = this.#places.get(topic);
    if (typeof places === 'number') return onError(places);
    const listed = places?.get(partition);
    if (listed === undefined) return onError(errorCode.UNKNOWN_TOPIC_OR_PARTITION);
    if (sourceTopicId !== zeroUuid && listed.topicId !== zeroUuid && listed.topicId !== sourceTopicId) {
      const message = `The topic ${topic} was deleted in the source cluster, and created again. The copied records stay.`;
      return { kind: 'suspect', failure: { cause: 'topic-recreated', message } };
    }
    const leader = this.#brokers.find(({ nodeId }) => nodeId === listed.leaderId);
    if (leader === undefined) return onError(errorCode.LEADER_NOT_AVAILABLE);
    // Until the metadata has a newer epoch, the copy goes on without one, as with Kafka 2.0.
    const place = listed.leaderEpoch === outdatedEpoch ? { ...listed, leaderEpoch: -1 } : listed;
    if (used !== undefined && !hasMoved(used, place)) return { kind: 'stay' };
    return { kind: 'fetch', place, endpoint: { host: leader.host, port: leader.port } };
  }
}
