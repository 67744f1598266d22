/**
 * A cluster of at least three brokers in three zones, and what users and nodes do to it. After each step:
 *
 * - Each partition has a complete copy on a volume.
 * - The brokers that are not drained are in three zones.
 * - The quorum and the replicated partitions take writes, unless the user has turned the cluster off.
 *
 * In the end, the cluster is ready or stalled. It is ready once the causes of a stall are gone.
 */
import assert from 'node:assert/strict';

import { hasAnnotation, isReady } from '../../../../operator/broker-cluster/facts.ts';
import { drainedAnnotation } from '../../../../operator/broker-cluster/objects/names.ts';
import type { Node } from '../../../../operator/broker-cluster/objects/objects.ts';
import { keyOf, type KubeObject } from '../../../../operator/runtime/kubernetes.ts';
import { type BrokerPool, brokerPools, volumeClaims } from '../../../../operator/runtime/resources.ts';
import { ClusterFixture, key } from '../cluster-fixture.ts';
import { LocalNodes, zoneOf } from './local-nodes.ts';
import { ReplicatedBrokers } from './replicated-brokers.ts';

/** A file of an apply: `main` for the BrokerCluster or the name of a pool, and its replicas. */
export type SizeEdit = readonly [name: string, replicas: number | 'deleted'];

export const idOf = ({ metadata }: KubeObject): number => Number(metadata.name.split('-').at(-2));

const stepMs = 6_000;
/** Steps without a change after which nothing more happens. They outlast `replaceLostAfterSeconds`. */
const quietSteps = 8;
const dayMs = 86_400_000;

export class EditedCluster {
  readonly brokers: ReplicatedBrokers = new ReplicatedBrokers();
  readonly fixture: ClusterFixture = new ClusterFixture(undefined, undefined, this.brokers);
  readonly nodes: LocalNodes = new LocalNodes(this.fixture);
  readonly sizes: Map<string, number> = new Map([['main', 3]]);
  #lostNode: string | undefined;
  #closedNode: string | undefined;
  #isOn = false;
  #versions = 1;

  static async start(): Promise<EditedCluster> {
    const cluster = new EditedCluster();
    cluster.fixture.kubernetes.onChange(({ type, before, after }) => {
      if (type === volumeClaims && after === undefined) cluster.brokers.erase(idOf(before!));
    });
    cluster.fixture.create({ replicas: 3, replaceLostAfterSeconds: 20 });
    await cluster.settle();
    cluster.#isOn = true;
    return cluster;
  }

  get total(): number {
    return [...this.sizes.values()].reduce((sum, replicas) => sum + replicas, 0);
  }

  get state(): string {
    return `${this.fixture.condition('Ready')}: ${this.fixture.message('Ready')}`;
  }

