// PurgeTopics (key 1042), version 0. Removes deleted topics for good. Administrators send it, and brokers whose disk is nearly full. The
// deletion has already paid the quota for the partitions.

import {
  purgeTopicsApi,
  type PurgeTopicsRequest,
  type PurgeTopicsResponse,
} from '../../../../common/protocol/generated/purge-topics.ts';
import { type AnyRoute, route } from '../../route.ts';
import { type AdminDependencies, orRefusal } from '../admin-dependencies.ts';

const refused = ({ topicIds }: PurgeTopicsRequest, code: number): PurgeTopicsResponse => ({
  topics: topicIds.map((topicId) => ({ topicId, errorCode: code })),
});

export const purgeTopicsRoute = ({ controller }: Pick<AdminDependencies, 'controller'>): AnyRoute =>
  route(purgeTopicsApi, {
    guard: (guards) => guards.purgeTopics,
    quota: { kind: 'betweenNodes' },
    cost: { kind: 'plain' },
    handle: (request) =>
      orRefusal(
        controller.propose('purgeTopics', request).then((topics) => ({ topics: [...topics] })),
        (code) => refused(request, code),
      ),
    failure: refused,
  });
