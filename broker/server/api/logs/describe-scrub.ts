// DescribeScrub (key 1142), version 0. Caudal's own API. Returns the age of this broker's oldest check, its repairs, and its damage.

import type { ScrubStatus } from '../../../../common/admin-api/scrub-status.ts';
import {
  describeScrubApi,
  describeScrubResponse,
} from '../../../../common/protocol/generated/describe-scrub.ts';
import { type AnyRoute, route } from '../../route.ts';

export const describeScrubRoute = (scrubStatus: () => Promise<ScrubStatus>): AnyRoute =>
  route(describeScrubApi, {
    guard: (guards) => guards.onCluster('Describe'),
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    async handle() {
      const status = await scrubStatus();
      return describeScrubResponse({
        ...status,
        oldestCheckAgeMs: status.oldestCheckAgeMs ?? -1,
        quarantinedPartitions: [...status.quarantinedPartitions],
      });
    },
    failure: (_, errorCode) => describeScrubResponse({ errorCode }),
  });
