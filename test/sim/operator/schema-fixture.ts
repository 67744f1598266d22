/** A BrokerCluster with the real rules of the registry in memory, and the Schema controller over them. */
import assert from 'node:assert/strict';

import {
  isRegistryWrite,
  type RegistryRequest,
  type RegistryResponse,
} from '../../../broker/features/registry/rules/api.ts';
import type { RegistryConfigJson } from '../../../common/admin-api/schema-registry.ts';
import { Prng } from '../../../common/base/prng.ts';
import type { SchemaSpec, SchemaStatus } from '../../../operator/api/v1alpha1/schema-resource.ts';
import { BrokersUnavailableError } from '../../../operator/runtime/brokers.ts';
import { conditionOf } from '../../../operator/runtime/conditions.ts';
import type { KubeObject, ObjectKey } from '../../../operator/runtime/kubernetes.ts';
import {
  type BrokerCluster,
  brokerClusters,
  type SchemaResource,
  schemas,
} from '../../../operator/runtime/resources.ts';
import type { SchemaAdmin } from '../../../operator/schema/admin.ts';
import { createSchemaController } from '../../../operator/schema/controller.ts';
import { ControllerDriver } from './controller-driver.ts';
import { MemoryEvents } from './memory-events.ts';
import { MemoryKubernetes } from './memory-kubernetes.ts';
import { MemoryRegistry } from '../registry/memory-registry.ts';
import { brokerCluster, clusterKey } from './topic-fixture.ts';

/** Returns an Avro record. A field is `name:type`, and has a default if it ends with `?`. */
export function record(name: string, ...fields: readonly string[]): string {
  const described = fields.map((field) => {
    const [fieldName, type] = field.replace('?', '').split(':');
    return { name: fieldName, type, ...(field.endsWith('?') && { default: 0 }) };
  });
  return JSON.stringify({ type: 'record', name, fields: described });
}

/** `NAME` is in the namespace of the cluster, and `NAMESPACE/NAME` in another one. */
function keyOfName(name: string): ObjectKey {
  const [first = '', second] = name.split('/');
  return second === undefined
    ? { namespace: clusterKey.namespace, name }
    : { namespace: first, name: second };
}

export class SchemaFixture {
  readonly kubernetes: MemoryKubernetes = new MemoryKubernetes();
  readonly events: MemoryEvents = new MemoryEvents();
  registry: MemoryRegistry = new MemoryRegistry();
  driver: ControllerDriver;
  /** The namespaces that the brokers store, by topic and by subject. */
  readonly topicOwners: Map<string, string> = new Map();
  readonly subjectOwners: Map<string, string> = new Map();
  readonly subjectHolders: Map<string, string> = new Map();
  /** The operations with which the operator has tried to change something in the brokers. */
  readonly writes: string[] = [];
  /** Returns true if a request fails. With `after`, it has had its effect. */
  fails: (when: 'before' | 'after') => boolean = () => false;
  readonly #prng: Prng;

  constructor(spec: Partial<BrokerCluster['spec']> = {}, seed = 1) {
    this.#prng = new Prng(seed);
    const cluster = brokerCluster();
    const wanted = { ...cluster, spec: { ...cluster.spec, schemaRegistry: { port: 8081 }, ...spec } };
    this.kubernetes.create(brokerClusters, wanted);
    this.driver = this.#startOperator();
  }

