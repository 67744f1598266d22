/**
 * The namespace of one seed on a shared API server: the operator as a process, clusters, topics and groups that are created and
 * deleted, and foreign objects. Each step is recorded, and a failed seed prints its steps.
 */
import { setTimeout as sleep } from 'node:timers/promises';

import { Prng } from '../../../common/base/prng.ts';
import { listTopics } from '../../../client/admin/topics.ts';
import { podHost } from '../../../operator/broker-cluster/objects/names.ts';
import type { Pod, PersistentVolumeClaim } from '../../../operator/broker-cluster/objects/objects.ts';
import { conditionOf } from '../../../operator/runtime/conditions.ts';
import {
  isConflict,
  isGone,
  type KubeObject,
  type ResourceType,
} from '../../../operator/runtime/kubernetes.ts';
import {
  type BrokerCluster,
  brokerClusters,
  consumerGroups,
  leases,
  pods,
  type Topic,
  topics,
  volumeClaims,
} from '../../../operator/runtime/resources.ts';
import { createdTypes } from '../../../operator/broker-cluster/controller.ts';
import { OperatorCommand } from '../../support/caudal-operator.ts';
import { patienceMs } from '../../support/patience.ts';
import type { Administrator } from './administrator.ts';
import { ForeignObjects, ForeignRecords, foreignTopic } from './any-order-foreign.ts';
import type { BrokerProcesses } from './broker-processes.ts';

/** Timeout for a busy machine. Guarantees, such as that no namespace gets stuck, have their own timeouts. */
const limitMs = 2 * patienceMs;
export const namespaces: ResourceType = {
  apiVersion: 'v1',
  kind: 'Namespace',
  plural: 'namespaces',
  namespaced: false,
};
const defaultObjects = ['ConfigMap kube-root-ca.crt', 'ServiceAccount default'];

export interface AnyOrderServer {
  readonly administrator: Administrator;
  readonly brokers: BrokerProcesses;
  /** Kubeconfig of an account that has only the operator's rights. */
  readonly kubeconfig: string;
}

interface Resource extends KubeObject {
  readonly spec: { readonly deletionPolicy: 'Delete' | 'Retain' };
  readonly status?: Topic['status'];
}

export class AnyOrderFixture {
  readonly prng: Prng;
  readonly namespace: string;
  readonly steps: string[] = [];
  readonly objects: ForeignObjects;
  readonly elsewhere: ForeignObjects;
  readonly records: ForeignRecords;
  readonly #server: AnyOrderServer;
  readonly #lease: { readonly namespace: string; readonly name: string };
  readonly #began = performance.now();
  #operator: OperatorCommand | undefined;
  #replicas = 1;
  #lastWords: readonly string[] = [];

  constructor(server: AnyOrderServer, seed: number) {
    this.#server = server;
    this.prng = new Prng(seed);
    this.namespace = `seed-${seed}`;
    this.#lease = { namespace: 'default', name: this.namespace };
    this.objects = new ForeignObjects(server.administrator);
    this.elsewhere = new ForeignObjects(server.administrator);
    this.records = new ForeignRecords(server.brokers, podHost('main', 'main-1-0', this.namespace));
  }

  /** The steps and the last log lines of the operator, for the message of a failed seed. */
  get story(): string {
    const { err = [] } = this.#operator ?? {};
    return [...this.steps, 'last log lines of the operator:', ...this.#lastWords, ...err.slice(-15)].join(
      '\n',
    );
  }

  note(step: string): void {
    this.steps.push(`${((performance.now() - this.#began) / 1000).toFixed(1)} s: ${step}`);
  }

  pause(): Promise<void> {
    return sleep(this.prng.below(400));
  }

  chance(percent: number): boolean {
    return this.prng.below(100) < percent;
  }

  async until(what: string, reached: () => Promise<boolean>, withinMs: number = limitMs): Promise<void> {
    const end = performance.now() + withinMs;
    while (!(await reached())) {
      if (performance.now() > end) {
        this.note(`${await this.#readyWithMessage('main')}; ${await this.#podStates()}`);
        throw new Error(`${this.namespace}: timeout after ${withinMs} ms, waiting until: ${what}`);
      }
      await sleep(300);
    }
    this.note(what);
  }

