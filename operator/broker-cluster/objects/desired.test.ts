// The objects of a cluster: their owner, the security of the pods, and the effect of changes in the spec.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { BrokerCluster } from '../../runtime/resources.ts';
import { desiredFor } from './desired.ts';
import type { Member } from '../facts.ts';
import { settingsAnnotation, templateAnnotation } from './names.ts';
import type {
  ConfigMap,
  NetworkPolicy,
  PodDisruptionBudget,
  PodTemplate,
  Service,
  StatefulSet,
} from './objects.ts';
import { exampleCluster } from '../testing/example-cluster.ts';

const cluster = (spec: Partial<BrokerCluster['spec']> = {}): BrokerCluster =>
  exampleCluster({ name: 'orders', namespace: 'shop', uid: 'u-1', generation: 1 }, { spec });

const operator = { podSelector: { matchLabels: { app: 'operator' } } };
const prometheus = { podSelector: { matchLabels: { app: 'prometheus' } } };
const member: Member = { id: 1, name: 'orders-1', zone: undefined, isLeaving: false, isReplaced: false };

const desired = (spec: Partial<BrokerCluster['spec']> = {}): ReturnType<typeof desiredFor> =>
  desiredFor(cluster(spec), {
    defaultImage: 'caudal:1',
    advertisedOf: () => 'INTERNAL://a:1',
    members: [member],
    adminClients: { operator, prometheus },
  });

const setOf = (spec: Partial<BrokerCluster['spec']> = {}): StatefulSet =>
  desired(spec).statefulSets.get(member.id)!;

type Container = Readonly<Record<string, unknown>>;
const brokerOf = ({ spec }: PodTemplate): Container => (spec['containers'] as Container[])[0] ?? {};

function find<T>(kind: string, name: string, spec: Partial<BrokerCluster['spec']> = {}): T {
  const found = desired(spec).around.find(
    ({ object }) => object.kind === kind && object.metadata.name === name,
  );
  assert.ok(found, `${kind} ${name}`);
  return found.object as T;
}

test('all objects have the cluster as owner, and its labels', () => {
  const { around, statefulSets } = desired();
  const objects = [...around.map(({ object }) => object), ...statefulSets.values()];
  assert.deepEqual(
    objects.map(({ kind, metadata }) =>
      `${kind} ${metadata.name}`.replace(/-settings-[0-9a-f]{10}$/, '-settings'),
    ),
    [
      'ServiceAccount orders',
      'ConfigMap orders-settings',
      'Service orders-brokers',
      'Service orders-bootstrap',
      'PodDisruptionBudget orders',
      'NetworkPolicy orders',
      'StatefulSet orders-1',
    ],
  );
  for (const { metadata } of objects) {
    assert.deepEqual(metadata.ownerReferences, [
      {
        apiVersion: 'caudal.dev/v1alpha1',
        kind: 'BrokerCluster',
        name: 'orders',
        uid: 'u-1',
        controller: true,
        blockOwnerDeletion: true,
      },
    ]);
    assert.equal(metadata.namespace, 'shop');
    assert.equal(metadata.labels?.['caudal.dev/cluster'], 'orders');
    assert.equal(metadata.labels?.['app.kubernetes.io/managed-by'], 'caudal-operator');
  }
});

test('pods meet the restricted profile, have no service account token, and use terminationGracePeriodSeconds', () => {
  const { spec } = setOf({ terminationGracePeriodSeconds: 90 }).spec.template;
  assert.equal(spec['automountServiceAccountToken'], false);
  assert.equal(spec['enableServiceLinks'], false);
  assert.equal(spec['terminationGracePeriodSeconds'], 90);
  assert.deepEqual(spec['securityContext'], {
    runAsNonRoot: true,
    runAsUser: 1000,
    runAsGroup: 1000,
    fsGroup: 1000,
    fsGroupChangePolicy: 'OnRootMismatch',
    seccompProfile: { type: 'RuntimeDefault' },
  });
  const broker = brokerOf(setOf().spec.template);
  assert.deepEqual(broker['securityContext'], {
    allowPrivilegeEscalation: false,
    readOnlyRootFilesystem: true,
    capabilities: { drop: ['ALL'] },
  });
  assert.deepEqual(broker['args'], ['broker', '--config', '/etc/caudal/broker.yaml']);
  assert.equal(broker['terminationMessagePolicy'], 'FallbackToLogsOnError');
  assert.deepEqual(broker['lifecycle'], { preStop: { sleep: { seconds: 3 } } });
});

