/**
 * A BrokerCluster with a bucket on SeaweedFS, which runs in the network of the test cluster. Mistakes become conditions. Then the cluster
 * loses its volume, and returns from the bucket.
 */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { CreateBucketCommand } from '@aws-sdk/client-s3';

import { conditionOf } from '../../../../operator/runtime/conditions.ts';
import { type BrokerCluster, brokerClusters } from '../../../../operator/runtime/resources.ts';
import { S3Server, testRegion } from '../../../support/programs/s3/s3-server.ts';
import { seaweedFs, skipWithoutSeaweedFs } from '../../../support/programs/s3/seaweedfs.ts';
import type { Kube } from '../kube.ts';
import { brokers } from '../loaded-cluster.ts';
import { OutsideClient } from '../outside-client.ts';
import { skipOnOtherClusters } from '../platform.ts';
import { bootstrapOf, brokerCluster, clusterName, topic } from '../resources.ts';
import type { StoryPlatform } from '../story-platform.ts';

const skip =
  (await skipOnOtherClusters('the S3 server runs in the network of a cluster on this machine')) ||
  (await skipWithoutSeaweedFs());
const count = 30;

export function describeBucket(shared: StoryPlatform): void {
  describe('a cluster with a bucket', { concurrency: false, skip }, () => {
    let kube: Kube;
    let server: S3Server;

    const clusterWith = (secretName: string, others: object = {}): object =>
      brokerCluster(
        { 'caudal.remote.interval.ms': 5000 },
        {
          bucket: { url: 's3://logs/main', endpoint: server.endpoint, region: testRegion, secretName },
          ...others,
        },
      );
    const until = (
      holds: (status: NonNullable<BrokerCluster['status']>) => boolean,
    ): Promise<BrokerCluster> =>
      kube.until<BrokerCluster>(brokerClusters, clusterName, ({ status = {} }) => holds(status));
    const untilReason = async (reason: string): Promise<string | undefined> => {
      const found = await until(
        ({ conditions }) => conditionOf(conditions, 'BucketReady')?.reason === reason,
      );
      return conditionOf(found.status?.conditions, 'BucketReady')?.message;
    };

    before(async () => {
      const { address, within } = shared.environment.cluster!.network;
      server = await S3Server.start(
        async (place) => {
          const { program, args, ...others } = await seaweedFs(place);
          return { ...others, program: within[0]!, args: [...within.slice(1), program, ...args] };
        },
        { host: address },
      );
      kube = shared.kube('caudal-e2e-bucket');
      await kube.createNamespace();
      const secret = (name: string, stringData: object): object => ({
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: { name },
        stringData,
      });
      await kube.apply(
        secret('keys', server.secret),
        secret('old-keys', { ...server.secret, AWS_SECRET_ACCESS_KEY: 'replaced' }),
      );
    });
    after(async () => {
      await kube?.kubectl(['delete', brokers, '--wait=false', '--ignore-not-found']);
      await server?.remove();
    });

    test('wrong credentials and a missing bucket become conditions, and the broker serves', async () => {
      await kube.apply(clusterWith('old-keys'), topic('history', 3, { 'remote.storage.enable': 'true' }));
      await kube.wait('condition=Ready', brokers, 'topic/history');
      assert.match((await untilReason('WrongCredentials')) ?? '', /^Broker 1: .* Check Secret old-keys\.$/);
      await new OutsideClient(await bootstrapOf(kube, 'outside')).produce('history', count, 3);
      await kube.apply(clusterWith('keys'));
      await untilReason('BucketMissing');
      await server.client.send(new CreateBucketCommand({ Bucket: 'logs' }));
      await untilReason('Reachable');
    });

    test('after the loss of its volume, the cluster returns from the bucket with its records', async () => {
      const { status } = await until(({ restorePointTime }) => restorePointTime !== undefined);
      await kube.kubectl(['delete', brokers, '--cascade=foreground']);
      await kube.kubectl(['delete', 'pvc', '--selector', `caudal.dev/cluster=${clusterName}`]);
      await kube.apply(clusterWith('keys', { restoreFromBucket: 'latest' }));
      await kube.wait('condition=Ready', brokers);
      assert.equal((await kube.get<BrokerCluster>(brokers)).status?.clusterId, status?.clusterId);
      const read = await kube.runPod(
        await bootstrapOf(kube, 'internal'),
        'caudal consume history --from start --exit',
      );
      assert.deepEqual(
        read.match(/^outside \d+$/gm)?.toSorted(),
        Array.from({ length: count }, (_, index) => `outside ${index}`).toSorted(),
      );
    });
  });
}
