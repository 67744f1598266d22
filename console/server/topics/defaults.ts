/**
 * The values that the settings of a topic would have without its overrides. Brokers name most of them as synonyms. The others come from
 * settings of a broker in another unit, or from topics that do not override them.
 */
import { type ConfigEntry, describeConfigs, describeTopicConfigs } from '../../../client/admin/configs.ts';
import type { Cluster } from '../../../client/cluster.ts';
import type { ClusterSnapshot } from '../sampler/snapshot.ts';

const otherTopicsMax = 10;
const unitsMs: Readonly<Record<string, number>> = { hours: 3_600_000, minutes: 60_000 };
/** The settings of a broker that give the default of a topic setting. The first one with a value counts. */
const brokerSettings: Readonly<Record<string, readonly string[]>> = {
  'retention.ms': ['log.retention.ms', 'log.retention.minutes', 'log.retention.hours'],
  'segment.ms': ['log.roll.ms', 'log.roll.hours'],
  'segment.jitter.ms': ['log.roll.jitter.ms', 'log.roll.jitter.hours'],
};

/** `entries` are candidates for one default, in their order. */
function firstValueOf(entries: readonly ConfigEntry[]): string | undefined {
  const found = entries.find((one) => one.source !== 'topic' && one.value !== null);
  if (found === undefined) return undefined;
  const unitMs = unitsMs[found.name.split('.').at(-1)!];
  return unitMs === undefined ? found.value! : String(Math.max(-1, Number(found.value) * unitMs));
}

/** A default is undefined if the caller may read none of its sources. */
export async function defaultsOf(
  cluster: Cluster,
  { brokers, silent, topics }: ClusterSnapshot,
  entries: readonly ConfigEntry[],
): Promise<Map<string, string | undefined>> {
  const defaults = new Map(entries.map((one) => [one.name, firstValueOf([one, ...(one.synonyms ?? [])])]));
  const open = entries.filter(({ name, source }) => source === 'topic' && defaults.get(name) === undefined);
  if (open.length === 0) return defaults;
  const brokerIds = brokers
    .filter(({ id }) => !silent.some(({ brokerId }) => brokerId === id))
    .map(({ id }) => String(id));
  const [ofBroker, ofTopics] = await Promise.all([
    describeConfigs(cluster, 'broker', brokerIds.slice(0, 1)),
    describeTopicConfigs(cluster, [...topics.keys().take(otherTopicsMax)]),
  ]);
  const others = [...ofBroker.values(), ...ofTopics.values()].flat();
  for (const { name } of open) {
    const names = [...(brokerSettings[name] ?? []), name];
    defaults.set(name, firstValueOf(names.flatMap((wanted) => others.filter((one) => one.name === wanted))));
  }
  return defaults;
}
