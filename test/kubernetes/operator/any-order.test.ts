// On a real API server, namespace, operator, clusters, topics and groups may be created, scaled and deleted in any order.
// Nothing gets stuck, only owned objects that a policy retains are left, and no foreign object changes. The operator is the process
// that users run, with its rights; it is killed and restarted. Brokers are processes too.
// CAUDAL_SEED=7 replays a seed, CAUDAL_SEEDS=500 runs 500 seeds.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, test } from 'node:test';

import type { KubeObject, ObjectMeta } from '../../../operator/runtime/kubernetes.ts';
import {
  type BrokerCluster,
  brokerClusters,
  consumerGroups,
  definitions,
  pods,
  type Topic,
  topics,
} from '../../../operator/runtime/resources.ts';
import { caudalCommand } from '../../support/caudal.ts';
import { type ApiServer, apiServer } from '../../support/kubernetes/api-server.ts';
import { skipWithoutApiServer } from '../../support/kubernetes/packages.ts';
import { mustRun, removeFolder, temporaryFolder } from '../../support/process.ts';
import { operatorRules } from '../helm/rights.ts';
import { Administrator } from './administrator.ts';
import { type AnyOrderServer, AnyOrderWorld, namespaces } from './any-order-world.ts';
import { brokerAddress, BrokerProcesses, skipWithoutBrokerProcesses } from './broker-processes.ts';
import { NodeStandIn } from './node-stand-in.ts';

const skip = (await skipWithoutApiServer()) || (await skipWithoutBrokerProcesses());
const single = process.env['CAUDAL_SEED'];
const count = Number(process.env['CAUDAL_SEEDS'] ?? 5);
const seeds = single === undefined ? Array.from({ length: count }, (_, at) => at + 1) : [Number(single)];
/** Number of seeds that run at the same time. */
const atATime = 5;
/**
 * Every fifth seed deletes the CustomResourceDefinitions, which affects all seeds on the server. So these seeds run last, in
 * groups.
 */
const deletesKinds = (seed: number): boolean => seed % 5 === 0;
const perTogether = 5;
/** A namespace that is not deleted after this time is stuck. Kubernetes itself may wait for a minute between two attempts. */
const stuckMs = 240_000;

let server: ApiServer;
let node: NodeStandIn;
let folder: string;
let shared: AnyOrderServer;

before(async () => {
  if (skip !== false) return;
  folder = await temporaryFolder('any-order');
  server = await apiServer();
  const administrator = new Administrator(server);
  const brokers = await BrokerProcesses.create();
  const kubeconfig = join(folder, 'kubeconfig');
  shared = { administrator, brokers, kubeconfig };
  await administrator.installKinds();
  await administrator.account(kubeconfig, operatorRules());
  node = new NodeStandIn(administrator, brokers, brokerAddress);
  await node.start();
});

after(async () => {
  if (skip !== false) return;
  try {
    await node.stop();
    await shared.brokers.remove();
    shared.administrator.close();
  } finally {
    await server.stop();
    await removeFolder(folder);
  }
});

test(`${seeds.length} random orders of creation, scaling and deletion leave nothing stuck and no foreign object changed`, {
  skip,
  timeout: 3_600_000,
}, async () => {
  const alone = seeds.filter((seed) => !deletesKinds(seed));
  const failed: string[] = [];
  const worker = async (): Promise<void> => {
    for (let seed = alone.shift(); seed !== undefined; seed = alone.shift()) {
      const world = new AnyOrderWorld(shared, seed);
      await recordFailure(world, failed, async () => {
        await begin(world);
        await (world.chance(60) ? world.settle() : undefined);
        await end(world);
      });
    }
  };
  await Promise.all(Array.from({ length: atATime }, worker));
  const together = seeds.filter(deletesKinds);
  while (together.length > 0) await withoutKinds(together.splice(0, perTogether), failed);
  if (failed.length > 0) assert.fail(failed.join('\n\n'));
});

/** Runs `work`. A failure is recorded and does not stop the other seeds. */
async function recordFailure(
  world: AnyOrderWorld,
  failed: string[],
  work: () => Promise<void>,
): Promise<void> {
  try {
    await work();
  } catch (error) {
    const words = error instanceof Error ? (error.stack ?? error.message) : String(error);
    const foot = node.refusals.slice(-3).join('\n');
    failed.push(`CAUDAL_SEED=${world.prng.seed}: ${words}\n${world.story}\n${foot}`);
  } finally {
    await world.endOperator('SIGKILL');
  }
}

