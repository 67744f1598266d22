// DeleteTopics (key 20), versions 0-6. Deletes topics by name, and from version 6 on also by id. If `delete.topic.enable` is false,
// the whole request is rejected with TOPIC_DELETION_DISABLED, or with INVALID_REQUEST before version 3.
//
// Changes by version: v1 throttle time · v3 TOPIC_DELETION_DISABLED · v4 flexible · v5 error messages · v6 topic ids

import { zeroUuid } from '../../../../common/base/uuid.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  deleteTopicsApi,
  deleteTopicsResponse,
  deleteTopicsResponseResponse,
  type DeleteTopicsRequest,
  type DeleteTopicsResponse,
  type DeleteTopicsRequestTopic,
} from '../../../../common/protocol/generated/delete-topics.ts';
import type { AdminDependencies } from '../admin-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';
import type { MutationQuota } from '../../quota/route-quota.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import { commandParts, executeParts } from '../command-parts.ts';

const deletionByIdVersion = 6;
const disabledSinceVersion = 3;

const nameOf = (
  { name, topicId }: DeleteTopicsRequest['topics'][number],
  image: MetadataImage,
): string | null => name ?? image.topics.visibleById.get(topicId)?.name ?? null;

const quota: MutationQuota<DeleteTopicsRequest, DeleteTopicsResponse> = {
  kind: 'mutation',
  strictVersion: 5,
  results: 'responses',
  mutations: ({ topics, topicNames }, image) =>
    [...topicNames, ...topics.map((topic) => nameOf(topic, image))].map((name) => [
      name,
      image.topics.visibleByName.get(name ?? '')?.partitions.length ?? 0,
    ]),
  withTopics: (request, isKept, image) => ({
    ...request,
    topics: request.topics.filter((topic) => isKept(nameOf(topic, image))),
    topicNames: request.topicNames.filter(isKept),
  }),
};

export function deleteTopicsRoute(
  dependencies: Pick<AdminDependencies, 'metadata' | 'controller' | 'configs' | 'voterIds'>,
): AnyRoute {
  const { metadata, controller, configs, voterIds = () => [] } = dependencies;
  return route(deleteTopicsApi, {
    guard: (guards) => guards.deleteTopics(deletionByIdVersion),
    quota,
    cost: { kind: 'plain' },
    handle(request, context) {
      const topics = wantedTopics(request, context.apiVersion);
      if (!configs.brokerConfig(metadata.image()).deleteTopicEnable) {
        const known = context.apiVersion >= disabledSinceVersion;
        const code = known ? errorCode.TOPIC_DELETION_DISABLED : errorCode.INVALID_REQUEST;
        return refused(topics, code, 'Topic deletion is disabled.');
      }
      const image = metadata.image();
      // An invalid reference with both a name and an id can conflict with two others.
      const isWhole = topics.some(({ name, topicId }) => name !== null && topicId !== zeroUuid);
      const parts = isWhole
        ? [topics]
        : commandParts(
            topics,
            (topic) => nameOf(topic, image) ?? topic.topicId,
            (topic) => image.topics.visibleByName.get(nameOf(topic, image) ?? '')?.partitions.length ?? 0,
          );
      return executeParts(
        context,
        parts,
        async (part) =>
          responseOf(await controller.propose('deleteTopics', { topics: part, voterIds: voterIds() }))
            .responses,
        (rest, code, message) => refused(rest, code, message).responses,
      ).then((responses) => deleteTopicsResponse({ responses }));
    },
    failure: (request, code, context) => refused(wantedTopics(request, context.apiVersion), code, null),
  });
}

/**
 * Refuses all topics if `errorOf` returns an error. It is for a check before the forwarding: an active controller that runs Apache Kafka or an
 * earlier release knows no undelete, and would delete for good.
 */
export const unlessRefused = (
  command: AnyRoute,
  errorOf: () => { readonly errorCode: number; readonly errorMessage: string | null } | undefined,
): AnyRoute => ({
  ...command,
  handle(request, context) {
    const error = errorOf();
    if (error === undefined) return command.handle(request, context);
    const topics = wantedTopics(request as DeleteTopicsRequest, context.apiVersion);
    return refused(topics, error.errorCode, error.errorMessage);
  },
});

type Wanted = Pick<DeleteTopicsRequestTopic, 'name' | 'topicId'>;

const wantedTopics = (request: DeleteTopicsRequest, version: number): readonly Wanted[] =>
  version >= deletionByIdVersion
    ? request.topics
    : request.topicNames.map((name) => ({ name, topicId: zeroUuid }));

function refused(topics: readonly Wanted[], code: number, errorMessage: string | null): DeleteTopicsResponse {
  return responseOf(topics.map(({ name, topicId }) => ({ name, topicId, errorCode: code, errorMessage })));
}

function responseOf(
  results: readonly (Wanted & { readonly errorCode: number; readonly errorMessage: string | null })[],
): DeleteTopicsResponse {
  return deleteTopicsResponse({
    responses: results.map(({ name, topicId, errorCode: code, errorMessage }) =>
      deleteTopicsResponseResponse({ name: name as string, topicId, errorCode: code, errorMessage }),
    ),
  });
}
