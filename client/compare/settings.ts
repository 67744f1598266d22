/** Compares the effective settings of topics: the values that apply, whether the topic, the broker or a default gives them. */
import { errorCode } from '../../common/protocol/error-codes.ts';
import { kafkaValueOf } from '../../common/protocol/mirror/foreign-sources.ts';
import { isLocalTopicSetting } from '../../common/protocol/mirror/local-topic-settings.ts';
import { type ConfigEntry, describeTopicConfigs } from '../admin/configs.ts';
import type { Cluster } from '../cluster.ts';
import { ApiError } from '../errors.ts';
import { Findings } from './report.ts';
import {
  type BothSides,
  type Comparison,
  keysOfBoth,
  onSide,
  orUnchecked,
  sideNames,
  type SideName,
} from './sides.ts';
import type { TopicPair } from './topics.ts';

/** The settings that decide which records a topic accepts and keeps. Other settings only tune the storage. */
const decisiveSettings: ReadonlySet<string> = new Set([
  'cleanup.policy',
  'compression.type',
  'delete.retention.ms',
  'max.compaction.lag.ms',
  'max.message.bytes',
  'message.timestamp.after.max.ms',
  'message.timestamp.before.max.ms',
  'message.timestamp.difference.max.ms',
  'message.timestamp.type',
  'min.compaction.lag.ms',
  'min.insync.replicas',
  'retention.bytes',
  'retention.ms',
  'unclean.leader.election.enable',
]);

const topicsPerRequest = 200;

/** By topic, the `cleanup.policy` of each side. A side whose settings could not be read has no entry. */
export type CleanupPolicies = BothSides<Map<string, string>>;

type TopicSettings = ReadonlyMap<string, ConfigEntry>;

/** Brokers return a list as it was written, so `delete, compact` must equal `compact,delete`. */
function normalValue({ name, value }: ConfigEntry): string {
  const text = kafkaValueOf(name, value?.trim() ?? '');
  if (name === 'cleanup.policy') return [...new Set(text.split(/\s*,\s*/))].sort().join(',');
  return /^(true|false)$/i.test(text) ? text.toLowerCase() : text;
}

/** A new cluster of Caudal requires two in-sync replicas by default, where Kafka requires one. That is no fault of a move. */
const isSaferDefault = (inOld: ConfigEntry, inNew: ConfigEntry): boolean =>
  inNew.name === 'min.insync.replicas' &&
  inOld.source !== 'topic' &&
  inNew.source === 'default' &&
  Number(inNew.value) > Number(inOld.value);

function compareTopic(
  { findings, options, mirroredTopics }: Comparison,
  topic: string,
  both: BothSides<TopicSettings>,
): void {
  const place = { area: 'settings', subject: topic, topic } as const;
  for (const name of [...keysOfBoth(both)].sort()) {
    if (options.ignoredSettings?.includes(name) === true) continue;
    const inOld = both.OLD.get(name);
    const inNew = both.NEW.get(name);
    const isSetOnTopic = inOld?.source === 'topic' || inNew?.source === 'topic';
    if (inOld === undefined || inNew === undefined) {
      const side = inOld === undefined ? 'NEW' : 'OLD';
      const message = `only ${side} has the setting ${name}, with the value ${normalValue(both[side].get(name)!)}`;
      if (isSetOnTopic) findings.add({ ...place, kind: 'note', message });
      continue;
    }
    const isDecisive = decisiveSettings.has(name);
    if (isDecisive) findings.addCompared('settings', 1);
    if (normalValue(inOld) === normalValue(inNew) || !(isDecisive || isSetOnTopic)) continue;
    const shown = (entry: ConfigEntry): string =>
      `${normalValue(entry)}${entry.source === 'topic' ? '' : ' (default)'}`;
    const message = `${name} is ${shown(inOld)} in OLD, and ${shown(inNew)} in NEW`;
    if (isLocalTopicSetting(name) && mirroredTopics?.has(topic) === true)
      findings.add({ ...place, kind: 'note', message: `${message}; a mirror does not copy this setting` });
    else if (isSaferDefault(inOld, inNew)) findings.add({ ...place, kind: 'note', message });
    else findings.add({ ...place, kind: isDecisive ? 'difference' : 'note', message });
  }
}

/** Asks for many topics at once. The returned function gives the settings of one of them, or rejects with the reason. */
function settingsReader(
  cluster: Cluster,
  names: readonly string[],
): (name: string) => Promise<TopicSettings> {
  let together: Promise<Map<string, readonly ConfigEntry[]>> | undefined;
  const alone = async (name: string): Promise<readonly ConfigEntry[] | undefined> =>
    (await describeTopicConfigs(cluster, [name], { rejectsErrors: true })).get(name);
  return async (name) => {
    together ??= cluster.retry(() => describeTopicConfigs(cluster, names));
    const entries = (await together).get(name) ?? (await alone(name)) ?? [];
    if (entries.length === 0) throw new ApiError(errorCode.UNKNOWN_SERVER_ERROR, name, 'no settings');
    return new Map(entries.map((entry) => [entry.name, entry]));
  };
}

/** The comparison of records needs the cleanup policies. So with `isSkipped`, the settings are read, but nothing is reported. */
export async function compareSettings(
  comparison: Comparison,
  topics: readonly TopicPair[],
  isSkipped: boolean,
): Promise<CleanupPolicies> {
  const { clusters } = comparison;
  const findings = isSkipped ? new Findings() : comparison.findings;
  const policies: CleanupPolicies = { OLD: new Map(), NEW: new Map() };
  for (let at = 0; at < topics.length; at += topicsPerRequest) {
    const names = topics.slice(at, at + topicsPerRequest).map(({ name }) => name);
    const readers = { OLD: settingsReader(clusters.OLD, names), NEW: settingsReader(clusters.NEW, names) };
    for (const topic of names) {
      const read = async (side: SideName): Promise<TopicSettings | undefined> => {
        const place = { area: 'settings', subject: topic, topic } as const;
        const settings = await orUnchecked(findings, place, () => onSide(side, () => readers[side](topic)));
        const policy = settings?.get('cleanup.policy');
        if (policy !== undefined) policies[side].set(topic, normalValue(policy));
        return settings;
      };
      const [inOld, inNew] = await Promise.all(sideNames.map(read));
      if (inOld !== undefined && inNew !== undefined)
        compareTopic({ ...comparison, findings }, topic, { OLD: inOld, NEW: inNew });
    }
  }
  return policies;
}
