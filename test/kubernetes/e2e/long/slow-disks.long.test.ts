/**
 * The disks limit the brokers, which have no CPU limit. The cluster goes from three to six brokers, keeps them while its disks need them,
 * and goes back. The peak is sized by what three brokers carry, so it does not depend on the overhead of the file system.
 */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { copyBytesPerSecond, highBusyShare } from '../../../../common/admin-api/balance.ts';
import type { DescribeBalanceResponseBroker } from '../../../../common/protocol/generated/describe-balance.ts';
import type { BrokerCluster } from '../../../../operator/runtime/resources.ts';
import { skipWithout } from '../../../support/toolchain.ts';
import { BulkWriter } from '../scaling/bulk-writer.ts';
import type { Kube } from '../kube.ts';
import { Load } from '../load.ts';
import { brokers } from '../loaded-cluster.ts';
import { skipOnOtherClusters } from '../platform.ts';
import { bootstrapOf, brokerCluster, clusterName, topic } from '../resources.ts';
import { assertScaledUpAndBack, balanceAt, untilAtRestWith } from '../scaling/checks.ts';
import { addSlowDisks, slowClass, slowDiskSize } from '../scaling/slow-disks.ts';
import { StoryPlatform, zones } from '../story-platform.ts';

const skip =
  (await skipOnOtherClusters('the story mounts file systems on the nodes')) ||
  (await skipWithout('java', 'go', 'python'));
const diskBytesPerSecond = 4_000_000;
/** Three brokers cannot carry that, and six have room. */
const peakFactor = 1.3;
const partitions = { journal: 6, bulk: 12 } as const;
const autoscale = { maxReplicas: 6, scaleUpAfterSeconds: 30, scaleDownAfterSeconds: 15 };
const holdSeconds = 75;

const slowBrokers = brokerCluster(
  {
    'caudal.balance.delay.ms': 3_000,
    'offsets.topic.num.partitions': 3,
    'log.retention.check.interval.ms': 1_000,
    'log.wal.file.bytes': 2 ** 22,
  },
  { replicas: 3, storage: { size: '1Gi', maxSize: slowDiskSize, className: slowClass } },
);
/** A scale-down waits a hundred times as long as its copies take. So the topic keeps little. */
const shortRetention = {
  'segment.bytes': '1048576',
  'retention.bytes': '1048576',
  'file.delete.delay.ms': '1000',
};

const megabytes = (bytes: number): string => (bytes / 1e6).toFixed(1);

describe('a cluster whose disks limit its load', { skip }, () => {
  const shared = new StoryPlatform();
  const ended = new AbortController();
  let kube: Kube;
  let bootstrap: string;
  let ledger: Load;
  let bulk: BulkWriter;
  let rateOfThree: number;
  let firstPods: string;

  const fieldOfAll = (kind: string, field: string): Promise<string> =>
    kube.kubectl(['get', kind, '-o', `jsonpath={.items[*]${field}}`]);

  before(async () => {
    await shared.start();
    kube = shared.kube('caudal-e2e-slow-disks');
    await kube.install();
    await kube.createNamespace();
    const nodes = shared.environment.cluster!.nodes.slice(0, zones.length);
    await addSlowDisks(kube, nodes, diskBytesPerSecond, ended.signal);
    await kube.apply(
      slowBrokers,
      topic('journal', partitions.journal),
      topic('bulk', partitions.bulk, shortRetention),
    );
    await kube.wait('condition=Ready', brokers, 'topic/journal', 'topic/bulk');
    firstPods = await fieldOfAll('pods', '.metadata.uid');
    bootstrap = await bootstrapOf(kube, 'outside');
    ledger = await Load.start({ bootstrap, topic: 'journal', partitions: partitions.journal });
  });
  after(async () => {
    ended.abort();
    await Promise.allSettled([ledger?.stop(), bulk?.stop()]);
    await shared.stop();
  });

  test('three brokers take no more than one disk can write', async (context) => {
    bulk = new BulkWriter(bootstrap);
    await bulk.start('bulk', partitions.bulk);
    await bulk.rateOver(3);
    rateOfThree = await bulk.rateOver(12);
    context.diagnostic(`three brokers take ${megabytes(rateOfThree)} MB/s`);
    assert.ok(rateOfThree < 1.1 * diskBytesPerSecond);
    bulk.bytesPerSecondMax = peakFactor * rateOfThree;
  });

  test('with autoscale, three brokers join, and their claims are as large as the largest', async () => {
    const expanded = { resources: { requests: { storage: slowDiskSize } } };
    await kube.patch(`pvc/data-${clusterName}-1-0`, expanded);
    await kube.patch(brokers, { autoscale });
    const { status } = await untilAtRestWith(kube, bootstrap, 6);
    assert.deepEqual(status?.brokers?.map(({ zone }) => zone).toSorted(), [...zones, ...zones].toSorted());
    assert.equal(await fieldOfAll('pvc', '.spec.resources.requests.storage'), '2Gi 1Gi 1Gi 2Gi 2Gi 2Gi');
    await ledger.writesEverywhere();
  });

  test('the six brokers carry more and stay, although three CPUs would do', async (context) => {
    const rate = await bulk.rateOver(holdSeconds);
    const reports = (await balanceAt(bootstrap)).brokers;
    const sumOf = (figure: (one: DescribeBalanceResponseBroker) => number): number =>
      reports.reduce((sum, one) => sum + figure(one), 0);
    const means = (['waitShare', 'busyShare', 'diskBusyShare'] as const).map(
      (name) => `${name} ${(sumOf((one) => one[name]) / reports.length).toFixed(2)}`,
    );
    context.diagnostic(`six brokers take ${megabytes(rate)} MB/s, with ${means.join(', ')}`);
    assert.equal((await kube.get<BrokerCluster>(brokers)).status?.autoscale?.desiredReplicas, 6);
    assert.ok(rate > 1.15 * rateOfThree);
    // Otherwise the brokers could have stayed for another reason than their disks.
    assert.ok(sumOf(({ busyShare }) => busyShare) / 3 < highBusyShare);
    const shrinkWaitSeconds = (100 * sumOf(({ copyBytes }) => copyBytes)) / 6 / copyBytesPerSecond;
    assert.ok(shrinkWaitSeconds < holdSeconds - 20, `a scale-down would wait ${shrinkWaitSeconds} s`);
  });

  test('the load falls to a fifth of what three brokers carry, and three brokers leave', async () => {
    bulk.bytesPerSecondMax = rateOfThree / 5;
    await untilAtRestWith(kube, bootstrap, 3);
    await bulk.stop();
  });

  test('the operator has decided twice, no broker has restarted, and no acknowledged record is lost', async (context) => {
    await ledger.goesOn();
    context.diagnostic(`${await ledger.verify()} records in the ledger`);
    context.diagnostic(await assertScaledUpAndBack(kube));
    assert.equal(await fieldOfAll('pods', '.metadata.uid'), firstPods);
  });
});
