// Clusters of several brokers: who joins, who leaves, and who restarts when. The brokers are in memory.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type {
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  StatefulSet,
} from '../../../operator/broker-cluster/objects/objects.ts';
import {
  brokerClusters,
  nodes,
  persistentVolumes,
  pods,
  statefulSets,
  volumeClaims,
} from '../../../operator/runtime/resources.ts';
import { isPreflight } from './memory-workloads.ts';
import { ClusterWorld, key, started } from './cluster-world.ts';

const podsOf = (world: ClusterWorld): ReadonlyMap<string, Pod> =>
  new Map(
    world.kubernetes
      .all<Pod>(pods)
      .filter((pod) => !isPreflight(pod))
      .map((pod) => [pod.metadata.name, pod]),
  );
const namesOf = (world: ClusterWorld): string => [...podsOf(world).keys()].toSorted().join(' ');
const uidsOf = (world: ClusterWorld): readonly (string | undefined)[] =>
  [...podsOf(world).values()].map(({ metadata }) => metadata.uid);

const scale = async (world: ClusterWorld, replicas: number): Promise<void> => {
  world.edit(() => ({ replicas }));
  await world.settle();
  // The cluster forgets a broker after its pod has ended.
  await world.driver.elapse(12_000);
};

const three = 'orders-1-0 orders-2-0 orders-3-0';

test('three brokers have an id, a volume and a zone of their own, and know each other', async () => {
  const world = await started({ replicas: 3 });
  assert.equal(world.condition('Ready'), 'True Serving');
  assert.equal(namesOf(world), three);
  const variablesOf = (pod: Pod): ReadonlyMap<string, string | undefined> =>
    new Map(pod.spec?.containers[0]?.env?.map(({ name, value }) => [name, value]));
  const peers = [1, 2, 3].map((id) => `orders-${id}-0.orders-brokers.a.svc:9643`).join(',');
  for (const [index, pod] of [...podsOf(world).values()].entries()) {
    const variables = variablesOf(pod);
    assert.equal(variables.get('CAUDAL_NEW_NODE_ID'), String(index + 1));
    assert.equal(variables.get('CAUDAL_BROKER_RACK'), `zone-${index}`);
    assert.equal(pod.metadata.annotations?.['caudal.dev/peers'], peers);
  }
  assert.equal(world.inForce('default.replication.factor'), '3');
  assert.equal(world.inForce('min.insync.replicas'), '2');
  assert.partialDeepStrictEqual(world.cluster.status, { voters: 3, notInSync: 0 });
  await world.assertSteady();
});

test('new brokers join without a restart of the others, and a smaller number drains them first', async () => {
  const world = await started({ replicas: 3 });
  const uids = uidsOf(world);
  await scale(world, 5);
  assert.equal(namesOf(world), `${three} orders-4-0 orders-5-0`);
  assert.deepEqual(uidsOf(world).slice(0, 3), uids);
  await scale(world, 3);
  assert.equal(namesOf(world), three);
  assert.deepEqual(uidsOf(world), uids);
  assert.deepEqual([...world.brokers.registered], [1, 2, 3], 'the cluster has forgotten the others');
  assert.deepEqual(
    world.brokers.alterations.filter((text) => text.startsWith('broker.drain')),
    ['broker.drain=true', 'broker.drain=true'],
  );
  assert.equal(world.condition('Ready'), 'True Serving');
  assert.equal(world.kubernetes.all(volumeClaims).length, 5, 'volumes are kept');
  await world.assertSteady();
  await scale(world, 4);
  assert.equal(namesOf(world), `${three} orders-4-0`, 'the volume is used again');
  assert.equal(world.condition('Ready'), 'True Serving');
  await world.assertSteady();
});

test('the brokers in `remove` leave first, and no new broker gets their ids', async () => {
  const world = await started({ replicas: 4 });
  const [, ...others] = uidsOf(world);
  world.edit(() => ({ remove: [1] }));
  await scale(world, 4);
  assert.equal(namesOf(world), `${three} orders-4-0`, 'nobody leaves while the number is the same');
  await scale(world, 3);
  assert.equal(namesOf(world), 'orders-2-0 orders-3-0 orders-4-0');
  assert.deepEqual([...world.brokers.registered], [2, 3, 4]);
  await scale(world, 4);
  assert.equal(namesOf(world), 'orders-2-0 orders-3-0 orders-4-0 orders-5-0');
  assert.deepEqual(uidsOf(world).slice(0, 3), others);
  assert.equal(world.condition('Ready'), 'True Serving');
  await world.assertSteady();
});

