// `controller_mutation_rate` (KIP-599) limits the partitions that a client creates and deletes. The active controller counts them, so the
// quota is for the whole cluster. A topic is accepted unless the client is in debt, however many partitions it has. Otherwise it gets
// THROTTLING_QUOTA_EXCEEDED. Old versions do not know this error: they are executed, and only get the throttle time.

import type { MetadataImage } from '../../core/metadata/image.ts';
import { apiKey } from '../../../common/protocol/api-keys.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import type { CreatePartitionsRequest } from '../../../common/protocol/generated/create-partitions.ts';
import type { CreateTopicsRequest } from '../../../common/protocol/generated/create-topics.ts';
import type { DeleteTopicsRequest } from '../../../common/protocol/generated/delete-topics.ts';
import type { AdminDependencies } from '../api/admin-dependencies.ts';
import type { AnyRoute } from '../route.ts';
import type { RequestContext } from '../request-context.ts';
import type { QuotaAccount } from './quota-ledger.ts';
import type { ClientQuotas } from './client-quotas.ts';

/** The partitions that a request would create or delete, by the name of their topic. */
type Mutations = ReadonlyMap<string | null, number>;

interface MutatingApi<Request> {
  /** The first version that knows THROTTLING_QUOTA_EXCEEDED. */
  readonly strictVersion: number;
  /** The list of the response that has a result for each topic. */
  readonly results: string;
  mutations(request: Request, image: MetadataImage, defaultPartitions: number): Mutations;
}

interface TopicsRequest {
  readonly topics: readonly { readonly name: string | null; readonly topicId?: string }[];
  readonly validateOnly?: boolean;
}

type TopicsResponse = Readonly<Record<string, readonly { name: string | null; errorCode: number }[]>>;

/** An entry with the same name does not hide the partitions of another one. */
function largest(entries: readonly (readonly [string | null, number])[]): Mutations {
  const mutations = new Map<string | null, number>();
  for (const [name, count] of entries) mutations.set(name, Math.max(count, mutations.get(name) ?? 0));
  return mutations;
}

const partitionsOf = ({ topics }: MetadataImage, name: string | null): number | undefined =>
  topics.byName.get(name ?? '')?.partitions.length;

const nameOf = ({ topics }: MetadataImage, { name, topicId }: TopicsRequest['topics'][0]): string | null =>
  name ?? topics.byId.get(topicId ?? '')?.name ?? null;

const creation: MutatingApi<CreateTopicsRequest> = {
  strictVersion: 6,
  results: 'topics',
  mutations: ({ topics }, image, defaultPartitions) =>
    largest(
      topics.map(({ name, assignments, numPartitions }) => {
        const count = assignments.length || (numPartitions === -1 ? defaultPartitions : numPartitions);
        return [name, partitionsOf(image, name) === undefined ? count : 0];
      }),
    ),
};

const growth: MutatingApi<CreatePartitionsRequest> = {
  strictVersion: 3,
  results: 'results',
  mutations: ({ topics }, image) =>
    largest(topics.map(({ name, count }) => [name, count - (partitionsOf(image, name) ?? count)])),
};

const deletion: MutatingApi<DeleteTopicsRequest> = {
  strictVersion: 5,
  results: 'responses',
  mutations: ({ topics, topicNames }, image) =>
    largest(
      [...topicNames, ...topics.map((topic) => nameOf(image, topic))].map((name) => [
        name,
        partitionsOf(image, name) ?? 0,
      ]),
    ),
};

const mutatingApis = new Map<number, MutatingApi<object>>([
  [apiKey.CreateTopics, creation],
  [apiKey.CreatePartitions, growth],
  [apiKey.DeleteTopics, deletion],
]);

/** Returns the request with those topics whose name passes `isKept`. */
function withTopics(request: object, image: MetadataImage, isKept: (name: string | null) => boolean): object {
  const { topics, topicNames = [] } = request as TopicsRequest & { readonly topicNames?: readonly string[] };
  return {
    ...request,
    topics: topics.filter((topic) => isKept(nameOf(image, topic))),
    topicNames: topicNames.filter(isKept),
  };
}

/** `command` is the route of CreateTopics, CreatePartitions or DeleteTopics. */
export function withMutationQuota(command: AnyRoute, dependencies: AdminDependencies): AnyRoute {
  const { quotas, metadata, configs } = dependencies;
  const api = mutatingApis.get(command.api.key)!;
  if (quotas === undefined) return command;
  return {
    ...command,
    handle(request, context) {
      const image = metadata.image();
      quotas.follow(image);
      const isFree = (request as TopicsRequest).validateOnly === true;
      const account = isFree ? undefined : quotas.accountOf(quotas.mutation, context);
      if (account === undefined) return command.handle(request, context);
      const mutations = api.mutations(request, image, configs.brokerConfig(image).numPartitions);
      return execute({ command, api, quotas, account, image, mutations }, request, context);
    },
  };
}

interface CountedCommand {
  readonly command: AnyRoute;
  readonly api: MutatingApi<object>;
  readonly quotas: ClientQuotas;
  readonly account: QuotaAccount;
  readonly image: MetadataImage;
  readonly mutations: Mutations;
}

/** Takes the tokens first, so that concurrent requests cannot use the same ones. Topics that fail get them back. */
async function execute(
  { command, api, quotas: { clock }, account, image, mutations }: CountedCommand,
  request: object,
  context: RequestContext,
): Promise<object> {
  const { allowance } = account;
  const isStrict = context.apiVersion >= api.strictVersion;
  const rejected = new Set<string | null>();
  let taken = 0;
  for (const [name, count] of mutations) {
    if (isStrict && count > 0 && allowance.debtMs(clock.monotonic()) > 0) rejected.add(name);
    else {
      allowance.take(count, clock.monotonic());
      taken += count;
    }
  }
  const accepted = withTopics(request, image, (name) => !rejected.has(name));
  const response = (await command.handle(accepted, context)) as TopicsResponse;
  const results = response[api.results]!;
  const done = results.reduce(
    (sum, { name, errorCode: code }) => sum + (code === errorCode.NONE ? (mutations.get(name) ?? 0) : 0),
    0,
  );
  allowance.take(done - taken, clock.monotonic());
  const throttleTimeMs = Math.min(allowance.debtMs(clock.monotonic()), 2 ** 31 - 1);
  account.used += done;
  account.throttledMs += throttleTimeMs;
  const others = withTopics(request, image, (name) => rejected.has(name));
  const refusals = command.failure(others, errorCode.THROTTLING_QUOTA_EXCEEDED, context) as TopicsResponse;
  return { ...response, throttleTimeMs, [api.results]: [...results, ...refusals[api.results]!] };
}

/**
 * Returns those of the missing topics `names` that a Metadata request may create now, and charges them. The others stay unknown, so the
 * client asks again. This broker counts them: the controller does not learn the client.
 */
export function affordableTopics(
  { quotas, metadata, configs }: Pick<AdminDependencies, 'quotas' | 'metadata' | 'configs'>,
  names: readonly string[],
  context: RequestContext,
): readonly string[] {
  const account = names.length === 0 ? undefined : quotas?.accountOf(quotas.mutation, context);
  if (quotas === undefined || account === undefined) return names;
  const { numPartitions } = configs.brokerConfig(metadata.image());
  const now = quotas.clock.monotonic();
  return names.filter(() => {
    if (account.allowance.debtMs(now) > 0) return false;
    account.allowance.take(numPartitions, now);
    account.used += numPartitions;
    return true;
  });
}
