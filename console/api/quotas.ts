/** Quotas of users, client ids and addresses. */
import { Type } from 'typebox';

import type { quotaKeys } from './access-terms.ts';
import { closed, part, schema, type Schema } from './schema.ts';

export type QuotaLimits = Partial<Record<(typeof quotaKeys)[number], number>>;

export interface QuotaEntityPart {
  readonly type: 'user' | 'client-id' | 'ip';
  readonly name?: string;
}

export interface ClientQuota {
  readonly entity: QuotaEntityPart[];
  readonly limits: QuotaLimits;
}

const limit = (description: string): Type.TOptional<Type.TNumber> =>
  Type.Optional(Type.Number({ exclusiveMinimum: 0, description }));

export const clientQuotaSchema: Schema<ClientQuota> = schema(
  Type.Object(
    {
      entity: Type.Array(
        Type.Object(
          {
            type: Type.Enum(['user', 'client-id', 'ip']),
            name: Type.Optional(Type.String({ maxLength: 1024, description: 'Missing for the default.' })),
          },
          closed,
        ),
        { minItems: 1, maxItems: 2, description: 'A user, a client id, both, or an IP address.' },
      ),
      limits: Type.Object(
        {
          producer_byte_rate: limit('Bytes per second.'),
          consumer_byte_rate: limit('Bytes per second.'),
          request_percentage: limit('Percent of the time of one thread.'),
          controller_mutation_rate: limit('Created and deleted partitions per second.'),
          connection_creation_rate: limit('New connections per second. Only for `ip`.'),
        },
        { ...closed, description: 'Each holds per broker.' },
      ),
    },
    closed,
  ),
);

export interface ClientQuotas {
  readonly quotas: ClientQuota[];
}

export const clientQuotasSchema: Schema<ClientQuotas> = schema(
  Type.Object({ quotas: Type.Array(part(clientQuotaSchema)) }),
);