test('an update waits for its window, and the cluster stays ready', async () => {
  const world = await started({ replicas: 3 });
  const uids = uidsOf(world);
  const hour = new Date(world.driver.clock.wall()).getUTCHours();
  const windowAt = (start: number): string => `Daily ${String(start % 24).padStart(2, '0')}:00/1h`;
  world.edit(() => ({ updateWindows: [windowAt(hour + 5)], image: 'caudal:2' }));
  await world.settle();
  assert.deepEqual(uidsOf(world), uids);
  assert.equal(world.condition('Ready'), 'True Serving');
  assert.match(world.message('Ready'), /An update waits for the window Daily/);
  world.edit(() => ({ updateWindows: [windowAt(hour)] }));
  await world.settle();
  assert.ok(uidsOf(world).every((uid) => !uids.includes(uid)));
  assert.equal(world.condition('Ready'), 'True Serving');
});

test('with updateApproval: Manual, each update waits for an approval of its own', async () => {
  const world = await started({ replicas: 3, updateApproval: 'Manual' });
  const approve = (id: string): void => {
    world.kubernetes.edit(brokerClusters, key, (object) => ({
      ...object,
      metadata: { ...object.metadata, annotations: { 'caudal.dev/approve': id } },
    }));
  };
  let id = '';
  for (const image of ['caudal:2', 'caudal:3']) {
    const uids = uidsOf(world);
    approve(id);
    world.edit(() => ({ image }));
    await world.settle();
    assert.deepEqual(uidsOf(world), uids, 'the approval of another update does not count');
    assert.equal(world.condition('Ready'), 'True Serving');
    id =
      /your approval: set the annotation caudal.dev\/approve to (\w+)/.exec(world.message('Ready'))?.[1] ??
      '';
    approve(id);
    await world.settle();
    assert.ok(uidsOf(world).every((uid) => !uids.includes(uid)));
    assert.doesNotMatch(world.message('Ready'), /approval/);
  }
  await world.assertSteady();
});

/** Updates the image, and returns the zones of the brokers that were away at the same time. */
async function restartsFor(world: ClusterWorld, image: string): Promise<readonly string[]> {
  const zoneOf = ({ metadata }: Pod): string | undefined => metadata.annotations?.['caudal.dev/zone'];
  const zones = new Map([...podsOf(world)].map(([name, pod]) => [name, zoneOf(pod)]));
  const old = uidsOf(world);
  const restarts: string[] = [];
  world.edit(() => ({ image }));
  for (let round = 0; round < 60 && uidsOf(world).some((uid) => old.includes(uid)); round++) {
    await world.driver.elapse(6_000);
    const isAway = (name: string): boolean =>
      podsOf(world).get(name)?.metadata.deletionTimestamp !== undefined || !podsOf(world).has(name);
    const away = [...zones.keys()].filter(isAway).map((name) => zones.get(name));
    if (away.length > 0) restarts.push(away.join(' '));
    world.workloads.settle();
  }
  await world.settle();
  assert.equal(world.condition('Ready'), 'True Serving');
  return restarts.toSorted();
}

test('with `updateByZone`, the brokers of a zone restart together if that is safe', async () => {
  const world = await started({ replicas: 6, updateByZone: true });
  assert.deepEqual(await restartsFor(world, 'caudal:2'), ['zone-0 zone-0', 'zone-1 zone-1', 'zone-2 zone-2']);
  world.brokers.lossesOfSeveral = 'under-min-isr (orders-0)';
  assert.equal((await restartsFor(world, 'caudal:3')).length, 6);
});

test('with `updateMaxUnavailable`, so many brokers restart together if that is safe', async () => {
  const world = await started({ replicas: 6, updateMaxUnavailable: 2 });
  assert.equal((await restartsFor(world, 'caudal:2')).length, 3);
  world.brokers.lossesOfSeveral = 'under-min-isr (orders-0)';
  assert.equal((await restartsFor(world, 'caudal:3')).length, 6);
});

test('the condition names topics with a single replica', async () => {
  const world = await started({ replicas: 3 });
  world.brokers.unreplicatedTopics = ['old', 'older'];
  await world.driver.elapse(20_000);
  assert.equal(world.condition('Ready'), 'True Serving');
  assert.match(world.message('Ready'), /single replica .*: old, older\.$/);
});

