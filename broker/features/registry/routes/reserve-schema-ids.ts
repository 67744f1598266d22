// ReserveSchemaIds. The leader of `_schemas` notes in the metadata which ids it may give, so that no loss of records gives an id twice.

import {
  reserveSchemaIdsApi,
  reserveSchemaIdsResponse,
} from '../../../../common/protocol/generated/reserve-schema-ids.ts';
import type { AdminDependencies } from '../../../server/api/admin-dependencies.ts';
import type { AnyRoute } from '../../../server/route.ts';
import { brokerRequestRoute } from '../../../server/cluster/broker-request-route.ts';

export const reserveSchemaIdsRoute = ({ controller }: Pick<AdminDependencies, 'controller'>): AnyRoute =>
  brokerRequestRoute(reserveSchemaIdsApi, reserveSchemaIdsResponse, {
    execute: (request) => controller.propose('reserveSchemaIds', request),
  });
