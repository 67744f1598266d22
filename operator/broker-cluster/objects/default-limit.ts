/**
 * Gives the brokers of a new cluster their memory request as their limit, so that their budgets follow from memory that they really have.
 * A cluster with older data gets no limit, because it may need more than it requests. An annotation of the claims keeps that decision as
 * long as the data exists.
 */
import type { JsonObject } from '../../api/schema.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import type { ClusterFacts } from '../facts.ts';
import { quantityOf } from '../quantity.ts';
import * as names from './names.ts';
import type { PodContainer } from './objects.ts';

/** A smaller request counts on spare memory of the node, or on the limit of a LimitRange. */
const limitBytesMin = 512 * 2 ** 20;

export function hasDefaultLimit(
  { spec, status }: BrokerCluster,
  { statefulSets, claims, brokers }: Pick<ClusterFacts, 'statefulSets' | 'claims' | 'brokers'>,
): boolean {
  const templates = [...statefulSets.values()].flatMap((set) => set.spec.volumeClaimTemplates);
  const existing = [...templates, ...claims.values()];
  if (existing.length > 0)
    return existing.some(
      ({ metadata }) => metadata.annotations?.[names.defaultLimitAnnotation] !== undefined,
    );
  const olderData = status?.clusterId ?? spec.restoreFrom ?? spec.restoreFromBucket ?? spec.cloneFrom;
  return brokers.length === 0 && olderData === undefined;
}

/** A limit of the user stays, also one for the whole pod. */
export function withDefaultLimit(spec: JsonObject): JsonObject {
  if ((spec['resources'] as PodContainer['resources'])?.limits?.['memory'] !== undefined) return spec;
  const containers = (spec['containers'] as readonly PodContainer[]).map((container) => {
    const { name, resources } = container;
    const memory = resources?.requests?.['memory'];
    if (name !== names.brokerContainer || (quantityOf(memory) ?? 0) < limitBytesMin) return container;
    return { ...container, resources: { ...resources, limits: { memory, ...resources?.limits } } };
  });
  return { ...spec, containers };
}
