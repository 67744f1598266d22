// Tells what Caudal would do with the settings and feature levels of a cluster of Apache Kafka. `caudal cluster check-move` shows the
// result. This file has no list of settings: the tables and the validation of the broker decide.
//
// Invariant: a verdict never has the value of a password, or of a setting that Caudal does not know.

import { mechanismNamed, SaslSettingsError, settingsOfMechanism } from '../../common/peer/sasl/mechanisms.ts';
import { ConfigError, loadConfig, settingProblem } from '../config.ts';
import type { ConfigDefinition } from '../core/config/config-definition.ts';
import { brokerConfigDefinition, topicConfigs } from '../core/config/config-tables.ts';
import { topicConfigProblem } from '../core/config/config-validation.ts';
import { defaultText, isSensitive, parseStoredValue } from '../core/config/config-value.ts';
import { effectiveBrokerConfig, noConfigLayers } from '../core/config/effective-config.ts';
import { fromKafkaSpelling } from '../core/config/kafka-spellings.ts';
import { protocolOf } from '../core/config/listener-protocols.ts';
import { controllerFeatures, type SupportedFeature } from '../core/metadata/features.ts';

export interface KafkaSettings {
  /** The settings that somebody has set. The value is null if Kafka hides it. */
  readonly given: ReadonlyMap<string, string | null>;
  /** The settings that have Kafka's built-in default. */
  readonly defaults: ReadonlyMap<string, string>;
}

export interface SettingVerdict {
  /** `hidden`: Kafka does not show the value, so it was not checked. */
  readonly kind: 'rejected' | 'ignored' | 'other-default' | 'hidden';
  readonly name: string;
  readonly reason: string;
}

/** The levels of features with which Caudal can take over the metadata quorum. Any other feature must have level 0. */
export const levelsForTakeover: readonly SupportedFeature[] = controllerFeatures;

/** Stands for a hidden value. It does not look disabled, so a hidden setting that may be a protection counts as one. */
const hiddenText = '[hidden]';
const hostName = 'localhost';

function saslProblem(check: () => unknown): string | undefined {
  try {
    check();
    return undefined;
  } catch (error) {
    if (error instanceof SaslSettingsError) return error.message;
    throw error;
  }
}

/** The tables accept any class for SASL. A listener refuses it later, when it starts. */
function saslClassProblem(name: string, text: string): string | undefined {
  const general = /(?:^|\.)(sasl\..*)$/.exec(name)?.[1];
  if (general === undefined) return undefined;
  return saslProblem(() => settingsOfMechanism(new Map([[general, text]]), 'PLAIN'));
}

function brokerVerdict(name: string, value: string | null): SettingVerdict | undefined {
  const definition = brokerConfigDefinition(name);
  if (definition !== undefined && value === null) return hiddenVerdict(definition);
  const text = fromKafkaSpelling(name, value ?? hiddenText, hostName);
  const problem = settingProblem({ key: name, text, source: 'Kafka', isForKafka: true });
  if (problem !== undefined) return { kind: 'rejected', name, reason: problem };
  if (definition === undefined) return { kind: 'ignored', name, reason: 'Caudal has no such setting' };
  const ownClass = saslClassProblem(name, text);
  return ownClass === undefined ? idleVerdict(definition) : { kind: 'rejected', name, reason: ownClass };
}

const idleVerdict = ({ name, noEffect }: ConfigDefinition): SettingVerdict | undefined =>
  noEffect === undefined ? undefined : { kind: 'ignored', name, reason: noEffect };

function hiddenVerdict(definition: ConfigDefinition): SettingVerdict {
  const { name, unsupported } = definition;
  return unsupported === undefined
    ? { kind: 'hidden', name, reason: 'Kafka does not show its value' }
    : { kind: 'rejected', name, reason: `Not supported by Caudal: ${unsupported}` };
}

const sortedItems = (text: string): string => text.split(',').sort().join();

/** Returns undefined if a given setting overrides the default of `name`, as `log.retention.ms` does with `log.retention.hours`. */
function effectiveDefinition(name: string, { given }: KafkaSettings): ConfigDefinition | undefined {
  if (name === 'log.dir' && given.has('log.dirs')) return undefined;
  const topicConfig = topicConfigs.values().find(({ synonyms }) => synonyms.some((one) => one.name === name));
  return topicConfig?.synonyms.some((one) => given.has(one.name)) ? undefined : brokerConfigDefinition(name);
}

