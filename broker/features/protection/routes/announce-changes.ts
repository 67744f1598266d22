// AnnounceChanges (key 1001), version 0. Brokers send it to the group coordinators, before partitions are added or records expire.

import { receiveAnnouncement } from '../announcements.ts';
import type { GroupProtection } from '../group-protection.ts';
import { announceChangesApi } from '../../../../common/protocol/generated/announce-changes.ts';
import { type AnyRoute, route } from '../../../server/route.ts';

export const announceChangesRoute = (protection: GroupProtection): AnyRoute =>
  route(announceChangesApi, {
    guard: 'betweenNodes',
    quota: { kind: 'betweenNodes' },
    cost: { kind: 'urgent' },
    handle: (request) => receiveAnnouncement(protection.dependencies, request),
    failure: (_, errorCode) => ({ errorCode }),
  });
