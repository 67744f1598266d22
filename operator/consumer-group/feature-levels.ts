/** The feature levels that a ConsumerGroup needs. A cluster that was upgraded keeps its levels until the user raises them. Pure. */
import type { ConsumerGroupSpec } from '../api/v1alpha1/consumer-group.ts';
import type { BrokerCluster } from '../runtime/resources.ts';

const shareVersion = 'share.version';

/** Returns what the user must do, or undefined if the levels suffice or are not known yet. */
export function levelShortage(
  { share }: ConsumerGroupSpec,
  cluster: BrokerCluster | undefined,
): string | undefined {
  const levels = cluster?.status?.featureLevels;
  if (share === undefined || levels === undefined) return undefined;
  const present = levels[shareVersion] ?? 0;
  const needed = share.deadLetters === undefined ? 1 : 2;
  if (present >= needed) return undefined;
  const feature = present === 0 ? 'share groups' : 'dead letters';
  return `The cluster has no ${feature}, because its ${shareVersion} is ${present}. Add "${shareVersion}: ${needed}" to spec.featureLevels of the BrokerCluster. That may prevent a rollback.`;
}
