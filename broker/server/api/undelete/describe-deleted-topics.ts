// DescribeDeletedTopics (key 1040), version 0. Returns the topics that can be undeleted, as the metadata of this broker has them, and the
// sizes of their replicas on this broker.

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  describeDeletedTopicsApi,
  describeDeletedTopicsResponse,
} from '../../../../common/protocol/generated/describe-deleted-topics.ts';
import { deletionOf, oldestFirst } from '../../../core/metadata/deleted-topics.ts';
import { targetReplicas } from '../../../core/metadata/partition-image.ts';
import { undeletableTopics } from '../../../core/metadata/feature-records/topic-restores.ts';
import { replacedTopicsIn } from '../../../core/removal/replaced-topics.ts';
import type { LogStore } from '../../../log/log-store.ts';
import { type AnyRoute, route } from '../../route.ts';
import type { AdminDependencies } from '../admin-dependencies.ts';

export const describeDeletedTopicsRoute = (
  { metadata, configs }: Pick<AdminDependencies, 'metadata' | 'configs'>,
  store: Pick<LogStore, 'byTopicId'>,
): AnyRoute =>
  route(describeDeletedTopicsApi, {
    guard: (guards) => guards.describeDeletedTopics,
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: () => ({
      errorCode: errorCode.NONE,
      undeleteMs: configs.brokerConfig(metadata.image()).caudalTopicUndeleteMs,
      topics: oldestFirst(undeletableTopics(metadata.image())).map((topic) => ({
        ...deletionOf(topic),
        topicId: topic.id,
        isReplaced: replacedTopicsIn(metadata.image()).has(topic.id),
        replicationFactor: topic.partitions.reduce(
          (most, one) => Math.max(most, targetReplicas(one).length),
          0,
        ),
        partitions: topic.partitions.map(({ leader, replicas }, index) => ({
          leaderId: leader,
          replicas: [...replicas],
          bytes: store.byTopicId(topic.id, index)?.log.size ?? 0,
        })),
      })),
    }),
    failure: (_, code) => describeDeletedTopicsResponse({ errorCode: code }),
  });
