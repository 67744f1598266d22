// CreatePartitions (key 37), versions 0-3. `count` is the new total number of partitions. It must be higher than the current one.
// With `validateOnly`, nothing is changed. While a group coordinator is not available, the error is REQUEST_TIMED_OUT.
//
// Changes by version: v2 flexible · v3 THROTTLING_QUOTA_EXCEEDED

import type { Clock } from '../../../../common/port/clock.ts';
import { afterNextTurn, type Timers } from '../../../../common/port/timers.ts';
import { errorCode as codes } from '../../../../common/protocol/error-codes.ts';
import {
  createPartitionsApi,
  createPartitionsResponse,
  createPartitionsResponseResult,
  type CreatePartitionsRequest,
  type CreatePartitionsResponse,
} from '../../../../common/protocol/generated/create-partitions.ts';
import type { AdminDependencies } from '../admin-dependencies.ts';
import { route, type AnyRoute, type RoutePolicy } from '../../route.ts';
import { commandParts, executeParts } from '../command-parts.ts';
import { partitionsPerRequestMax } from '../../../core/config/new-partitions.ts';

const policy: RoutePolicy<CreatePartitionsRequest, CreatePartitionsResponse> = {
  guard: (guards) => guards.createPartitions,
  quota: {
    kind: 'mutation',
    strictVersion: 3,
    results: 'results',
    mutations: ({ topics }, image) =>
      topics.map(({ name, count }) => [
        name,
        count - (image.topics.visibleByName.get(name)?.partitions.length ?? count),
      ]),
    withTopics: (request, isKept) => ({
      ...request,
      topics: request.topics.filter(({ name }) => isKept(name)),
    }),
  },
  cost: { kind: 'plain' },
};

export function createPartitionsRoute({
  controller,
  metadata,
  configs,
}: Pick<AdminDependencies, 'controller' | 'metadata' | 'configs'>): AnyRoute {
  return route(createPartitionsApi, {
    ...policy,
    async handle({ topics, validateOnly }, context) {
      const image = metadata.image();
      const { visibleByName, partitionCount } = image.topics;
      const addedBy = ({ name, count }: (typeof topics)[number]): number =>
        Math.max(0, count - (visibleByName.get(name)?.partitions.length ?? 0));
      const added = topics.reduce((sum, topic) => sum + addedBy(topic), 0);
      // A validation stores nothing, so a later part would not count the partitions of the earlier ones.
      const mayReachLimit = partitionCount + added > configs.brokerConfig(image).maxBrokerPartitions;
      const isWhole = added > partitionsPerRequestMax || (validateOnly && mayReachLimit);
      const results = await executeParts(
        context,
        isWhole ? [topics] : commandParts(topics, ({ name }) => name, addedBy),
        async (part) =>
          (await controller.propose('createPartitions', { topics: part, validateOnly })).map((result) =>
            createPartitionsResponseResult(result),
          ),
        (rest, code, message) => refused({ topics: [...rest] }, code, message).results,
      );
      return createPartitionsResponse({ results });
    },
    failure: (request, code) => refused(request, code, null),
  });
}

/** Half of the client's timeout, so that it gets the reason. Some clients send 0. */
const waitMsOf = ({ timeoutMs }: CreatePartitionsRequest): number =>
  Math.min(10_000, Math.max(1_000, timeoutMs / 2));

type GrowthOffsets = { readonly kind: 'stored' } | { readonly kind: 'unavailable'; readonly reason: string };

interface GrowthPreparation {
  /** Gives the groups their offsets for the new partitions, within `waitMs`. */
  prepareGrowth(
    topics: readonly CreatePartitionsRequest['topics'][number][],
    waitMs: number,
  ): Promise<GrowthOffsets>;
}

/** Passes a request to `command` when the groups of its topics have offsets for the new partitions. */
export function afterGroupsKnow(
  command: AnyRoute,
  groups: GrowthPreparation,
  { timers, clock }: { readonly timers: Timers; readonly clock: Clock },
): AnyRoute {
  return route(createPartitionsApi, {
    ...policy,
    async handle(request, context) {
      const execute = async (change: Partial<CreatePartitionsRequest>): Promise<CreatePartitionsResponse> =>
        (await command.handle({ ...request, ...change }, context)) as CreatePartitionsResponse;
      const checked = await execute({ validateOnly: true });
      const valid = new Set(checked.results.flatMap((one) => (one.errorCode === codes.NONE ? one.name : [])));
      const topics = request.topics.filter(({ name }) => valid.has(name));
      if (request.validateOnly || topics.length === 0) return checked;
      // The check and the execution each place all new partitions. Other requests are served between them.
      await afterNextTurn(timers);
      const endMs = clock.monotonic() + waitMsOf(request);
      let offsets: GrowthOffsets = { kind: 'stored' };
      // Each shard of the coordinator looks at each topic.
      for (const [at, part] of commandParts(
        topics,
        ({ name }) => name,
        () => 1,
      ).entries()) {
        if (at > 0) await timers.budget.nextSlice();
        offsets = await groups.prepareGrowth(part, endMs - clock.monotonic());
        if (offsets.kind === 'unavailable') break;
      }
      const messageOf = (reason: string): string =>
        `No partitions were added, because consumer groups could miss their records: ${reason}. Try again.`;
      const { results, throttleTimeMs } =
        offsets.kind === 'stored'
          ? await execute({ topics })
          : refused({ topics }, codes.REQUEST_TIMED_OUT, messageOf(offsets.reason));
      const byName = new Map(results.map((result) => [result.name, result]));
      return { throttleTimeMs, results: checked.results.map((result) => byName.get(result.name) ?? result) };
    },
    failure: (request, code) => refused(request, code, null),
  });
}

function refused(
  request: Pick<CreatePartitionsRequest, 'topics'>,
  errorCode: number,
  errorMessage: string | null,
): CreatePartitionsResponse {
  const results = request.topics.map(({ name }) =>
    createPartitionsResponseResult({ name, errorCode, errorMessage }),
  );
  return createPartitionsResponse({ results });
}
