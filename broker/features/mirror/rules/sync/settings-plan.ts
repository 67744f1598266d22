// Plans the settings of a mirrored topic from the effective settings of its source. The defaults of two clusters differ, so a topic gets
// each value of the source that its default here would not give it. `core/config/copied-settings.ts` says which settings are copied.

import {
  foreignLocalRetention,
  isForeignTieringSetting,
  isTieredTopic,
  kafkaValueOf,
  noTimeLimit,
} from '../../../../../common/protocol/mirror/foreign-sources.ts';
import { topicConfigs } from '../../../../core/config/config-tables.ts';
import { parseConfigValue } from '../../../../core/config/config-value.ts';
import { isCopiedTopicSetting, isExcludedTopicSetting } from '../../../../core/config/copied-settings.ts';
import { type BrokerConfigLayers, topicConfigEntries } from '../../../../core/config/effective-config.ts';
import type { ConfigValues } from '../../../../core/metadata/configs.ts';
import { followsReplicas, minInsyncOf } from '../../../../core/metadata/partition-image.ts';

export interface SourceSetting {
  readonly value: string;
  /** `topic`: somebody has set it on the topic. `broker`: on the brokers. `default`: nobody has set it. */
  readonly origin: 'topic' | 'broker' | 'default';
}

export type SourceSettings = ReadonlyMap<string, SourceSetting>;

/** A value of null removes the setting, so that the default applies. */
export type SettingChanges = ReadonlyMap<string, string | null>;

export interface SettingsPlan {
  readonly changes: SettingChanges;
  /** For each setting that is not copied, its name and the reason. */
  readonly notCopied: readonly string[];
}

export interface LocalSettings {
  readonly mirrorSettings: ConfigValues;
  /** The result of `defaultSettings`. */
  readonly defaults: ConfigValues;
  /** The settings that the topic has here. */
  readonly stored: ConfigValues;
}

const oldTimestampLimit = 'message.timestamp.difference.max.ms';
const timestampLimits = ['message.timestamp.before.max.ms', 'message.timestamp.after.max.ms'];

/** The mirror converts old formats, and renames the old limit of timestamps. So nothing is lost with these settings. */
const outdatedSettings: ReadonlySet<string> = new Set(['message.format.version', oldTimestampLimit]);

/** The values of a topic without settings of its own. */
export const defaultSettings = (layers: BrokerConfigLayers): ConfigValues =>
  new Map(topicConfigEntries(new Map(), layers).map(({ name, value }) => [name, value ?? '']));

/** Expresses the settings of an older Kafka or of another product in today's names and values. */
function modernized(source: SourceSettings): SourceSettings {
  const settings = new Map<string, SourceSetting>();
  for (const [name, setting] of source)
    if (!isForeignTieringSetting(name))
      settings.set(name, { ...setting, value: kafkaValueOf(name, setting.value) });
  // Kafka 3.6 has split this limit in two. Until 4.0, the old one applies to each half that has no limit of its own.
  const limit = source.get(oldTimestampLimit);
  for (const name of timestampLimits) {
    const own = source.get(name);
    if (
      limit !== undefined &&
      (own === undefined || (own.value === noTimeLimit && limit.value !== noTimeLimit))
    )
      settings.set(name, limit);
  }
  return settings;
}

export function planSettings(
  source: SourceSettings,
  { mirrorSettings, defaults, stored }: LocalSettings,
): SettingsPlan {
  const changes = new Map<string, string | null>();
  const notCopied: string[] = [];
  for (const [name, { value, origin }] of modernized(source)) {
    if (!isCopiedTopicSetting(mirrorSettings, name) || outdatedSettings.has(name)) continue;
    const definition = topicConfigs.get(name);
    if (definition === undefined) {
      // Other products have dozens of settings of their own. Only those that somebody has set can matter.
      if (origin !== 'default') notCopied.push(`${name}: Caudal does not have this setting`);
      continue;
    }
    const parsed = parseConfigValue(definition, value);
    if ('problem' in parsed) {
      notCopied.push(`${name}: ${parsed.problem}`);
      continue;
    }
    const wanted = origin === 'topic' || parsed.text !== defaults.get(name) ? parsed.text : null;
    if (wanted !== (stored.get(name) ?? null)) changes.set(name, wanted);
  }
  return { changes, notCopied };
}

export interface NewTopicFacts extends Omit<LocalSettings, 'stored'> {
  readonly replicationFactor: number;
  readonly hasBucket: boolean;
}

/**
 * Returns the local settings with which a mirrored topic starts. An administrator can change them afterwards.
 * - `min.insync.replicas` is the source's, if that is stricter than the default here and the replicas allow it.
 * - A tiered topic is tiered here too, if there is a bucket. Its records may not fit on the disks.
 */
export function firstLocalSettings(source: SourceSettings, facts: NewTopicFacts): Map<string, string> {
  const { mirrorSettings, defaults, replicationFactor, hasBucket } = facts;
  const settings = new Map<string, string>();
  const ofSource = source.get('min.insync.replicas');
  // A default that follows the source's replicas must not make a copy with two replicas need both.
  const most =
    ofSource?.origin === 'default' ? minInsyncOf(replicationFactor, followsReplicas) : replicationFactor;
  const minInsync = Math.min(Number(ofSource?.value), most);
  if (minInsync > Number(defaults.get('min.insync.replicas')))
    settings.set('min.insync.replicas', String(minInsync));
  // Other products also tier compacted topics. Here, all their records stay on the disks.
  const isCompacted = source.get('cleanup.policy')?.value.includes('compact') === true;
  const isKafkaTiered = source.get('remote.storage.enable')?.value === 'true';
  if (hasBucket && isTiered(source) && (isKafkaTiered || !isCompacted)) {
    if (defaults.get('remote.storage.enable') !== 'true') settings.set('remote.storage.enable', 'true');
    for (const [name, foreignNames] of Object.entries(foreignLocalRetention)) {
      const foreign = foreignNames.map((one) => source.get(one)?.value).find((text) => Number(text) >= 0);
      const value = isKafkaTiered ? source.get(name)?.value : foreign;
      if (value !== undefined && value !== defaults.get(name)) settings.set(name, value);
    }
  }
  return new Map([...settings].filter(([name]) => !isExcludedTopicSetting(mirrorSettings, name)));
}

export const isTiered = (source: SourceSettings): boolean => isTieredTopic((name) => source.get(name)?.value);

/** A topic has as many replicas as its source or as the default here, whichever is more, but at most one on each broker. */
export const mirroredReplicationFactor = (ofSource: number, localDefault: number, brokers: number): number =>
  Math.max(1, Math.min(Math.max(ofSource, localDefault), brokers));
