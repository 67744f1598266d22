/** The number of partitions changes under keyed traffic with slow consumers, while brokers fail. */
import assert from 'node:assert/strict';
import { type BarrierState, barrierStateOf } from '../../../common/base/order-barrier.ts';
import { Prng } from '../../../common/base/prng.ts';
import { createPartitions } from '../../../client/admin/admin.ts';
import { foldPartitions } from '../../../client/admin/folds.ts';
import type { Actors } from '../scenario/scenario.ts';
import { orders, type ScriptedCluster } from '../scenario/scripted-cluster.ts';
import { KeyedTraffic } from './keyed-traffic.ts';

export const strict = { 'caudal.ordering': 'strict', 'caudal.ordering.timeout.ms': '40000' } as const;

export function barrierOf({ brokers, image }: ScriptedCluster): BarrierState | undefined {
  const config = brokers.values().next().value!.configs.topicConfig(image, orders);
  return barrierStateOf(config.caudalOrderingBarrier, config.caudalOrderingOutcome);
}

export async function grow({ admin }: Actors, count: number): Promise<void> {
  const [result] = await createPartitions(admin.client, new Map([[orders, count]]));
  if (result!.error !== undefined) throw result!.error;
}

const fold = ({ admin }: Actors, count: number): Promise<void> =>
  admin.client.retry(() => foldPartitions(admin.client, { name: orders, count }));

/** Between 2 and 4 partitions. */
const changes = {
  growth: { count: 4, run: grow },
  fold: { count: 2, run: fold },
  undo: { count: 4, run: fold },
} as const;

export type Change = 'growth' | 'fold' | 'undo';

async function failTwice(cluster: ScriptedCluster, prng: Prng): Promise<void> {
  for (let faults = 0; faults < 2; faults++) {
    await cluster.world.sleep(prng.below(2_000));
    const id = 1 + prng.below(3);
    if (prng.below(2) === 0) cluster.kill(id);
    else cluster.cutPower(id);
    await cluster.world.sleep(prng.below(2_000));
    await cluster.start([id]);
    await cluster.untilWhole();
  }
}

/** Returns the records that were processed too early. */
export async function inversionsOf(
  actors: Actors,
  seed: number,
  ordering: string,
  steps: readonly Change[],
): Promise<string[]> {
  const { cluster } = actors;
  const prng = new Prng(seed);
  await cluster.create(orders, steps[0] === 'growth' ? 2 : 4, {
    ...strict,
    'caudal.ordering': ordering,
    'min.insync.replicas': '2',
  });
  const traffic = new KeyedTraffic(actors, seed, 4);
  for (const step of steps) {
    const { count, run } = changes[step];
    // The partitions that lose keys have a backlog.
    traffic.isSlow = (partition) => partition < 2 === (count === 4);
    await cluster.world.sleep(6_000);
    await run(actors, count);
    await failTwice(cluster, prng);
    traffic.isSlow = () => false;
    if (ordering !== 'strict') continue;
    await cluster.until(() => barrierOf(cluster)?.state !== 'holding');
    assert.deepEqual({ ...barrierOf(cluster), to: count, state: 'kept', reason: '' }, barrierOf(cluster));
  }
  await traffic.finish();
  return traffic.inversions;
}
