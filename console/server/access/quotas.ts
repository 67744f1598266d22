/** The routes of quotas. */
import { alterQuotas, describeQuotas, listQuotas } from '../../../client/admin/quotas.ts';
import { quotaKeys } from '../../api/access-terms.ts';
import { clientQuotaSchema, clientQuotasSchema, type QuotaEntityPart } from '../../api/quotas.ts';
import { HttpError } from '../http/errors.ts';
import type { Routes } from '../http/routes.ts';
import { untilShown } from '../topics/lookup.ts';
import { answeringBroker } from './answering-broker.ts';

const entityKinds: readonly QuotaEntityPart['type'][][] = [
  ['user'],
  ['user', 'client-id'],
  ['client-id'],
  ['ip'],
];

export function quotaRoutes(routes: Routes): void {
  routes.json('GET /access/quotas', {
    operationId: 'listQuotas',
    summary: 'List the quotas',
    writes: false,
    response: clientQuotasSchema,
    async handle({ identity }) {
      const broker = await answeringBroker(identity);
      const lists = entityKinds.map(async (types) => {
        const found = await listQuotas(broker, Object.fromEntries(types.map((type) => [type, undefined])));
        return found.map(({ owner, quotas }) => ({
          entity: types.map((type) => ({ type, ...(owner[type] != null && { name: owner[type] }) })),
          limits: Object.fromEntries(quotas),
        }));
      });
      return { quotas: (await Promise.all(lists)).flat() };
    },
  });
  routes.json('PUT /access/quotas', {
    operationId: 'setQuota',
    summary: 'Replace the limits of one entity',
    description: 'A limit that is left out is removed.',
    writes: true,
    body: clientQuotaSchema,
    async handle({ identity, body: { entity, limits } }) {
      const owner = Object.fromEntries(entity.map(({ type, name }) => [type, name ?? null]));
      if (Object.keys(owner).length < entity.length)
        throw new HttpError(400, 'The entity names a type twice.');
      const broker = await answeringBroker(identity);
      const before = await describeQuotas(broker, owner);
      const changed = quotaKeys.filter((key) => before.get(key) !== limits[key]);
      if (changed.length === 0) return;
      await alterQuotas(broker, owner, Object.fromEntries(changed.map((key) => [key, limits[key]])));
      await untilShown(async () => {
        const after = await describeQuotas(broker, owner);
        return changed.every((key) => after.get(key) === limits[key]);
      });
    },
  });
}
