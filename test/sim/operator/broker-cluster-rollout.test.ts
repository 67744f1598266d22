// After an upgrade of the operator, the brokers of all clusters are replaced, one cluster at a time. A cluster whose broker does
// not come back delays the others only for a limited time. Runs on Kubernetes in memory.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createBrokerClusterController } from '../../../operator/broker-cluster/controller.ts';
import type { AdminClients } from '../../../operator/broker-cluster/objects/network-policy.ts';
import type { Pod } from '../../../operator/broker-cluster/objects/objects.ts';
import { conditionOf } from '../../../operator/runtime/conditions.ts';
import { KubeError } from '../../../operator/runtime/kubernetes.ts';
import {
  type BrokerCluster,
  brokerClusters,
  configMaps,
  networkPolicies,
  pods,
} from '../../../operator/runtime/resources.ts';
import { withSecrets } from './cluster-fixture.ts';
import { ControllerDriver } from './controller-driver.ts';
import { MemoryAcls } from './memory-acls.ts';
import { MemoryBrokers } from './memory-brokers.ts';
import { MemoryEvents } from './memory-events.ts';
import { MemoryKubernetes } from './memory-kubernetes.ts';
import { MemoryWorkloads } from './memory-workloads.ts';

const namespaces = ['a', 'b', 'c', 'd'];

class Fixture {
  readonly kubernetes = new MemoryKubernetes();
  /** Namespaces whose broker exits at each start. */
  readonly failing = new Set<string>();
  adminClients: AdminClients | undefined;
  hasFixedUser = true;
  /** Namespaces whose broker runs, but does not become ready. */
  readonly unready = new Set<string>();
  /** Maximum number of clusters that had no serving broker at the same time. */
  awayMax = 0;
  readonly #brokers = new MemoryBrokers();
  readonly #workloads = new MemoryWorkloads(this.kubernetes, {
    start: (pod) =>
      this.failing.has(pod.volume.split('/')[0] ?? '') ? 'it is broken' : this.#brokers.start(pod),
    stop: (ip) => this.#brokers.stop(ip),
  });
  #driver: ControllerDriver | undefined;

  constructor() {
    this.#workloads.staysUnready = ({ metadata }) => this.unready.has(metadata.namespace ?? '');
    const { apiVersion, kind } = brokerClusters;
    for (const namespace of namespaces)
      this.kubernetes.create(brokerClusters, {
        apiVersion,
        kind,
        metadata: { namespace, name: 'main' },
        spec: {},
      } as unknown as BrokerCluster);
  }

  /** Starts a new operator, whose chart has another image. */
  install(image: string, clustersAtOnce: number = 1): void {
    this.#driver?.stop();
    const { kubernetes } = this;
    const driver = new ControllerDriver({ kubernetes });
    driver.add(
      createBrokerClusterController({
        stores: kubernetes,
        events: new MemoryEvents(),
        admin: this.#brokers,
        groupAcls: new MemoryAcls(),
        ...withSecrets({ kubernetes, clock: driver.clock }),
        defaultImage: image,
        operatorVersion: image,
        clustersAtOnce,
        pullSecrets: ['registry'],
        adminClients: this.adminClients,
        hasFixedUser: this.hasFixedUser,
      }),
    );
    this.#driver = driver;
  }

  async run(minutes: number): Promise<void> {
    for (let step = 0; step < minutes * 20; step++) {
      await this.#driver?.elapse(3_000);
      this.awayMax = Math.max(this.awayMax, namespaces.length - this.#workloads.ready);
      this.#workloads.step();
    }
  }

  images(): string {
    const all = this.kubernetes.all<Pod>(pods);
    return all
      .map(({ spec }) => (spec as unknown as { containers: { image: string }[] }).containers[0]?.image)
      .join(' ');
  }

  messages(): string[] {
    return this.kubernetes
      .all<BrokerCluster>(brokerClusters)
      .map(({ status }) => conditionOf(status?.conditions, 'Ready')?.message ?? '');
  }
}

test('an upgrade replaces the brokers of one cluster at a time, and the conditions of the others name that cluster', async () => {
  const fixture = new Fixture();
  fixture.install('caudal:1');
  await fixture.run(1);
  assert.equal(fixture.images(), 'caudal:1 caudal:1 caudal:1 caudal:1');
  fixture.awayMax = 0;
  fixture.install('caudal:2');
  await fixture.run(0.1);
  assert.equal(fixture.messages().filter((text) => /waits for BrokerCluster a\/main/.test(text)).length, 3);
  // A new leader in the middle of the upgrade skips no cluster.
  fixture.install('caudal:2');
  await fixture.run(5);
  assert.equal(fixture.images(), 'caudal:2 caudal:2 caudal:2 caudal:2');
  assert.equal(fixture.awayMax, 1);
  fixture.awayMax = 0;
  fixture.install('caudal:3', 2);
  await fixture.run(5);
  assert.equal(fixture.images(), 'caudal:3 caudal:3 caudal:3 caudal:3');
  assert.equal(fixture.awayMax, 2);
});

