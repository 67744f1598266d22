/**
 * Compares the configurations of a Topic resource with those of the topic. Pure.
 *
 * Invariant: a configuration that the resource never contained is not changed, whoever has set it.
 */
import type { Topic } from '../runtime/resources.ts';
import { type ConfigurationChange, type ObservedTopic, ownerConfig } from './admin.ts';

const unitsMs: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000 };
const msOf = (duration: string): number => Number(duration.slice(0, -1)) * unitsMs[duration.at(-1)!]!;

const configOfFields = ({
  performance,
  retention,
  ordering,
  barrierTimeout,
}: Topic['spec']): Topic['spec']['config'] => ({
  ...(ordering !== undefined && { 'caudal.ordering': ordering }),
  ...(barrierTimeout !== undefined && { 'caudal.ordering.timeout.ms': msOf(barrierTimeout) }),
  ...(performance !== undefined && { 'caudal.performance': performance }),
  ...(retention && { 'caudal.retention.keep.for': retention.keepFor.join(',') }),
  ...(retention?.limitMs !== undefined && { 'caudal.retention.keep.ms': retention.limitMs }),
  ...(retention?.limitBytes !== undefined && { 'caudal.retention.keep.bytes': retention.limitBytes }),
});

/**
 * Returns the configurations of the spec, sorted by name, so that plans do not depend on the order in the manifest. Those in
 * `heldBack` are omitted.
 */
export function wantedConfig({ spec }: Topic, heldBack: readonly string[] = []): ReadonlyMap<string, string> {
  const entries = Object.entries({ ...spec.config, ...configOfFields(spec) }).filter(
    ([key]) => key !== ownerConfig && !heldBack.includes(key),
  );
  return new Map(
    entries
      .map(([key, value]): [string, string] => [key, String(value)])
      .sort(([left], [right]) => (left < right ? -1 : 1)),
  );
}

/** Returns the necessary change, or undefined if there is none. Configurations in `heldBack` are not changed. */
export function configurationChange(
  topic: Topic,
  observed: ObservedTopic,
  heldBack: readonly string[] = [],
): ConfigurationChange | undefined {
  const wanted = wantedConfig(topic);
  const set = new Map(
    [...wantedConfig(topic, heldBack)].filter(
      ([key, value]) => !sameValue(value, observed.overrides.get(key)),
    ),
  );
  const unset = (topic.status?.configKeys ?? []).filter(
    (key) => !wanted.has(key) && key !== ownerConfig && observed.overrides.has(key),
  );
  return set.size === 0 && unset.length === 0 ? undefined : { set, unset };
}

/**
 * Returns the names for `status.configKeys`: configurations of the spec, and removed ones that are still set on the topic. The
 * status is written before the topic is changed, so that a crash cannot lose a name.
 */
export function configKeysOf(topic: Topic, observed: ObservedTopic | undefined): readonly string[] {
  const still = (topic.status?.configKeys ?? []).filter((key) => observed?.overrides.has(key) === true);
  return [...new Set([...wantedConfig(topic).keys(), ...still])].sort();
}

/** Returns true if both texts are the same value for the brokers, which normalize numbers, lists and booleans. */
export function sameValue(wanted: string, set: string | undefined): boolean {
  if (set === undefined) return false;
  return wanted === set || canonical(wanted) === canonical(set);
}

function canonical(text: string): string {
  const trimmed = text.trim();
  // Compared as text, since long integers exceed the precision of a number.
  const whole = /^(?<sign>[+-]?)0*(?<digits>\d{1,40})$/.exec(trimmed)?.groups;
  if (whole !== undefined) return `${whole['sign'] === '-' ? '-' : ''}${whole['digits']}`;
  if (/^[+-]?(\d+\.?\d*|\.\d+)([eE][+-]?\d+)?[dDfF]?$/.test(trimmed)) {
    return String(Number(trimmed.replace(/[dDfF]$/, '')));
  }
  if (/^(true|false)$/i.test(trimmed)) return trimmed.toLowerCase();
  return [...new Set(trimmed.split(',').map((part) => part.trim()))].join(',');
}
