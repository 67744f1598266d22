/** Three brokers that can be given a bucket of a real S3 server, and what a test can see of both. */
import assert from 'node:assert/strict';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { GetObjectCommand, ListObjectsV2Command, PutObjectCommand } from '@aws-sdk/client-s3';
import { parseObjectKey, type RemoteObject } from '../../../broker/features/bucket/rules/object-key.ts';
import { describeTopics } from '../../../client/admin/topics.ts';
import type { BucketStatus } from '../../../common/admin-api/bucket-status.ts';
import { type CaudalPeer, caudalCommand } from '../../support/caudal.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { logBytesIn } from '../../support/log-bytes.ts';
import { ownClient } from '../../support/own-client.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { BucketProxy } from '../../support/programs/s3/bucket-proxy.ts';
import type { S3Server, TestBucket } from '../../support/programs/s3/s3-server.ts';
import { untilPasses } from '../../support/until.ts';

const settings = {
  'default.replication.factor': '3',
  'min.insync.replicas': '2',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '0',
  'auto.replica.rebalance.enable': 'false',
  // Leaders stay in place on a busy machine.
  'broker.session.timeout.ms': '30000',
  // A short local retention causes one upload in this time.
  'log.retention.check.interval.ms': '500',
};

/** Repeats assertions until they hold. */
export const eventually = (check: () => Promise<void> | void): Promise<void> =>
  untilPasses(check, { pauseMs: 200 });

export const statusOf = async ({ admin }: CaudalPeer): Promise<BucketStatus> =>
  (await fetch(`http://${admin}/v1/bucket`)).json() as Promise<BucketStatus>;

export class TieredCluster {
  readonly cluster: CaudalCluster;
  readonly brokers: readonly CaudalPeer[];
  readonly proxy: BucketProxy;
  readonly bucket: TestBucket;
  readonly #server: S3Server;
  readonly #keys: string;

  private constructor(cluster: CaudalCluster, server: S3Server, parts: [BucketProxy, TestBucket, string]) {
    this.cluster = cluster;
    this.brokers = [...cluster.brokers.values()];
    this.#server = server;
    [this.proxy, this.bucket, this.#keys] = parts;
  }

  /** The brokers have no bucket yet. */
  static async start(startServer: () => Promise<S3Server>): Promise<TieredCluster> {
    const [server, cluster] = await Promise.all([startServer(), CaudalCluster.start(3, settings)]);
    const proxy = await BucketProxy.start(server.endpoint);
    const bucket = await server.newBucket({ prefix: 'of/tests', endpoint: proxy.endpoint });
    return new TieredCluster(cluster, server, [proxy, bucket, await temporaryFolder('keys')]);
  }

  /** Without an argument, the keys are the right ones. */
  async writeKeys(wrong: Partial<S3Server['secret']> = {}): Promise<void> {
    for (const [name, text] of Object.entries({ ...this.#server.secret, ...wrong })) {
      // As in a mounted Secret, a broker never reads an empty file.
      await writeFile(join(this.#keys, '..next'), text);
      await rename(join(this.#keys, '..next'), join(this.#keys, name));
    }
  }

  async restartWithBucket(): Promise<void> {
    const own = { ...this.bucket.settings, 'caudal.remote.credentials': this.#keys };
    const flags = Object.entries(own).map(([name, value]) => `--set '${name}=${value}'`);
    Object.assign(process.env, this.bucket.env);
    await Promise.all(this.brokers.map((broker) => broker.stop()));
    for (const broker of this.brokers)
      broker.program = ['sh', '-c', `exec "$0" "$@" ${flags.join(' ')}`, caudalCommand];
    await Promise.all(this.brokers.map((broker) => broker.start()));
    await this.cluster.untilReplicated();
  }

  async log(): Promise<string> {
    return (await Promise.all(this.brokers.map(({ logFile }) => readFile(logFile, 'utf8')))).join('');
  }

  /** The sum over all brokers. `series` is a name, with its labels if it has any. */
  async metric(series: string): Promise<number> {
    const pages = this.brokers.map(async ({ admin }) => (await fetch(`http://${admin}/metrics`)).text());
    const lines = (await Promise.all(pages)).flatMap((page) => page.split('\n'));
    return lines
      .filter((line) => line.startsWith(`${series} `))
      .reduce((sum, line) => sum + Number(line.slice(series.length)), 0);
  }

  /** Of partition 0, for each broker. */
  localBytes(topic: string): Promise<number[]> {
    return Promise.all(this.brokers.map(({ dataFolder }) => logBytesIn(join(dataFolder, `${topic}-0`))));
  }

  untilOnlyInBucket(topic: string): Promise<void> {
    return eventually(async () => assert.deepEqual(await this.localBytes(topic), [0, 0, 0]));
  }

  async #describe(name: string): Promise<{ readonly id: string; readonly leader: number | undefined }> {
    const client = ownClient(this.cluster.bootstrap);
    const [described] = await describeTopics(client, [name]).finally(() => client.close());
    assert.ok(described?.topic, `${name} is unknown`);
    return { id: described.topic.topicId, leader: described.topic.partitions[0]!.leader };
  }

  async leaderOf(topic: string): Promise<CaudalPeer | undefined> {
    return this.cluster.brokers.get((await this.#describe(topic)).leader ?? -1);
  }

  /** The objects with records of a topic, oldest first, or those of all topics. */
  async objects(topic?: string): Promise<RemoteObject[]> {
    const folder = topic === undefined ? '/' : `/${(await this.#describe(topic)).id}/`;
    const listed = await this.#server.client.send(new ListObjectsV2Command({ Bucket: this.bucket.name }));
    return (listed.Contents ?? [])
      .flatMap(({ Key = '' }) => parseObjectKey(Key.slice(0, Key.lastIndexOf('/') + 1), Key) ?? [])
      .filter(({ key }) => key.includes(folder));
  }

  /** A second call repairs the object. */
  async invertBit({ key, dataBytes }: RemoteObject): Promise<void> {
    const place = { Bucket: this.bucket.name, Key: key };
    const { Body } = await this.#server.client.send(new GetObjectCommand(place));
    const bytes = await Body!.transformToByteArray();
    bytes[dataBytes >> 1]! ^= 1;
    await this.#server.client.send(new PutObjectCommand({ ...place, Body: bytes }));
  }

  async remove(): Promise<void> {
    await this.cluster.remove();
    this.proxy.close();
    await this.#server.remove();
    await removeFolder(this.#keys);
  }
}