test('a paused cluster and one with a rejected object do not delay the others', async () => {
  const fixture = new Fixture();
  fixture.install('caudal:1');
  await fixture.run(1);
  const name = { name: 'main' };
  fixture.kubernetes.edit<BrokerCluster>(brokerClusters, { namespace: 'a', ...name }, (cluster) => ({
    ...cluster,
    spec: { ...cluster.spec, paused: true },
  }));
  fixture.kubernetes.edit<BrokerCluster>(brokerClusters, { namespace: 'b', ...name }, (cluster) => ({
    ...cluster,
    spec: { ...cluster.spec, config: { 'num.partitions': 3 } },
  }));
  fixture.kubernetes.intercept = ({ verb, type, key }, when) => {
    if (verb === 'apply' && type === configMaps && key.namespace === 'b' && when === 'before')
      throw new KubeError(403, 'Forbidden', 'exceeded quota');
  };
  fixture.install('caudal:2');
  await fixture.run(3);
  assert.equal(fixture.images(), 'caudal:1 caudal:1 caudal:2 caudal:2');
});

test('broker pods get the image pull secrets of the operator and those of the spec', async () => {
  const fixture = new Fixture();
  fixture.kubernetes.edit<BrokerCluster>(brokerClusters, { namespace: 'b', name: 'main' }, (cluster) => ({
    ...cluster,
    spec: { ...cluster.spec, template: { spec: { imagePullSecrets: [{ name: 'own' }] } } },
  }));
  fixture.install('registry.example/caudal:1');
  await fixture.run(1);
  const secrets = fixture.kubernetes
    .all<Pod>(pods)
    .map(({ spec }) => (spec as { imagePullSecrets?: unknown }).imagePullSecrets);
  const registry = { name: 'registry' };
  const own = { name: 'own' };
  assert.deepEqual(secrets, [[registry], [registry, own], [registry], [registry]]);
});

test('each cluster has a network policy, until the operator is installed without them', async () => {
  const fixture = new Fixture();
  fixture.adminClients = { operator: { podSelector: {} } };
  fixture.install('caudal:1');
  await fixture.run(1);
  assert.equal(fixture.kubernetes.all(networkPolicies).length, namespaces.length);
  fixture.adminClients = undefined;
  fixture.install('caudal:1');
  await fixture.run(1);
  assert.deepEqual(fixture.kubernetes.all(networkPolicies), []);
});

test('the upgrade continues after a while when the broker of one cluster does not come back', async () => {
  const fixture = new Fixture();
  fixture.install('caudal:1');
  await fixture.run(1);
  fixture.failing.add('a');
  fixture.install('caudal:2');
  await fixture.run(5);
  assert.equal(fixture.images(), 'caudal:2 caudal:2 caudal:2 caudal:2');
  assert.match(fixture.messages()[0] ?? '', /it is broken/);
  assert.equal(fixture.messages().filter((text) => /brokers are ready/.test(text)).length, 3);
});

test('without a fixed user, the pods of brokers leave user and groups to the platform', async () => {
  const fixture = new Fixture();
  fixture.hasFixedUser = false;
  fixture.install('caudal:1');
  await fixture.run(1);
  const [pod] = fixture.kubernetes.all<Pod>(pods);
  assert.deepEqual((pod!.spec as { securityContext?: object }).securityContext, {
    runAsNonRoot: true,
    fsGroupChangePolicy: 'OnRootMismatch',
    seccompProfile: { type: 'RuntimeDefault' },
  });
});

test('a cluster that is broken without a restart by the operator does not delay the others', async () => {
  const fixture = new Fixture();
  fixture.install('caudal:1');
  await fixture.run(0.5);
  fixture.unready.add('a');
  const broken = { namespace: 'a', name: 'main' };
  fixture.kubernetes.remove(pods, { ...broken, name: 'main-1-0' });
  fixture.kubernetes.edit<BrokerCluster>(brokerClusters, broken, (cluster) => ({
    ...cluster,
    spec: { ...cluster.spec, image: 'caudal:1' },
  }));
  await fixture.run(0.2);
  fixture.install('caudal:2');
  await fixture.run(1.5);
  assert.equal(fixture.images().match(/caudal:2/g)?.length, 3, fixture.messages().join('\n'));
});

test('a new operator waits ten minutes at most for a broker that its predecessor has restarted', async () => {
  const fixture = new Fixture();
  fixture.install('caudal:1');
  await fixture.run(1);
  fixture.unready.add('a');
  fixture.install('caudal:2');
  await fixture.run(1);
  fixture.install('caudal:2');
  await fixture.run(5);
  assert.equal(fixture.images().match(/caudal:2/g)?.length, 1);
  assert.match(fixture.messages()[1] ?? '', /waits for BrokerCluster a\/main/);
  await fixture.run(8);
  assert.equal(fixture.images(), 'caudal:2 caudal:2 caudal:2 caudal:2');
});
