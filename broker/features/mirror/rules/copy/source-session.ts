// The incremental fetch session of a mirror with one source broker (KIP-227). The first request names all partitions, and later ones only
// those that have changed. So idle partitions cost no bytes. If the broker keeps no session, each request names all partitions.

import type { Uuid } from '../../../../../common/base/brand.ts';
import { zeroUuid } from '../../../../../common/base/uuid.ts';
import { errorCode } from '../../../../../common/protocol/error-codes.ts';
import {
  type FetchRequest,
  fetchRequestForgottenTopic,
  fetchRequestPartition,
  fetchRequestTopic,
  type FetchResponse,
  type FetchResponsePartition,
} from '../../../../../common/protocol/generated/fetch.ts';

/** A partition of the source cluster, as its metadata describes it. */
export interface SourcePlace {
  readonly topic: string;
  /** Zero if the source cluster has no topic ids. */
  readonly topicId: Uuid;
  readonly partition: number;
  readonly leaderId: number;
  /** -1 if the source cluster does not tell it. */
  readonly leaderEpoch: number;
}

export interface SessionEntry {
  readonly place: SourcePlace;
  readonly fetchOffset: number;
  /** The broker's last answer for this partition, without its records. A response omits the partition if that answer still holds. */
  unchanged: FetchResponsePartition | undefined;
}

type SessionFields = Pick<FetchRequest, 'sessionId' | 'sessionEpoch' | 'topics' | 'forgottenTopicsData'>;

const noSession = 0;

/** Groups only neighbours, because the broker fills its response in the order of the request. */
function runsOfTopics(entries: readonly SessionEntry[]): SessionEntry[][] {
  const runs: SessionEntry[][] = [];
  for (const entry of entries) {
    const run = runs.at(-1);
    if (run?.[0]?.place.topic === entry.place.topic) run.push(entry);
    else runs.push([entry]);
  }
  return runs;
}

export class SourceSession {
  readonly #partitionBytesMax: number;
  #id = noSession;
  #epoch = 0;
  #usesIds = false;
  readonly #entries = new Map<SourcePlace, SessionEntry>();
  /** The entries by the name or id of their topic, and their partition. */
  readonly #byKey = new Map<string, SessionEntry>();

  constructor(partitionBytesMax: number) {
    this.#partitionBytesMax = partitionBytesMax;
  }

  /** True if the last request must have a version with topic ids. */
  get usesIds(): boolean {
    return this.#usesIds;
  }

  /** True if the broker may omit partitions from its response to the last request. */
  get isIncremental(): boolean {
    return this.#epoch > 0;
  }

  #keyOf({ topic, topicId }: Pick<SourcePlace, 'topic' | 'topicId'>, partition: number): string {
    return `${this.#usesIds ? topicId : topic}/${partition}`;
  }

  /** Returns the fields of the next request. `wanted` has the fetch offsets. `canUseIds` is true if the broker has Fetch 13. */
  next(wanted: ReadonlyMap<SourcePlace, number>, canUseIds: boolean): SessionFields {
    const usesIds = canUseIds && wanted.keys().every(({ topicId }) => topicId !== zeroUuid);
    if (usesIds !== this.#usesIds) this.#epoch = 0;
    this.#usesIds = usesIds;
    if (this.#epoch === 0) {
      this.#entries.clear();
      this.#byKey.clear();
    }
    const dropped = this.#dropUnwanted(wanted);
    const changed: SessionEntry[] = [];
    for (const [place, fetchOffset] of wanted) {
      if (this.#entries.get(place)?.fetchOffset === fetchOffset) continue;
      const key = this.#keyOf(place, place.partition);
      const before = this.#byKey.get(key) ?? dropped.get(key);
      const entry = { place, fetchOffset, unchanged: before?.unchanged };
      changed.push(entry);
      // An entry that replaces another one for the same partition has nothing to forget.
      dropped.delete(key);
      this.#entries.set(place, entry);
      this.#byKey.set(key, entry);
    }
    return {
      sessionId: this.#id,
      sessionEpoch: this.#epoch,
      topics: runsOfTopics(changed).map((run) => this.#requestTopic(run)),
      forgottenTopicsData: runsOfTopics([...dropped.values()]).map((run) => {
        const { topic, topicId } = run[0]!.place;
        const partitions = run.map(({ place }) => place.partition);
        return fetchRequestForgottenTopic({ topic, topicId, partitions });
      }),
    };
  }

  #dropUnwanted(wanted: ReadonlyMap<SourcePlace, number>): Map<string, SessionEntry> {
    const dropped = new Map<string, SessionEntry>();
    for (const [place, entry] of this.#entries) {
      if (wanted.has(place)) continue;
      const key = this.#keyOf(place, place.partition);
      this.#entries.delete(place);
      this.#byKey.delete(key);
      dropped.set(key, entry);
    }
    return dropped;
  }

  #requestTopic(run: readonly SessionEntry[]): FetchRequest['topics'][number] {
    const { topic, topicId } = run[0]!.place;
    const partitions = run.map(({ place, fetchOffset }) =>
      fetchRequestPartition({
        partition: place.partition,
        currentLeaderEpoch: place.leaderEpoch,
        fetchOffset,
        partitionMaxBytes: this.#partitionBytesMax,
      }),
    );
    return fetchRequestTopic({ topic, topicId, partitions });
  }

  /** Returns the answer for each partition of the request that has one. Partitions that were not asked for are ignored. */
  onResponse(response: FetchResponse): Map<SessionEntry, FetchResponsePartition> {
    const answers = new Map<SessionEntry, FetchResponsePartition>();
    const isValid = response.errorCode === errorCode.NONE;
    // Kafka's response to a throttled client is empty, whatever has changed.
    const omitsUnchanged = isValid && this.isIncremental && response.throttleTimeMs <= 0;
    const isKept = isValid && response.sessionId !== noSession;
    this.#id = isKept ? response.sessionId : noSession;
    this.#epoch = isKept ? (this.#epoch % 0x7fffffff) + 1 : 0;
    if (!isValid) return answers;
    for (const topic of response.responses)
      for (const answer of topic.partitions) {
        const entry = this.#byKey.get(this.#keyOf(topic, answer.partitionIndex));
        if (entry === undefined || answers.has(entry)) continue;
        answers.set(entry, answer);
        entry.unchanged = answer.errorCode === errorCode.NONE ? { ...answer, records: null } : undefined;
      }
    if (!omitsUnchanged) return answers;
    for (const entry of this.#entries.values()) {
      if (answers.has(entry)) continue;
      // Without an earlier answer, the omission says nothing. A new session answers for all partitions.
      if (entry.unchanged === undefined) this.#epoch = 0;
      else answers.set(entry, entry.unchanged);
    }
    return answers;
  }
}
