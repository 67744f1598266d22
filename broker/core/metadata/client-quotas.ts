// Client quotas (KIP-546): the entities that may have one, and the quota that applies to a client.

import type { ClientQuotaRecord } from '../../../common/protocol/generated/record/client-quota-record.ts';
import type { MetadataImage } from './image.ts';

export const quotaKey = {
  produce: 'producer_byte_rate',
  fetch: 'consumer_byte_rate',
  request: 'request_percentage',
  mutation: 'controller_mutation_rate',
  connection: 'connection_creation_rate',
} as const;

export type QuotaKey = (typeof quotaKey)[keyof typeof quotaKey];

/** One or two parts, such as a user and a client id. The name `null` stands for the default. */
export type QuotaEntity = readonly { readonly entityType: string; readonly entityName: string | null }[];

export const quotaEntityTypes: readonly string[] = ['user', 'client-id', 'ip'];

/** Returns undefined if the entity has no such part, and null for the default. */
export const nameIn = (entity: QuotaEntity, type: string): string | null | undefined =>
  entity.find(({ entityType }) => entityType === type)?.entityName;

/** Equal for equal entities, whatever the order of their parts. */
export const entityText = (entity: QuotaEntity): string =>
  JSON.stringify(entity.map(({ entityType, entityName }) => [entityType, entityName]).sort());

/** Returns the parts in the order of Kafka's responses: the client id before the user. */
export const orderedEntity = (entity: QuotaEntity): QuotaEntity[number][] =>
  entity.toSorted((a, b) => Number(a.entityType === 'user') - Number(b.entityType === 'user'));

export function* quotasIn({ keyed }: Pick<MetadataImage, 'keyed'>): Generator<ClientQuotaRecord> {
  for (const { type, value } of keyed.values()) if (type === 'ClientQuotaRecord') yield value;
}

/** The quota of a client. All clients with the same `user` and `clientId` in their match share it. */
export interface QuotaMatch {
  readonly rate: number;
  /** Undefined if the quota is for all users. */
  readonly user: string | undefined;
  /** Undefined if the quota is for all client ids. */
  readonly clientId: string | undefined;
}

type PartName = string | null | undefined;

/** The quotas of one key. For connection rates, the address takes the place of the user. */
export class QuotaTable {
  readonly #rates = new Map<PartName, Map<PartName, number>>();

  get isEmpty(): boolean {
    return this.#rates.size === 0;
  }

  set(user: PartName, clientId: PartName, rate: number): void {
    this.#rates.set(user, (this.#rates.get(user) ?? new Map<PartName, number>()).set(clientId, rate));
  }

  /** Kafka's precedence: the user, the default user, then no user. For each: the client id, the default client id, then none. */
  match(user: string, clientId: string): QuotaMatch | undefined {
    for (const userPart of [user, null, undefined]) {
      const rates = this.#rates.get(userPart);
      if (rates === undefined) continue;
      const ofClient = rates.get(clientId) ?? rates.get(null);
      const rate = ofClient ?? rates.get(undefined);
      if (rate === undefined) continue;
      return {
        rate,
        user: userPart === undefined ? undefined : user,
        clientId: ofClient === undefined ? undefined : clientId,
      };
    }
    return undefined;
  }
}
