// Random sequences of edits beside lost, returning and tainted nodes, old claims and sidecars. An edit often
// comes before the last one has ended. edited-cluster.ts has the checks. CAUDAL_SEED replays one sequence.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Prng } from '../../../../common/base/prng.ts';
import { isReady } from '../../../../operator/broker-cluster/facts.ts';
import { inCi, seedCount } from '../../../support/length.ts';
import { seedOfRun } from '../../../support/seed.ts';
import { EditedCluster, idOf, type SizeEdit } from './edited-cluster.ts';

const actionsPerSeed = 8;
const closings = [
  { unschedulable: true },
  { taints: [{ key: 'karpenter.sh/disrupted', effect: 'NoSchedule' }] },
  { taints: [{ key: 'ToBeDeletedByClusterAutoscaler', effect: 'NoSchedule' }] },
];

/** Returns files that give the cluster three to five brokers, in one or two groups. */
function newLayout({ sizes }: EditedCluster, prng: Prng): SizeEdit[] {
  const total = prng.between(3, 5);
  const first = prng.chance(0.6) ? total : prng.between(1, total);
  const files = prng.shuffle(['main', 'blue', 'green']).flatMap((name, index): SizeEdit[] => {
    const replicas = [first, total - first][index] ?? 0;
    if (replicas > 0 || name === 'main') return [[name, replicas]];
    return sizes.has(name) ? [[name, prng.pick([0, 'deleted'] as const)]] : [];
  });
  return prng.shuffle(files);
}

async function act(cluster: EditedCluster, prng: Prng, log: string[]): Promise<void> {
  const pod = prng.pick(cluster.fixture.brokerPods.filter(isReady));
  const node = pod.spec!.nodeName!;
  const [group, size] = prng.pick([...cluster.sizes].filter(([, replicas]) => replicas > 0));
  const scaled = Math.max(0, size + prng.between(3, 6) - cluster.total);
  const layout = newLayout(cluster, prng);
  // Every third seed is mostly about lost nodes. Moves and drains would take the place of such losses.
  const moves = prng.seed % 3 === 0 ? 0 : 1;
  const actions: readonly (readonly [weight: number, text: string, run: () => void | Promise<void>])[] = [
    [4, `scale ${group} to ${scaled}`, () => cluster.apply([group, scaled])],
    [3 * moves, `apply ${layout.join(' ')}`, () => cluster.apply(...layout)],
    [moves, 'migrate', () => cluster.migrate()],
    [1, 'update', () => cluster.update()],
    [
      1,
      'turn off and on',
      () => {
        // A broker could not start again on a closed node.
        cluster.openNode();
        return cluster.turnOffAndOn(prng.shuffle([...cluster.sizes]));
      },
    ],
    [1, 'delete old claims', () => cluster.deleteOldClaims()],
    [1, 'inject sidecars', () => cluster.nodes.injectSidecars()],
    [3 - 2 * moves, `single copy on ${idOf(pod)}`, () => cluster.brokers.addSingleCopy(idOf(pod))],
    [3, `lose ${node}`, () => cluster.loseNode(node)],
    [1, 'return the node', () => cluster.returnNode()],
    [2 * moves, `drain ${node}`, () => cluster.drainNode(node, prng.pick(closings))],
    [1, 'open the node', () => cluster.openNode()],
  ];
  const [, text, run] = prng.pick(
    actions.flatMap((action) => Array.from({ length: action[0] }, () => action)),
  );
  log.push(text);
  await run();
  await (prng.chance(0.5) ? cluster.settle() : cluster.run(prng.below(6)));
}

const firstSeed = seedOfRun(1);

for (let seed = firstSeed; seed < firstSeed + seedCount(inCi(5, 12)); seed++)
  test(`random edits cost no records, no writes and no zone, and each wait ends: seed ${seed}`, async () => {
    const prng = new Prng(seed);
    const cluster = await EditedCluster.start();
    const log: string[] = [];
    try {
      while (log.length < actionsPerSeed) await act(cluster, prng, log);
      await cluster.finish();
    } catch (error) {
      assert.fail(`CAUDAL_SEED=${seed}: ${log.join('; ')}: ${(error as Error).stack}`);
    }
  });
