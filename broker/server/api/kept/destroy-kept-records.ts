// DestroyKeptRecords (key 1112), version 0. Destroys entries of one partition, and answers when that is durable. An entry that is gone already
// is no error, so the request can be repeated. Records that a log or another entry still needs stay, and the response says why.

import { destroyKeptRecordsApi } from '../../../../common/protocol/generated/destroy-kept-records.ts';
import type { KeptShelf } from '../../../host/kept/kept-shelf.ts';
import type { OnDemand } from '../../../host/on-demand.ts';
import { type AnyRoute, route } from '../../route.ts';

export const destroyKeptRecordsRoute = (shelf: OnDemand<KeptShelf>): AnyRoute =>
  route(destroyKeptRecordsApi, {
    guard: (guards) => guards.destroyKeptRecords,
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: async (request) => (await shelf.load()).destroy(request),
    failure: (_, errorCode) => ({ errorCode, errorMessage: null, entries: [] }),
  });
