// Divides the budget for unsent responses among the connections of clients (docs/internals/budgets.md).
//
// - A read gets a quarter of the free memory, so responses shrink before any reader waits.
// - A reader that has waited in vain gets an empty response, and keeps its place for its next request.
// - Frozen connections are closed only under pressure: a consumer may well work for a minute between two reads.

import type { Tasks } from '../../../common/flow/tasks.ts';
import type { Clock } from '../../../common/port/clock.ts';
import { apiKey } from '../../../common/protocol/api-keys.ts';
import type { Budget } from '../../budget/budget.ts';
import { type ClientKey, clientOfRequest, nameOfClient } from '../../budget/client-key.ts';
import type { ReadNeed, ResponseRoom } from '../../host/replication/read/response-room.ts';
import type { RequestContext } from '../request-context.ts';
import type { RequestSlicer, SlicedRequest } from '../request-slicer.ts';
import { InFlightRequest } from './in-flight-request.ts';
import { pressureChecks } from './pressure-checks.ts';
import { smallResponseBytes, type UnsentAccount, type UnsentLedger } from './unsent-account.ts';

/** Each kind of read begins only while less than this share of the budget is used. */
const levels = { firstFetch: 1 / 2, oldRecords: 3 / 4, newRecords: 1 } as const;
const roomWaitMs = 250;
export const frozenReaderMs = 5_000;

/** These requests hold records, which only their end releases. */
const apisWithRecords: readonly number[] = [apiKey.Produce, apiKey.Fetch, apiKey.ShareFetch];

interface RoomWait {
  readonly level: number;
  readonly until: number;
  end(hasRoom: boolean): void;
}

/** The large responses without records, and the client ids of their connections. */
interface OtherResponses {
  readonly bytes: number;
  readonly applications: ReadonlySet<string>;
}

const applicationOf = (client: ClientKey): string => nameOfClient(client).clientId;

export class ResponseMemory implements UnsentLedger {
  readonly clock: Clock;
  readonly #budget: Budget;
  readonly #slicer: RequestSlicer;
  readonly #holders = new Set<UnsentAccount>();
  /** In the order of their turns. A reader has no wait between two of its requests. */
  readonly #queue = new Map<UnsentAccount, RoomWait | undefined>();
  #waitCount = 0;
  #isGranting = false;
  /** Undefined after a change. */
  #otherResponses: OtherResponses | undefined;
  readonly #checkSoon: () => void;

  constructor(budget: Budget, slicer: RequestSlicer, clock: Clock, tasks: Tasks) {
    this.#budget = budget;
    this.#slicer = slicer;
    this.clock = clock;
    this.#checkSoon = pressureChecks(tasks, () => this.#check());
    slicer.mustWait = (request) => this.#holdsBack(request);
    budget.holderSources.add(() =>
      Array.from(this.#holders, (one) => ({ client: one.connection.clientKey, amount: one.heldBytes })),
    );
  }

  /** The records that one response may have now. */
  get grantBytes(): number {
    const { limit, used } = this.#budget;
    return Math.ceil(Math.max(limit / 64, (limit * levels.oldRecords - used) / 4));
  }

  roomFor(account: UnsentAccount, request: Pick<RequestContext, 'afterSend'>): ResponseRoom {
    let heldBytes = 0;
    const room: ResponseRoom = {
      take: (maxBytes, need) => this.#take(account, room, maxBytes, need),
      hold(bytes) {
        const addedBytes = bytes - heldBytes;
        heldBytes = bytes;
        if (addedBytes !== 0) account.addRead(addedBytes);
      },
    };
    request.afterSend(() => {
      account.hasFetched = true;
      room.hold(0);
    });
    return room;
  }

  #take(
    account: UnsentAccount,
    room: ResponseRoom,
    maxBytes: number,
    need: () => ReadNeed,
  ): number | Promise<number> {
    if (account.heldBytes > 0) account.measure();
    if (this.#isBelow(levels.firstFetch)) return Math.min(maxBytes, this.grantBytes);
    if (account.isClosed) return 0;
    const { bytes, isOld } = need();
    const hasReadAll = account.heldBytes < smallResponseBytes;
    if (bytes === 0 || (bytes <= smallResponseBytes && hasReadAll))
      return Math.min(maxBytes, smallResponseBytes);
    const usualLevel = isOld ? levels.oldRecords : levels.newRecords;
    const level = account.hasFetched && hasReadAll ? usualLevel : levels.firstFetch;
    if (this.#isBelow(level)) {
      this.#queue.delete(account);
      return Math.min(maxBytes, this.grantBytes);
    }
    const { promise, resolve } = Promise.withResolvers<number>();
    const end = (hasRoom: boolean): void => {
      const grantedBytes = hasRoom ? Math.min(maxBytes, this.grantBytes) : 0;
      this.#waitCount--;
      // The first batch may exceed the grant. So the whole need counts until the read begins.
      if (hasRoom) room.hold(bytes);
      resolve(grantedBytes);
    };
    this.#waitCount++;
    this.#queue.set(account, { level, until: this.clock.monotonic() + roomWaitMs, end });
    this.#checkSoon();
    return promise;
  }

  #isBelow(level: number): boolean {
    return this.#budget.used === 0 || this.#budget.used < this.#budget.limit * level;
  }

