// FillPartitions (key 1076), version 0. The active controller asks a leader to fill its partitions of a topic that is being restored.

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { fillPartitionsApi } from '../../../../common/protocol/generated/fill-partitions.ts';
import type { FillJobs } from '../topic-restore/fill-jobs.ts';
import { type AnyRoute, route } from '../../../server/route.ts';

/** `jobs` is undefined without a bucket. */
export const fillPartitionsRoute = (jobs: FillJobs | undefined): AnyRoute =>
  route(fillPartitionsApi, {
    guard: 'betweenNodes',
    quota: { kind: 'betweenNodes' },
    cost: { kind: 'urgent' },
    handle: (request) => jobs?.answer(request) ?? { errorCode: errorCode.INVALID_REQUEST, partitions: [] },
    failure: (_, code) => ({ errorCode: code, partitions: [] }),
  });
