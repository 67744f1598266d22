// DescribeBacklogs (key 1002), version 0. Group coordinators ask the leaders of partitions about the records that their groups have not read.

import { describeBacklogs } from '../backlogs.ts';
import type { GroupProtection } from '../group-protection.ts';
import {
  describeBacklogsApi,
  describeBacklogsResponseBacklog,
} from '../../../../common/protocol/generated/describe-backlogs.ts';
import { type AnyRoute, route } from '../../../server/route.ts';

export const describeBacklogsRoute = (protection: GroupProtection): AnyRoute =>
  route(describeBacklogsApi, {
    guard: 'betweenNodes',
    quota: { kind: 'betweenNodes' },
    cost: { kind: 'urgent' },
    handle: (request) => describeBacklogs(protection.dependencies, request),
    failure: ({ positions }, errorCode) => ({
      backlogs: positions.map(() => describeBacklogsResponseBacklog({ errorCode })),
    }),
  });
