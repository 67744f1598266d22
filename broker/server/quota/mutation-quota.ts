// `controller_mutation_rate` (KIP-599) limits the partitions that a client creates and deletes. The active controller counts them, so the
// quota is for the whole cluster. A topic is accepted unless the client is in debt, however many partitions it has. Otherwise it gets
// THROTTLING_QUOTA_EXCEEDED. Old versions do not know this error: they are executed, and only get the throttle time.

import type { MetadataImage } from '../../core/metadata/image.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import type { AdminDependencies } from '../api/admin-dependencies.ts';
import type { AnyRoute } from '../route.ts';
import type { RequestContext } from '../request-context.ts';
import type { QuotaAccount } from './quota-ledger.ts';
import type { ClientQuotas } from './client-quotas.ts';
import type { MutationQuota } from './route-quota.ts';

/** The partitions that a request would create or delete, by the name of their topic. */
type Mutations = ReadonlyMap<string | null, number>;

type TopicsResponse = Readonly<Record<string, readonly { name: string | null; errorCode: number }[]>>;

/** An entry with the same name does not hide the partitions of another one. */
function largest(entries: readonly (readonly [string | null, number])[]): Mutations {
  const mutations = new Map<string | null, number>();
  for (const [name, count] of entries) mutations.set(name, Math.max(count, mutations.get(name) ?? 0));
  return mutations;
}

/** Applies the quota if `command` declares it. */
export function withMutationQuota(command: AnyRoute, dependencies: AdminDependencies): AnyRoute {
  const { quotas, metadata, configs } = dependencies;
  const { quota } = command;
  if (quota.kind !== 'mutation' || quotas === undefined) return command;
  return {
    ...command,
    handle(request, context) {
      const image = metadata.image();
      quotas.follow(image);
      const isFree = 'validateOnly' in request && request.validateOnly === true;
      const account = isFree ? undefined : quotas.accountOf(quotas.mutation, context);
      if (account === undefined) return command.handle(request, context);
      const mutations = largest(quota.mutations(request, image, configs.brokerConfig(image).numPartitions));
      return execute({ command, quota, quotas, account, image, mutations }, request, context);
    },
  };
}

interface CountedCommand {
  readonly command: AnyRoute;
  readonly quota: MutationQuota<object, TopicsResponse>;
  readonly quotas: ClientQuotas;
  readonly account: QuotaAccount;
  readonly image: MetadataImage;
  readonly mutations: Mutations;
}

/** Takes the tokens first, so that concurrent requests cannot use the same ones. Topics that fail get them back. */
async function execute(
  { command, quota, quotas: { clock }, account, image, mutations }: CountedCommand,
  request: object,
  context: RequestContext,
): Promise<object> {
  const { allowance } = account;
  const isStrict = context.apiVersion >= quota.strictVersion;
  const rejected = new Set<string | null>();
  let taken = 0;
  for (const [name, count] of mutations) {
    if (isStrict && count > 0 && allowance.debtMs(clock.monotonic()) > 0) rejected.add(name);
    else {
      allowance.take(count, clock.monotonic());
      taken += count;
    }
  }
  const accepted = quota.withTopics(request, (name) => !rejected.has(name), image);
  const response = (await command.handle(accepted, context)) as TopicsResponse;
  const results = response[quota.results]!;
  const done = results.reduce(
    (sum, { name, errorCode: code }) => sum + (code === errorCode.NONE ? (mutations.get(name) ?? 0) : 0),
    0,
  );
  allowance.take(done - taken, clock.monotonic());
  const throttleTimeMs = Math.min(allowance.debtMs(clock.monotonic()), 2 ** 31 - 1);
  account.used += done;
  account.throttledMs += throttleTimeMs;
  const others = quota.withTopics(request, (name) => rejected.has(name), image);
  const refusals = command.failure(others, errorCode.THROTTLING_QUOTA_EXCEEDED, context) as TopicsResponse;
  return { ...response, throttleTimeMs, [quota.results]: [...results, ...refusals[quota.results]!] };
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