  startOperator(): void {
    if (this.#operator !== undefined) return;
    this.note('the operator starts');
    const { kubeconfig, brokers } = this.#server;
    const { namespace, name } = this.#lease;
    const words = ['--namespace', this.namespace, '--lease-namespace', namespace, '--lease-name', name];
    const within = ['env', ...Object.entries(brokers.environment).map((pair) => pair.join('='))];
    const operator = new OperatorCommand({ kubeconfig, words, within });
    this.#operator = operator;
    void operator.ended.then((code) => this.#restart(operator, code));
  }

  /** Restarts an operator that exited by itself because it lost its lease, as its Deployment would do. */
  #restart(operator: OperatorCommand, code: number | null): void {
    if (this.#operator !== operator) return;
    this.note(`the operator ended with ${code}`);
    this.#operator = undefined;
    this.#lastWords = operator.err.slice(-15);
    this.startOperator();
  }

  /** Kills the operator, or stops it gracefully. Deletes its lease, so that the next one need not wait until the lease expires. */
  async endOperator(signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    const operator = this.#operator;
    if (operator === undefined) return;
    this.note(`the operator ends by ${signal}`);
    this.#operator = undefined;
    await operator.end(signal);
    this.#lastWords = operator.err.slice(-15);
    const object = { apiVersion: leases.apiVersion, kind: 'Lease', metadata: this.#lease };
    await this.#unlessGone(this.#server.administrator.delete(leases, object));
  }

  async makeNamespaces(): Promise<void> {
    for (const name of [this.namespace, `${this.namespace}-elsewhere`])
      await this.#server.administrator.create<KubeObject>(namespaces, {
        apiVersion: 'v1',
        kind: 'Namespace',
        metadata: { name },
      });
    await this.objects.make(this.namespace);
    await this.elsewhere.make(`${this.namespace}-elsewhere`);
  }

  /** Creates an object. Does nothing if it exists already, or if its kind or namespace does not exist. */
  async create(type: ResourceType, name: string, spec: object): Promise<void> {
    this.note(`create ${type.kind} ${name} ${JSON.stringify(spec)}`);
    const { apiVersion, kind } = type;
    const metadata = { namespace: this.namespace, name };
    const object = { apiVersion, kind, metadata, spec } as KubeObject;
    await this.#unlessGone(this.#server.administrator.create(type, object));
  }

  async delete(type: ResourceType, name: string): Promise<void> {
    this.note(`delete ${type.kind} ${name}`);
    const metadata = { namespace: type.namespaced ? this.namespace : '', name };
    const object = { apiVersion: type.apiVersion, kind: type.kind, metadata };
    await this.#unlessGone(this.#server.administrator.delete(type, object));
  }

  createCluster(name: string): Promise<void> {
    const deletionPolicy = this.chance(70) ? 'Retain' : 'Delete';
    // With pods of a long grace period, Kubernetes waits longer before it continues the deletion of a namespace.
    const terminationGracePeriodSeconds = 10;
    return this.create(brokerClusters, name, {
      replicas: name === 'main' ? this.#replicas : 1,
      // The foreign topic stays on the first broker, whose files are compared.
      config: { 'auto.replica.rebalance.enable': 'false', 'offsets.topic.num.partitions': 2 },
      storage: { size: '1Gi', deletionPolicy },
      terminationGracePeriodSeconds,
    });
  }

  /** Gives the cluster `main` three to five brokers. If it does not exist, the next one gets them. */
  async scale(): Promise<void> {
    const replicas = (this.#replicas = this.prng.between(3, 5));
    this.note(`scale to ${replicas}`);
    const key = { namespace: this.namespace, name: 'main' };
    await this.#unlessGone(
      this.#server.administrator.patch(brokerClusters, key, { patch: { spec: { replicas } } }),
    );
  }

  /** `a` and `b` claim the same topic; `c` claims the foreign one. */
  createTopic(name: string): Promise<void> {
    return this.create(topics, name, {
      clusterRef: { name: 'main' },
      topicName: name === 'c' ? foreignTopic : 'orders',
      partitions: 1 + this.prng.below(3),
      deletionPolicy: this.chance(50) ? 'Delete' : 'Retain',
      adoption: name !== 'c' && this.chance(50) ? 'TakeOver' : 'Forbid',
    });
  }

  createGroup(name: string): Promise<void> {
    const deletionPolicy = this.chance(60) ? 'Delete' : 'Retain';
    return this.create(consumerGroups, name, { clusterRef: { name: 'main' }, deletionPolicy });
  }

  find<T extends KubeObject>(type: ResourceType, name: string): Promise<T | undefined> {
    return this.#server.administrator.find<T>(type, { namespace: this.namespace, name });
  }

  /**
   * `status reason` of the Ready condition. `gone`: deleted, `going`: terminating, `late`: the status is of an older generation.
   */
  async ready(type: ResourceType, name: string): Promise<string> {
    const resource = await this.find<Resource & BrokerCluster>(type, name);
    if (resource === undefined) return 'gone';
    if (resource.metadata.deletionTimestamp !== undefined) return 'going';
    if (resource.status?.observedGeneration !== resource.metadata.generation) return 'late';
    const condition = conditionOf(resource.status?.conditions, 'Ready');
    return `${condition?.status} ${condition?.reason}`;
  }

  async #readyWithMessage(cluster: string): Promise<string> {
    const found = await this.find<BrokerCluster>(brokerClusters, cluster);
    const ready = conditionOf(found?.status?.conditions, 'Ready');
    return `${cluster} ${ready?.status} ${ready?.reason} (${ready?.message})`;
  }

