// The BrokerCluster controller with the disruption budgets, ResourceQuotas, LimitRanges and Pod Security of a real API server. Nodes and
// brokers are simulated.

import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';

import { fieldManager } from '../../../operator/api/v1alpha1/group.ts';
import { selectorLabels } from '../../../operator/broker-cluster/objects/names.ts';
import type { Pod, PodDisruptionBudget } from '../../../operator/broker-cluster/objects/objects.ts';
import { isOfConsole } from '../../../operator/broker-cluster/ownership.ts';
import { objectPath } from '../../../operator/kube/resource-path.ts';
import { conditionOf } from '../../../operator/runtime/conditions.ts';
import { type KubeObject, keyOf, type ResourceType } from '../../../operator/runtime/kubernetes.ts';
import {
  deployments,
  disruptionBudgets,
  ingresses,
  pods,
  services,
} from '../../../operator/runtime/resources.ts';
import {
  administrator,
  brokers,
  Cluster,
  makeNamespace,
  skip,
  startFixture,
  stopFixture,
  until,
  withQuorum,
} from './api-server-fixture.ts';

before(startFixture);
after(stopFixture);

const coreType = (kind: string): ResourceType => ({
  apiVersion: 'v1',
  kind,
  plural: `${kind.toLowerCase()}s`,
  namespaced: true,
});
const quotas = coreType('ResourceQuota');
const limitRanges = coreType('LimitRange');

async function createPolicy(type: ResourceType, { key }: Cluster, spec: object): Promise<void> {
  const policy = { apiVersion: 'v1', kind: type.kind, metadata: key, spec };
  await administrator.create<KubeObject>(type, policy);
  if (type === quotas)
    await until('the quota is counted', async () => {
      const found = await administrator.find<KubeObject & { status?: { used?: object } }>(quotas, key);
      return found?.status?.used !== undefined;
    });
}

const limitContainers = (cluster: Cluster, limits: object): Promise<void> =>
  createPolicy(limitRanges, cluster, { limits: [{ type: 'Container', ...limits }] });

async function newCluster(namespace: string): Promise<Cluster> {
  await makeNamespace(namespace);
  return new Cluster(namespace);
}

async function serving(namespace: string, spec: object = {}): Promise<Cluster> {
  const cluster = await newCluster(namespace);
  await cluster.create(spec);
  await cluster.becomes('True Serving');
  return cluster;
}

const messageOf = async (cluster: Cluster): Promise<string> =>
  conditionOf((await cluster.read()).status?.conditions, 'Ready')?.message ?? '';

const untilMessage = (cluster: Cluster, words: RegExp): Promise<void> =>
  until(`${cluster.key.namespace}: ${words}`, async () => words.test(await messageOf(cluster)));

const memory = (amount: string) => ({ resources: { requests: { memory: amount } } });

interface Budget extends KubeObject {
  readonly status: { readonly observedGeneration: number; readonly currentHealthy: number };
}

/** Returns the ids of the brokers that a drain could evict now, each alone. First waits until Kubernetes counts `healthy` pods. */
async function evictable({ key }: Cluster, healthy: number): Promise<string> {
  await until(`the budget counts ${healthy} pods`, async () => {
    const { metadata, status } = (await administrator.find<Budget>(disruptionBudgets, key))!;
    return status.observedGeneration === metadata.generation && status.currentHealthy === healthy;
  });
  const ids: string[] = [];
  for (const { metadata } of await administrator.list<Pod>(pods, key.namespace)) {
    const pod = { namespace: key.namespace, name: metadata.name };
    const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: pod };
    try {
      const path = `${objectPath(pods, pod)}/eviction?dryRun=All`;
      await administrator.kubectl(['create', '--raw', path, '-f', '-'], JSON.stringify(body));
      ids.push(pod.name.split('-')[1]!);
    } catch (error) {
      assert.match(String(error), /would violate the pod's disruption budget/);
    }
  }
  return ids.join();
}

