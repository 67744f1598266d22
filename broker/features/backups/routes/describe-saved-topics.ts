// DescribeSavedTopics (key 1077), version 0. Returns the restore points that have a topic of one name. It needs the same right as a restore.

import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  describeSavedTopicsApi,
  type DescribeSavedTopicsResponse,
} from '../../../../common/protocol/generated/describe-saved-topics.ts';
import type { PointCatalog } from '../../bucket/points/point-catalog.ts';
import { type AnyRoute, route } from '../../../server/route.ts';

const refused = (code: number, errorMessage: string | null): DescribeSavedTopicsResponse => ({
  errorCode: code,
  errorMessage,
  topics: [],
});

async function describe(catalog: PointCatalog, name: string): Promise<DescribeSavedTopicsResponse> {
  try {
    const topics = (await catalog.named(name)).map(({ listed, ...topic }) => ({
      ...topic,
      point: listed.number,
      timeMs: listed.timeMs,
    }));
    return { errorCode: errorCode.NONE, errorMessage: null, topics };
  } catch (error) {
    if (!(error instanceof ObjectStoreError)) throw error;
    return refused(errorCode.UNKNOWN_SERVER_ERROR, `The bucket fails (${error.code}): ${error.message}`);
  }
}

/** `catalog` is undefined without a bucket. */
export const describeSavedTopicsRoute = (catalog: PointCatalog | undefined): AnyRoute =>
  route(describeSavedTopicsApi, {
    guard: (guards) => guards.onCluster('Alter'),
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: ({ name }) =>
      catalog === undefined
        ? refused(errorCode.INVALID_REQUEST, 'Restore points need a bucket: set caudal.remote.url.')
        : describe(catalog, name),
    failure: (_, code) => refused(code, null),
  });
