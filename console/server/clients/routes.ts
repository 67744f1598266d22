/** The routes that say which programs use the cluster. The brokers check the right Describe on the cluster. */
import { describeBudgets, describeClients, describeTopicClients } from '../../../client/admin/clients.ts';
import type { ClientDescription } from '../../../common/admin-api/client-description.ts';
import * as api from '../../api/clients.ts';
import { topicParamsSchema } from '../../api/topics.ts';
import type { Routes } from '../http/routes.ts';
import type { Identity } from '../identity/identity.ts';
import { samplerOf } from '../sampler/sampler.ts';

/** A page does not wait for a broker that the sampler has found silent. */
async function silentBrokersOf(identity: Identity): Promise<ReadonlySet<number>> {
  const { silent } = await samplerOf(identity).snapshot();
  return new Set(silent.map(({ brokerId }) => brokerId));
}

const summaryOf = (client: ClientDescription): api.ClientSummary => ({
  ...client,
  writtenTopics: client.writes.map(({ topic }) => topic),
  readTopics: client.reads.map(({ topic }) => topic),
  lastFailure: client.errors.find(({ isRetriable }) => !isRetriable) ?? null,
});

export function clientRoutes(routes: Routes): void {
  routes.json('GET /clients', {
    operationId: 'listClients',
    summary: 'List the clients that the brokers have seen lately',
    writes: false,
    query: api.clientQuerySchema,
    response: api.clientSummariesSchema,
    async handle({ cluster, identity, query: { user, topic, outdated } }) {
      const filter = { user, topic, isOutdated: outdated };
      const silent = await silentBrokersOf(identity);
      const [listing, { budgets }] = await Promise.all([
        describeClients(cluster, filter, silent),
        describeBudgets(cluster, silent),
      ]);
      return { ...listing, budgets, clients: listing.clients.map(summaryOf) };
    },
  });
  routes.json('GET /clients/:client', {
    operationId: 'getClient',
    summary: 'Describe a client id, with its traffic, its errors and the metrics that it pushes',
    description: 'The list is empty if no broker has seen the id.',
    writes: false,
    params: api.clientParamsSchema,
    response: api.clientListingSchema,
    handle: async ({ cluster, identity, params }) =>
      describeClients(cluster, { clientId: params.client }, await silentBrokersOf(identity)),
  });
  routes.json('GET /topics/:topic/clients', {
    operationId: 'listTopicClients',
    summary: 'List the producers and the consumers of a topic',
    writes: false,
    params: topicParamsSchema,
    response: api.topicClientsSchema,
    async handle({ cluster, identity, params: { topic } }) {
      const silent = await silentBrokersOf(identity);
      // The brokers list no clients for an unknown topic, which would look like an unused one.
      await cluster.route(topic);
      return describeTopicClients(cluster, topic, silent);
    },
  });
}
