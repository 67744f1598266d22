// DescribeSavedOffsets (key 1078), version 0. Returns the offsets of groups in one topic of a restore point. It needs the same right as a restore.

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  describeSavedOffsetsApi,
  describeSavedOffsetsResponse,
} from '../../../../common/protocol/generated/describe-saved-offsets.ts';
import type { TopicRestores } from '../topic-restore/topic-restores.ts';
import { type AnyRoute, route } from '../../../server/route.ts';

/** `restores` is undefined without a bucket. */
export const describeSavedOffsetsRoute = (restores: TopicRestores | undefined): AnyRoute =>
  route(describeSavedOffsetsApi, {
    guard: (guards) => guards.onCluster('Alter'),
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: (request) =>
      restores?.describeOffsets(request) ??
      describeSavedOffsetsResponse({
        errorCode: errorCode.INVALID_REQUEST,
        errorMessage: 'Restore points need a bucket: set caudal.remote.url.',
      }),
    failure: (_, code) => describeSavedOffsetsResponse({ errorCode: code }),
  });
