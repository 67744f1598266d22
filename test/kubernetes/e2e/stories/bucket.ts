/**
 * Clusters with a bucket on SeaweedFS, which runs in the network of the test cluster. Mistakes of one cluster become conditions. Then it
 * loses its volume, and returns from the bucket. In the long form, another cluster loses its whole namespace (from-git.ts).
 */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { CreateBucketCommand } from '@aws-sdk/client-s3';

import { conditionOf } from '../../../../operator/runtime/conditions.ts';
import { type BrokerCluster, brokerClusters } from '../../../../operator/runtime/resources.ts';
import { secretWith } from '../../../../operator/runtime/secrets.ts';
import { S3Server, testRegion } from '../../../support/programs/s3/s3-server.ts';
import { seaweedFs, skipWithoutSeaweedFs } from '../../../support/programs/s3/seaweedfs.ts';
import { longStory } from '../example-files.ts';
import type { Kube } from '../kube.ts';
import { brokers } from '../loaded-cluster.ts';
import { OutsideClient } from '../outside-client.ts';
import { skipOnOtherClusters } from '../platform.ts';
import { bootstrapOf, brokerCluster, clusterName, restoreAsTold, topic } from '../resources.ts';
import type { StoryPlatform } from '../story-platform.ts';
import { describeFromGit } from './from-git.ts';

const skip =
  (await skipOnOtherClusters('the S3 server runs in the network of a cluster on this machine')) ||
  (await skipWithoutSeaweedFs());
const count = 30;

export function describeBucket(shared: StoryPlatform): void {
  describe('clusters with a bucket', { concurrency: true, skip }, () => {
    let server: S3Server;

    before(async () => {
      const { address, within } = shared.environment.cluster!.network;
      server = await S3Server.start(
        async (place) => {
          const { program, args, ...others } = await seaweedFs(place);
          return { ...others, program: within[0]!, args: [...within.slice(1), program, ...args] };
        },
        { host: address },
      );
    });
    after(() => server?.remove());

    describeOneBroker(shared, () => server);
    longStory(['from-git-staging.yaml'], () => describeFromGit(shared, () => server));
  });
}

function describeOneBroker(shared: StoryPlatform, serverOf: () => S3Server): void {
  describe('one broker', { concurrency: false }, () => {
    let kube: Kube;

    const clusterWith = (secretName: string): object =>
      brokerCluster(
        { 'caudal.remote.interval.ms': 5000, 'caudal.remote.heartbeat.ms': 1000 },
        { bucket: { url: 's3://logs/main', endpoint: serverOf().endpoint, region: testRegion, secretName } },
      );
    const until = (
      holds: (status: NonNullable<BrokerCluster['status']>) => boolean,
    ): Promise<BrokerCluster> =>
      kube.until<BrokerCluster>(brokerClusters, clusterName, ({ status = {} }) => holds(status));
    const untilReason = async (reason: string): Promise<string> => {
      const found = await until(
        ({ conditions }) => conditionOf(conditions, 'BucketReady')?.reason === reason,
      );
      return conditionOf(found.status?.conditions, 'BucketReady')?.message ?? '';
    };

    before(async () => {
      kube = shared.kube('caudal-e2e-bucket');
      await kube.createNamespace();
      const { secret } = serverOf();
      await kube.apply(
        secretWith({ name: 'keys' }, secret),
        secretWith({ name: 'old-keys' }, { ...secret, AWS_SECRET_ACCESS_KEY: 'replaced' }),
      );
    });
    after(() => kube?.kubectl(['delete', brokers, '--wait=false', '--ignore-not-found']));

    test('wrong credentials and a missing bucket become conditions, and the broker serves', async () => {
      await kube.apply(clusterWith('old-keys'), topic('history', 3, { 'remote.storage.enable': 'true' }));
      await kube.wait('condition=Ready', brokers, 'topic/history');
      assert.match(await untilReason('WrongCredentials'), /^Broker 1: .* Check Secret old-keys\.$/);
      await new OutsideClient(await bootstrapOf(kube, 'outside')).produce('history', count, 3);
      await kube.apply(clusterWith('keys'));
      await untilReason('BucketMissing');
      await serverOf().client.send(new CreateBucketCommand({ Bucket: 'logs' }));
      await untilReason('Reachable');
    });

    test('after the loss of its volume, the command in the condition brings the records back', async () => {
      const { status } = await until(({ restorePointTime }) => restorePointTime !== undefined);
      await kube.kubectl(['delete', 'pvc,pod', '--selector', `caudal.dev/cluster=${clusterName}`]);
      await restoreAsTold(kube);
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
