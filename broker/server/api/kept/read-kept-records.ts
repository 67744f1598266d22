// ReadKeptRecords (key 1111), version 0. Returns about a megabyte of the batches of one entry. RESOURCE_NOT_FOUND means that the entry has
// expired or was destroyed, or that its topic has another name than the request.

import {
  readKeptRecordsApi,
  readKeptRecordsResponse,
} from '../../../../common/protocol/generated/read-kept-records.ts';
import type { KeptShelf } from '../../../host/kept/kept-shelf.ts';
import type { OnDemand } from '../../../host/on-demand.ts';
import { type AnyRoute, route } from '../../route.ts';

export const readKeptRecordsRoute = (shelf: OnDemand<KeptShelf>): AnyRoute =>
  route(readKeptRecordsApi, {
    guard: (guards) => guards.readKeptRecords,
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: async (request) => (await shelf.load()).read(request),
    failure: (_, errorCode) => readKeptRecordsResponse({ errorCode }),
  });
