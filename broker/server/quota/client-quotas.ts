// The ledgers of all quotas of one node. They follow the metadata when they are used, so a node without quotas only compares two
// references per request.

import { type QuotaKey, quotaKey } from '../../core/metadata/client-quotas.ts';
import type { BrokerConfig } from '../../core/config/config-tables.ts';
import type { MetadataImage } from '../../core/metadata/image.ts';
import type { Clock } from '../../../common/port/clock.ts';
import type { RequestContext } from '../request-context.ts';
import { type QuotaAccount, QuotaLedger } from './quota-ledger.ts';

export class ClientQuotas {
  readonly clock: Pick<Clock, 'monotonic'>;
  /** A client may save up its quota for this long. */
  readonly burstMs: number;
  readonly produce: QuotaLedger;
  readonly fetch: QuotaLedger;
  readonly request: QuotaLedger;
  readonly mutation: QuotaLedger;
  readonly connection: QuotaLedger;
  #loaded: MetadataImage['keyed'] | undefined;
  #limitsRequests = false;

  constructor(clock: Pick<Clock, 'monotonic'>, config: BrokerConfig) {
    const windowMs = config.quotaWindowSizeSeconds * 1_000;
    const mutationMs = config.controllerQuotaWindowNum * config.controllerQuotaWindowSizeSeconds * 1_000;
    this.clock = clock;
    this.burstMs = config.quotaWindowNum * windowMs;
    const ledger = (key: QuotaKey, terms = {}): QuotaLedger =>
      new QuotaLedger(key, (perSecond) => ({ perSecond, burstMs: this.burstMs, ...terms }));
    this.produce = ledger(quotaKey.produce);
    this.fetch = ledger(quotaKey.fetch);
    // A pause of the whole process must not punish the client whose request was running.
    this.request = ledger(quotaKey.request, { debtMsMax: windowMs });
    this.mutation = ledger(quotaKey.mutation, { burstMs: mutationMs });
    this.connection = ledger(quotaKey.connection);
  }

  get ledgers(): readonly QuotaLedger[] {
    return [this.produce, this.fetch, this.request, this.mutation, this.connection];
  }

  /** Loads the quotas of `image` if they may have changed. Returns false if no quota applies to requests. */
  follow(image: MetadataImage): boolean {
    if (image.keyed !== this.#loaded) {
      this.#loaded = image.keyed;
      for (const ledger of this.ledgers) ledger.load(image);
      this.#limitsRequests = this.ledgers.some((ledger) => ledger !== this.connection && !ledger.isEmpty);
    }
    return this.#limitsRequests;
  }

  /** Returns undefined if the sender of the request has no such quota. */
  accountOf(ledger: QuotaLedger, { connection, clientId }: RequestContext): QuotaAccount | undefined {
    return ledger.accountOf(connection.principal.name, clientId ?? '', this.clock.monotonic());
  }
}
