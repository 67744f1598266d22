// FindUnreadRecords (key 1011), version 0. Brokers with an order barrier ask the leaders of the partitions that had the keys before.

import type { GroupProtection } from '../group-protection.ts';
import { findUnreadRecords } from '../unread-records.ts';
import {
  findUnreadRecordsApi,
  findUnreadRecordsResponseRange,
} from '../../../../common/protocol/generated/find-unread-records.ts';
import { type AnyRoute, route } from '../../../server/route.ts';

export const findUnreadRecordsRoute = (protection: GroupProtection): AnyRoute =>
  route(findUnreadRecordsApi, {
    guard: 'betweenNodes',
    quota: { kind: 'betweenNodes' },
    cost: { kind: 'urgent' },
    handle: (request) => findUnreadRecords(protection.dependencies, request),
    failure: ({ positions }, errorCode) => ({
      ranges: positions.map(() => findUnreadRecordsResponseRange({ errorCode })),
    }),
  });
