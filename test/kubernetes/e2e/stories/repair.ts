/** Two of three brokers lose their volumes. The commands of docs/kubernetes/repair.md bring all records back. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, describe, test } from 'node:test';
import { brokerContainerOf } from '../../../../operator/broker-cluster/facts.ts';
import type { Pod } from '../../../../operator/broker-cluster/objects/objects.ts';
import { pods } from '../../../../operator/runtime/resources.ts';
import { skipWithout } from '../../../support/toolchain.ts';
import { Load } from '../load.ts';
import { brokers } from '../loaded-cluster.ts';
import { skipOnOtherClusters } from '../platform.ts';
import { bootstrapOf, brokerCluster, topic, untilWhole } from '../resources.ts';
import type { StoryPlatform } from '../story-platform.ts';

const skip = (await skipOnOtherClusters()) || (await skipWithout('java', 'go', 'python'));
const page = new URL('../../../../docs/kubernetes/repair.md', import.meta.url);
const lostPods = ['main-1-0', 'main-3-0'];
const partitions = 3;

export function describeRepair(shared: StoryPlatform): void {
  describe('a quorum that has lost its majority', { skip, concurrency: false }, () => {
    let load: Load | undefined;
    after(() => load?.stop());

    test('the steps of the manual recover it, with each acknowledged record', async () => {
      const kube = shared.kube('caudal-e2e-repair');
      await kube.createNamespace();
      await kube.apply(
        brokerCluster({ 'offsets.topic.num.partitions': 3 }, { replicas: 3 }),
        topic('journal', partitions),
      );
      await kube.wait('condition=Ready', brokers, 'topic/journal');
      await kube.wait('jsonpath={.status.replicas}=3', 'topic/journal');
      load = await Load.start({
        bootstrap: await bootstrapOf(kube, 'outside'),
        topic: 'journal',
        partitions,
      });
      await load.writesEverywhere();
      await load.verify();
      await load.stop();
      await untilWhole(kube, ({ voter }) => voter === true);

      const before = await Promise.all(lostPods.map((name) => kube.get<Pod>(`pod/${name}`)));
      await kube.kubectl(['delete', 'pvc', ...lostPods.map((name) => `data-${name}`), '--wait=false']);
      await kube.kubectl(['delete', 'pod', ...lostPods, '--grace-period=1', '--wait=false']);
      for (const { metadata } of before)
        await kube.until<Pod>(
          pods,
          metadata.name,
          (pod) => pod.metadata.uid !== metadata.uid && brokerContainerOf(pod)?.state?.running !== undefined,
        );
      await kube.wait('condition=Ready=false', 'pod/main-2-0');

      let output = '';
      for (const [, line] of (await readFile(page, 'utf8')).matchAll(/^kubectl (.*)$/gm))
        output += await kube.kubectl(line!.replaceAll("'", '').split(' '));
      assert.match(output, /Nothing was changed[^]*Broker 2 is now the only voter/);

      await untilWhole(kube, ({ voter }) => voter === true);
      assert.ok((await load.judgeRestored(await bootstrapOf(kube, 'outside'), load.acknowledgedUntil())) > 0);
      await kube.kubectl(['delete', 'topic/journal', brokers, '--wait=false']);
    });
  });
}
