/**
 * Checks whether the resource that owns a topic still exists. Only Topic resources in the same namespace, or in that of the
 * BrokerCluster, are checked: the operator may be unable to read others. Any other owner is respected.
 */
import { clusterKeyOf } from '../runtime/cluster-lookup.ts';
import { isGone, keyText } from '../runtime/kubernetes.ts';
import { type Topic, topics } from '../runtime/resources.ts';
import type { Store } from '../runtime/store.ts';
import type { Observation } from './admin.ts';
import { isFormerSelf, type Owner, parseOwner } from './owner.ts';
import { topicNameOf } from './plan.ts';
import type { TopicControllerDependencies } from './dependencies.ts';

/** An owner that was deleted and applied again has another uid, and is still the owner. */
const namesSameTopic = (owner: Topic | undefined, topic: Topic): boolean =>
  owner !== undefined &&
  topicNameOf(owner) === topicNameOf(topic) &&
  keyText(clusterKeyOf(owner)) === keyText(clusterKeyOf(topic));

/** Returns true if the owner does not exist in the store. */
export function ownerSeemsGone(store: Store<Topic>, topic: Topic, { topic: observed }: Observation): boolean {
  const owner = foreignOwnerOf(topic, observed?.owner ?? '');
  return owner !== undefined && !namesSameTopic(store.get(owner), topic);
}

/** Confirms with the API server that the owner no longer exists, since the store may lag behind. */
export async function confirmedOwnerIsGone(
  { kubernetes, stores }: TopicControllerDependencies,
  topic: Topic,
  observation: Observation,
): Promise<boolean> {
  if (!ownerSeemsGone(stores.of<Topic>(topics), topic, observation)) return false;
  const owner = foreignOwnerOf(topic, observation.topic?.owner ?? '');
  if (owner === undefined) return false;
  try {
    return !namesSameTopic(await kubernetes.get<Topic>(topics, owner), topic);
  } catch (error) {
    if (isGone(error)) return true;
    throw error;
  }
}

/** Returns the owner if it is another Topic resource that can be checked. Otherwise undefined. */
function foreignOwnerOf(topic: Topic, text: string): Owner | undefined {
  const owner = parseOwner(text);
  if (owner === undefined || isFormerSelf(topic, text) || owner.kind !== topic.kind) return undefined;
  const isReadable = [topic.metadata.namespace, clusterKeyOf(topic).namespace].includes(owner.namespace);
  return isReadable ? owner : undefined;
}