// The simulated brokers of all clusters know each other, so these tests have the fixture to themselves.
describe('evictions', { skip }, () => {
  let cluster: Cluster;
  before(async () => {
    cluster = await serving('evictions', { replicas: 3 });
  });

  test('while a ready broker is out of sync, only that one can be evicted', async () => {
    assert.equal(await evictable(cluster, 3), '1,2,3');
    brokers.losses = 'under-min-isr (orders-0)';
    brokers.outOfSync.add(3);
    await cluster.edit({ voters: 3 });
    await cluster.becomes('True Serving');
    assert.equal(await evictable(cluster, 2), '3');
    assert.match(await messageOf(cluster), /Node drains wait until broker 3 is in sync/);
    brokers.outOfSync.clear();
    brokers.losses = '';
    await cluster.edit({ voters: 5 });
    assert.equal(await evictable(cluster, 3), '1,2,3');
  });

  test('the budget of an earlier operator is replaced', async () => {
    const { metadata } = (await administrator.find<Budget>(disruptionBudgets, cluster.key))!;
    const earlier = {
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata: { ...cluster.key, labels: metadata.labels, ownerReferences: metadata.ownerReferences },
      spec: { maxUnavailable: 1, selector: { matchLabels: selectorLabels(cluster.key.name) } },
    };
    const apply = ['apply', '--server-side', `--field-manager=${fieldManager}`, '-f', '-'];
    await administrator.kubectl(apply, JSON.stringify(earlier));
    await until('the budget has minAvailable', async () => {
      const budget = await administrator.find<PodDisruptionBudget>(disruptionBudgets, cluster.key);
      return budget?.spec.minAvailable === 2;
    });
  });

  test('while a quota keeps the pod of a broker away, no other one can be evicted', async () => {
    await createPolicy(quotas, cluster, { hard: { pods: 2 } });
    await administrator.delete(pods, await cluster.pod());
    await cluster.becomes('False ObjectRefused');
    assert.equal(await evictable(cluster, 2), '');
  });
});

