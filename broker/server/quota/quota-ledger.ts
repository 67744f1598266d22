// The use of one kind of quota on this node. Clients that share a quota share an account. An account is replaced when its quota changes.
//
// Clients choose their ids, so the accounts are limited. When all are in use, further clients with the same quota share one account.

import type { MonotonicMs } from '../../../common/base/brand.ts';
import { addressBytes, addressText } from '../../../common/base/host-address.ts';
import {
  nameIn,
  type QuotaKey,
  type QuotaMatch,
  quotasIn,
  QuotaTable,
} from '../../core/metadata/client-quotas.ts';
import type { MetadataImage } from '../../core/metadata/image.ts';
import { quotaAccountIdleMs, quotaAccountsMax, quotaClientIdLengthMax } from '../../limits.ts';
import { Allowance, type AllowanceTerms } from './allowance.ts';

export interface QuotaAccount {
  readonly match: QuotaMatch;
  readonly allowance: Allowance;
  /** The client for which the account was opened. */
  readonly client: readonly [user: string, clientId: string];
  used: number;
  throttledMs: number;
  /** True when the ledger no longer has this account. Its debt does not count any more. */
  isClosed: boolean;
}

/** The same text for all spellings of an IP address. */
export const canonicalAddress = (address: string): string =>
  addressText(addressBytes(address.replace(/^::ffff:(?=.*\.)/i, '')));

const keyOf = ({ user, clientId }: QuotaMatch): string =>
  `${user?.length ?? ''} ${user ?? ''}${clientId === undefined ? '' : ` ${clientId}`}`;

const sweepEveryMs = 1_000;

export class QuotaLedger {
  readonly key: QuotaKey;
  readonly #termsOf: (rate: number) => AllowanceTerms;
  readonly #accounts = new Map<string, QuotaAccount>();
  #table = new QuotaTable();
  #sweptAt = Number.NEGATIVE_INFINITY;

  constructor(key: QuotaKey, termsOf: (rate: number) => AllowanceTerms) {
    this.key = key;
    this.#termsOf = termsOf;
  }

  get isEmpty(): boolean {
    return this.#table.isEmpty;
  }

  accounts(): IteratorObject<QuotaAccount> {
    return this.#accounts.values();
  }

  load(image: MetadataImage): void {
    this.#table = new QuotaTable();
    for (const { entity, key, value } of quotasIn(image)) {
      if (key !== this.key) continue;
      const address = nameIn(entity, 'ip');
      const user = address === undefined ? nameIn(entity, 'user') : address && canonicalAddress(address);
      this.#table.set(user, nameIn(entity, 'client-id'), value);
    }
    this.#closeIf(({ match, client }, key) => {
      const now = this.#table.match(...client);
      return now?.rate !== match.rate || keyOf(now) !== key;
    });
  }

  /** Returns undefined if no quota applies. */
  accountOf(user: string, clientId: string, now: MonotonicMs): QuotaAccount | undefined {
    if (this.isEmpty) return undefined;
    const client = [user, clientId.length > quotaClientIdLengthMax ? '(too long)' : clientId] as const;
    const match = this.#table.match(...client);
    if (match === undefined) return undefined;
    const key = keyOf(match);
    const known = this.#accounts.get(key);
    if (known !== undefined) return known;
    if (this.#hasRoom(now)) return this.#open(key, match, client);
    const others = `(others with ${match.rate})`;
    const shared = { rate: match.rate, user: others, clientId: undefined };
    return this.#accounts.get(others) ?? this.#open(others, shared, client);
  }

  #open(key: string, match: QuotaMatch, client: QuotaAccount['client']): QuotaAccount {
    const allowance = new Allowance(this.#termsOf(match.rate));
    const account = { match, allowance, client, used: 0, throttledMs: 0, isClosed: false };
    this.#accounts.set(key, account);
    return account;
  }

  /** Closes unused accounts first. An account with a full allowance differs from a new one only in its metrics. */
  #hasRoom(now: MonotonicMs): boolean {
    if (now - this.#sweptAt >= sweepEveryMs) {
      this.#sweptAt = now;
      const idleMs = this.#accounts.size < quotaAccountsMax ? quotaAccountIdleMs : 0;
      this.#closeIf(({ allowance }) => allowance.fullForMs(now) >= idleMs);
    }
    return this.#accounts.size < quotaAccountsMax;
  }

  #closeIf(isOver: (account: QuotaAccount, key: string) => boolean): void {
    for (const [key, account] of this.#accounts) {
      if (!isOver(account, key)) continue;
      account.isClosed = true;
      this.#accounts.delete(key);
    }
  }
}
