/**
 * Keeps the old settings of the brokers in use, with their addresses and annotations, while the new ones are invalid or not validated yet.
 */
import type { StringMap } from '../../api/schema.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import { advertisedIn, type ClusterFacts, failureOf, type Member } from '../facts.ts';
import * as names from '../objects/names.ts';
import type { PodSpec } from '../objects/objects.ts';

/**
 * Returns the annotations of a pod with the old settings if these stay in use, because the new ones are invalid or not validated yet. A cluster
 * without brokers, or with a failing one, has nothing to lose and uses new settings that could not be validated.
 */
export function keptSettings({ metadata, spec }: BrokerCluster, facts: ClusterFacts): StringMap | undefined {
  const { verdict, statefulSets: sets, brokers, configMaps: files } = facts;
  const nothingToLose = spec.replicas === 0 || brokers.some(({ pod }) => failureOf(pod) !== undefined);
  if (verdict === 'accepted' || (verdict === 'unknown' && nothingToLose)) return undefined;
  const [live] = sets.values();
  const kept = live?.spec.template.metadata.annotations ?? brokers[0]?.pod.metadata.annotations;
  const file = names.settingsName(metadata.name, kept?.[names.settingsAnnotation] ?? '');
  // Without the old ConfigMap no pod could start, so the new settings are used.
  return files.some((each) => each.metadata.name === file) ? kept : undefined;
}

/** Returns the current advertised addresses. Old settings that stay in use need them, since they match the old listeners. */
export function advertisedInUse({ statefulSets: sets }: ClusterFacts, { id }: Member): string | undefined {
  return advertisedIn(sets.get(id)?.spec.template.spec as PodSpec | undefined);
}
