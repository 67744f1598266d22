// The share sessions of this broker. A session ends when its member closes it, or when the connection that has opened it closes.
//
// A client selects its own member id, and other clients can see it. So a session belongs to a principal: the same id from another
// principal is another member. Other connections of the same principal may use the session, because some clients acknowledge on a
// second one.
//
// An *owner* is the name under which a member holds its record locks. It consists of the principal, the group id and
// the member id.

import { errorCode, type ErrorCode } from '../../../../common/protocol/error-codes.ts';
import { shareLimits } from '../../../limits.ts';
import { ShareSession } from './share-session.ts';
import type { SessionEnd } from '../rules/partition/delivery-tracker.ts';
import type { Budget } from '../../../budget/budget.ts';
import type { ClientKey } from '../../../budget/client-key.ts';

export interface SessionName {
  readonly principal: string;
  readonly groupId: string;
  readonly memberId: string;
}

export interface SessionConnection {
  readonly id: number;
  whenClosed(callback: () => void): void;
}

/** The values of ShareSessionEpoch with which a request opens or closes its session. */
export const sessionEpoch = { open: 0, close: -1 } as const;

/** The length prefixes keep two different names from giving the same text. */
const ownerOf = ({ principal, groupId, memberId }: SessionName): string =>
  `${principal.length}:${principal}${memberId.length}:${memberId}${groupId}`;

export class ShareSessions {
  readonly #sessionsMax: () => number;
  readonly #budget: Budget;
  readonly #sessions = new Map<string, ShareSession>();
  readonly #ofConnection = new Map<number, Set<ShareSession>>();

  constructor(sessionsMax: () => number, budget: Budget) {
    this.#budget = budget;
    this.#sessionsMax = sessionsMax;
  }

  get size(): number {
    return this.#sessions.size;
  }

  all(): MapIterator<ShareSession> {
    return this.#sessions.values();
  }

  /** Opens a session without partitions. A member that had one keeps its locks. The connection must be open. */
  open(name: SessionName, connection: SessionConnection): ShareSession | ErrorCode {
    const owner = ownerOf(name);
    const known = this.#sessions.get(owner);
    if (known === undefined && this.#sessions.size >= this.#sessionsMax())
      return errorCode.SHARE_SESSION_LIMIT_REACHED;
    const session = known ?? new ShareSession(name.groupId, owner);
    this.#sessions.set(owner, session);
    session.forgetAll();
    session.epoch = 1;
    this.#ofConnection.get(session.connectionId)?.delete(session);
    session.connectionId = connection.id;
    this.#sessionsOf(connection).add(session);
    return session;
  }

  #sessionsOf(connection: SessionConnection): Set<ShareSession> {
    const known = this.#ofConnection.get(connection.id);
    if (known !== undefined) return known;
    const sessions = new Set<ShareSession>();
    this.#ofConnection.set(connection.id, sessions);
    connection.whenClosed(() => {
      for (const session of sessions) this.close(session, 'connection-lost');
      this.#ofConnection.delete(connection.id);
    });
    return sessions;
  }

  /** Returns the open session that a request continues. It checks and advances the epoch, unless the request closes the session. */
  resume(name: SessionName, epoch: number): ShareSession | ErrorCode {
    const session = this.#sessions.get(ownerOf(name));
    if (session === undefined) return errorCode.SHARE_SESSION_NOT_FOUND;
    if (epoch === sessionEpoch.close) return session;
    if (epoch !== session.epoch) return errorCode.INVALID_SHARE_SESSION_EPOCH;
    session.advanceEpoch();
    return session;
  }

  /** True if all sessions of this broker together have more partitions than the limit. */
  get hasTooManyPartitions(): boolean {
    let total = 0;
    for (const { partitions } of this.#sessions.values()) total += partitions.size;
    return total > shareLimits.sessionPartitionsMax;
  }

  /** Charges the present size of the session. Returns false if the budget refuses its growth, with `newLeaders` share partitions. */
  charge(session: ShareSession, client: ClientKey, newLeaders: number): boolean {
    const { sessionBytes, sessionPartitionBytes, ledPartitionBytes } = shareLimits;
    const budget = this.#budget;
    const bytes = sessionBytes + 2 * session.owner.length + session.partitions.size * sessionPartitionBytes;
    const growth = bytes - session.chargedBytes + newLeaders * ledPartitionBytes;
    if (growth > 0 && budget.admit(growth, client) === 'refuse') {
      budget.note('refused', client);
      return false;
    }
    budget.release(session.chargedBytes, session.client);
    session.client = budget.charge(bytes, client);
    session.chargedBytes = bytes;
    return true;
  }

  /** Ends the session and releases its locks. */
  close(session: ShareSession, reason: SessionEnd): void {
    this.#sessions.delete(session.owner);
    this.#ofConnection.get(session.connectionId)?.delete(session);
    this.#budget.release(session.chargedBytes, session.client);
    session.chargedBytes = 0;
    session.close(reason);
  }
}
