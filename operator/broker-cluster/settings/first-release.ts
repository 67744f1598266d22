/**
 * Handles brokers that still run the first release. They reject the settings for a quorum, and their image does not start with the
 * environment of today's pods. So they cannot validate the settings of a newer release, and they cannot get a new pod without a new image.
 */
import type { BrokerCluster } from '../../runtime/resources.ts';
import { stalled } from '../../runtime/summary.ts';
import type { ClusterFacts } from '../facts.ts';
import * as names from '../objects/names.ts';
import type { PodSpec, PodTemplate } from '../objects/objects.ts';
import type { Prerequisite } from '../plan/steps.ts';

/** Returns true if the first operator has built this pod or template. */
export const isOfFirstOperator = ({
  labels = {},
}: Partial<Pick<PodTemplate['metadata'], 'labels'>>): boolean => !(names.brokerLabel in labels);

/** Returns true if `spec.image` is the image that this pod has. */
export const keepsImage = ({ spec: { image } }: BrokerCluster, pod: PodSpec | undefined): boolean =>
  image !== undefined && pod?.containers.find(({ name }) => name === names.brokerContainer)?.image === image;

/** Leaves a cluster as it is, if it keeps an image that has not accepted the settings of today. */
export function oldImagePlan(
  cluster: BrokerCluster,
  { statefulSets, verdict }: ClusterFacts,
): Prerequisite | undefined {
  const template = statefulSets.get(1)?.spec.template;
  if (template === undefined || verdict === 'accepted' || cluster.spec.replicas === 0) return undefined;
  if (!isOfFirstOperator(template.metadata) || !keepsImage(cluster, template.spec as unknown as PodSpec))
    return undefined;
  const message = `The broker with image ${cluster.spec.image} has not accepted the settings of this operator, so it keeps its pod, and no change is applied. Remove spec.image, or set a newer one.`;
  return { steps: [], summary: stalled('ImageTooOld', message) };
}
