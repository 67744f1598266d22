/** Tells the list of topics which of them are compacted. The list is polled, so each answer is used for a while. */
import { describeTopicConfigs } from '../../../client/admin/configs.ts';
import type { Identity } from '../identity/identity.ts';
import { LastAnswer } from '../sampler/last-answer.ts';
import { samplerOf } from '../sampler/sampler.ts';

const refreshMs = 60_000;
/** Further topics wait for the next request of the list. */
const topicsPerRequest = 2_000;

/** By topic id. `isCompacted` is undefined if the caller may not read the settings. */
type KnownPolicies = ReadonlyMap<
  string,
  { readonly askedMs: number; readonly isCompacted: boolean | undefined }
>;

async function renewed(identity: Identity, earlier: KnownPolicies = new Map()): Promise<KnownPolicies> {
  const topics = [...(await samplerOf(identity).snapshot()).topics.values()];
  const ids = new Set(topics.map(({ topicId }) => topicId));
  const policies = new Map(earlier.entries().filter(([id]) => ids.has(id)));
  const askedMs = performance.now();
  const lastAskedMs = (topicId: string): number => earlier.get(topicId)?.askedMs ?? -refreshMs;
  const due = topics
    .filter(({ topicId }) => askedMs - lastAskedMs(topicId) >= refreshMs)
    .sort((left, right) => lastAskedMs(left.topicId) - lastAskedMs(right.topicId))
    .slice(0, topicsPerRequest);
  if (due.length === 0) return policies;
  const names = due.map(({ name }) => name);
  const found = await describeTopicConfigs(identity.cluster, names, { keys: ['cleanup.policy'] });
  for (const { name, topicId } of due)
    policies.set(topicId, { askedMs, isCompacted: found.get(name)?.[0]?.value?.includes('compact') });
  return policies;
}

const createPolicies = (identity: Identity): LastAnswer<KnownPolicies> =>
  new LastAnswer((earlier) => renewed(identity, earlier));

export const knownPolicies = (identity: Identity): Promise<KnownPolicies | undefined> =>
  identity.state(createPolicies).get();
