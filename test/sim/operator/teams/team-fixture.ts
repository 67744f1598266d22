/** Two teams share a cluster in memory, with the real controllers of Topics and ConsumerGroups. */
import type { ConsumerGroupSpec } from '../../../../operator/api/v1alpha1/consumer-group.ts';
import type { TopicSpec } from '../../../../operator/api/v1alpha1/topic.ts';
import type { UserNamespace } from '../../../../operator/api/v1alpha1/user.ts';
import { createConsumerGroupController } from '../../../../operator/consumer-group/controller.ts';
import { conditionOf } from '../../../../operator/runtime/conditions.ts';
import type { KubeObject, ObjectKey, ResourceType } from '../../../../operator/runtime/kubernetes.ts';
import {
  type BrokerCluster,
  brokerClusters,
  consumerGroups,
  type Topic,
  topics,
} from '../../../../operator/runtime/resources.ts';
import { MemoryGroups } from '../memory-groups.ts';
import { brokerCluster, clusterKey, TopicFixture } from '../topic-fixture.ts';

export const teams: readonly string[] = ['a', 'b'];

/** A path is `NAMESPACE/NAME`. */
export function keyAt(path: string): ObjectKey {
  const [namespace = '', name = ''] = path.split('/');
  return { namespace, name };
}

export class TeamFixture extends TopicFixture {
  readonly groups: MemoryGroups = new MemoryGroups(clusterKey);

  /** The teams have no limits yet. */
  constructor(seed = 1) {
    super({ seed });
    const { kubernetes, events, groups, driver } = this;
    driver.add(
      createConsumerGroupController({
        kubernetes,
        stores: kubernetes,
        events,
        clock: driver.clock,
        admin: groups,
        changes: groups,
      }),
    );
    const cluster = brokerCluster();
    kubernetes.create(brokerClusters, { ...cluster, spec: { ...cluster.spec, allowedNamespaces: teams } });
  }

  /** Team `a` gets the names `a-*` and `shared`, and `b` likewise. */
  limit(more: Partial<UserNamespace> = {}): this {
    const userNamespaces = teams.map((namespace) => ({
      namespace,
      userNames: [`${namespace}-*`, 'shared'],
      ...more,
    }));
    this.kubernetes.edit<BrokerCluster>(brokerClusters, clusterKey, (cluster) => ({
      ...cluster,
      spec: { ...cluster.spec, userNamespaces },
    }));
    return this;
  }

  /** Creates the resource, or merges `spec` into it. */
  put(type: ResourceType, path: string, spec: object): void {
    const metadata = keyAt(path);
    const { apiVersion, kind } = type;
    if (this.kubernetes.find(type, metadata) === undefined)
      this.kubernetes.create(type, {
        apiVersion,
        kind,
        metadata,
        spec: { clusterRef: clusterKey, ...spec },
      } as KubeObject);
    else this.kubernetes.edit<Topic>(type, metadata, (old) => ({ ...old, spec: { ...old.spec, ...spec } }));
  }

  /** Applies a Topic, and returns the reason of its condition Ready. */
  async topic(path: string, spec: Partial<TopicSpec> = {}): Promise<string | undefined> {
    this.put(topics, path, spec);
    await this.settle();
    return this.reason(topics, path);
  }

  async group(path: string, spec: Partial<ConsumerGroupSpec> = {}): Promise<string | undefined> {
    this.put(consumerGroups, path, spec);
    await this.settle();
    return this.reason(consumerGroups, path);
  }

  async drop(type: ResourceType, path: string): Promise<void> {
    if (this.kubernetes.find(type, keyAt(path)) !== undefined) this.kubernetes.remove(type, keyAt(path));
    await this.driver.settle();
  }

  /** Asks for the last deleted topic with the name of the resource. */
  async undelete(path: string): Promise<void> {
    const key = keyAt(path);
    const kept = this.brokers.deleted.find(({ name }) => name === key.name);
    if (kept === undefined || this.kubernetes.find(topics, key) === undefined) return;
    const annotations = { 'caudal.dev/undelete': `${kept.topicId}.${kept.deletedAtMs}` };
    this.kubernetes.edit<Topic>(topics, key, (old) => ({
      ...old,
      metadata: { ...old.metadata, annotations },
    }));
    await this.driver.settle();
  }

  reason(
    type: ResourceType,
    path: string,
    condition: 'Ready' | 'WithinLimits' = 'Ready',
  ): string | undefined {
    return conditionOf(this.kubernetes.find<Topic>(type, keyAt(path))?.status?.conditions, condition)?.reason;
  }
}
