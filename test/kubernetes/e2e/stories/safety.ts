/** One apply moves three brokers to a pool under load. The pool then grows and shrinks, and keeps its three zones. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import type { BrokerStatus } from '../../../../operator/api/v1alpha1/broker-cluster.ts';
import { isTerminating } from '../../../../operator/broker-cluster/facts.ts';
import type { Pod } from '../../../../operator/broker-cluster/objects/objects.ts';
import { conditionOf } from '../../../../operator/runtime/conditions.ts';
import { type BrokerCluster, brokerClusters } from '../../../../operator/runtime/resources.ts';
import { skipWithout } from '../../../support/toolchain.ts';
import type { Kube } from '../kube.ts';
import { Load } from '../load.ts';
import { skipOnOtherClusters } from '../platform.ts';
import { bootstrapOf, brokerCluster, clusterName, topic, untilWhole } from '../resources.ts';
import { type StoryPlatform, zones } from '../story-platform.ts';

const skip =
  (await skipOnOtherClusters('another cluster has other zones')) ||
  (await skipWithout('java', 'go', 'python'));
const partitions = 3;

const cluster = (replicas: number): object =>
  brokerCluster(
    { 'offsets.topic.num.partitions': 3 },
    { replicas, storage: { size: '1Gi', deletionPolicy: 'Delete' } },
  );

const pool = (replicas: number): object => ({
  apiVersion: 'caudal.dev/v1alpha1',
  kind: 'BrokerPool',
  metadata: { name: 'new' },
  spec: { clusterRef: { name: clusterName }, replicas },
});

const zonesOf = (brokers: readonly BrokerStatus[]): readonly string[] =>
  brokers.map(({ zone = '' }) => zone).toSorted();

export function describeSafety(shared: StoryPlatform): void {
  describe('edits that must cost no writes and no zone', { skip, concurrency: false }, () => {
    let kube: Kube;
    let load: Load;
    const untilPoolHas = (count: number): Promise<readonly BrokerStatus[]> =>
      untilWhole(kube, (broker) => broker.pool === 'new', count);

    before(async () => {
      kube = shared.kube('caudal-company-safety');
      await kube.createNamespace();
      await kube.apply(cluster(3), topic('journal', partitions));
      await kube.wait('condition=Ready', `brokercluster/${clusterName}`, 'topic/journal');
      load = await Load.start({
        bootstrap: await bootstrapOf(kube, 'outside'),
        topic: 'journal',
        partitions,
      });
    });
    after(async () => {
      await load?.stop();
      await kube.kubectl(['delete', `brokercluster/${clusterName}`, '--ignore-not-found', '--wait=false']);
    });

    test('no broker stops if the operator sees replicas: 0 before the new pool', async () => {
      await kube.apply(cluster(0));
      await kube.until<BrokerCluster>(
        brokerClusters,
        clusterName,
        ({ status }) => conditionOf(status?.conditions, 'Ready')?.reason === 'TurningOff',
      );
      const { items } = await kube.get<{ items: readonly Pod[] }>('pods');
      await kube.apply(pool(3));
      assert.equal(items.filter((pod) => !isTerminating(pod)).length, 3);
      assert.deepEqual(zonesOf(await untilPoolHas(3)), zones);
      await load.writesEverywhere();
    });

    test('a pool that grows by a broker with a low id and shrinks again keeps its zones', async () => {
      await kube.kubectl(['delete', `pvc/data-${clusterName}-1-0`, '--ignore-not-found']);
      await kube.apply(pool(4));
      assert.equal((await untilPoolHas(4))[0]?.id, 1);
      await kube.apply(pool(3));
      assert.deepEqual(zonesOf(await untilPoolHas(3)), zones);
      await load.writesEverywhere();
    });

    test('no acknowledged record is lost, and no send has failed', async (context) => {
      context.diagnostic(`${await load.verify()} records acknowledged`);
    });
  });
}