test('the cluster learns once that a broker fails to restart, and the reason ends with its return', async () => {
  const world = await started({ replicas: 3 });
  world.brokers.passing = { words: 'read-only file system', starts: 1 };
  for (let start = 0; start < 2; start++) {
    world.kubernetes.remove(pods, { ...key, name: 'orders-2-0' });
    await world.settle();
    await world.driver.elapse(60_000);
  }
  assert.equal(world.condition('Ready'), 'True Serving');
  assert.deepEqual(world.brokers.alterations, ['broker.absence=restarting', 'broker.absence=gone']);
});

test('the number of voters changes without a restart', async () => {
  const world = await started({ replicas: 5 });
  const uids = uidsOf(world);
  for (const voters of [3, 5]) {
    world.edit(() => ({ voters }));
    await world.settle();
    assert.equal(world.inForce('quorum.voters.max'), String(voters));
  }
  assert.deepEqual(uidsOf(world), uids);
  await world.assertSteady();
});

test('a broker that was to leave stays if the number is raised again', async () => {
  const world = await started({ replicas: 4 });
  const uids = uidsOf(world);
  world.brokers.movesReplicas = false;
  const drained = world.brokers.volumes.get('a/data-orders-4-0')!;
  drained.replicas = 7;
  world.edit(() => ({ replicas: 3 }));
  for (let round = 0; round < 10; round++) await world.driver.elapse(6_000);
  assert.equal(world.condition('Reconciling'), 'True Shrinking');
  assert.equal(drained.altered.get('broker.drain'), 'true');
  await scale(world, 4);
  assert.equal(drained.altered.get('broker.drain'), undefined);
  assert.deepEqual(uidsOf(world), uids);
  assert.equal(world.condition('Ready'), 'True Serving');
  await world.assertSteady();
});

test('a cluster does not shrink below the number of replicas of a topic', async () => {
  const world = await started({ replicas: 3 });
  const uids = uidsOf(world);
  world.brokers.replicationFactorMax = 3;
  await scale(world, 2);
  assert.equal(world.condition('Stalled'), 'True CannotShrink');
  assert.match(world.message('Stalled'), /3 brokers are needed for the topics with 3 replicas: orders/);
  assert.deepEqual(uidsOf(world), uids);
  assert.equal(world.brokers.alterations.length, 0);
  await world.assertSteady();
});

test('a drain begins only if the other disks have room, and status.work shows its progress', async () => {
  const world = await started({ replicas: 4 });
  const { brokers, driver } = world;
  const drained = brokers.volumes.get('a/data-orders-4-0')!;
  Object.assign(brokers, { movesReplicas: false, freeBytes: 2e9 });
  drained.replicas = 8;
  await scale(world, 3);
  assert.equal(world.condition('Stalled'), 'True CannotShrink');
  assert.match(world.message('Stalled'), /the disks that stay lack 2 GB/);
  assert.deepEqual(brokers.alterations, []);

  brokers.freeBytes = 3e9;
  const work = () => world.cluster.status?.work;
  for (let seconds = 0; seconds < 600 && work() === undefined; seconds++) await driver.elapse(1_000);
  assert.partialDeepStrictEqual(work(), { kind: 'Drain', brokers: [4], megabytesLeft: 8_000, waitsFor: '' });
  await driver.elapse(100_000);
  drained.replicas = 6;
  brokers.freeBytes = 1e9;
  await driver.elapse(20_000);
  assert.partialDeepStrictEqual(work(), { replicasLeft: 6, megabytes: 8_000, megabytesLeft: 6_000 });
  assert.ok(work()!.secondsLeft! >= 300 && work()!.secondsLeft! <= 366, JSON.stringify(work()));

  brokers.movesReplicas = true;
  await driver.elapse(20_000);
  await scale(world, 3);
  assert.deepEqual([namesOf(world), work()], [three, undefined]);
  world.edit(() => ({ replicas: 5 }));
  await driver.elapse(6_000);
  assert.partialDeepStrictEqual(work(), { kind: 'Grow', brokers: [4, 5] });
});

test('a new template reaches one broker after the other, the leader of the quorum last', async () => {
  const world = await started({ replicas: 3 });
  const order: string[] = [];
  let before = podsOf(world);
  world.edit(() => ({ image: 'caudal:2' }));
  for (let round = 0; round < 200 && order.length < 3; round++) {
    await world.driver.elapse(6_000);
    world.workloads.step();
    const now = podsOf(world);
    const away = [...before].filter(([name, { metadata }]) => now.get(name)?.metadata.uid !== metadata.uid);
    assert.ok(away.length <= 1, 'two brokers are replaced at once');
    order.push(...away.map(([name]) => name));
    before = now.size === 3 ? now : before;
    if (now.size === 3 && away.length === 1) continue;
    for (const [name] of away) order.splice(order.indexOf(name), now.size === 3 ? 0 : 1);
  }
  await world.settle();
  assert.deepEqual(order, ['orders-2-0', 'orders-3-0', 'orders-1-0']);
  assert.equal(world.condition('Ready'), 'True Serving');
  await world.assertSteady();
});

