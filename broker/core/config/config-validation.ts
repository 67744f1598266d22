// Validates configuration changes. The functions return the error message for the client, or undefined if the change is valid.
// Messages equal Kafka's where Kafka has one. For an unknown name, the message suggests the most similar valid one.

import { superUsersIn } from '../../../common/protocol/acl-rights.ts';
import type { ConfigDefinition } from './config-definition.ts';
import {
  brokerConfigDefinition,
  brokerConfigs,
  fieldName,
  groupConfigs,
  topicConfigs,
} from './config-tables.ts';
import type { BrokerConfig } from './config-tables.ts';
import { parseConfigValue } from './config-value.ts';
import type { ConfigValues } from '../metadata/configs.ts';
import type { BrokerConfigLayers } from './effective-config.ts';
import { effectiveBrokerConfig, effectiveTopicConfig, ownGroupConfigs } from './effective-config.ts';
import { type BoundedField, groupBounds } from './group-bounds.ts';
import { advertisedProblem, parseListeners } from './listener-config.ts';
import { nearestName } from '../../../common/base/text/nearest-name.ts';
import { inBaseUnit } from '../../../common/base/text/typed-amounts.ts';
import { schemaValidationProblem } from './schema-validation.ts';
import { tieringProblem } from './tiering-validation.ts';

/** Returns the most similar name of a topic configuration. For a broker configuration, it is the one whose default that sets. */
const nearestTopicConfigName = (name: string): string | undefined =>
  topicConfigs.values().find(({ synonyms }) => synonyms.some((one) => one.name === name))?.name ??
  nearestName(name, topicConfigs.keys());
/** Returns the most similar name of a broker configuration. For a topic configuration, it is the one that sets its default. */
export const nearestBrokerConfigName = (name: string): string | undefined =>
  topicConfigs.get(name)?.synonyms[0]?.name ?? nearestName(name, brokerConfigs.keys());

function unknownName(kind: 'topic' | 'group' | 'broker', name: string): string {
  const message = `Unknown ${kind} config name: ${name}`;
  const nearestTo = {
    topic: nearestTopicConfigName,
    group: (text: string) => nearestName(text, groupConfigs.keys()),
    broker: nearestBrokerConfigName,
  }[kind];
  // By its letters, retention.hours is nearer to retention.bytes than to retention.ms.
  const converted = inBaseUnit(name)?.name;
  const nearest = converted !== undefined && nearestTo(converted) === converted ? converted : nearestTo(name);
  return nearest === undefined ? message : `${message}. Did you mean ${nearest}?`;
}

function valueProblem(definition: ConfigDefinition, text: string | null): string | undefined {
  const parsed = parseConfigValue(definition, text);
  return 'problem' in parsed ? parsed.problem : undefined;
}

/** Validates one configuration of a topic on its own. */
export function topicConfigProblem(name: string, text: string | null): string | undefined {
  const definition = topicConfigs.get(name);
  return definition === undefined ? unknownName('topic', name) : valueProblem(definition, text);
}

/** Validates one configuration of a group on its own. */
export function groupConfigProblem(name: string, text: string): string | undefined {
  const definition = groupConfigs.get(name);
  return definition === undefined ? unknownName('group', name) : valueProblem(definition, text);
}

/** Names whose values differ from the stored ones. Only these are validated, because the others may come from another release. */
const changedNames = (overrides: ConfigValues, stored: ConfigValues): ReadonlySet<string> =>
  new Set([...overrides.keys(), ...stored.keys()].filter((name) => overrides.get(name) !== stored.get(name)));

/** Validates the changed overrides of a topic, alone and in combination. */
export function topicConfigsProblem(
  overrides: ConfigValues,
  layers: BrokerConfigLayers,
  stored: ConfigValues = new Map(),
): string | undefined {
  const changed = changedNames(overrides, stored);
  for (const [name, text] of overrides) {
    const problem = changed.has(name) ? topicConfigProblem(name, text) : undefined;
    if (problem !== undefined) return problem;
  }
  const tiering = tieringProblem(overrides, stored, changed, layers);
  if (tiering !== undefined) return tiering;
  if (changed.values().some((name) => /\.schema\.|^errors\.deadletterqueue\./.test(name))) {
    const problem = schemaValidationProblem(effectiveTopicConfig(overrides, layers));
    if (problem !== undefined) return problem;
  }
  if (stored.size > 0 && !changed.has('min.compaction.lag.ms') && !changed.has('max.compaction.lag.ms'))
    return undefined;
  const { minCompactionLagMs, maxCompactionLagMs } = effectiveTopicConfig(overrides, layers);
  if (minCompactionLagMs > maxCompactionLagMs) {
    const min = `min.compaction.lag.ms (${minCompactionLagMs})`;
    const max = `max.compaction.lag.ms (${maxCompactionLagMs})`;
    return `conflict topic config setting ${min} > ${max}`;
  }
  return undefined;
}

