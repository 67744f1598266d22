// DescribeScrub (key 1142), version 0. Caudal's own API. Returns the age of this broker's oldest check, its repairs, and its damage.

import {
  describeScrubApi,
  type DescribeScrubResponse,
  describeScrubResponse,
} from '../../../../common/protocol/generated/describe-scrub.ts';
import { type AnyRoute, route } from '../../route.ts';

export const describeScrubRoute = (describe: () => Promise<DescribeScrubResponse>): AnyRoute =>
  route(describeScrubApi, {
    guard: (guards) => guards.onCluster('Describe'),
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: describe,
    failure: (_, errorCode) => describeScrubResponse({ errorCode }),
  });