test('startup and liveness probes use /livez, so a long recovery does not fail them', () => {
  const broker = brokerOf(setOf().spec.template);
  const pathOf = (name: string): unknown => (broker[name] as { httpGet: { path: string } }).httpGet.path;
  assert.equal(pathOf('startupProbe'), '/livez');
  assert.equal(pathOf('livenessProbe'), '/livez');
  assert.equal(pathOf('readinessProbe'), '/readyz');
});

test('the StatefulSet starts pods in parallel, replaces none by itself, and retains volumes by deletionPolicy', () => {
  const { spec } = setOf();
  assert.equal(spec.podManagementPolicy, 'Parallel');
  assert.deepEqual(spec.updateStrategy, { type: 'OnDelete' });
  assert.deepEqual(spec.persistentVolumeClaimRetentionPolicy, {
    whenDeleted: 'Retain',
    whenScaled: 'Retain',
  });
  const deleting = setOf({
    storage: { size: '1Gi', className: 'fast', migrate: false, deletionPolicy: 'Delete' },
  });
  assert.equal(deleting.spec.persistentVolumeClaimRetentionPolicy.whenDeleted, 'Delete');
  assert.equal(deleting.spec.volumeClaimTemplates[0]?.spec.storageClassName, 'fast');
});

test('the settings file contains spec.config and derived settings, all as strings', () => {
  const config = { 'log.retention.hours': 5, 'auto.create.topics.enable': 'false' };
  const { around, settingsMark } = desired({ config });
  const file = around.find(({ object }) => object.kind === 'ConfigMap')?.object as ConfigMap;
  assert.equal(file.metadata.name, `orders-settings-${settingsMark}`);
  assert.equal(file.immutable, true);
  assert.equal(
    file.data?.['broker.yaml'],
    [
      '"admin.listener": ":9644"',
      '"auto.create.topics.enable": "false"',
      '"controller.listener.names": "METADATA_QUORUM"',
      '"default.replication.factor": "1"',
      '"inter.broker.listener.name": "INTERNAL"',
      '"listener.security.protocol.map": "INTERNAL:PLAINTEXT,METADATA_QUORUM:PLAINTEXT"',
      '"listeners": "INTERNAL://:9092,METADATA_QUORUM://:9643"',
      '"log.dirs": "/var/lib/caudal"',
      '"log.retention.hours": "5"',
      '"min.insync.replicas": "1"',
      '',
    ].join('\n'),
  );
});

test('a changed setting changes only the settings annotation, not the template annotation', () => {
  const marksOf = (spec: Partial<BrokerCluster['spec']>): (string | undefined)[] => {
    const { annotations } = setOf(spec).spec.template.metadata;
    return [annotations[settingsAnnotation], annotations[templateAnnotation]];
  };
  const [settings, template] = marksOf({});
  const [otherSettings, sameTemplate] = marksOf({ config: { 'log.retention.hours': 1 } });
  assert.notEqual(otherSettings, settings);
  assert.equal(sameTemplate, template);
  const [sameSettings, otherTemplate] = marksOf({ image: 'caudal:2' });
  assert.equal(sameSettings, settings);
  assert.notEqual(otherTemplate, template);
  assert.equal(marksOf({ replicas: 0 })[1], template, 'the number of brokers does not change the template');
});

test('a new operator restarts no broker with a bucket whose image stays', () => {
  const { annotations } = setOf({ image: 'caudal:0.1.0', bucket: { url: 's3://logs/main' } }).spec.template
    .metadata;
  // The operator of the release e26475b8 gives the same spec this fingerprint.
  assert.equal(annotations[templateAnnotation], 'e6a9a10377');
});

test('with keepSettings, the template refers to the old ConfigMap and no new one is created', () => {
  const { around, statefulSets } = desiredFor(cluster(), {
    defaultImage: 'x',
    advertisedOf: () => '',
    members: [member],
    keepSettings: { [settingsAnnotation]: '0123456789' },
  });
  assert.equal(
    around.some(({ object }) => object.kind === 'ConfigMap'),
    false,
  );
  assert.deepEqual((statefulSets.get(1)!.spec.template.spec['volumes'] as unknown[])[0], {
    name: 'settings',
    configMap: { name: 'orders-settings-0123456789' },
  });
});

