// DescribeFolds (key 1021), version 0. Caudal's own API. Returns the last fold (reduction of the partition count) of each topic, from the
// metadata of this broker. A name that occurs twice is answered once.

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { encodeFold } from '../../../../common/protocol/fold.ts';
import { describeFoldsApi } from '../../../../common/protocol/generated/describe-folds.ts';
import type { AdminDependencies } from '../admin-dependencies.ts';
import { type AnyRoute, route } from '../../route.ts';

export const describeFoldsRoute = ({ metadata }: Pick<AdminDependencies, 'metadata'>): AnyRoute =>
  route(describeFoldsApi, {
    guard: (guards) => guards.describeFolds,
    quota: { kind: 'request' },
    isWrite: false,
    handle: ({ topics }) => ({
      topics: Array.from(new Set(topics), (name) => {
        const topic = metadata.image().topics.visibleByName.get(name);
        const code = topic === undefined ? errorCode.UNKNOWN_TOPIC_OR_PARTITION : errorCode.NONE;
        return { name, errorCode: code, fold: topic?.fold === undefined ? null : encodeFold(topic.fold) };
      }),
    }),
    failure: ({ topics }, code) => ({
      topics: topics.map((name) => ({ name, errorCode: code, fold: null })),
    }),
  });