  onChange(account: UnsentAccount, addedBytes: number): void {
    this.#otherResponses = undefined;
    if (addedBytes > 0) {
      this.#holders.add(account);
      this.#budget.charge(addedBytes);
      if (this.#budget.isTight) this.#checkSoon();
      return;
    }
    if (account.heldBytes === 0) this.#holders.delete(account);
    this.#budget.release(-addedBytes);
    this.#grant();
  }

  close(account: UnsentAccount): void {
    account.isClosed = true;
    this.#queue.get(account)?.end(false);
    this.#queue.delete(account);
    account.measure();
  }

  #grant(): void {
    if (this.#waitCount === 0 || this.#isGranting) return;
    this.#isGranting = true;
    const { limit } = this.#budget;
    for (const [account, wait] of this.#queue) {
      if (wait === undefined || this.#budget.used >= limit * wait.level) continue;
      this.#queue.delete(account);
      wait.end(true);
    }
    this.#isGranting = false;
  }

  /** Large responses without records cannot shrink. Their work waits, first that of the applications that hold the memory. */
  #holdsBack(request: SlicedRequest): boolean {
    if (this.#isBelow(levels.firstFetch) || !(request instanceof InFlightRequest)) return false;
    if (apisWithRecords.includes(request.apiKey) || request.route.guard === 'betweenNodes') return false;
    const { bytes, applications } = (this.#otherResponses ??= this.#findOtherResponses());
    const isHolder = applications.has(applicationOf(clientOfRequest(request)));
    if (bytes < this.#budget.limit * (isHolder ? 1 / 4 : 3 / 4)) return false;
    this.#checkSoon();
    return true;
  }

  #findOtherResponses(): OtherResponses {
    const holders = this.#largeHolders().filter(({ hasOtherResponse }) => hasOtherResponse);
    return {
      bytes: holders.reduce((sum, { heldBytes }) => sum + heldBytes, 0),
      applications: new Set(holders.map(({ connection }) => applicationOf(connection.clientKey))),
    };
  }

  #largeHolders(): UnsentAccount[] {
    return [...this.#holders].filter(({ heldBytes }) => heldBytes >= smallResponseBytes);
  }

  #check(): boolean {
    const now = this.clock.monotonic();
    for (const account of this.#holders) account.measure();
    this.#closeFrozen(now);
    this.#grant();
    for (const [account, wait] of this.#queue) {
      if (wait === undefined || wait.until > now) continue;
      this.#queue.set(account, undefined);
      this.#budget.note('slowed', account.connection.clientKey);
      wait.end(false);
    }
    this.#slicer.retryWaiting();
    if (this.#waitCount > 0 || !this.#isBelow(levels.firstFetch)) return true;
    this.#queue.clear();
    return false;
  }

  #closeFrozen(now: number): void {
    let excessBytes = this.#budget.used - this.#budget.limit * levels.firstFetch;
    const holders = this.#largeHolders().sort((a, b) => a.progressAt - b.progressAt);
    for (const { isClosed, heldBytes } of holders) if (isClosed) excessBytes -= heldBytes;
    for (const { connection, isClosed, heldBytes, progressAt } of holders) {
      if (excessBytes < 0 || now - progressAt < frozenReaderMs) return;
      if (isClosed) continue;
      excessBytes -= heldBytes;
      this.#budget.note('closed', connection.clientKey);
      connection.closeFrozen('the client does not read its responses, and their memory is needed');
    }
  }
}
