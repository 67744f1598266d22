// On a real API server, namespace, operator, clusters, topics and groups may be created, scaled and deleted in any order.
// Nothing gets stuck, only owned objects that a policy retains are left, and no foreign object changes. The operator is the process
// that users run, with its rights; it is killed and restarted. Brokers are processes too.
// CAUDAL_SEED=7 replays a seed, and TEST_SCALE multiplies the number of seeds.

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
import { type AnyOrderServer, AnyOrderFixture, namespaces } from './any-order-fixture.ts';
import { brokerAddress, BrokerProcesses, skipWithoutBrokerProcesses } from './broker-processes.ts';
import { NodeStandIn } from './node-stand-in.ts';
import { seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';

const skip = (await skipWithoutApiServer()) || (await skipWithoutBrokerProcesses());
const seeds = Array.from({ length: seedCount(5) }, (_, at) => seedOfRun(1) + at);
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
  timeout: 3_600_000 * Math.ceil(seeds.length / 50),
}, async () => {
  const alone = seeds.filter((seed) => !deletesKinds(seed));
  const failed: string[] = [];
  const worker = async (): Promise<void> => {
    for (let seed = alone.shift(); seed !== undefined; seed = alone.shift()) {
      const fixture = new AnyOrderFixture(shared, seed);
      await recordFailure(fixture, failed, async () => {
        await begin(fixture);
        await (fixture.chance(60) ? fixture.settle() : undefined);
        await end(fixture);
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
  fixture: AnyOrderFixture,
  failed: string[],
  work: () => Promise<void>,
): Promise<void> {
  try {
    await work();
  } catch (error) {
    const words = error instanceof Error ? (error.stack ?? error.message) : String(error);
    const foot = node.refusals.slice(-3).join('\n');
    failed.push(`CAUDAL_SEED=${fixture.prng.seed}: ${words}\n${fixture.story}\n${foot}`);
  } finally {
    await fixture.endOperator('SIGKILL');
  }
}

/** Creates a cluster that holds a foreign topic and group, then takes 15 random steps. */
async function begin(fixture: AnyOrderFixture): Promise<void> {
  await fixture.makeNamespaces();
  await fixture.createCluster('main');
  fixture.startOperator();
  await fixture.until(
    'the first cluster serves',
    async () => (await fixture.ready(brokerClusters, 'main')) === 'True Serving',
  );
  await fixture.records.make();
  if (fixture.chance(80)) await fixture.scale();
  if (fixture.chance(50)) await fixture.settle();
  const acts: readonly (() => void | Promise<void>)[] = [
    () => fixture.endOperator('SIGKILL'),
    () => fixture.endOperator('SIGTERM'),
    () => fixture.startOperator(),
    () => fixture.startOperator(),
    () => fixture.createCluster('main'),
    () => fixture.createCluster('main'),
    () => fixture.delete(brokerClusters, 'main'),
    () => fixture.createCluster('taken'),
    () => fixture.delete(brokerClusters, 'taken'),
    () => fixture.delete(pods, `main-${fixture.prng.between(1, 3)}-0`),
    () => fixture.scale(),
    () => fixture.scale(),
    ...['a', 'b', 'c'].flatMap((name) => [
      () => fixture.createTopic(name),
      () => fixture.createTopic(name),
      () => fixture.delete(topics, name),
    ]),
    ...['g', 'h'].flatMap((name) => [
      () => fixture.createGroup(name),
      () => fixture.delete(consumerGroups, name),
    ]),
  ];
  for (let step = 0; step < 15; step++) {
    await acts[fixture.prng.below(acts.length)]?.();
    await fixture.pause();
  }
}

async function end(fixture: AnyOrderFixture): Promise<void> {
  const way = fixture.prng.below(3);
  if (way === 0) await deleteOneByOne(fixture);
  if (way === 1) await deleteNamespace(fixture);
  if (way === 2) await releaseFinalizers(fixture);
  await assertNamespaceDeleted(fixture);
}

const guarded = [
  ...['a', 'b', 'c'].map((name) => [topics, name] as const),
  ...['g', 'h'].map((name) => [consumerGroups, name] as const),
];

function shuffled<T>(fixture: AnyOrderFixture, items: readonly T[]): T[] {
  const left = [...items];
  return Array.from(items, () => left.splice(fixture.prng.below(left.length), 1)[0] as T);
}

/** Deletes the resources one by one in random order. Then only foreign objects and those that a policy retains are left. */
async function deleteOneByOne(fixture: AnyOrderFixture): Promise<void> {
  await fixture.settle();
  await fixture.records.assertSameIfThere();
  const clusterLast = fixture.chance(50);
  const owned = await topicOwner(fixture);
  const retained = await retainedClaims(fixture);
  const clusters = [
    [brokerClusters, 'main'],
    [brokerClusters, 'taken'],
  ] as const;
  for (const [type, name] of shuffled(fixture, [...guarded, ...(clusterLast ? [] : clusters)])) {
    if (fixture.chance(15)) await fixture.endOperator('SIGKILL');
    await fixture.delete(type, name);
    await fixture.pause();
  }
  fixture.startOperator();
  if (clusterLast) {
    await fixture.until('topics and groups are deleted', async () =>
      (await Promise.all(guarded.map(([type, name]) => fixture.ready(type, name)))).every(
        (state) => state === 'gone',
      ),
    );
    const names = await fixture.topicNames();
    if (owned !== undefined)
      assert.equal(
        names.includes('orders'),
        owned === 'Retain',
        'the deletionPolicy decides whether the topic is deleted',
      );
    await fixture.records.assertSameIfThere();
    for (const [type, name] of clusters) await fixture.delete(type, name);
  }
  const wanted = retained.map(({ name }) => `PersistentVolumeClaim ${name}`);
  await fixture.until(
    'only objects that the deletionPolicy retains are left',
    async () => (await fixture.left()).join() === wanted.join(),
  );
  assert.deepEqual(
    (await fixture.claims()).map(({ metadata }) => metadata.uid),
    retained.map(({ uid }) => uid),
  );
  await fixture.objects.assertSame();
  await fixture.delete(namespaces, fixture.namespace);
}

/** The claims of brokers stay by the policy of the cluster. Those that a former policy has kept stay too. */
async function retainedClaims(fixture: AnyOrderFixture): Promise<readonly ObjectMeta[]> {
  const cluster = await fixture.find<BrokerCluster>(brokerClusters, 'main');
  const used = new Set(cluster?.status?.brokers?.map(({ volumeClaim }) => volumeClaim));
  return (await fixture.claims())
    .map(({ metadata }) => metadata)
    .filter(({ name, ownerReferences }) =>
      used.has(name) ? cluster?.spec.storage.deletionPolicy === 'Retain' : ownerReferences === undefined,
    );
}

/**
 * The deletionPolicy of the one resource that owns the topic. Undefined if both `a` and `b` exist: then the result depends on their
 * order.
 */
async function topicOwner(fixture: AnyOrderFixture): Promise<Topic['spec']['deletionPolicy'] | undefined> {
  const wanting = (await Promise.all(['a', 'b'].map((name) => fixture.find<Topic>(topics, name)))).filter(
    (topic) => topic !== undefined,
  );
  const [only] = wanting;
  return wanting.length === 1 && (await fixture.ready(topics, only?.metadata.name ?? '')).startsWith('True')
    ? only?.spec.deletionPolicy
    : undefined;
}

/** Deletes the namespace with everything in it. The operator may be stopped for a while. */
async function deleteNamespace(fixture: AnyOrderFixture): Promise<void> {
  await fixture.objects.assertSame();
  if (fixture.chance(50)) await fixture.endOperator(fixture.chance(50) ? 'SIGKILL' : 'SIGTERM');
  const some = shuffled(fixture, [...guarded, [brokerClusters, 'main'] as const]).slice(
    0,
    fixture.prng.below(4),
  );
  for (const [type, name] of some) await fixture.delete(type, name);
  await fixture.delete(namespaces, fixture.namespace);
  await fixture.pause();
  await fixture.pause();
  fixture.startOperator();
}

/** Removes the finalizers by `caudal operator release`. After that, the namespace can be deleted without an operator. */
async function releaseFinalizers(fixture: AnyOrderFixture): Promise<void> {
  await fixture.endOperator('SIGKILL');
  fixture.note('release');
  const account = ['--kubeconfig', server.kubeconfig, '--namespace', fixture.namespace];
  const release = ['release', '--instance', 'none', '--deployment', 'default/none'];
  await mustRun(caudalCommand, ['operator', ...account, ...release]);
  await fixture.objects.assertSame();
  await fixture.delete(namespaces, fixture.namespace);
}

async function assertNamespaceDeleted(fixture: AnyOrderFixture): Promise<void> {
  await fixture.until('the namespace is deleted', () => fixture.namespaceIsGone(), stuckMs);
  await fixture.records.assertOnDisk();
  await fixture.elsewhere.assertSame();
}

/**
 * Runs several seeds at the same time. The first one deletes the CustomResourceDefinitions, with or without running operators,
 * before or after the namespaces are deleted.
 */
async function withoutKinds(group: readonly number[], failed: string[]): Promise<void> {
  const fixtures = group.map((seed) => new AnyOrderFixture(shared, seed));
  await Promise.all(
    fixtures.map((fixture) =>
      recordFailure(fixture, failed, async () => {
        await begin(fixture);
      }),
    ),
  );
  const { administrator } = shared;
  const kinds = (await administrator.list<KubeObject>(definitions)).filter(({ metadata }) =>
    metadata.name.endsWith('.caudal.dev'),
  );
  const remaining = fixtures.filter(
    (fixture) => !failed.some((text) => text.startsWith(`CAUDAL_SEED=${fixture.prng.seed}:`)),
  );
  const [first] = remaining;
  if (first === undefined) return;
  await Promise.all(
    remaining.map((fixture) =>
      recordFailure(fixture, failed, async () => {
        if (fixture.chance(60)) fixture.startOperator();
        await fixture.pause();
        if (fixture === first)
          for (const kind of shuffled(fixture, kinds)) {
            fixture.note(`delete ${kind.metadata.name}`);
            await administrator.delete(definitions, kind);
            await fixture.pause();
          }
        await fixture.pause();
        await fixture.objects.assertSame();
        await fixture.delete(namespaces, fixture.namespace);
        fixture.startOperator();
        await assertNamespaceDeleted(fixture);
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
