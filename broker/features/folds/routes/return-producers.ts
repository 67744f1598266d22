// ReturnProducers (key 1024), version 0. After the undo of a fold, a reopened partition asks its target for the state of its producers.

import type { Folds } from '../folds.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  returnProducersApi,
  returnProducersResponse,
} from '../../../../common/protocol/generated/return-producers.ts';
import { type AnyRoute, route } from '../../../server/route.ts';

export const returnProducersRoute = (folds: Folds): AnyRoute =>
  route(returnProducersApi, {
    guard: 'betweenNodes',
    quota: { kind: 'betweenNodes' },
    cost: { kind: 'urgent' },
    overlaps: true,
    handle: (request) =>
      folds.work?.target.returnProducers(request) ??
      returnProducersResponse({ errorCode: errorCode.NOT_LEADER_OR_FOLLOWER }),
    failure: (_, code) => returnProducersResponse({ errorCode: code }),
  });
