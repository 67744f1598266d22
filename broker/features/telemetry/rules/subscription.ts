// A subscription to the metrics of clients (KIP-714). It is stored as the configuration of a resource of the type CLIENT_METRICS.
//
// The records are those of Kafka. A release without telemetry keeps them in its image and its snapshots, and does not use them. A node
// that runs Apache Kafka parses them, so this file accepts no value that Kafka would reject.
//
// Kafka matches with Java's expressions, which may take exponential time. Here they have the syntax of RE2, and a limited size.

import { subscriptionConfigs } from '../../../core/config/config-tables.ts';
import { parseConfigValue } from '../../../core/config/config-value.ts';
import { TopicPattern } from '../../../core/group/pattern/topic-pattern.ts';
import { configResourceType, type ConfigsImage, type ConfigValues } from '../../../core/metadata/configs.ts';

const clientSelectors = [
  'client_id',
  'client_instance_id',
  'client_software_name',
  'client_software_version',
  'client_source_address',
  'client_source_port',
] as const;
export type ClientSelector = (typeof clientSelectors)[number];

export const subscriptionsMax = 100;
export const defaultPushIntervalMs = 300_000;
const intervalMsMin = 100;
const intervalMsMax = 3_600_000;
const prefixesMax = 200;
const conditionsMax = 12;
const patternLengthMax = 1_000;
const patternInstructionsMax = 1_000;

export interface MetricsSubscription {
  readonly prefixes: readonly string[];
  readonly intervalMs: number;
  readonly conditions: ReadonlyMap<ClientSelector, TopicPattern>;
}

export interface SubscriptionProblem {
  readonly error: 'INVALID_REQUEST' | 'INVALID_CONFIG';
  readonly message: string;
}

/** The stored values of each subscription, by its name. */
export type StoredSubscriptions = ReadonlyMap<string, ConfigValues>;

export function storedSubscriptions({ byResource }: ConfigsImage): StoredSubscriptions {
  const stored = new Map<string, ConfigValues>();
  for (const { resource, values } of byResource.values())
    if (resource.type === configResourceType.clientMetrics) stored.set(resource.name, values);
  return stored;
}

const invalid = (message: string): SubscriptionProblem => ({ error: 'INVALID_CONFIG', message });

function itemsOf(text = ''): string[] {
  return text.trim() === '' ? [] : text.split(',').map((item) => item.trim());
}

/** Ignores unknown names, because a later release may have stored them. */
export function parseSubscription(values: ConfigValues): MetricsSubscription | SubscriptionProblem {
  const interval = parseConfigValue(
    subscriptionConfigs.get('interval.ms')!,
    values.get('interval.ms') ?? String(defaultPushIntervalMs),
  );
  if ('problem' in interval) return invalid(interval.problem);
  const intervalMs = interval.value as number;
  if (intervalMs < intervalMsMin || intervalMs > intervalMsMax) {
    const message = `Invalid value ${intervalMs} for interval.ms, interval must be between 100 and 3600000 (1 hour)`;
    return { error: 'INVALID_REQUEST', message };
  }
  const prefixes = itemsOf(values.get('metrics'));
  if (prefixes.includes('')) return invalid('metrics must not have an empty item. Use * for all metrics.');
  if (prefixes.length > prefixesMax) return invalid(`metrics may have at most ${prefixesMax} prefixes.`);
  const items = itemsOf(values.get('match'));
  if (items.length > conditionsMax) return invalid(`match may have at most ${conditionsMax} conditions.`);
  const conditions = new Map<ClientSelector, TopicPattern>();
  for (const item of items) {
    const condition = parseCondition(item);
    if (typeof condition === 'string')
      return invalid(`Illegal client matching pattern: ${item.slice(0, 200)} (${condition})`);
    // As in Kafka, the last condition of a selector counts.
    conditions.set(condition.selector, condition.pattern);
  }
  return { prefixes, intervalMs, conditions };
}

/** RE2 accepts these forms and Java does not: a group `(?P<name>`, and a brace that begins no repetition. */
const refusedByJava = /\(\?P<|\{(?!\d+\})/;
const escapes = /\\[pPx]\{[^}]*\}|\\./g;

/** Returns the reason if the condition is invalid. */
function parseCondition(item: string): { selector: ClientSelector; pattern: TopicPattern } | string {
  const [name = '', text = '', ...rest] = item.split('=').map((part) => part.trim());
  if (text === '' || rest.length > 0) return 'expected SELECTOR=PATTERN, without a comma or a second =';
  const selector = clientSelectors.find((one) => one === name);
  if (selector === undefined) return `the selectors are ${clientSelectors.join(', ')}`;
  if (text.length > patternLengthMax) return `a pattern may have at most ${patternLengthMax} characters`;
  if (/[^ -~]/.test(text)) return 'a pattern may have only ASCII characters; a dot matches any other';
  if (refusedByJava.test(text.replace(escapes, '_'))) return 'Apache Kafka could not read this pattern';
  const pattern = TopicPattern.compile(text, patternInstructionsMax);
  return typeof pattern === 'string' ? pattern : { selector, pattern };
}

/** Validates a change. Values can always be removed, also from a subscription that Apache Kafka has stored and that is invalid here. */
export function subscriptionChangeProblem(
  before: ConfigValues,
  after: ConfigValues,
): SubscriptionProblem | undefined {
  const changed = new Map([...after].filter(([name, value]) => before.get(name) !== value));
  const unknown = changed.keys().find((name) => !subscriptionConfigs.has(name));
  if (unknown !== undefined) {
    const message = `Unknown client metrics configuration: ${unknown.slice(0, 200)}`;
    return { error: 'INVALID_REQUEST', message };
  }
  const parsed = parseSubscription(changed);
  return 'error' in parsed ? parsed : undefined;
}
