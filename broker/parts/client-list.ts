// The table of the clients that this broker has seen lately. The endpoint fills it, and DescribeClients reads it.

import { describeClientsRoute } from '../server/api/cluster/describe-clients.ts';
import { ClientTable } from '../server/clients/client-table.ts';
import type { ClientTracking } from '../server/clients/client-tracker.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';
import type { InstanceReport } from '../../common/admin-api/instance-report.ts';

export interface ClientsPart extends Part {
  readonly tracking: ClientTracking;
}

export function clientsPart(
  { ports: { clock, budgets }, image, authorizer, loaded }: BrokerContext,
  reports: () => readonly InstanceReport[],
): ClientsPart {
  const table = new ClientTable(clock.monotonic(), budgets.table.caches.clientList);
  return {
    tracking: {
      table,
      image,
      mayActAsBroker: (connection) => authorizer?.mayActAsBroker(connection) ?? true,
      isBetweenBrokers: (listener) => listener === loaded.cluster?.interBrokerListener,
    },
    routes: [describeClientsRoute({ table, image, clock, reports }, budgets)],
    onMetadata({ topics }) {
      if (topics.deleted.size > 0) table.forgetTopics(topics.deleted);
    },
  };
}
