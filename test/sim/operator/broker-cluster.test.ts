// The BrokerCluster controller over time, on Kubernetes in memory, with brokers that use the real tables of settings:
// - A cluster starts, and its volumes grow.
// - Settings change at runtime where possible, otherwise by one restart.
// - Errors between any two calls do no harm.
// - Pods are replaced one at a time.
// - Invalid specs cause no hot loop, and a steady cluster causes no writes.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Prng } from '../../../common/base/prng.ts';
import { restartedAnnotation, settingsAnnotation } from '../../../operator/broker-cluster/objects/names.ts';
import type {
  ConfigMap,
  PersistentVolumeClaim,
  Service,
  StatefulSet,
} from '../../../operator/broker-cluster/objects/objects.ts';
import { BrokersUnavailableError } from '../../../operator/runtime/brokers.ts';
import { KubeError } from '../../../operator/runtime/kubernetes.ts';
import {
  type BrokerCluster,
  brokerClusters,
  configMaps,
  pods,
  services,
  statefulSets,
  volumeClaims,
} from '../../../operator/runtime/resources.ts';
import { createdTypes } from '../../../operator/broker-cluster/controller.ts';
import { inCi, seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { ClusterFixture, key, type Spec, started } from './cluster-fixture.ts';

test('a new cluster has all conditions after the first reconciliation, then it is Ready with all that clients need', async () => {
  const fixture = new ClusterFixture();
  fixture.create({ config: { 'log.retention.ms': 43200000 } });
  await fixture.driver.settle();
  assert.equal(fixture.condition('Ready'), 'False Creating');
  assert.equal(fixture.condition('Reconciling'), 'True Creating');
  assert.equal(fixture.condition('Stalled'), 'False Creating');
  assert.equal(fixture.condition('Paused'), 'False NotAsked');
  assert.equal(fixture.condition('StorageMatches'), 'Unknown NoVolumes');
  await fixture.settle();
  assert.equal(fixture.condition('Ready'), 'True Serving');
  assert.equal(fixture.condition('StorageMatches'), 'True AsAsked');
  const { status } = fixture.cluster;
  assert.deepEqual(status?.brokers, [
    {
      id: 1,
      pod: 'orders-1-0',
      state: 'Serving',
      node: 'node-a',
      zone: 'zone-0',
      volumeClaim: 'data-orders-1-0',
      volumeSize: '10Gi',
      version: '1.0.0',
      ready: true,
      adminUrl: 'http://orders-1-0.orders-brokers.a.svc:9644',
    },
  ]);
  assert.deepEqual(status?.listeners, [
    { name: 'internal', type: 'Internal', bootstrapServers: 'orders-bootstrap.a.svc:9092' },
  ]);
  assert.equal(status?.clusterId, 'the-cluster');
  assert.equal(status?.version, '1.0.0');
  assert.equal(status?.operatorVersion, '9.9.9');
  assert.equal(status?.readyReplicas, 1);
  assert.equal(fixture.inForce('log.retention.ms'), '43200000');
  assert.deepEqual(fixture.events.reasons, ['Ready']);
  await fixture.assertSteady();
});

test('a dynamic setting changes without a restart, and returns to its default when the spec no longer names it', async () => {
  const fixture = await started({ config: { 'log.retention.ms': 43200000 } });
  const { uid } = fixture.pod.metadata;
  fixture.edit(() => ({ config: { 'log.retention.ms': '86400000', 'log.segment.bytes': 2000000 } }));
  await fixture.settle();
  assert.equal(fixture.inForce('log.retention.ms'), '86400000');
  assert.deepEqual(fixture.events.reasons, ['Ready', 'ConfigurationApplied', 'Ready']);
  fixture.edit(() => ({ config: {} }));
  await fixture.settle();
  assert.equal(fixture.inForce('log.retention.ms'), '1209600000');
  assert.equal(fixture.pod.metadata.uid, uid, 'no restart');
  assert.equal(fixture.condition('Ready'), 'True Serving');
  assert.equal(
    fixture.kubernetes.all<ConfigMap>(configMaps).length,
    2,
    'the mounted one, and the one for the next start',
  );
  await fixture.assertSteady();
  // After a restart with the new file, the broker has no dynamic settings left.
  fixture.kubernetes.remove(pods, { ...key, name: 'orders-1-0' });
  await fixture.settle();
  assert.equal(fixture.inForce('log.retention.ms'), '1209600000');
  assert.deepEqual([...(fixture.brokers.volumes.get('a/data-orders-1-0')?.altered ?? [])], []);
  assert.equal(fixture.kubernetes.all<ConfigMap>(configMaps).length, 1);
  await fixture.assertSteady();
});

test('cluster-wide dynamic settings are kept; those of this broker that differ from the spec are corrected', async () => {
  const fixture = await started({ config: { 'log.retention.ms': 43200000 } });
  fixture.brokers.alteredForAll.set('log.segment.bytes', '50000000');
  fixture.brokers.volumes.get('a/data-orders-1-0')?.altered.set('log.retention.ms', '1000');
  fixture.brokers.volumes.get('a/data-orders-1-0')?.altered.set('log.roll.ms', '1000');
  await fixture.driver.elapse(400_000);
  assert.equal(fixture.inForce('log.segment.bytes'), '50000000');
  assert.equal(fixture.inForce('log.retention.ms'), '43200000');
  assert.equal(fixture.inForce('log.roll.ms'), '604800000');
  await fixture.assertSteady();
});

test('settings that another program keeps changing are corrected less and less often', async () => {
  const fixture = await started({ config: { 'log.retention.ms': 43200000 } });
  fixture.brokers.volumes.get('a/data-orders-1-0')?.altered.set('log.retention.ms', '1000');
  await fixture.driver.elapse(300_000);
  const before = fixture.brokers.alterations.length;
  for (let round = 0; round < 100; round++) {
    fixture.brokers.volumes.get('a/data-orders-1-0')?.altered.set('log.retention.ms', '1000');
    fixture.kubernetes.edit<BrokerCluster>(brokerClusters, key, (cluster) => ({
      ...cluster,
      metadata: { ...cluster.metadata, annotations: { round: String(round) } },
    }));
    await fixture.driver.elapse(100);
  }
  const corrections = fixture.brokers.alterations.length - before;
  assert.ok(corrections >= 1 && corrections <= 5, `${corrections} corrections in ten seconds`);
});

test('a change of a read-only setting restarts the broker once', async () => {
  const fixture = await started();
  const { uid } = fixture.pod.metadata;
  fixture.edit(() => ({ config: { 'num.partitions': 7 } }));
  await fixture.settle();
  assert.notEqual(fixture.pod.metadata.uid, uid);
  assert.equal(fixture.inForce('num.partitions'), '7');
  assert.equal(fixture.brokers.starts, 2);
  assert.equal(fixture.events.recorded.filter(({ reason }) => reason === 'BrokerRestarted').length, 1);
  assert.equal(fixture.condition('Ready'), 'True Serving');
  await fixture.assertSteady();
});

test('kubectl rollout restart restarts the broker once', async () => {
  const fixture = await started();
  fixture.kubernetes.edit<StatefulSet>(statefulSets, { ...key, name: 'orders-1' }, (set) => {
    const { template } = set.spec;
    const annotations = { ...template.metadata.annotations, [restartedAnnotation]: '2026-01-01T00:00:00Z' };
    const asked = { ...template, metadata: { ...template.metadata, annotations } };
    return { ...set, spec: { ...set.spec, template: asked } };
  });
  await fixture.settle();
  assert.equal(fixture.brokers.starts, 2);
  assert.equal(fixture.condition('Ready'), 'True Serving');
  await fixture.assertSteady();
});

test('invalid settings are rejected with the message of the broker, which keeps running with the old ones', async () => {
  const fixture = await started({ config: { 'num.partitions': 3 } });
  fixture.edit(() => ({
    config: { 'num.partitions': 'many' },
    template: { metadata: { labels: { team: 'x' } } },
  }));
  await fixture.settle();
  assert.equal(fixture.condition('Stalled'), 'True InvalidConfig');
  assert.equal(fixture.condition('Ready'), 'False InvalidConfig');
  assert.match(fixture.message('Stalled'), /num\.partitions.*old settings/);
  assert.equal(fixture.inForce('num.partitions'), '3');
  assert.equal(fixture.pod.metadata.labels?.['team'], 'x', 'the rest of the spec is applied');
  assert.equal(fixture.brokers.starts, 2);
  // A pod that is recreated now starts with the old, valid settings.
  fixture.kubernetes.remove(pods, { ...key, name: 'orders-1-0' });
  await fixture.settle();
  assert.equal(fixture.workloads.ready, 1);
  await fixture.assertSteady();
  fixture.edit(() => ({ config: { 'num.partitions': 4 } }));
  await fixture.settle();
  assert.equal(fixture.inForce('num.partitions'), '4');
  assert.equal(fixture.condition('Ready'), 'True Serving');
});

test('invalid settings at the first start are reported once, and a corrected spec is enough', async () => {
  const fixture = await started({ config: { 'log.retention.hous': 1 } });
  assert.equal(fixture.condition('Stalled'), 'True InvalidConfig');
  assert.match(fixture.message('Stalled'), /log\.retention\.hours/);
  assert.deepEqual(fixture.events.reasons, ['InvalidConfig']);
  const { uid } = fixture.pod.metadata;
  await fixture.assertSteady();
  assert.equal(fixture.pod.metadata.uid, uid, 'no restart loop');
  fixture.edit(() => ({ config: { 'log.retention.hours': 1 } }));
  await fixture.settle();
  assert.equal(fixture.condition('Ready'), 'True Serving');
  assert.equal(fixture.condition('Stalled'), 'False Serving');
});

test('a volume grows through its claim; the StatefulSet is recreated and keeps its pod', async () => {
  const fixture = await started();
  const { uid } = fixture.pod.metadata;
  fixture.edit((spec) => ({ storage: { ...spec.storage, size: '20Gi' } }));
  await fixture.settle();
  const [claim] = fixture.kubernetes.all<PersistentVolumeClaim>(volumeClaims);
  assert.equal(claim?.status?.capacity?.['storage'], '20Gi');
  const [set] = fixture.kubernetes.all<StatefulSet>(statefulSets);
  assert.equal(set?.spec.volumeClaimTemplates[0]?.spec.resources?.requests?.['storage'], '20Gi');
  assert.equal(fixture.pod.metadata.uid, uid);
  assert.equal(fixture.pod.metadata.ownerReferences?.[0]?.uid, set?.metadata.uid);
  assert.equal(fixture.condition('StorageMatches'), 'True AsAsked');
  assert.equal(fixture.cluster.status?.brokers?.[0]?.volumeSize, '20Gi');
  assert.ok(fixture.events.reasons.includes('VolumeGrown'));
  await fixture.assertSteady();
});

test('a new StatefulSet is replaced only after it has adopted its pod', async () => {
  const fixture = await started();
  const setUid = (): string | undefined => fixture.kubernetes.all<StatefulSet>(statefulSets)[0]?.metadata.uid;
  const resize = async (size: string): Promise<void> => {
    fixture.edit((spec) => ({ storage: { ...spec.storage, size } }));
    // The controllers of Kubernetes are behind, and take no step.
    await fixture.driver.elapse(12_000);
  };
  await resize('20Gi');
  const second = setUid();
  assert.deepEqual([typeof second, fixture.pod.metadata.ownerReferences], ['string', undefined]);
  await resize('30Gi');
  assert.equal(setUid(), second);
  assert.equal(fixture.condition('Reconciling'), 'True Applying');
  await fixture.settle();
  assert.notEqual(setUid(), second);
  assert.equal(fixture.pod.metadata.ownerReferences?.[0]?.uid, setUid());
});

test('StorageMatches reports a volume that is larger than asked or cannot grow; other changes are still applied', async () => {
  const fixture = await started({ storage: { size: '20Gi', migrate: false, deletionPolicy: 'Retain' } });
  fixture.edit((spec) => ({ storage: { ...spec.storage, size: '10Gi' }, config: { 'num.partitions': 2 } }));
  await fixture.settle();
  assert.equal(fixture.condition('StorageMatches'), 'False LargerThanAsked');
  assert.equal(fixture.inForce('num.partitions'), '2');
  assert.equal(fixture.condition('Ready'), 'True Serving');
  await fixture.assertSteady();

  fixture.kubernetes.intercept = ({ verb, type }, when) => {
    if (when === 'before' && verb === 'patch' && type === volumeClaims)
      throw new KubeError(403, 'Forbidden', 'only dynamically provisioned pvc can be resized');
  };
  fixture.edit((spec) => ({ storage: { ...spec.storage, size: '30Gi' }, config: { 'num.partitions': 3 } }));
  await fixture.settle();
  assert.equal(fixture.condition('StorageMatches'), 'False CannotGrow');
  assert.match(fixture.message('StorageMatches'), /only dynamically provisioned/);
  assert.equal(fixture.inForce('num.partitions'), '3');
  assert.equal(fixture.condition('Ready'), 'True Serving');
});

test('replicas 0 stops the broker and keeps its volume; replicas 1 starts the same broker again', async () => {
  const fixture = await started();
  fixture.edit(() => ({ replicas: 0 }));
  await fixture.run(30);
  await fixture.settle();
  // Helm and Flux (kstatus) wait for Ready after they applied a resource.
  assert.equal(fixture.condition('Ready'), 'True Off');
  assert.equal(fixture.condition('Stalled'), 'False Off');
  assert.equal(fixture.condition('Reconciling'), 'False Off');
  assert.equal(fixture.kubernetes.all(pods).length, 0);
  assert.equal(fixture.kubernetes.all(volumeClaims).length, 1);
  await fixture.assertSteady();
  fixture.edit(() => ({ replicas: 1 }));
  await fixture.settle();
  assert.equal(fixture.condition('Ready'), 'True Serving');
  assert.equal(fixture.brokers.volumes.size, 1);
});

test('a paused cluster is not changed, but its status is updated', async () => {
  const fixture = await started();
  fixture.edit(() => ({ paused: true, config: { 'num.partitions': 5 } }));
  await fixture.settle();
  assert.equal(fixture.condition('Paused'), 'True AsAsked');
  assert.equal(fixture.inForce('num.partitions'), '1');
  fixture.kubernetes.remove(pods, { ...key, name: 'orders-1-0' });
  await fixture.driver.elapse(1000);
  assert.equal(fixture.cluster.status?.readyReplicas, 0);
  await fixture.settle();
  assert.equal(fixture.cluster.status?.readyReplicas, 1);
  await fixture.assertSteady();
  fixture.edit(() => ({ paused: false }));
  await fixture.settle();
  assert.equal(fixture.inForce('num.partitions'), '5');
  assert.equal(fixture.condition('Paused'), 'False NotAsked');
});

test('each external listener has its own Service, and a load balancer is advertised once its address is known', async () => {
  const internal = { name: 'internal', type: 'Internal', port: 9092 } as const;
  const outside = { name: 'outside', type: 'LoadBalancer', port: 9094 } as const;
  const nodes = { name: 'nodes', type: 'NodePort', port: 9095, nodePort: 30_095 } as const;
  const fixture = await started({ listeners: [internal, outside, nodes] });
  assert.equal(fixture.condition('Ready'), 'False WaitingForAddress');
  const inside = 'INTERNAL://orders-1-0.orders-brokers.a.svc:9092';
  const quorum = 'METADATA_QUORUM://orders-1-0.orders-brokers.a.svc:9643';
  assert.equal(fixture.inForce('advertised.listeners'), `${inside},NODES://10.0.0.1:30095,${quorum}`);
  fixture.kubernetes.edit<Service>(services, { ...key, name: 'orders-outside' }, (service) => ({
    ...service,
    status: { loadBalancer: { ingress: [{ ip: '192.0.2.7' }] } },
  }));
  await fixture.settle();
  assert.equal(
    fixture.inForce('advertised.listeners'),
    `${inside},OUTSIDE://192.0.2.7:9094,NODES://10.0.0.2:30095,${quorum}`,
  );
  assert.equal(fixture.condition('Ready'), 'True Serving');
  assert.deepEqual(
    fixture.cluster.status?.listeners?.map(({ bootstrapServers }) => bootstrapServers),
    ['orders-bootstrap.a.svc:9092', '192.0.2.7:9094', '10.0.0.2:30095'],
  );
  assert.equal(fixture.brokers.starts, 2);
  await fixture.assertSteady();
  fixture.edit(() => ({ listeners: [internal, { ...nodes, advertisedHost: 'kafka.example.com' }] }));
  await fixture.settle();
  assert.equal(fixture.brokers.starts, 3);
  assert.equal(
    fixture.inForce('advertised.listeners'),
    `${inside},NODES://kafka.example.com:30095,${quorum}`,
  );
  assert.equal(fixture.kubernetes.find(services, { ...key, name: 'orders-outside' }), undefined);
  await fixture.assertSteady();
});

test('deletion of a cluster deletes everything except the volume', async () => {
  const fixture = await started();
  fixture.kubernetes.remove(brokerClusters, key);
  await fixture.settle().catch(() => undefined);
  fixture.workloads.settle();
  for (const type of createdTypes) assert.deepEqual(fixture.kubernetes.all(type), [], type.kind);
  const [claim, ...others] = fixture.kubernetes.all(volumeClaims);
  assert.deepEqual(others, []);
  const argoCd = claim?.metadata.annotations?.['argocd.argoproj.io/sync-options'];
  assert.equal(argoCd, 'Prune=false,Delete=false', 'Argo CD does not delete the volume either');
});

test('three brokers are replaced one at a time, even while the caches lag behind the API server', async () => {
  const fixture = new ClusterFixture(new Prng(3));
  fixture.create({ replicas: 3 });
  await fixture.settle();
  fixture.kubernetes.lagging = true;
  fixture.kubernetes.sync();
  fixture.edit(() => ({ image: 'caudal:2' }));
  let fewest = 3;
  for (let round = 0; round < 200; round++) {
    if (round % 3 === 0) fixture.kubernetes.sync();
    await fixture.driver.elapse(2_000);
    fewest = Math.min(fewest, fixture.workloads.ready);
    fixture.workloads.step();
    fewest = Math.min(fewest, fixture.workloads.ready);
  }
  assert.equal(fewest, 2);
  assert.equal(fixture.workloads.ready, 3);
  assert.equal(fixture.brokers.starts, 6);
  assert.equal(fixture.condition('Ready'), 'True Serving');
});

test('a rolling restart stops at a pod that does not become ready', async () => {
  const fixture = new ClusterFixture();
  fixture.create({ replicas: 3 });
  await fixture.settle();
  fixture.workloads.startSteps = 1_000_000;
  fixture.edit(() => ({ config: { 'num.partitions': 2 } }));
  for (let round = 0; round < 20; round++) {
    await fixture.driver.elapse(6_000);
    fixture.workloads.step();
  }
  assert.equal(fixture.workloads.ready, 2);
  assert.equal(fixture.condition('Ready'), 'False Starting');
  assert.equal(fixture.condition('Stalled'), 'False Starting');
});

test('a broker with a failed disk is restarted; if it fails again soon, it is reported and restarted later', async () => {
  const fixture = await started();
  await fixture.driver.elapse(3_000_000);
  fixture.brokers.failedDisk = 'disk /var/lib/caudal: writing failed: nothing is written until a restart';
  const { uid } = fixture.pod.metadata;
  await fixture.driver.elapse(400_000);
  await fixture.settle();
  assert.notEqual(fixture.pod.metadata.uid, uid);
  assert.equal(fixture.condition('Ready'), 'True Serving');
  fixture.brokers.failedDisk = 'disk /var/lib/caudal: writing failed again';
  await fixture.driver.elapse(310_000);
  assert.equal(fixture.condition('Stalled'), 'True BrokerDegraded');
  assert.equal(fixture.condition('Ready'), 'False BrokerDegraded');
  assert.match(fixture.message('Stalled'), /Broker 1: disk.*failed again/);
  assert.equal(fixture.cluster.status?.brokers?.[0]?.diskProblem, true);
  assert.equal(fixture.brokers.starts, 2, 'no second restart at once');
  await fixture.driver.elapse(600_000);
  await fixture.settle();
  assert.equal(fixture.brokers.starts, 3);
});

/** Edits that a user may make at any moment. */
const edits: readonly ((prng: Prng) => (spec: Spec) => Partial<Spec>)[] = [
  (prng) => () => ({ config: { 'log.retention.ms': prng.between(1, 99) * 1000 } }),
  (prng) => () => ({ config: { 'num.partitions': prng.between(1, 9), 'log.segment.bytes': 5_000_000 } }),
  (prng) => () => ({ config: prng.chance(0.5) ? {} : { 'num.partitions': 'x' } }),
  (prng) => (spec) => ({ storage: { ...spec.storage, size: `${prng.between(10, 40)}Gi` } }),
  (prng) => () => ({ image: `caudal:${prng.between(1, 4)}` }),
  (prng) => () => ({ replicas: prng.below(2) }),
  (prng) => () => ({ paused: prng.chance(0.3) }),
  (prng) => () => ({
    listeners: [
      { name: 'internal', type: 'Internal' as const, port: 9092 },
      ...(prng.chance(0.5)
        ? [{ name: 'nodes', type: 'NodePort' as const, port: 9095, nodePort: 30_095 }]
        : []),
    ],
  }),
  (prng) => () => ({ template: { metadata: { annotations: { note: String(prng.below(3)) } } } }),
];

function cutAtRandom(fixture: ClusterFixture, prng: Prng): void {
  fixture.kubernetes.intercept = (_, when) => {
    if (prng.chance(0.15)) throw new KubeError(0, '', `cut ${when}`);
  };
  fixture.brokers.intercept = () => {
    if (prng.chance(0.15)) throw new BrokersUnavailableError('cut');
  };
}

async function trouble(fixture: ClusterFixture, prng: Prng): Promise<void> {
  cutAtRandom(fixture, prng);
  fixture.kubernetes.lagging = prng.chance(0.5);
  for (let round = 0; round < 40; round++) {
    if (prng.chance(0.15)) fixture.edit(prng.pick(edits)(prng));
    const broker = { ...key, name: 'orders-1-0' };
    if (prng.chance(0.05) && fixture.kubernetes.find(pods, broker) !== undefined)
      fixture.kubernetes.remove(pods, broker);
    await fixture.driver.elapse(prng.between(1, 3_000));
    if (prng.chance(0.7)) fixture.workloads.step();
    if (prng.chance(0.5)) fixture.kubernetes.sync();
  }
  fixture.kubernetes.intercept = undefined;
  fixture.brokers.intercept = undefined;
  fixture.kubernetes.sync();
  fixture.kubernetes.lagging = false;
}

const firstSeed = seedOfRun(1);
for (let seed = firstSeed; seed < firstSeed + seedCount(inCi(3, 10)); seed++) {
  test(`after random errors, edits and pod deletions, the cluster matches its spec (seed ${seed})`, async () => {
    const prng = new Prng(seed);
    const fixture = new ClusterFixture(prng);
    fixture.create();
    await trouble(fixture, prng);
    fixture.edit(() => ({
      config: { 'num.partitions': 3, 'log.retention.ms': 7_000 },
      replicas: 1,
      paused: false,
    }));
    await fixture.driver.elapse(60_000);
    await fixture.settle();
    const { starts } = fixture.brokers;
    assert.equal(fixture.condition('Ready'), 'True Serving', fixture.message('Ready'));
    assert.equal(fixture.inForce('num.partitions'), '3');
    assert.equal(fixture.inForce('log.retention.ms'), '7000');
    const [set, ...others] = fixture.kubernetes.all<StatefulSet>(statefulSets);
    assert.deepEqual(others, []);
    assert.equal(
      set?.spec.template.metadata.annotations[settingsAnnotation],
      fixture.pod.metadata.annotations?.[settingsAnnotation],
    );
    const spec = fixture.pod.spec as unknown as { containers: { image: string }[] };
    assert.equal(spec.containers[0]?.image, fixture.cluster.spec.image ?? 'caudal:1');
    assert.ok(fixture.kubernetes.all(configMaps).length <= 2);
    assert.equal(fixture.brokers.volumes.size, 1);
    await fixture.assertSteady();
    assert.equal(fixture.brokers.starts, starts);
  });
}
