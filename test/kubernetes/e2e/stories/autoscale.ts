/**
 * A load rises and falls, and the cluster goes from three to six brokers and back by itself. A CPU limit makes the brokers so small
 * that two cores can overload them. The story must run alone: a broker that waits for the CPU looks busy.
 *
 * The peak comes in two waves, and overloads six brokers too. With the first wave alone, their gain would depend on the machine, and
 * the operator might rightly undo the scale-up.
 */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { skipWithout } from '../../../support/toolchain.ts';
import type { Kube } from '../kube.ts';
import { Load } from '../load.ts';
import { brokers } from '../loaded-cluster.ts';
import { skipOnOtherClusters } from '../platform.ts';
import { bootstrapOf, brokerCluster, topic } from '../resources.ts';
import { assertScaledUpAndBack, balanceAt, untilAtRestWith } from '../scaling/checks.ts';
import { type StoryPlatform, zones } from '../story-platform.ts';

const skip =
  (await skipOnOtherClusters('the load is sized for nodes on this machine')) ||
  (await skipWithout('java', 'go', 'python'));
const cores = 0.2;
const partitions = { journal: 2, wave: 12 } as const;

const smallBrokers = brokerCluster(
  { 'caudal.balance.delay.ms': 3_000, 'offsets.topic.num.partitions': 3 },
  {
    replicas: 3,
    autoscale: { maxReplicas: 6, scaleUpAfterSeconds: 30, scaleDownAfterSeconds: 15 },
    resources: { requests: { cpu: `${cores}`, memory: '512Mi' }, limits: { cpu: `${cores}` } },
  },
);

export function describeAutoscale(shared: StoryPlatform): void {
  describe('a cluster that follows its load', { skip, concurrency: false }, () => {
    let kube: Kube;
    let bootstrap: string;
    let steady: Load;
    const waves: Load[] = [];

    async function startWave(name: string): Promise<void> {
      waves.push(
        await Load.start({ bootstrap, topic: name, partitions: partitions.wave, recordsPerSecond: 500 }),
      );
    }

    before(async () => {
      kube = shared.kube('caudal-e2e-autoscale');
      await kube.createNamespace();
      await kube.apply(
        smallBrokers,
        topic('journal', partitions.journal),
        topic('clicks', partitions.wave),
        topic('views', partitions.wave),
      );
      await kube.wait('condition=Ready', brokers, 'topic/journal', 'topic/clicks', 'topic/views');
      bootstrap = await bootstrapOf(kube, 'outside');
      steady = await Load.start({
        bootstrap,
        topic: 'journal',
        partitions: partitions.journal,
        recordsPerSecond: 1,
      });
    });
    after(async () => {
      await Promise.all([steady?.stop(), ...waves.map((wave) => wave.stop())]);
      await kube?.kubectl(['delete', brokers, '--wait=false', '--ignore-not-found']);
    });

    test('the load rises: each zone gets a second broker, and the new brokers get traffic', async (context) => {
      await startWave('clicks');
      await kube.wait('jsonpath={.status.autoscale.desiredReplicas}=6', brokers);
      await startWave('views');
      const { status } = await untilAtRestWith(kube, bootstrap, 6);
      assert.deepEqual(status?.brokers?.map(({ zone }) => zone).toSorted(), [...zones, ...zones].toSorted());
      await Promise.all(waves.map((wave) => wave.writesEverywhere()));
      const reports = (await balanceAt(bootstrap)).brokers;
      // A slow broker may lead no partition, and counts as a smaller one.
      assert.deepEqual(
        reports.filter(({ bytesInPerSecond, speed }) => bytesInPerSecond === 0 && speed === 1),
        [],
      );
      assert.deepEqual(new Set(reports.map(({ capacity }) => capacity)), new Set([cores]));
      const total = reports.reduce((sum, { load }) => sum + load, 0);
      const shares = reports.map(({ brokerId, load, speed }) => ({
        brokerId,
        percent: Math.round((100 * load) / total),
        speed,
      }));
      context.diagnostic(`shares of the load: ${JSON.stringify(shares)}`);
      // An even share is 17 %. The rates of partitions that have just moved are rough.
      assert.deepEqual(
        shares.filter(({ percent, speed }) => !(percent >= 5 * speed)),
        [],
      );
      const scale = [
        'get',
        brokers,
        '--subresource=scale',
        '-o',
        'jsonpath={.spec.replicas} {.status.replicas}',
      ];
      assert.equal(await kube.kubectl(scale), '3 6');
    });

    test('the load falls: three brokers leave, and no acknowledged record of the peak is lost', async (context) => {
      await Promise.all(waves.map((wave) => wave.finish()));
      const { metadata } = await untilAtRestWith(kube, bootstrap, 3);
      assert.equal(metadata.generation, 1, 'nobody has changed the spec');
      for (const wave of waves) context.diagnostic(`${await wave.verify()} records of a wave`);
    });

    test('the operator has decided twice, no broker has restarted, and no send has failed', async (context) => {
      await steady.goesOn();
      await steady.verify();
      context.diagnostic(await assertScaledUpAndBack(kube));
    });
  });
}
