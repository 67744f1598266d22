// Listeners for clients outside of Kubernetes: their Services, and the addresses that brokers advertise.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { ListenerSpec } from '../../../operator/api/v1alpha1/listener.ts';
import type { Pod, Service } from '../../../operator/broker-cluster/objects/objects.ts';
import { pods, services, statefulSets } from '../../../operator/runtime/resources.ts';
import { type ClusterFixture, key, started } from './cluster-fixture.ts';
import { variableOf } from './memory-workloads.ts';

const withListener = (listener: Omit<ListenerSpec, 'name' | 'port'>, replicas = 1): Promise<ClusterFixture> =>
  started({
    replicas,
    listeners: [
      { name: 'internal', type: 'Internal', port: 9092 },
      { name: 'outside', port: 9094, ...listener },
    ],
  });
const advertised = ({ kubernetes }: ClusterFixture): readonly string[] =>
  kubernetes
    .all<Pod>(pods)
    .map((pod) => /OUTSIDE:..([^,]+)/.exec(variableOf(pod, 'CAUDAL_ADVERTISED_LISTENERS'))?.[1] ?? '')
    .toSorted();
const serviceOf = ({ kubernetes }: ClusterFixture): Service['spec'] | undefined =>
  kubernetes.find<Service>(services, { ...key, name: 'orders-outside' })?.spec;
const bootstrapOf = ({ cluster }: ClusterFixture): string =>
  cluster.status?.listeners?.[1]?.bootstrapServers ?? '';

test('behind a proxy, each broker advertises advertisedPort plus its id, and the load balancer keeps its ports', async () => {
  const balancer = { loadBalancerClass: 'example.org/fast', loadBalancerSourceRanges: ['10.0.0.0/8'] };
  const fixture = await withListener(
    {
      type: 'LoadBalancer',
      advertisedHost: 'proxy',
      advertisedPort: 9100,
      ...balancer,
    },
    3,
  );
  assert.equal(bootstrapOf(fixture), 'proxy:9100');
  assert.deepEqual(advertised(fixture), ['proxy:9101', 'proxy:9102', 'proxy:9103']);
  assert.partialDeepStrictEqual(serviceOf(fixture), {
    ...balancer,
    ports: [9094, 9095, 9096, 9097].map((port) => ({ port })),
  });
  await fixture.assertSteady();
});

test('with nodeAddressType, pods wait for that address of their node, and advertise it', async () => {
  const fixture = await withListener({
    type: 'NodePort',
    nodePort: 30_094,
    nodeAddressType: 'ExternalIP',
    externalTrafficPolicy: 'Local',
  });
  assert.match(bootstrapOf(fixture), /^203\.0\.113\.1:/);
  assert.match(advertised(fixture).join(), /^\$\(NODE_EXTERNALIP\):30094$/);
  assert.equal(fixture.pod.spec?.initContainers?.[0]?.name, 'node-address');
  assert.equal(serviceOf(fixture)?.externalTrafficPolicy, 'Local');
  assert.equal(fixture.brokers.starts, 1);
  await fixture.assertSteady();
});

test('advertisedHost and annotations of an Internal listener change no object', async () => {
  const fixture = await started();
  const objects = (): unknown => [services, statefulSets, pods].map((type) => fixture.kubernetes.all(type));
  const before = objects();
  const more = { advertisedHost: 'kafka', annotations: { team: 'x' } };
  fixture.edit(({ listeners }) => ({ listeners: listeners.map((listener) => ({ ...listener, ...more })) }));
  await fixture.settle();
  assert.equal(fixture.condition('Ready'), 'True Serving');
  assert.deepEqual(objects(), before);
});

test('a node without an address of that type gives its primary one', async () => {
  const fixture = await withListener({ type: 'NodePort', nodePort: 30_094, nodeAddressType: 'ExternalDNS' });
  assert.match(bootstrapOf(fixture), /^10\.0\.0\.1:/);
});

test('new brokers advertise their own ports from their first start', async () => {
  const fixture = await withListener({ type: 'LoadBalancer', advertisedHost: 'kafka' });
  const templates: string[] = [];
  fixture.kubernetes.onChange(({ type, before, after }) => {
    if (type === statefulSets && before === undefined) templates.push(JSON.stringify(after));
  });
  for (const replicas of [2, 3]) {
    fixture.edit(() => ({ replicas }));
    await fixture.settle();
  }
  assert.deepEqual(
    templates.map((text) => /kafka:\d+/.exec(text)?.[0]),
    ['kafka:9096', 'kafka:9097'],
  );
});
