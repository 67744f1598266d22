// The incremental fetch session of a follower (KIP-227). The first request names all partitions, later ones only those whose offset
// has changed, and those to leave out. The leader keeps the rest.

import type { TopicId } from '../../../../common/base/brand.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  type FetchRequest,
  fetchRequestForgottenTopic,
  type FetchRequestPartition,
  type FetchResponse,
} from '../../../../common/protocol/generated/fetch.ts';
import { keyOf, type PartitionFollower } from './partition-follower.ts';

const noSession = 0;

/** Partitions by `keyOf`. Undefined: the leader must not return this partition any more. */
export type SessionChanges = ReadonlyMap<string, PartitionFollower | undefined>;

export interface NamedPartition {
  readonly follower: PartitionFollower;
  /** The leader responds with records from this offset. */
  readonly fetchOffset: number;
}

export class FollowerSession {
  #id = noSession;
  #epoch = 0;
  /** What the leader has in the session. */
  readonly #named = new Map<string, NamedPartition>();

  /** True if the next request must name all partitions. */
  get isNew(): boolean {
    return this.#epoch === 0;
  }

  get isEmpty(): boolean {
    return this.#named.size === 0;
  }

  /** Returns the partition that a part of a response belongs to. */
  find(topicId: TopicId, partition: number): NamedPartition | undefined {
    return this.#named.get(keyOf(topicId, partition));
  }

  /** Returns the fields of the next request. */
  next(
    changes: SessionChanges,
    maxBytes: number,
  ): Pick<FetchRequest, 'sessionId' | 'sessionEpoch' | 'topics' | 'forgottenTopicsData'> {
    if (this.isNew) this.#named.clear();
    const named = new Map<TopicId, FetchRequestPartition[]>();
    const forgotten = new Map<TopicId, number[]>();
    for (const [key, follower] of changes) {
      const before = this.#named.get(key)?.follower;
      if (follower !== undefined) {
        const request = follower.request(maxBytes);
        this.#named.set(key, { follower, fetchOffset: request.fetchOffset });
        listIn(named, follower.topicId).push(request);
      } else if (before !== undefined) {
        this.#named.delete(key);
        listIn(forgotten, before.topicId).push(before.partition);
      }
    }
    return {
      sessionId: this.#id,
      sessionEpoch: this.#epoch,
      topics: [...named].map(([topicId, partitions]) => ({ topicId, topic: '', partitions })),
      forgottenTopicsData: [...forgotten].map(([topicId, partitions]) =>
        fetchRequestForgottenTopic({ topicId, partitions }),
      ),
    };
  }

  /** If the leader has no session for this follower, the next request begins one. */
  onResponse({ errorCode: code, sessionId }: FetchResponse): void {
    const isKept = code === errorCode.NONE && sessionId !== noSession;
    this.#id = isKept ? sessionId : noSession;
    if (!isKept) this.#epoch = 0;
    else this.#epoch = this.#epoch === 0x7fffffff ? 1 : this.#epoch + 1;
  }
}

function listIn<Key, Item>(lists: Map<Key, Item[]>, key: Key): Item[] {
  let list = lists.get(key);
  if (list === undefined) {
    list = [];
    lists.set(key, list);
  }
  return list;
}