  get #isReady(): boolean {
    return this.fixture.condition('Ready') === 'True Serving';
  }

  async run(steps: number): Promise<void> {
    for (let step = 0; step < steps; step++) {
      await this.fixture.driver.elapse(stepMs);
      this.#stepWorld();
    }
  }

  /** Runs until the cluster is ready, or no pod changes. */
  async settle(): Promise<void> {
    const podsNow = (): string => this.fixture.brokerPods.map(({ metadata }) => metadata.uid).join();
    for (let steps = 0, quiet = 0; quiet < (this.#isReady ? 2 : quietSteps); steps++) {
      assert.ok(steps < 300, `pods change without an end: ${this.state}`);
      const before = podsNow();
      await this.run(1);
      quiet = podsNow() === before ? quiet + 1 : 0;
    }
  }

  /** The operator and Kubernetes act on each file before the next one arrives. */
  async apply(...files: readonly SizeEdit[]): Promise<void> {
    const { kubernetes } = this.fixture;
    for (const [name, replicas] of files) {
      const metadata = { ...key, name };
      if (replicas === 'deleted') {
        kubernetes.remove(brokerPools, metadata);
        this.sizes.delete(name);
      } else {
        const { apiVersion } = brokerPools;
        const spec = { clusterRef: { name: key.name }, replicas };
        if (name === 'main') this.fixture.edit(() => ({ replicas }));
        else if (this.sizes.has(name)) kubernetes.edit(brokerPools, metadata, (pool) => ({ ...pool, spec }));
        else kubernetes.create(brokerPools, { apiVersion, kind: 'BrokerPool', metadata, spec } as BrokerPool);
        this.sizes.set(name, replicas);
      }
      await this.run(1);
    }
  }

  async turnOffAndOn(order: readonly SizeEdit[]): Promise<void> {
    this.#isOn = false;
    await this.apply(...order.map(([name]): SizeEdit => [name, 0]));
    await this.run(9);
    assert.equal(this.fixture.brokerPods.length, 0, `the cluster is not off: ${this.state}`);
    await this.apply(...order);
    await this.run(5);
    this.#isOn = true;
  }

  migrate(): void {
    const className = `class-${++this.#versions}`;
    this.fixture.edit(({ storage }) => ({ storage: { ...storage, className, migrate: true } }));
  }

  update(): void {
    this.fixture.edit(() => ({ image: `caudal:${++this.#versions}` }));
  }

  deleteOldClaims(): void {
    const { kubernetes, brokerPods } = this.fixture;
    for (const claim of kubernetes.all(volumeClaims))
      if (hasAnnotation(claim, drainedAnnotation) && !brokerPods.map(idOf).includes(idOf(claim)))
        kubernetes.remove(volumeClaims, keyOf(claim));
  }

  /** Does nothing if the loss itself would stop writes, for example during a restart in another zone. */
  loseNode(name: string): void {
    if ((this.#lostNode ?? this.#closedNode) !== undefined) return;
    if (this.brokers.stoppedWithout(this.nodes.podsOn(name).map(idOf)).length > 0) return;
    this.#lostNode = name;
    this.nodes.remove(name);
    this.#stepWorld();
  }

  /** `spec` has a cordon or a taint. The drain must end if the cluster was ready and can do without the node. */
  async drainNode(name: string, spec: NonNullable<Node['spec']>): Promise<void> {
    await this.run(1);
    if (this.#closedNode !== undefined || name === this.#lostNode) return;
    const mustEnd =
      this.#isReady &&
      this.brokers.logs.every(({ copies }) => copies.size === 3) &&
      this.brokers.stoppedWithout(this.nodes.podsOn(name).map(idOf)).length === 0;
    this.#closedNode = name;
    this.nodes.setSpec(name, spec);
    for (let round = 0; round < 4; round++) {
      this.nodes.evictFrom(name);
      this.#stepWorld();
      await this.run(1);
    }
    if (mustEnd) assert.equal(this.nodes.podsOn(name).length, 0, `the drain does not end: ${this.state}`);
  }

  returnNode(): void {
    if (this.#lostNode !== undefined) this.nodes.add(this.#lostNode);
    this.#lostNode = undefined;
  }

  openNode(): void {
    if (this.#closedNode !== undefined) this.nodes.setSpec(this.#closedNode, {});
    this.#closedNode = undefined;
  }

  /** A lost node returns only if it has the last copy of a partition. */
  async finish(): Promise<void> {
    const { fixture } = this;
    await this.settle();
    fixture.driver.skip(dayMs);
    await this.run(2);
    const silentWait = this.#isReady || fixture.condition('Stalled').startsWith('True') ? '' : this.state;
    this.openNode();
    await this.settle();
    if ((await this.brokers.offlinePartitions()).length > 0) {
      this.returnNode();
      await this.settle();
    }
    // The edits may ask for the removal of the only brokers of a zone.
    if (!/CannotShrink: .* would lose its last broker/.test(this.state)) {
      assert.ok(this.#isReady, `the cluster does not heal: ${this.state}`);
      assert.equal(fixture.brokerPods.length, this.total);
    }
    assert.ok(silentWait === '', `a wait has no end: ${silentWait}`);
  }

  #stepWorld(): void {
    const { brokers, fixture } = this;
    this.nodes.step();
    const serving = fixture.brokerPods.filter(isReady);
    brokers.step(new Map(serving.map((pod) => [idOf(pod), zoneOf(pod.spec!.nodeName!)])));
    for (const { error } of fixture.driver.passes.splice(0)) assert.ifError(error);
    for (const { name, copies } of brokers.logs)
      assert.ok(copies.size > 0, `the records of ${name} are lost`);
    if (!this.#isOn) return;
    assert.ok(brokers.stoppedWithout([]).length === 0, `writes have stopped: ${this.state}`);
    const zones = new Set(brokers.staying.flatMap((id) => brokers.zones.get(id) ?? []));
    assert.ok(zones.size === 3, `a zone is given up: brokers ${brokers.staying.join(', ')} stay`);
  }
}
