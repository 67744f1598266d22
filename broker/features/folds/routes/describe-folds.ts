// DescribeFolds (key 1021), version 0. Caudal's own API. Returns the last fold (reduction of the partition count) of each topic, from the
// metadata of this broker. A name that occurs twice is answered once. A mirrored topic has the fold that it follows. Mirrors also get the
// order barrier and the time of the last possible loss here.

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { encodeFold } from '../../../../common/protocol/fold.ts';
import {
  describeFoldsApi,
  describeFoldsResponseTopic,
} from '../../../../common/protocol/generated/describe-folds.ts';
import type { AdminDependencies } from '../../../server/api/admin-dependencies.ts';
import { type AnyRoute, route } from '../../../server/route.ts';
import { barrierConfig, outcomeConfig } from '../../../../common/base/order-barrier.ts';
import { topicOverridesOf } from '../../../core/config/config-layers.ts';
import { presentFold } from '../../../core/metadata/feature-records/fold.ts';

export const describeFoldsRoute = ({ metadata }: Pick<AdminDependencies, 'metadata'>): AnyRoute =>
  route(describeFoldsApi, {
    guard: ({ each, denial }) =>
      each(['topics', 'topics'], (name, call) => denial(call, 'Describe', 'Topic', name)),
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: ({ topics }) => ({
      topics: Array.from(new Set(topics), (name) => {
        const topic = metadata.image().topics.visibleByName.get(name);
        const code = topic === undefined ? errorCode.UNKNOWN_TOPIC_OR_PARTITION : errorCode.NONE;
        const fold = topic && presentFold(topic);
        const settings = topicOverridesOf(metadata.image(), name);
        return {
          name,
          errorCode: code,
          fold: fold === undefined ? null : encodeFold(fold),
          barrier: settings.get(barrierConfig) ?? '',
          barrierOutcome: settings.get(outcomeConfig) ?? '',
          lossAtMs: (topic?.partitions ?? []).reduce(
            (last, { losses }) => Math.max(last, Math.floor(losses?.at(-1)?.atMs ?? -1)),
            -1,
          ),
        };
      }),
    }),
    failure: ({ topics }, code) => ({
      topics: topics.map((name) => describeFoldsResponseTopic({ name, errorCode: code })),
    }),
  });
