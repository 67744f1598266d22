// CreateTopics (key 19), versions 0-7. The response is sent when the partitions of the new topics accept requests.
//
// - Each topic succeeds or fails by itself. A name that occurs twice gets one result, with INVALID_REQUEST.
// - With -1 partitions or replicas, a topic gets the default of the broker.
// - A request for many topics takes several commands of the controller, so that other requests are served between them.
// - With `validateOnly`, topics are validated and not created.
//
// Changes by version: v1 validateOnly, error messages · v2 throttle time
// · v4 -1 for defaults · v5 flexible; partition count, replication factor and effective
// configurations in the response · v6 THROTTLING_QUOTA_EXCEEDED · v7 topic ids

import { topicConfigEntries } from '../../../core/config/effective-config.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  createTopicsApi,
  createTopicsResponse,
  createTopicsResponseConfig,
  createTopicsResponseTopic,
  type CreateTopicsRequest,
  type CreateTopicsResponse,
} from '../../../../common/protocol/generated/create-topics.ts';
import type { AdminDependencies } from '../admin-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';
import type { MutationQuota } from '../../quota/route-quota.ts';
import { commandParts, executeParts } from '../command-parts.ts';
import { partitionsPerRequestMax, partitionsWanted } from '../../../core/config/new-partitions.ts';
import type { RequestContext } from '../../request-context.ts';

type Dependencies = Pick<AdminDependencies, 'metadata' | 'controller' | 'configs' | 'random'>;

const configsSinceVersion = 5;

const quota: MutationQuota<CreateTopicsRequest, CreateTopicsResponse> = {
  kind: 'mutation',
  strictVersion: 6,
  results: 'topics',
  mutations: ({ topics }, image, defaultPartitions) =>
    topics.map(({ name, assignments, numPartitions }) => {
      const count = assignments.length || (numPartitions === -1 ? defaultPartitions : numPartitions);
      return [name, image.topics.visibleByName.has(name) ? 0 : count];
    }),
  withTopics: (request, isKept) => ({
    ...request,
    topics: request.topics.filter(({ name }) => isKept(name)),
  }),
};

export function createTopicsRoute(dependencies: Dependencies): AnyRoute {
  return route(createTopicsApi, {
    guard: (guards) => guards.createTopics,
    quota,
    cost: { kind: 'plain' },
    handle: (request, context) => createInSteps(dependencies, request, context),
    failure: (request, code) => refused(request, code, null),
  });
}

function refused(
  request: CreateTopicsRequest,
  code: number,
  errorMessage: string | null,
): CreateTopicsResponse {
  const names = new Set(request.topics.map((topic) => topic.name));
  const topics = [...names].map((name) =>
    createTopicsResponseTopic({ name, errorCode: code, errorMessage, configs: [] }),
  );
  return createTopicsResponse({ topics });
}

async function createInSteps(
  dependencies: Dependencies,
  request: CreateTopicsRequest,
  context: RequestContext,
): Promise<CreateTopicsResponse> {
  const { numPartitions } = dependencies.configs.brokerConfig(dependencies.metadata.image());
  const isWhole =
    request.validateOnly || partitionsWanted(request.topics, numPartitions) > partitionsPerRequestMax;
  const parts = isWhole
    ? [request.topics]
    : commandParts(
        request.topics,
        ({ name }) => name,
        (topic) => partitionsWanted([topic], numPartitions),
      );
  const topics = await executeParts(
    context,
    parts,
    async (part) =>
      (await create(dependencies, { ...request, topics: [...part] }, context.apiVersion)).topics,
    (rest, code, message) => refused({ ...request, topics: [...rest] }, code, message).topics,
  );
  return createTopicsResponse({ topics });
}

async function create(
  { metadata, controller, configs, random }: Dependencies,
  request: CreateTopicsRequest,
  version: number,
): Promise<CreateTopicsResponse> {
  const results = await controller.propose('createTopics', {
    topics: request.topics.map((topic) => ({ ...topic, topicId: random.uuid() })),
    validateOnly: request.validateOnly,
  });
  const layers = configs.layers(metadata.image());
  const listed = new Map<string, ReturnType<typeof configsOf>>();
  const topics = results.map((result) => {
    const fine = result.errorCode === errorCode.NONE;
    const key = JSON.stringify([result.replicationFactor, ...result.configs]);
    if (fine && version >= configsSinceVersion && !listed.has(key)) {
      listed.set(key, configsOf(topicConfigEntries(result.configs, layers, result.replicationFactor)));
    }
    return createTopicsResponseTopic({
      name: result.name,
      topicId: result.topicId,
      errorCode: result.errorCode,
      errorMessage: result.errorMessage,
      numPartitions: result.numPartitions,
      replicationFactor: result.replicationFactor,
      configs: fine ? (listed.get(key) ?? []) : [],
    });
  });
  return createTopicsResponse({ topics });
}

const configsOf = (
  entries: ReturnType<typeof topicConfigEntries>,
): ReturnType<typeof createTopicsResponseConfig>[] =>
  entries.map((entry) =>
    createTopicsResponseConfig({
      name: entry.name,
      value: entry.value,
      readOnly: entry.readOnly,
      configSource: entry.source,
      isSensitive: entry.sensitive,
    }),
  );