test('a restart waits while the brokers say that something would be unavailable', async () => {
  const world = await started({ replicas: 3 });
  const uids = uidsOf(world);
  world.brokers.losses = 'under-min-isr (orders-0)';
  await (async () => {
    world.edit(() => ({ image: 'caudal:2' }));
    for (let round = 0; round < 20; round++) {
      await world.driver.elapse(6_000);
      world.workloads.step();
    }
  })();
  assert.deepEqual(uidsOf(world), uids);
  assert.match(world.message('Ready'), /it waits for under-min-isr \(orders-0\)/);
  assert.partialDeepStrictEqual(world.cluster.status?.work, { kind: 'Roll', brokers: [2, 3, 1] });
  assert.match(world.cluster.status!.work!.waitsFor, /under-min-isr/);
  world.brokers.losses = '';
  await world.settle();
  assert.equal(world.condition('Ready'), 'True Serving');
  assert.equal(world.brokers.starts, 6);
});

test('a wrong image leaves all brokers with their template', async () => {
  const world = await started({ replicas: 3 });
  const uids = uidsOf(world);
  world.workloads.missingImages.add('caudal:none');
  world.edit(() => ({ image: 'caudal:none' }));
  await world.settle();
  assert.equal(world.condition('Stalled'), 'True ImagePullFailed');
  assert.deepEqual(uidsOf(world), uids);
  for (const set of world.kubernetes.all<StatefulSet>(statefulSets))
    assert.doesNotMatch(JSON.stringify(set.spec.template), /caudal:none/);
  world.edit(() => ({ image: 'caudal:1' }));
  await world.settle();
  assert.equal(world.condition('Ready'), 'True Serving');
  assert.deepEqual(uidsOf(world), uids);
});

test('the broker of a cluster from the first release keeps its names and its volume when the cluster grows', async () => {
  const world = new ClusterWorld();
  const name = 'data-orders-0';
  world.kubernetes.create<PersistentVolumeClaim>(volumeClaims, {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { namespace: key.namespace, name },
    spec: { resources: { requests: { storage: '10Gi' } } },
  });
  world.brokers.volumes.set(`a/${name}`, { id: 1, clusterId: 'old', altered: new Map() });
  world.brokers.nextClusterId = 'old';
  world.create({});
  await world.settle();
  assert.equal(namesOf(world), 'orders-0');
  assert.equal(world.cluster.status?.clusterId, 'old');
  await scale(world, 3);
  assert.equal(namesOf(world), 'orders-0 orders-2-0 orders-3-0');
  assert.equal(world.condition('Ready'), 'True Serving');
  assert.equal(world.brokers.starts, 4, 'the first broker has restarted once, for its zone');
  await world.assertSteady();
});

test('a broker whose volume was on a node that no longer exists gets an empty one, when the others are whole', async () => {
  const world = await started({ replicas: 3, replaceLostAfterSeconds: 600 });
  const broker = { namespace: key.namespace, name: 'orders-2-0' };
  const claim = { namespace: key.namespace, name: 'data-orders-2-0' };
  const node = podsOf(world).get(broker.name)?.spec?.nodeName ?? '';
  const uid = (): string | undefined =>
    world.kubernetes.find<PersistentVolumeClaim>(volumeClaims, claim)?.metadata.uid;
  const before = uid();
  const expression = { key: 'kubernetes.io/hostname', operator: 'In', values: [node] };
  world.kubernetes.create<PersistentVolume>(persistentVolumes, {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'disk-of-node' },
    spec: { nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [expression] }] } } },
  });
  world.kubernetes.edit<PersistentVolumeClaim>(volumeClaims, claim, (object) => ({
    ...object,
    spec: { ...object.spec, volumeName: 'disk-of-node' },
  }));
  world.workloads.unschedulable = ({ metadata }) =>
    metadata.name === broker.name && uid() === before ? 'volume node affinity conflict' : undefined;
  world.kubernetes.edit(nodes, { namespace: '', name: node }, (object) => ({
    ...object,
    spec: { unschedulable: true },
  }));
  world.kubernetes.remove(pods, broker);
  world.workloads.step();
  world.workloads.step();
  await world.driver.elapse(20_000);
  assert.match(world.message('Ready'), new RegExp(`volume disk-of-node, .* cordoned node ${node}`));
  assert.equal(world.brokers.alterations.length, 0);

  world.kubernetes.remove(nodes, { namespace: '', name: node });
  await world.driver.elapse(300_000);
  assert.deepEqual(world.brokers.alterations, ['broker.absence=volume-lost']);
  assert.equal(world.condition('Reconciling'), 'True BrokerLost');
  assert.equal(world.cluster.status?.brokers?.filter(({ state }) => state === 'Lost').length, 1);
  assert.equal(uid(), before);
  await world.driver.elapse(400_000);
  await world.settle();
  assert.notEqual(uid(), before);
  assert.equal(world.condition('Ready'), 'True Serving');
  assert.ok(world.events.recorded.some(({ reason }) => reason === 'VolumeReplaced'));
});