  #startOperator(): ControllerDriver {
    const { kubernetes, events } = this;
    const driver = new ControllerDriver({ kubernetes, prng: this.#prng });
    const admin: SchemaAdmin = {
      send: (_cluster, request) =>
        this.#ask(() => {
          if (isRegistryWrite(request)) this.writes.push(request.operation);
          return this.#handle(request);
        }),
      namespaceOfTopic: (_cluster, topic) => this.#ask(async () => this.topicOwners.get(topic)),
      namespaceOfSubject: (_cluster, subject) => this.#ask(async () => this.subjectOwners.get(subject)),
      holderOfSubject: (_cluster, subject) => this.#ask(async () => this.subjectHolders.get(subject)),
      setHolderOfSubject: (_cluster, subject, holder) =>
        this.#ask(async () => {
          this.writes.push('setHolder');
          if (holder === undefined) this.subjectHolders.delete(subject);
          else this.subjectHolders.set(subject, holder);
        }),
      setNamespaceOfSubject: (_cluster, subject, namespace) =>
        this.#ask(async () => {
          this.writes.push('setOwner');
          if (namespace === undefined) this.subjectOwners.delete(subject);
          else this.subjectOwners.set(subject, namespace);
        }),
    };
    driver.add(
      createSchemaController({ kubernetes, stores: kubernetes, events, clock: driver.clock, admin }),
    );
    return driver;
  }

  /** The caller is a super user, as the operator is. */
  #handle(request: RegistryRequest): Promise<RegistryResponse> {
    return this.registry.service.handle(request, { principal: 'admin', host: '127.0.0.1' });
  }

  async #ask<T>(work: () => Promise<T>): Promise<T> {
    if (this.fails('before')) throw new BrokersUnavailableError('connection refused');
    const result = await work();
    if (this.fails('after')) throw new BrokersUnavailableError('no response in time');
    return result;
  }

  /** The new operator has nothing in its memory. */
  restartOperator(): void {
    const { nowMs } = this.driver;
    this.driver.stop();
    this.driver = this.#startOperator();
    this.driver.skip(nowMs);
  }

  /** Creates the resource, or replaces its spec. */
  put(name: string, given: Partial<SchemaSpec>): void {
    const key = keyOfName(name);
    const spec = { clusterRef: clusterKey, text: '"string"', ...given };
    const { apiVersion, kind } = schemas;
    if (this.get(name) !== undefined) this.kubernetes.edit(schemas, key, (old) => ({ ...old, spec }));
    else this.kubernetes.create(schemas, { apiVersion, kind, metadata: key, spec } as KubeObject);
  }

  /** Returns the condition Ready, when the controller has nothing left to do. */
  async apply(name: string, spec: Partial<SchemaSpec> = {}): Promise<string> {
    this.put(name, spec);
    await this.driver.settle();
    return this.ready(name);
  }

  async remove(...names: readonly string[]): Promise<void> {
    for (const name of names) this.kubernetes.remove(schemas, keyOfName(name));
    await this.driver.settle();
  }

  async editCluster(change: (spec: BrokerCluster['spec']) => object): Promise<void> {
    this.kubernetes.edit<BrokerCluster>(brokerClusters, clusterKey, (old) => ({
      ...old,
      spec: change(old.spec),
    }));
    await this.driver.settle();
  }

  get(name: string): SchemaResource | undefined {
    return this.kubernetes.find<SchemaResource>(schemas, keyOfName(name));
  }

  status(name: string): SchemaStatus {
    return this.get(name)?.status ?? {};
  }

  ready(name: string): string {
    const ready = conditionOf(this.status(name).conditions, 'Ready');
    return ready === undefined ? 'none' : `${ready.status} ${ready.reason}`;
  }

  message(name: string): string {
    return conditionOf(this.status(name).conditions, 'Ready')?.message ?? '';
  }

  warnings(): string[] {
    return this.events.recorded.filter(({ type }) => type === 'Warning').map(({ reason }) => reason);
  }

  /** Sends a request as a person would, and asserts that it succeeds. */
  async byHand(request: RegistryRequest): Promise<unknown> {
    const { status, body } = await this.#handle(request);
    assert.equal(status, 200, JSON.stringify(body));
    return body;
  }

  async versions(subject: string): Promise<unknown> {
    const { status, body } = await this.#handle({ operation: 'listVersions', subject });
    return status === 200 ? body : [];
  }

  async level(subject: string): Promise<string | undefined> {
    const { body } = await this.#handle({ operation: 'getConfig', subject });
    return (body as RegistryConfigJson).compatibilityLevel;
  }
}