/** Creates a cluster that holds a foreign topic and group, then takes 15 random steps. */
async function begin(world: AnyOrderWorld): Promise<void> {
  await world.makeNamespaces();
  await world.createCluster('main');
  world.startOperator();
  await world.until(
    'the first cluster serves',
    async () => (await world.ready(brokerClusters, 'main')) === 'True Serving',
  );
  await world.records.make();
  if (world.chance(80)) await world.scale();
  if (world.chance(50)) await world.settle();
  const acts: readonly (() => void | Promise<void>)[] = [
    () => world.endOperator('SIGKILL'),
    () => world.endOperator('SIGTERM'),
    () => world.startOperator(),
    () => world.startOperator(),
    () => world.createCluster('main'),
    () => world.createCluster('main'),
    () => world.delete(brokerClusters, 'main'),
    () => world.createCluster('taken'),
    () => world.delete(brokerClusters, 'taken'),
    () => world.delete(pods, `main-${world.prng.between(1, 3)}-0`),
    () => world.scale(),
    () => world.scale(),
    ...['a', 'b', 'c'].flatMap((name) => [
      () => world.createTopic(name),
      () => world.createTopic(name),
      () => world.delete(topics, name),
    ]),
    ...['g', 'h'].flatMap((name) => [
      () => world.createGroup(name),
      () => world.delete(consumerGroups, name),
    ]),
  ];
  for (let step = 0; step < 15; step++) {
    await acts[world.prng.below(acts.length)]?.();
    await world.pause();
  }
}

async function end(world: AnyOrderWorld): Promise<void> {
  const way = world.prng.below(3);
  if (way === 0) await deleteOneByOne(world);
  if (way === 1) await deleteNamespace(world);
  if (way === 2) await releaseFinalizers(world);
  await assertNamespaceDeleted(world);
}

const guarded = [
  ...['a', 'b', 'c'].map((name) => [topics, name] as const),
  ...['g', 'h'].map((name) => [consumerGroups, name] as const),
];

function shuffled<T>(world: AnyOrderWorld, items: readonly T[]): T[] {
  const left = [...items];
  return Array.from(items, () => left.splice(world.prng.below(left.length), 1)[0] as T);
}

/** Deletes the resources one by one in random order. Then only foreign objects and those that a policy retains are left. */
async function deleteOneByOne(world: AnyOrderWorld): Promise<void> {
  await world.settle();
  await world.records.assertSameIfThere();
  const clusterLast = world.chance(50);
  const owned = await topicOwner(world);
  const retained = await retainedClaims(world);
  const clusters = [
    [brokerClusters, 'main'],
    [brokerClusters, 'taken'],
  ] as const;
  for (const [type, name] of shuffled(world, [...guarded, ...(clusterLast ? [] : clusters)])) {
    if (world.chance(15)) await world.endOperator('SIGKILL');
    await world.delete(type, name);
    await world.pause();
  }
  world.startOperator();
  if (clusterLast) {
    await world.until('topics and groups are deleted', async () =>
      (await Promise.all(guarded.map(([type, name]) => world.ready(type, name)))).every(
        (state) => state === 'gone',
      ),
    );
    const names = await world.topicNames();
    if (owned !== undefined)
      assert.equal(
        names.includes('orders'),
        owned === 'Retain',
        'the deletionPolicy decides whether the topic is deleted',
      );
    await world.records.assertSameIfThere();
    for (const [type, name] of clusters) await world.delete(type, name);
  }
  const wanted = retained.map(({ name }) => `PersistentVolumeClaim ${name}`);
  await world.until(
    'only objects that the deletionPolicy retains are left',
    async () => (await world.left()).join() === wanted.join(),
  );
  assert.deepEqual(
    (await world.claims()).map(({ metadata }) => metadata.uid),
    retained.map(({ uid }) => uid),
  );
  await world.objects.assertSame();
  await world.delete(namespaces, world.namespace);
}