test('an Event tells that a broker with replicas has a new claim', async () => {
  const world = await started({ replicas: 3 });
  world.brokers.volumes.get('a/data-orders-2-0')!.replicas = 5;
  world.brokers.stop(podsOf(world).get('orders-2-0')!.status!.podIP!);
  const told = (): boolean =>
    world.events.recorded.some(({ message }) => /Broker 2 gets an empty volume/.test(message));
  await world.driver.elapse(20_000);
  assert.equal(told(), false);
  world.kubernetes.edit<PersistentVolumeClaim>(
    volumeClaims,
    { ...key, name: 'data-orders-2-0' },
    (claim) => ({ ...claim, spec: { ...claim.spec, volumeName: '' }, status: { phase: 'Pending' } }),
  );
  await world.driver.elapse(20_000);
  assert.equal(told(), true);
});

test('a cluster that is created again with fewer brokers starts all that have data, and then drains those that are too many', async () => {
  const world = await started({ replicas: 3 });
  world.kubernetes.remove(brokerClusters, key);
  await world.settle();
  world.create({ replicas: 1 });
  await world.driver.settle();
  world.workloads.settle();
  assert.equal(namesOf(world), three);
  await scale(world, 1);
  assert.equal(namesOf(world), 'orders-1-0');
  assert.deepEqual([...world.brokers.registered], [1]);
});

test('a cluster that is created again takes none of the objects that Kubernetes has yet to delete', async () => {
  const world = await started({ replicas: 3 });
  const { kubernetes } = world;
  const former = kubernetes.all<StatefulSet>(statefulSets);
  // Kubernetes does this for `deletionPolicy: Delete`.
  for (const { apiVersion, kind, metadata } of former) {
    const ownerReferences = [{ apiVersion, kind, name: metadata.name, uid: metadata.uid! }];
    kubernetes.edit(volumeClaims, { ...key, name: `data-${metadata.name}-0` }, (claim) => ({
      ...claim,
      metadata: { ...claim.metadata, ownerReferences },
    }));
  }
  kubernetes.collectsGarbage = false;
  kubernetes.remove(brokerClusters, key);
  world.create({ replicas: 3 });
  await world.driver.settle();
  assert.deepEqual(kubernetes.all(statefulSets), former);
  for (const { metadata } of former) kubernetes.remove(statefulSets, { ...key, name: metadata.name });
  await world.driver.settle();
  assert.deepEqual(kubernetes.all(statefulSets), []);
  assert.match(world.message('Ready'), /deleted the former PersistentVolumeClaim data-orders-1-0/);
  kubernetes.collectGarbage();
  await world.settle();
  assert.equal(world.condition('Ready'), 'True Serving');
});

test('feature levels change only after an update has reached all brokers, and a rejected one is reported', async () => {
  const world = await started({ replicas: 3 });
  world.brokers.losses = 'under-min-isr (orders-0)';
  world.edit(() => ({ image: 'caudal:2', featureLevels: { 'transaction.version': 2 } }));
  await world.settle();
  assert.equal(world.brokers.featureLevels.get('transaction.version'), 1);
  world.brokers.losses = '';
  await world.settle();
  assert.equal(world.brokers.featureLevels.get('transaction.version'), 2);
  world.edit(() => ({ featureLevels: { other: 1 } }));
  await world.settle();
  assert.match(world.message('Stalled'), /level 1 of other: .*no such feature\. Correct spec\.featureLevels/);
});
