// UndeleteTopics (key 1041), version 0. Gives deleted topics a name again. It succeeds too if the topic already has this name, so a client
// may repeat it.

import {
  undeleteTopicsApi,
  type UndeleteTopicsRequest,
  type UndeleteTopicsResponse,
} from '../../../../common/protocol/generated/undelete-topics.ts';
import type { MutationQuota } from '../../quota/route-quota.ts';
import { type AnyRoute, route } from '../../route.ts';
import { type AdminDependencies, orRefusal } from '../admin-dependencies.ts';

const quota: MutationQuota<UndeleteTopicsRequest, UndeleteTopicsResponse> = {
  kind: 'mutation',
  strictVersion: 0,
  results: 'topics',
  mutations: ({ topics }, image) =>
    topics.map(({ topicId, name }) => [name, image.topics.deleted.get(topicId)?.partitions.length ?? 0]),
  withTopics: ({ topics }, isKept) => ({ topics: topics.filter(({ name }) => isKept(name)) }),
};

const refused = (
  { topics }: UndeleteTopicsRequest,
  errorCode: number,
  errorMessage: string | null,
): UndeleteTopicsResponse => ({
  throttleTimeMs: 0,
  topics: topics.map(({ topicId, name }) => ({ topicId, name, errorCode, errorMessage })),
});

export const undeleteTopicsRoute = ({ controller }: Pick<AdminDependencies, 'controller'>): AnyRoute =>
  route(undeleteTopicsApi, {
    guard: (guards) => guards.undeleteTopics,
    quota,
    cost: { kind: 'plain' },
    handle: (request) =>
      orRefusal(
        controller
          .propose('undeleteTopics', request)
          .then((topics) => ({ throttleTimeMs: 0, topics: [...topics] })),
        (code, message) => refused(request, code, message),
      ),
    failure: (request, code) => refused(request, code, null),
  });