/** Validates the changed overrides of a group: alone, against the limits of the broker, and in combination. */
export function groupConfigsProblem(
  overrides: ConfigValues,
  layers: BrokerConfigLayers,
  stored: ConfigValues = new Map(),
): string | undefined {
  const changed = changedNames(overrides, stored);
  for (const [name, text] of overrides) {
    const problem = changed.has(name) ? groupConfigProblem(name, text) : undefined;
    if (problem !== undefined) return problem;
  }
  const bounds = groupBounds(effectiveBrokerConfig(layers));
  const own = ownGroupConfigs(overrides);
  for (const name of changed) {
    const field = fieldName(name) as BoundedField;
    const value = own[field];
    if (value === undefined || !Object.hasOwn(bounds, field)) continue;
    const { min, max } = bounds[field];
    if (value < min || value > max) return `${name} must be in the range ${min} to ${max} inclusive.`;
  }
  const effective = (field: BoundedField): number => own[field] ?? bounds[field].fallback;
  for (const type of ['consumer', 'share'] as const) {
    const session = `${type}.session.timeout.ms`;
    const heartbeat = `${type}.heartbeat.interval.ms`;
    if (!changed.has(session) && !changed.has(heartbeat)) continue;
    if (effective(`${type}SessionTimeoutMs`) <= effective(`${type}HeartbeatIntervalMs`))
      return `${session} must be greater than ${heartbeat}`;
  }
  const deadLetters = 'errors.deadletterqueue.topic.name';
  return changed.has(deadLetters) && own.errorsDeadletterqueueTopicName?.startsWith('__')
    ? `${deadLetters}: DLQ topic name must not start with '__'`
    : undefined;
}

/** Validates one configuration of a broker on its own. */
export function brokerConfigProblem(name: string, text: string): string | undefined {
  const definition = brokerConfigDefinition(name);
  return definition === undefined ? unknownName('broker', name) : valueProblem(definition, text);
}

/** Validates the configurations of a broker in combination. */
export function brokerConfigsProblem(layers: BrokerConfigLayers): string | undefined {
  const config = effectiveBrokerConfig(layers);
  const { logRetentionMs } = config;
  if (logRetentionMs === 0) return 'log.retention.ms must be unlimited (-1) or, greater than or equal to 1';
  if (config.groupMinSessionTimeoutMs > config.groupMaxSessionTimeoutMs) {
    return 'group.min.session.timeout.ms must not be above group.max.session.timeout.ms';
  }
  if (superUsersIn(config.superUsers).some((principal) => !principal.includes(':'))) {
    return 'super.users must have principals with a type and a name, such as User:admin;User:broker';
  }
  const consumer = consumerGroupsProblem(config);
  if (consumer !== undefined) return consumer;
  if (config.replicaFetchWaitMaxMs > config.replicaLagTimeMaxMs) {
    return 'replica.fetch.wait.max.ms must not be above replica.lag.time.max.ms';
  }
  return undefined;
}

function consumerGroupsProblem(config: BrokerConfig): string | undefined {
  const within: readonly (readonly [string, number, number, number])[] = [
    [
      'session.timeout',
      config.groupConsumerMinSessionTimeoutMs,
      config.groupConsumerSessionTimeoutMs,
      config.groupConsumerMaxSessionTimeoutMs,
    ],
    [
      'heartbeat.interval',
      config.groupConsumerMinHeartbeatIntervalMs,
      config.groupConsumerHeartbeatIntervalMs,
      config.groupConsumerMaxHeartbeatIntervalMs,
    ],
    [
      'assignment.interval',
      config.groupConsumerMinAssignmentIntervalMs,
      config.groupConsumerAssignmentIntervalMs,
      config.groupConsumerMaxAssignmentIntervalMs,
    ],
  ];
  for (const [what, min, value, max] of within) {
    if (value < min || value > max)
      return `group.consumer.${what}.ms must be within group.consumer.min.${what}.ms and group.consumer.max.${what}.ms`;
  }
  if (config.groupConsumerHeartbeatIntervalMs >= config.groupConsumerSessionTimeoutMs) {
    return 'group.consumer.heartbeat.interval.ms must be less than group.consumer.session.timeout.ms';
  }
  return undefined;
}

/** Validates `advertised.listeners` against the listeners of the broker. */
export function advertisedListenersProblem(text: string, layers: BrokerConfigLayers): string | undefined {
  const listeners = parseListeners('listeners', effectiveBrokerConfig(layers).listeners);
  const items = text.split(',').map((item) => item.trim());
  const advertised = parseListeners(
    'advertised.listeners',
    items.filter((item) => item !== ''),
  );
  if ('problem' in advertised) return advertised.problem;
  return 'problem' in listeners ? undefined : advertisedProblem(advertised, listeners);
}

/** Validates a dynamic change of a broker configuration, for one broker or for all (`perBroker` false). */
export function brokerAlterProblem(
  name: string,
  text: string | null,
  perBroker: boolean,
): string | undefined {
  const definition = brokerConfigDefinition(name);
  if (definition === undefined) return brokerConfigProblem(name, text ?? '');
  // With a provider of its own, a client could read the files and the environment of the broker.
  if (definition.scope === 'read-only' || (name === 'config.providers' && text?.trim()))
    return `Cannot update these configs dynamically: [${name}]`;
  if (definition.scope === 'per-broker' && !perBroker) {
    return `Cannot update these configs at default cluster level, broker id must be specified: [${name}]`;
  }
  if (name === 'default.replication.factor' && text !== null && Number(text) < 1)
    return `Invalid value ${text} for configuration ${name}: Value must be at least 1`;
  return text === null ? undefined : valueProblem(definition, text);
}