/** Most settings of a topic take their default from the broker, whose verdicts cover them. */
function definitionWithOwnDefault(name: string): ConfigDefinition | undefined {
  const definition = topicConfigs.get(name);
  return definition?.synonyms.length === 0 ? definition : undefined;
}

function otherDefaults(
  defaults: KafkaSettings['defaults'],
  definitionOf: (name: string) => ConfigDefinition | undefined,
): SettingVerdict[] {
  return [...defaults].flatMap(([name, text]): SettingVerdict[] => {
    const definition = definitionOf(name);
    if (definition === undefined || definition.noEffect !== undefined || isSensitive(definition.type))
      return [];
    const ours = defaultText(definition) ?? '';
    const theirs = parseStoredValue(definition, text).text ?? '';
    if (sortedItems(ours) === sortedItems(theirs)) return [];
    return [
      { kind: 'other-default', name, reason: `${theirs || 'empty'} in Kafka, ${ours || 'empty'} in Caudal` },
    ];
  });
}

/** Returns the problems that only a start with all of these settings finds, such as a listener without a protocol. */
function startProblems(settings: ReadonlyMap<string, string>): readonly string[] {
  try {
    loadConfig({ flags: [], environment: {}, file: Object.fromEntries(settings), isKafkaFile: true });
    return [];
  } catch (error) {
    if (error instanceof ConfigError) return error.problems;
    throw error;
  }
}

/** Returns the given settings whose values are known and valid. */
function usable({ given }: KafkaSettings): Map<string, string> {
  const settings = new Map<string, string>();
  for (const [name, value] of given)
    if (value !== null && brokerVerdict(name, value)?.kind !== 'rejected') settings.set(name, value);
  return settings;
}

/** A setting that works as in Kafka has no verdict. */
export function judgeBrokerSettings(settings: KafkaSettings): SettingVerdict[] {
  const together = startProblems(usable(settings));
  return [
    ...[...settings.given].flatMap(([name, value]) => brokerVerdict(name, value) ?? []),
    ...together.map((reason): SettingVerdict => ({ kind: 'rejected', name: 'several settings', reason })),
    ...otherDefaults(settings.defaults, (name) => effectiveDefinition(name, settings)),
  ];
}

function topicVerdict(name: string, value: string | null): SettingVerdict | undefined {
  const definition = topicConfigs.get(name);
  if (definition !== undefined && value === null) return hiddenVerdict(definition);
  const problem = topicConfigProblem(name, value);
  if (problem !== undefined) return { kind: 'rejected', name, reason: problem };
  return definition && idleVerdict(definition);
}

/** A setting that works as in Kafka has no verdict. */
export const judgeTopicSettings = ({ given, defaults }: KafkaSettings): SettingVerdict[] => [
  ...[...given].flatMap(([name, value]) => topicVerdict(name, value) ?? []),
  ...otherDefaults(defaults, definitionWithOwnDefault),
];

export interface RefusedMechanism {
  readonly listener: string;
  readonly mechanism: string;
}

/** Returns the SASL mechanisms that a listener of the broker offers and Caudal lacks. Kafka's default, Kerberos, is one of them. */
export function refusedMechanisms(settings: KafkaSettings): RefusedMechanism[] {
  const given = usable(settings);
  const config = effectiveBrokerConfig({ ...noConfigLayers, static: given });
  const listeners = config.listeners.map((item) => item.split(':')[0]!.toUpperCase());
  return listeners
    .filter((listener) => protocolOf(config, listener).startsWith('SASL'))
    .flatMap((listener) => {
      const own = given.get(`listener.name.${listener.toLowerCase()}.sasl.enabled.mechanisms`);
      return (own?.split(',') ?? config.saslEnabledMechanisms)
        .filter((mechanism) => saslProblem(() => mechanismNamed(listener, mechanism)) !== undefined)
        .map((mechanism) => ({ listener, mechanism: mechanism.trim().toUpperCase() }));
    });
}
