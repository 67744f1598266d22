// Listeners for clients outside of Kubernetes: their Services, and the addresses that brokers advertise.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { ListenerSpec } from '../../../operator/api/v1alpha1/listener.ts';
import type { Pod, Service } from '../../../operator/broker-cluster/objects/objects.ts';
import { pods, services, statefulSets } from '../../../operator/runtime/resources.ts';
import { type ClusterWorld, key, started } from './cluster-world.ts';
import { variableOf } from './memory-workloads.ts';

const withListener = (listener: Omit<ListenerSpec, 'name' | 'port'>, replicas = 1): Promise<ClusterWorld> =>
  started({
    replicas,
    listeners: [
      { name: 'internal', type: 'Internal', port: 9092 },
      { name: 'outside', port: 9094, ...listener },
    ],
  });
const advertised = ({ kubernetes }: ClusterWorld): readonly string[] =>
  kubernetes
    .all<Pod>(pods)
    .map((pod) => /OUTSIDE:..([^,]+)/.exec(variableOf(pod, 'CAUDAL_ADVERTISED_LISTENERS'))?.[1] ?? '')
    .toSorted();
const serviceOf = ({ kubernetes }: ClusterWorld): Service['spec'] | undefined =>
  kubernetes.find<Service>(services, { ...key, name: 'orders-outside' })?.spec;
const bootstrapOf = ({ cluster }: ClusterWorld): string =>
  cluster.status?.listeners?.[1]?.bootstrapServers ?? '';

test('behind a proxy, each broker advertises advertisedPort plus its id, and the load balancer keeps its ports', async () => {
  const balancer = { loadBalancerClass: 'example.org/fast', loadBalancerSourceRanges: ['10.0.0.0/8'] };
  const world = await withListener(
    {
      type: 'LoadBalancer',
      advertisedHost: 'proxy',
      advertisedPort: 9100,
      ...balancer,
    },
    3,
  );
  assert.equal(bootstrapOf(world), 'proxy:9100');
  assert.deepEqual(advertised(world), ['proxy:9101', 'proxy:9102', 'proxy:9103']);
  assert.partialDeepStrictEqual(serviceOf(world), {
    ...balancer,
    ports: [9094, 9095, 9096, 9097].map((port) => ({ port })),
  });
  await world.assertSteady();
});

test('with nodeAddressType, pods wait for that address of their node, and advertise it', async () => {
  const world = await withListener({
    type: 'NodePort',
    nodePort: 30_094,
    nodeAddressType: 'ExternalIP',
    externalTrafficPolicy: 'Local',
  });
  assert.match(bootstrapOf(world), /^203\.0\.113\.1:/);
  assert.match(advertised(world).join(), /^\$\(NODE_EXTERNALIP\):30094$/);
  assert.equal(world.pod.spec?.initContainers?.[0]?.name, 'node-address');
  assert.equal(serviceOf(world)?.externalTrafficPolicy, 'Local');
  assert.equal(world.brokers.starts, 1);
  await world.assertSteady();
});

test('advertisedHost and annotations of an Internal listener change no object', async () => {
  const world = await started();
  const objects = (): unknown => [services, statefulSets, pods].map((type) => world.kubernetes.all(type));
  const before = objects();
  const more = { advertisedHost: 'kafka', annotations: { team: 'x' } };
  world.edit(({ listeners }) => ({ listeners: listeners.map((listener) => ({ ...listener, ...more })) }));
  await world.settle();
  assert.equal(world.condition('Ready'), 'True Serving');
  assert.deepEqual(objects(), before);
});

test('a node without an address of that type gives its primary one', async () => {
  const world = await withListener({ type: 'NodePort', nodePort: 30_094, nodeAddressType: 'ExternalDNS' });
  assert.match(bootstrapOf(world), /^10\.0\.0\.1:/);
});

test('new brokers advertise their own ports from their first start', async () => {
  const world = await withListener({ type: 'LoadBalancer', advertisedHost: 'kafka' });
  const templates: string[] = [];
  world.kubernetes.onChange(({ type, before, after }) => {
    if (type === statefulSets && before === undefined) templates.push(JSON.stringify(after));
  });
  for (const replicas of [2, 3]) {
    world.edit(() => ({ replicas }));
    await world.settle();
  }
  assert.deepEqual(
    templates.map((text) => /kafka:\d+/.exec(text)?.[0]),
    ['kafka:9096', 'kafka:9097'],
  );
});
