// The fetch sessions of a broker (`fetch-session.ts`).
//
// A session belongs to the client, not to the connection. Its epoch counts the requests. A request with a wrong epoch is rejected,
// and the client starts a new session. The number of sessions is limited: a new session evicts the one that was idle longest, if
// that one was idle for at least `evictIdleMs`. A follower always gets a session, because it may fetch thousands of partitions.

import type { MonotonicMs } from '../../../../common/base/brand.ts';
import { Budget } from '../../../budget/budget.ts';
import { type ClientKey, unknownClient } from '../../../budget/client-key.ts';
import { topicNameLengthMax } from '../../../core/metadata/topic-name.ts';
import type { FetchRequest } from '../../../../common/protocol/generated/fetch.ts';
import { FetchSession, type FetchSessionOwner } from './fetch-session.ts';
import { WatchedPartition } from './watched-partition.ts';

export type SessionFault = 'session-not-found' | 'invalid-epoch' | 'topic-id-error';

export interface FetchPlan {
  readonly session: FetchSession | undefined;
  /** The partitions to read. */
  readonly watched: readonly WatchedPartition[];
  /** True if the response omits partitions without news. */
  readonly incremental: boolean;
}

export interface FetchSessionLimits {
  readonly sessionsMax: number;
  /** Total over all sessions. */
  readonly partitionsMax: number;
  /** A session that was idle for this long may be evicted for a new one. */
  readonly evictIdleMs: number;
}

const sessionBytes = 1_500;
const partitionBytes = 400;
const costOf = (partitions: number): number => sessionBytes + partitions * partitionBytes;

const finalEpoch = -1;
const initialEpoch = 0;
export const noSession = 0;

const withoutSession = ({ topics }: FetchRequest): FetchPlan => ({
  session: undefined,
  watched: topics.flatMap((topic) => topic.partitions.map((one) => new WatchedPartition(topic, one))),
  incremental: false,
});

/** A session keeps the names, and its limit counts only partitions. So it takes no name that is longer than that of a topic. */
const hasLongName = ({ topics }: FetchRequest): boolean =>
  topics.some(({ topic }) => topic.length > topicNameLengthMax);

export class FetchSessionCache {
  readonly #limits: FetchSessionLimits;
  readonly #budget: Budget;
  readonly #nextId: () => number;
  /** In order of last use, oldest first. */
  readonly #sessions = new Map<number, FetchSession>();
  #partitions = 0;

  /** `random` returns 32 random bits. */
  constructor(limits: FetchSessionLimits, random: () => number, budget: Budget = new Budget()) {
    this.#budget = budget;
    this.#limits = limits;
    this.#nextId = () => {
      for (;;) {
        const id = (random() & 0x7fffffff) >>> 0;
        if (id !== noSession && !this.#sessions.has(id)) return id;
      }
    };
  }

  get size(): number {
    return this.#sessions.size;
  }

  get partitions(): number {
    return this.#partitions;
  }

  /** Returns the partitions that this request reads, and updates the session. Other principals cannot use or end a session. */
  plan(
    request: FetchRequest,
    owner: FetchSessionOwner,
    now: MonotonicMs,
    rightsVersion?: number,
  ): FetchPlan | SessionFault {
    const { sessionId, sessionEpoch } = request;
    const found = this.#sessions.get(sessionId);
    const session = found?.owner.principal === owner.principal ? found : undefined;
    if (sessionEpoch === finalEpoch || sessionEpoch === initialEpoch) {
      if (session !== undefined) this.drop(sessionId);
      const plan = sessionEpoch === finalEpoch ? withoutSession(request) : this.#open(request, owner, now);
      plan.session?.onRights(rightsVersion);
      return plan;
    }
    if (session === undefined || session.owner.follower !== owner.follower) return 'session-not-found';
    if (session.owner.usesTopicIds !== owner.usesTopicIds) return 'topic-id-error';
    if (session.epoch !== sessionEpoch) return 'invalid-epoch';
    session.onRights(rightsVersion);
    const before = this.#partitions;
    const watched = this.#use(session, request, now);
    const isRefused = this.#partitions > before && this.#budget.admit(0, session.charged) === 'refuse';
    // Partitions that are added later count too. A session that exceeds the limit is dropped.
    if (
      ((isRefused || this.#partitions > this.#limits.partitionsMax) && owner.follower === undefined) ||
      hasLongName(request)
    ) {
      this.drop(sessionId);
      return 'session-not-found';
    }
    return { session, watched, incremental: true };
  }

  #open(request: FetchRequest, owner: FetchSessionOwner, now: MonotonicMs): FetchPlan {
    const count = request.topics.reduce((sum, { partitions }) => sum + partitions.length, 0);
    const { client = unknownClient } = owner;
    const hasRoom =
      count > 0 &&
      !hasLongName(request) &&
      (this.#makeRoom(count, now, client) || owner.follower !== undefined);
    if (!hasRoom && this.#budget.admit(costOf(count), client) === 'refuse')
      this.#budget.note('refused', client);
    if (!hasRoom) return withoutSession(request);
    const session = new FetchSession(this.#nextId(), owner);
    session.charged = this.#budget.charge(costOf(0), client);
    // A new session has nothing to forget.
    const watched = this.#use(session, { ...request, forgottenTopicsData: [] }, now);
    return { session, watched, incremental: false };
  }

  #use(session: FetchSession, request: FetchRequest, now: MonotonicMs): readonly WatchedPartition[] {
    this.#sessions.delete(session.id);
    this.#sessions.set(session.id, session);
    const before = session.size;
    const watched = session.onRequest(request, now);
    const added = session.size - before;
    this.#partitions += added;
    if (added !== 0) this.#budget.charge(added * partitionBytes, session.charged);
    return watched;
  }

  /** Returns false if the cache is full. The client then names all partitions in each request. */
  #makeRoom(partitions: number, now: MonotonicMs, client: ClientKey): boolean {
    const fits = (): boolean =>
      this.#budget.admit(costOf(partitions), client) !== 'refuse' &&
      this.#sessions.size < this.#limits.sessionsMax &&
      this.#partitions + partitions <= this.#limits.partitionsMax;
    for (const session of this.#sessions.values()) {
      // Abandoned sessions must not keep the budget full, and its alert on.
      if (this.#budget.used < this.#budget.limit / 4 && fits()) return true;
      if (now - session.lastUsed < this.#limits.evictIdleMs) break;
      this.drop(session.id);
    }
    return fits();
  }

  drop(id: number): void {
    const session = this.#sessions.get(id);
    if (session === undefined) return;
    this.#sessions.delete(id);
    this.#partitions -= session.size;
    this.#budget.release(costOf(session.size), session.charged);
    session.close();
  }
}