describe('quotas and LimitRanges', { skip, concurrency: true }, () => {
  test('all brokers of a new cluster get requests that were corrected for a quota', async () => {
    const cluster = await newCluster('quota');
    withQuorum.add('quota');
    await createPolicy(quotas, cluster, { hard: { 'requests.memory': '3Gi' } });
    await cluster.create({ replicas: 3, ...memory('4Gi') });
    await untilMessage(cluster, /exceeded quota/);
    await cluster.edit(memory('1Gi'));
    await cluster.becomes('True Serving');
  });

  test('a quota without spare room allows an update; an exceeded one stops no broker', async () => {
    const cluster = await serving('exact');
    await createPolicy(quotas, cluster, { hard: { 'requests.memory': '512Mi' } });
    await cluster.edit({ image: 'caudal:2' });
    await cluster.becomes('True Serving');
    const { uid } = (await cluster.pod()).metadata;
    const hard = { 'requests.memory': '256Mi' };
    await administrator.patch(quotas, cluster.key, { patch: { spec: { hard } } });
    await administrator.patch(quotas, cluster.key, { part: 'status', patch: { status: { hard } } });
    await cluster.edit({ config: { 'num.partitions': 3 } });
    await untilMessage(cluster, /exceeded quota/);
    assert.equal((await cluster.pod()).metadata.uid, uid);
    await cluster.edit(memory('256Mi'));
    await cluster.becomes('True Serving');
  });

  test('a request that loses the default limit under a quota for limits gets the advice to set one', async () => {
    const cluster = await serving('lost-limit', memory('768Mi'));
    const { uid } = (await cluster.pod()).metadata;
    await createPolicy(quotas, cluster, { hard: { 'limits.memory': '1Gi' } });
    await cluster.edit(memory('400Mi'));
    await untilMessage(
      cluster,
      /must specify limits\.memory.*Set the missing limit in spec\.resources\.limits/,
    );
    await cluster.edit({ resources: { ...memory('400Mi').resources, limits: { memory: '2Gi' } } });
    await untilMessage(cluster, /exceeded quota.*Set a lower limit in spec\.resources\.limits/);
    assert.equal((await cluster.pod()).metadata.uid, uid);
    await cluster.edit({ resources: { ...memory('400Mi').resources, limits: { memory: '400Mi' } } });
    await cluster.becomes('True Serving');
  });

  test('a default limit below the request is reported for a new cluster, and a smaller request is enough', async () => {
    const cluster = await newCluster('default-new');
    await limitContainers(cluster, { default: { memory: '256Mi' } });
    await cluster.create(memory('384Mi'));
    await cluster.becomes('True ObjectRefused', 'Stalled');
    assert.match(await messageOf(cluster), /384Mi.*limit of 256Mi.*LimitRange/);
    await cluster.edit(memory('256Mi'));
    await cluster.becomes('True Serving');
  });

  for (const [name, limits, change, words] of [
    ['low', { default: { memory: '256Mi' } }, { image: 'caudal:2' }, /384Mi.*limit of 256Mi/],
    [
      'max',
      { max: { memory: '1Gi' } },
      { resources: { limits: { memory: '1100Mi' } } },
      /maximum memory usage.*Set a lower limit/,
    ],
    ['tiny', { default: { memory: '48Mi' } }, memory('32Mi'), /memory limit of 48Mi/],
  ] as const)
    test(`no broker is stopped for a pod that cannot run with the LimitRange ${JSON.stringify(limits)}`, async () => {
      const cluster = await serving(
        name,
        name === 'max' ? { resources: { limits: { memory: '1Gi' } } } : memory('384Mi'),
      );
      const { uid } = (await cluster.pod()).metadata;
      const set = await cluster.statefulSet();
      await limitContainers(cluster, limits);
      await cluster.edit(change);
      await untilMessage(cluster, words);
      assert.equal((await cluster.pod()).metadata.uid, uid);
      assert.deepEqual((await cluster.statefulSet())?.spec.template, set?.spec.template);
    });

  test('a cluster without a disruption budget serves under a quota that forbids budgets', async () => {
    const cluster = await serving('no-budget');
    await createPolicy(quotas, cluster, { hard: { 'count/poddisruptionbudgets.policy': 0 } });
    await cluster.edit({ podDisruptionBudget: false });
    await until(
      'the budget is gone',
      async () => (await administrator.find(disruptionBudgets, cluster.key)) === undefined,
    );
    await cluster.becomes('True Serving');
  });

  test('a misspelled field of the template is reported, and stops no broker', async () => {
    const cluster = await serving('misspelled');
    const { uid } = (await cluster.pod()).metadata;
    await cluster.edit({ template: { spec: { nodeSelectr: { disk: 'fast' } } } });
    await cluster.becomes('True ObjectRefused', 'Stalled');
    assert.match(await messageOf(cluster), /nodeSelectr/);
    assert.equal((await cluster.pod()).metadata.uid, uid);
  });

  test('a size in GB is rejected in words, and a number of bytes is accepted', async () => {
    const cluster = await newCluster('units');
    await assert.rejects(cluster.create({ storage: { size: '20GB' } as never }), {
      name: 'KubeError',
      message:
        /spec\.storage\.size: [^[]*: must be a size above 0, such as 20Gi or 20G; write Gi or G, not GB$/,
    });
    await cluster.create({
      replicas: 0,
      storage: { size: 20e9 } as never,
      resources: { limits: { cpu: '1.5' } },
    });
  });

  test('a LimitRange with a minimum does not prevent an update', async () => {
    const cluster = await newCluster('min');
    await limitContainers(cluster, { min: { memory: '128Mi', cpu: '50m' } });
    await cluster.create({});
    await cluster.becomes('True Serving');
    await cluster.edit({ image: 'caudal:2' });
    await cluster.becomes('True Serving');
  });
});

test('the console runs under the restricted Pod Security level, reports its problems, and is removed', {
  skip,
}, async () => {
  const schemaRegistry = {
    url: 'https://registry',
    basicAuthSecretName: 'login',
    caSecretName: 'registry-ca',
  };
  const ingress = { host: 'tools.example.com', className: 'internal', tlsSecretName: 'tools' };
  const cluster = await serving('console', { console: { ingress, schemaRegistry, pathPrefix: '/kafka' } });
  const { uid } = (await cluster.pod()).metadata;
  const objectsOf = async (...types: ResourceType[]): Promise<KubeObject[]> =>
    (await Promise.all(types.map((type) => administrator.list(type, 'console')))).flat().filter(isOfConsole);
  await until('the console has a pod', async () => (await objectsOf(pods)).length === 1);
  const [pod] = await objectsOf(pods);
  const status = { conditions: [{ type: 'Ready', status: 'True' }] };
  await administrator.patch(pods, keyOf(pod!), { part: 'status', patch: { status } });
  await cluster.becomes('True Serving', 'ConsoleReady');
  assert.equal((await objectsOf(ingresses)).length, 1);
  const httpRoute = { host: ingress.host, parentRef: { name: 'public' } };
  await cluster.edit({ console: { ingress: null, httpRoute } });
  await cluster.becomes('False NoGatewayApi', 'ConsoleReady');
  await cluster.edit({ console: { httpRoute: null, template: { spec: { hostPID: true } } } });
  await cluster.becomes('False ObjectRefused', 'ConsoleReady');
  assert.equal(await cluster.condition('Ready'), 'True Serving');
  await cluster.edit({ console: null });
  await until(
    'the console is gone',
    async () => (await objectsOf(deployments, services, ingresses, pods)).length === 0,
  );
  assert.equal((await cluster.pod()).metadata.uid, uid);
});
