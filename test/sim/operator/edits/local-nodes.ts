/**
 * Two nodes with local volumes in each of three zones. The scheduler fills the first node of a zone, so
 * brokers share nodes. A lost node keeps its disk: only the deletion of a claim erases a volume.
 */
import { isReady } from '../../../../operator/broker-cluster/facts.ts';
import { hostLabel, zoneAnnotation, zoneLabel } from '../../../../operator/broker-cluster/objects/names.ts';
import type {
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
} from '../../../../operator/broker-cluster/objects/objects.ts';
import { keyOf } from '../../../../operator/runtime/kubernetes.ts';
import {
  disruptionBudgets,
  nodes,
  persistentVolumes,
  pods,
  volumeClaims,
} from '../../../../operator/runtime/resources.ts';
import { type ClusterFixture, key } from '../cluster-fixture.ts';
import { isPreflight } from '../memory-workloads.ts';

const nodeNames = ['node-a', 'node-b', 'node-c', 'spare-a', 'spare-b', 'spare-c'];
const sidecar = { name: 'mesh', image: 'mesh:1' };

export const zoneOf = (node: string): string => `zone-${nodeNames.indexOf(node) % 3}`;

export class LocalNodes {
  readonly #fixture: ClusterFixture;
  /** Nodes by the names of their volumes. */
  readonly #hosts = new Map<string | undefined, string>();

  constructor(fixture: ClusterFixture) {
    this.#fixture = fixture;
    const { kubernetes, workloads } = fixture;
    for (const node of kubernetes.all(nodes)) kubernetes.remove(nodes, keyOf(node));
    for (const name of nodeNames) this.add(name);
    workloads.unschedulable = (pod) =>
      (pod.spec?.nodeName ?? this.#nodeFor(pod)) === undefined ? 'no node fits' : undefined;
    workloads.place = (pod) => this.#bind(pod);
  }

  add(name: string): void {
    const metadata = { name, labels: { [zoneLabel]: zoneOf(name), [hostLabel]: name } };
    this.#fixture.kubernetes.create<Node>(nodes, { apiVersion: 'v1', kind: 'Node', metadata });
  }

  remove(name: string): void {
    const { kubernetes } = this.#fixture;
    kubernetes.remove(nodes, { namespace: '', name });
    for (const pod of this.podsOn(name)) kubernetes.remove(pods, keyOf(pod));
  }

  setSpec(name: string, spec: NonNullable<Node['spec']>): void {
    this.#fixture.kubernetes.edit<Node>(nodes, { namespace: '', name }, (node) => ({ ...node, spec }));
  }

  podsOn(name: string): readonly Pod[] {
    return this.#fixture.brokerPods.filter(({ spec }) => spec?.nodeName === name);
  }

  /** Evicts the pods of a node as far as the budget allows it, by the rule of the API server. */
  evictFrom(name: string): void {
    const { kubernetes } = this.#fixture;
    const { minAvailable = 0, selector } = kubernetes.find<PodDisruptionBudget>(disruptionBudgets, key)!.spec;
    const counts = (pod: Pod): boolean =>
      isReady(pod) && selector.matchExpressions?.[0]?.values.includes(pod.metadata.name) !== true;
    for (const pod of this.podsOn(name))
      if (!counts(pod) || this.#fixture.brokerPods.filter(counts).length > minAvailable)
        kubernetes.remove(pods, keyOf(pod));
  }

  /** From now on, a webhook adds a container that never ends to each pod. */
  injectSidecars(): void {
    this.#fixture.kubernetes.admission = (object) => {
      const { kind, spec } = object as Pod;
      if (kind !== 'Pod' || spec!.containers.some(({ name }) => name === sidecar.name)) return object;
      return { ...object, spec: { ...spec, containers: [...spec!.containers, sidecar] } };
    };
  }

  step(): void {
    const { kubernetes, workloads } = this.#fixture;
    workloads.step();
    for (const pod of kubernetes.all<Pod>(pods).filter(isPreflight)) {
      const [broker, injected] = pod.status?.containerStatuses ?? [];
      if (injected === undefined) continue;
      const containerStatuses = [broker, { name: injected.name, state: { running: {} } }];
      kubernetes.edit(pods, keyOf(pod), () => ({ ...pod, status: { phase: 'Running', containerStatuses } }));
    }
  }

  #claimOf({ metadata }: Pod): PersistentVolumeClaim | undefined {
    return this.#fixture.kubernetes.find(volumeClaims, { ...key, name: `data-${metadata.name}` });
  }

  #nodeFor(pod: Pod): string | undefined {
    const host = this.#hosts.get(this.#claimOf(pod)?.spec.volumeName);
    const zone = pod.metadata.annotations?.[zoneAnnotation];
    return nodeNames.find((name) => {
      const node = this.#fixture.kubernetes.find<Node>(nodes, { namespace: '', name });
      const isOpen = node !== undefined && Object.keys(node.spec ?? {}).length === 0;
      return isOpen && (host ?? name) === name && (zone ?? zoneOf(name)) === zoneOf(name);
    });
  }

  #bind(pod: Pod): string {
    const { kubernetes } = this.#fixture;
    const node = this.#nodeFor(pod)!;
    const claim = this.#claimOf(pod)!;
    if (claim.spec.volumeName !== undefined) return node;
    const volumeName = `disk-${this.#hosts.size}`;
    this.#hosts.set(volumeName, node);
    const matchExpressions = [{ key: hostLabel, operator: 'In', values: [node] }];
    kubernetes.create<PersistentVolume>(persistentVolumes, {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: volumeName },
      spec: { nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } } },
    });
    kubernetes.edit(volumeClaims, keyOf(claim), () => ({ ...claim, spec: { ...claim.spec, volumeName } }));
    return node;
  }
}
