// DescribeSharePartitions (key 1050), version 0. Asks the leader of partitions what the unfinished records of a share group wait for. It
// also answers for a group without members. The client needs the right Describe on the group and on each topic.

import {
  describeSharePartitionsApi,
  describeSharePartitionsResponse,
} from '../../../../../common/protocol/generated/describe-share-partitions.ts';
import { type AnyRoute, route } from '../../../../server/route.ts';
import type { WithShareRequests } from './share-requests.ts';

export const describeSharePartitionsRoute = (withRequests: WithShareRequests): AnyRoute =>
  route(describeSharePartitionsApi, {
    guard: (guards) => guards.onGroup('Describe'),
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: (request, context) => withRequests((requests) => requests.describe(request, context)),
    failure: (_, errorCode) => describeSharePartitionsResponse({ errorCode }),
  });
