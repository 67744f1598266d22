// FetchFolded (key 1025), version 0. In the fold of a compacted topic, the leader of a target reads the committed records of a closed
// partition, to merge its keys.

import type { Folds } from '../folds.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { fetchFoldedApi, fetchFoldedResponse } from '../../../../common/protocol/generated/fetch-folded.ts';
import { type AnyRoute, route } from '../../../server/route.ts';

export const fetchFoldedRoute = (folds: Folds): AnyRoute =>
  route(fetchFoldedApi, {
    guard: 'betweenNodes',
    quota: { kind: 'betweenNodes' },
    cost: { kind: 'urgent' },
    handle: (request) =>
      folds.work?.merges.readClosed(request) ??
      fetchFoldedResponse({ errorCode: errorCode.NOT_LEADER_OR_FOLLOWER }),
    failure: (_, code) => fetchFoldedResponse({ errorCode: code }),
  });