test('the headless Service publishes pods that are not ready; bootstrap and each external listener have a Service', () => {
  const listeners = [
    { name: 'internal', type: 'Internal', port: 9092 },
    { name: 'nodes', type: 'NodePort', port: 9094, nodePort: 30_094 },
    { name: 'world', type: 'LoadBalancer', port: 9095, annotations: { a: 'b' } },
  ] as const;
  const headless = find<Service>('Service', 'orders-brokers', { listeners });
  assert.equal(headless.spec.clusterIP, 'None');
  assert.equal(headless.spec.publishNotReadyAddresses, true);
  assert.deepEqual(
    headless.spec.ports.map(({ port }) => port),
    [9092, 9644, 9643],
  );
  const bootstrap = find<Service>('Service', 'orders-bootstrap', { listeners });
  assert.deepEqual(
    bootstrap.spec.ports.map(({ port }) => port),
    [9092],
  );
  assert.equal(find<Service>('Service', 'orders-nodes', { listeners }).spec.ports[0]?.nodePort, 30_094);
  const world = find<Service>('Service', 'orders-world', { listeners });
  assert.equal(world.spec.type, 'LoadBalancer');
  assert.equal(world.metadata.annotations?.['a'], 'b');
});

test('the disruption budget of a single broker allows its eviction, and always that of an unready one', () => {
  const { spec } = find<PodDisruptionBudget>('PodDisruptionBudget', 'orders');
  assert.equal(spec.minAvailable, 0);
  assert.equal(spec.unhealthyPodEvictionPolicy, 'AlwaysAllow');
});

test('the admin port is open only to the brokers, the operator and Prometheus, and a listener to its peers', () => {
  const peer = { namespaceSelector: { matchLabels: { team: 'billing' } } };
  const { spec } = find<NetworkPolicy>('NetworkPolicy', 'orders', {
    listeners: [
      { name: 'internal', type: 'Internal', port: 9092, networkPolicyPeers: [peer] },
      { name: 'world', type: 'LoadBalancer', port: 9094 },
    ],
  });
  const brokers = { podSelector: spec.podSelector };
  const sourcesOf = (port: number): readonly (readonly object[] | undefined)[] =>
    spec.ingress
      .filter(({ ports }) => ports === undefined || ports.some((each) => each.port === port))
      .map(({ from }) => from);
  assert.deepEqual(sourcesOf(9092), [[peer], [brokers], [operator]]);
  assert.ok(sourcesOf(9094).includes(undefined), 'open to all');
  assert.deepEqual(sourcesOf(9643), [[brokers]]);
  assert.deepEqual(sourcesOf(9644), [[brokers], [operator], [prometheus]]);
});

test('spec.zones is required for scheduling; the spread over zones and hosts is only preferred', () => {
  const { spec } = setOf({ zones: ['a', 'b'] }).spec.template;
  assert.match(JSON.stringify(spec['affinity']), /required.*topology\.kubernetes\.io\/zone.*\["a","b"\]/);
  assert.equal(setOf().spec.template.spec['affinity'], undefined);
  assert.match(JSON.stringify(spec['topologySpreadConstraints']), /ScheduleAnyway/);
});

test('a broker has default resource requests, but never above its limits', () => {
  const resourcesOf = (spec: Partial<BrokerCluster['spec']>): unknown =>
    brokerOf(setOf(spec).spec.template)['resources'];
  const least = { cpu: '100m', memory: '512Mi' };
  assert.deepEqual(resourcesOf({}), { requests: least });
  assert.deepEqual(resourcesOf({ resources: { requests: { memory: '2Gi' } } }), {
    requests: { cpu: '100m', memory: '2Gi' },
  });
  assert.deepEqual(resourcesOf({ resources: { limits: { memory: '256Mi' } } }), {
    requests: { cpu: '100m' },
    limits: { memory: '256Mi' },
  });
  const containers = [{ name: 'broker', resources: { limits: { cpu: '50m' } } }];
  assert.deepEqual(resourcesOf({ template: { spec: { containers } } }), {
    requests: { memory: '512Mi' },
    limits: { cpu: '50m' },
  });
});

// Each other fingerprint restarts all brokers at an upgrade of the operator, also those with an image in their spec.
test('the fingerprint of a pod template is that of the last release', () => {
  const nodeAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [] };
  const template = { spec: { affinity: { nodeAffinity, podAntiAffinity: {} } } };
  const fingerprintOf = (
    zone: string | undefined,
    spec: Partial<BrokerCluster['spec']>,
  ): string | undefined => {
    const options = { defaultImage: 'caudal:1', advertisedOf: () => 'INTERNAL://a:1' };
    const { statefulSets } = desiredFor(cluster(spec), { ...options, members: [{ ...member, zone }] });
    return statefulSets.get(member.id)?.spec.template.metadata.annotations[templateAnnotation];
  };
  assert.equal(fingerprintOf(undefined, {}), 'f4e44d22ee');
  assert.equal(fingerprintOf(undefined, { zones: ['a', 'b'] }), '1d934e1853');
  assert.equal(fingerprintOf('a', {}), 'be3222526f');
  assert.equal(fingerprintOf('a', { template }), 'e62478a459');
});