  async #podStates(): Promise<string> {
    const found = await this.#server.administrator.list<Pod>(pods, this.namespace);
    const states = found.map(({ metadata, status }) => {
      const { conditions, containerStatuses } = status ?? {};
      return { name: metadata.name, deleted: metadata.deletionTimestamp, conditions, containerStatuses };
    });
    return `pods: ${JSON.stringify(states)}`;
  }

  /** Starts the operator, creates the cluster if it is missing, and waits until each resource has its final condition. */
  async settle(): Promise<void> {
    this.startOperator();
    await this.until('the cluster serves', async () => {
      const state = await this.ready(brokerClusters, 'main');
      if (state === 'gone') await this.createCluster('main');
      return state === 'True Serving';
    });
    let shown = '';
    await this.until(
      'topics, groups and the cluster with conflicting names have their final conditions',
      async () => {
        const states = await Promise.all([
          ...['a', 'b', 'c'].map((name) => this.ready(topics, name)),
          ...['g', 'h'].map((name) => this.ready(consumerGroups, name)),
          this.ready(brokerClusters, 'taken'),
        ]);
        const all = [await this.#readyWithMessage('main'), ...states].join(', ');
        if (all !== shown) this.note(`Ready: ${(shown = all)}`);
        return states.every((state) =>
          /^(gone|True \w+|False (Conflict|PartitionsCannotShrink|NameTaken))$/.test(state),
        );
      },
    );
  }

  /** Topics in the brokers, without internal ones. */
  topicNames(): Promise<readonly string[]> {
    return this.records.withClient(async (client) =>
      (await listTopics(client)).filter(({ isInternal }) => !isInternal).map(({ name }) => name),
    );
  }

  /** Remaining objects of the kinds that the operator creates or reconciles, without foreign ones. */
  async left(): Promise<string[]> {
    const { administrator } = this.#server;
    const types = [...createdTypes, volumeClaims, brokerClusters, topics, consumerGroups];
    const found = await Promise.all(
      types.map(async (type) =>
        (await administrator.list<KubeObject>(type, this.namespace)).map(
          ({ metadata }) => `${type.kind} ${metadata.name}`,
        ),
      ),
    );
    const known = new Set([...defaultObjects, ...this.objects.words]);
    return found.flat().filter((words) => !known.has(words));
  }

  claims(): Promise<readonly PersistentVolumeClaim[]> {
    return this.#server.administrator.list(volumeClaims, this.namespace);
  }

  async namespaceIsGone(): Promise<boolean> {
    const key = { namespace: '', name: this.namespace };
    return (await this.#server.administrator.find(namespaces, key)) === undefined;
  }

  async #unlessGone(asked: Promise<unknown>): Promise<void> {
    try {
      await asked;
    } catch (error) {
      if (!isGone(error) && !isConflict(error)) throw error;
    }
  }
}
