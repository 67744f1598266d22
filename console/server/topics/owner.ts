/** The Kubernetes resource that owns a topic. The operator stores it in a setting, as `<kind>/<namespace>/<name>/<uid>`. */
import { describeTopicConfigs } from '../../../client/admin/configs.ts';
import type { Cluster } from '../../../client/cluster.ts';
import type { ResourceOwner } from '../../api/topics.ts';
import { HttpError } from '../http/errors.ts';

export const ownerSetting = 'caudal.owner';

export function ownerOf(text: string | null | undefined): ResourceOwner | undefined {
  const [, kind, namespace = '', name = ''] = /^([^/]+)\/([^/]*)\/([^/]+)\/[^/]+$/.exec(text ?? '') ?? [];
  return kind === undefined ? undefined : { kind, namespace, name };
}

/** A caller who may not read the settings of the topic is not refused: the console cannot know the owner then. */
export async function refuseIfOwned(cluster: Cluster, topic: string, force = false): Promise<void> {
  if (force) return;
  const entries = (await describeTopicConfigs(cluster, [topic])).get(topic);
  const owner = ownerOf(entries?.find(({ name }) => name === ownerSetting)?.value);
  if (owner === undefined) return;
  throw new HttpError(
    409,
    `The ${owner.kind} ${owner.namespace}/${owner.name} in Kubernetes owns this topic, and the operator would undo the change. Change that resource, or set force.`,
  );
}