/** The claims of brokers stay by the policy of the cluster. Those that a former policy has kept stay too. */
async function retainedClaims(world: AnyOrderWorld): Promise<readonly ObjectMeta[]> {
  const cluster = await world.find<BrokerCluster>(brokerClusters, 'main');
  const used = new Set(cluster?.status?.brokers?.map(({ volumeClaim }) => volumeClaim));
  return (await world.claims())
    .map(({ metadata }) => metadata)
    .filter(({ name, ownerReferences }) =>
      used.has(name) ? cluster?.spec.storage.deletionPolicy === 'Retain' : ownerReferences === undefined,
    );
}

/**
 * The deletionPolicy of the one resource that owns the topic. Undefined if both `a` and `b` exist: then the result depends on their
 * order.
 */
async function topicOwner(world: AnyOrderWorld): Promise<Topic['spec']['deletionPolicy'] | undefined> {
  const wanting = (await Promise.all(['a', 'b'].map((name) => world.find<Topic>(topics, name)))).filter(
    (topic) => topic !== undefined,
  );
  const [only] = wanting;
  return wanting.length === 1 && (await world.ready(topics, only?.metadata.name ?? '')).startsWith('True')
    ? only?.spec.deletionPolicy
    : undefined;
}

/** Deletes the namespace with everything in it. The operator may be stopped for a while. */
async function deleteNamespace(world: AnyOrderWorld): Promise<void> {
  await world.objects.assertSame();
  if (world.chance(50)) await world.endOperator(world.chance(50) ? 'SIGKILL' : 'SIGTERM');
  const some = shuffled(world, [...guarded, [brokerClusters, 'main'] as const]).slice(0, world.prng.below(4));
  for (const [type, name] of some) await world.delete(type, name);
  await world.delete(namespaces, world.namespace);
  await world.pause();
  await world.pause();
  world.startOperator();
}

/** Removes the finalizers by `caudal operator release`. After that, the namespace can be deleted without an operator. */
async function releaseFinalizers(world: AnyOrderWorld): Promise<void> {
  await world.endOperator('SIGKILL');
  world.note('release');
  const account = ['--kubeconfig', server.kubeconfig, '--namespace', world.namespace];
  const release = ['release', '--instance', 'none', '--deployment', 'default/none'];
  await mustRun(caudalCommand, ['operator', ...account, ...release]);
  await world.objects.assertSame();
  await world.delete(namespaces, world.namespace);
}

async function assertNamespaceDeleted(world: AnyOrderWorld): Promise<void> {
  await world.until('the namespace is deleted', () => world.namespaceIsGone(), stuckMs);
  await world.records.assertOnDisk();
  await world.elsewhere.assertSame();
}

/**
 * Runs several seeds at the same time. The first one deletes the CustomResourceDefinitions, with or without running operators,
 * before or after the namespaces are deleted.
 */
async function withoutKinds(group: readonly number[], failed: string[]): Promise<void> {
  const worlds = group.map((seed) => new AnyOrderWorld(shared, seed));
  await Promise.all(
    worlds.map((world) =>
      recordFailure(world, failed, async () => {
        await begin(world);
      }),
    ),
  );
  const { administrator } = shared;
  const kinds = (await administrator.list<KubeObject>(definitions)).filter(({ metadata }) =>
    metadata.name.endsWith('.caudal.dev'),
  );
  const remaining = worlds.filter(
    (world) => !failed.some((text) => text.startsWith(`CAUDAL_SEED=${world.prng.seed}:`)),
  );
  const [first] = remaining;
  if (first === undefined) return;
  await Promise.all(
    remaining.map((world) =>
      recordFailure(world, failed, async () => {
        if (world.chance(60)) world.startOperator();
        await world.pause();
        if (world === first)
          for (const kind of shuffled(world, kinds)) {
            world.note(`delete ${kind.metadata.name}`);
            await administrator.delete(definitions, kind);
            await world.pause();
          }
        await world.pause();
        await world.objects.assertSame();
        await world.delete(namespaces, world.namespace);
        world.startOperator();
        await assertNamespaceDeleted(world);
      }),
    ),
  );
  await recordFailure(first, failed, () =>
    first.until('the CustomResourceDefinitions are deleted', async () => {
      const left = await administrator.list<KubeObject>(definitions);
      return !left.some(({ metadata }) => metadata.name.endsWith('.caudal.dev'));
    }),
  );
  await administrator.installKinds();
}
