/** Row 93: a cluster that has lost all disks comes back from its bucket. Apache Kafka has no such restore. */
import assert from 'node:assert/strict';
import { takeRestorePoint } from '../../client/admin/restore-points.ts';
import { foreignClient } from '../../test/support/foreign-client.ts';
import { CaudalCluster } from '../../test/support/caudal-cluster.ts';
import { ownClient } from '../../test/support/own-client.ts';
import { BucketProxy } from '../../test/support/programs/s3/bucket-proxy.ts';
import { S3Server } from '../../test/support/programs/s3/s3-server.ts';
import { seaweedFs } from '../../test/support/programs/s3/seaweedfs.ts';
import type { Experiment } from '../experiment.ts';

const topics = { tiered: 'true', plain: 'false' };
const value = 'x'.repeat(10_000);

/** Writes one record with acks=all into each partition. */
async function writeToAll(cluster: CaudalCluster, partitions: number): Promise<void> {
  const producer = foreignClient(cluster.bootstrap).producer();
  const messages = Array.from({ length: partitions }, (_, partition) => ({ partition, value }));
  await producer.connect();
  const topicMessages = Object.keys(topics).map((topic) => ({ topic, messages }));
  await producer.sendBatch({ topicMessages }).finally(() => producer.disconnect());
}

/** A producer may have repeated a record, so a partition can have more than one. */
async function recordCounts(cluster: CaudalCluster): Promise<number[]> {
  const admin = foreignClient(cluster.bootstrap).admin();
  const all = Promise.all(Object.keys(topics).map((topic) => admin.fetchTopicOffsets(topic)));
  return (await all.finally(() => admin.disconnect())).flatMap((ofTopic) =>
    ofTopic
      .toSorted((left, right) => left.partition - right.partition)
      .map(({ low, high }) => Number(high) - Number(low)),
  );
}

async function saveCluster(cluster: CaudalCluster, numPartitions: number): Promise<void> {
  const admin = foreignClient(cluster.bootstrap).admin();
  const client = ownClient(cluster.bootstrap);
  const created = Object.entries(topics).map(([topic, isTiered]) => ({
    topic,
    numPartitions,
    replicationFactor: 3,
    configEntries: [
      { name: 'remote.storage.enable', value: isTiered },
      { name: 'min.insync.replicas', value: '2' },
    ],
  }));
  await admin.createTopics({ topics: created, timeout: 60_000 }).finally(() => admin.disconnect());
  await writeToAll(cluster, numPartitions);
  assert.equal((await takeRestorePoint(client).finally(() => client.close())).failedPartitions, 0);
}

export const restore: Experiment = {
  name: 'restore from a bucket',
  how: 'three brokers with 1,000 partitions of three replicas, half of them tiered, each with 10 KB of records. SeaweedFS answers after 50 ms. The time is from the start of three empty brokers with `caudal.remote.restore` until all replicas are in sync, and each partition has its old offsets and has acknowledged a new record',
  regime: 'durable',
  usesSharedBrokers: false,
  pairsMax: 3,
  warmUp: false,
  measures: [
    {
      key: 'restoreSeconds',
      row: 93,
      unit: 's',
      metric: 'restore of 1,000 partitions after the loss of all disks',
      oursOnly: true,
      target: { ratio: 'at most', value: Infinity, absoluteAtMost: 60 },
    },
  ],
  run: async (side, { share }) => {
    if (!side.ours) return { figures: {} };
    process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
    const partitions = Math.ceil(500 * share);
    const server = await S3Server.start(seaweedFs);
    const proxy = await BucketProxy.start(server.endpoint);
    let cluster: CaudalCluster | undefined;
    try {
      const { settings } = await server.newBucket({ endpoint: proxy.endpoint });
      proxy.delayMs = 50;
      // The row measures the work of a restore, and not its wait for four missing heartbeats.
      cluster = await CaudalCluster.start(3, { ...settings, 'caudal.remote.heartbeat.ms': '100' });
      await saveCluster(cluster, partitions);
      const saved = await recordCounts(cluster);
      assert.equal(saved.filter((count) => count > 0).length, 2 * partitions);
      await cluster.remove();
      const started = performance.now();
      cluster = await CaudalCluster.start(3, { ...settings, 'caudal.remote.restore': 'latest' });
      await cluster.untilReplicated();
      assert.equal((await recordCounts(cluster)).join(), saved.join());
      await writeToAll(cluster, partitions);
      const restoreSeconds = (performance.now() - started) / 1000;
      return { figures: { restoreSeconds } };
    } finally {
      await cluster?.remove();
      proxy.close();
      await server.remove();
    }
  },
};
