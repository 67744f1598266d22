/**
 * The part of the bucket story in which Git is all that is left. A copy of examples/kubernetes/from-git plays the repository. The namespace is
 * deleted with its volumes, and the same folder is applied again. The brokers write no restore point but their last one.
 */
import assert from 'node:assert/strict';
import { appendFile, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { CreateBucketCommand } from '@aws-sdk/client-s3';

import type { StringMap } from '../../../../operator/api/schema.ts';
import { conditionOf } from '../../../../operator/runtime/conditions.ts';
import {
  type BrokerCluster,
  brokerClusters,
  type ConsumerGroup,
  consumerGroups,
} from '../../../../operator/runtime/resources.ts';
import { secretWith } from '../../../../operator/runtime/secrets.ts';
import { removeFolder, temporaryFolder } from '../../../support/process.ts';
import type { S3Server } from '../../../support/programs/s3/s3-server.ts';
import { example, fileOf } from '../example-files.ts';
import type { Kube } from '../kube.ts';
import { brokers } from '../loaded-cluster.ts';
import { bootstrapOf, brokerCluster, clusterName, restoreAsTold, untilWhole } from '../resources.ts';
import { readSecurely, secretOf, type SecureSend, sendSecurely } from '../secure-client.ts';
import type { StoryPlatform } from '../story-platform.ts';

const writer = `caudal-e2e-from-git/${clusterName}`;
const resources = [brokers, 'topic/orders', 'topic/clicks', 'user/shop', 'user/billing'];
/** Each send writes its value to three partitions. */
const thrice = (...values: readonly string[]): string[] =>
  values.flatMap((value) => [value, value, value]).toSorted();

/** Copies the example, and enters the server and its keys as its comments ask. */
async function copyExample(folder: string, { endpoint, secret }: S3Server): Promise<void> {
  for (const name of await readdir(fileOf('from-git'))) {
    const text = (await readFile(join(fileOf('from-git'), name), 'utf8'))
      .replace('https://s3.example.com', endpoint)
      .replace('your-key-id', JSON.stringify(secret.AWS_ACCESS_KEY_ID))
      .replace('your-secret-key', JSON.stringify(secret.AWS_SECRET_ACCESS_KEY));
    await writeFile(join(folder, name), text);
  }
  // A restore then waits four seconds for a sign of life, and not forty.
  await appendFile(join(folder, 'cluster.yaml'), '  config: { caudal.remote.heartbeat.ms: 1000 }\n');
}

export function describeFromGit(shared: StoryPlatform, serverOf: () => S3Server): void {
  describe('a folder in Git', { concurrency: false }, () => {
    let kube: Kube;
    let folder: string;
    let first: {
      readonly clusterId: string | undefined;
      readonly shop: StringMap;
      readonly writtenAt: number;
    };

    const applyFolder = async (): Promise<void> => {
      await kube.createNamespace();
      await kube.kubectl(['apply', '-f', folder]);
      await kube.wait('condition=Ready', ...resources);
      await untilWhole(kube);
    };
    const clientOf = async (user: string, topic = 'orders'): Promise<SecureSend> => ({
      bootstrap: await bootstrapOf(kube, 'outside'),
      secret: await secretOf(kube, user),
      topic,
      retries: 10,
    });
    const untilReset = (): Promise<ConsumerGroup> =>
      kube.until<ConsumerGroup>(consumerGroups, 'billing', ({ status }) => status?.reset?.state === 'Done');

    before(async () => {
      kube = shared.kube('caudal-e2e-from-git');
      folder = await temporaryFolder('from-git');
      await serverOf().client.send(new CreateBucketCommand({ Bucket: 'shop' }));
      await copyExample(folder, serverOf());
    });
    after(async () => {
      await kube?.kubectl(['delete', brokers, '--wait=false', '--ignore-not-found']);
      // Their finalizers need the operator, which the end of all stories removes.
      await kube?.kubectl(['delete', 'users', '--all']);
      await removeFolder(folder);
    });

    test('on the first day, it starts an empty cluster for its clients', async () => {
      await applyFolder();
      const shop = await clientOf('shop');
      await sendSecurely(shop, 'read');
      assert.deepEqual(await readSecurely(await clientOf('billing'), 'billing', 'read'), thrice('read'));
      // Only a group that exists can be reset. The reset then stays in the repository.
      await sendSecurely(shop, 'skipped');
      await appendFile(join(folder, 'consumer-group.yaml'), '  reset: { id: skip, to: Latest }\n');
      await kube.kubectl(['apply', '-f', folder]);
      await untilReset();
      await sendSecurely(shop, 'unread');
      const writtenAt = Date.now();
      await sendSecurely({ ...shop, topic: 'clicks' }, 'click');
      const { status } = await kube.get<BrokerCluster>(brokers);
      assert.deepEqual([status?.restore, status?.restorePointTime], [undefined, undefined]);
      assert.ok((status?.featureLevels?.['share.version'] ?? 0) > 0, 'the status shows the feature levels');
      first = { clusterId: status?.clusterId, shop: shop.secret, writtenAt };
    });

    test('after the namespace is deleted with its volumes, it restores the cluster, and the status says how far', async () => {
      const volumes = await kube.kubectl(['get', 'pvc', '-o', 'jsonpath={..volumeName}']);
      await kube.kubectl(['delete', 'namespace', kube.namespace]);
      await applyFolder();
      const volumesNow = (await kube.kubectl(['get', 'pvc', '-o', 'jsonpath={..volumeName}'])).split(' ');
      assert.equal(new Set([...volumes.split(' '), ...volumesNow]).size, 6, 'all three volumes are new');
      const { status } = await kube.until<BrokerCluster>(
        brokerClusters,
        clusterName,
        (cluster) => conditionOf(cluster.status?.conditions, 'BucketShared')?.reason === 'OnlyCluster',
      );
      assert.equal(status?.clusterId, first.clusterId);
      // The status has whole seconds.
      assert.ok(
        Date.parse(status?.restore?.reachesUpTo ?? '') > first.writtenAt - 1_000,
        JSON.stringify(status?.restore),
      );
      const events = await kube.kubectl(['get', 'events', '--field-selector', 'reason=Restored']);
      assert.ok(
        events.includes(`is restored from point ${status?.restore?.point}. Its writer was ${writer}.`),
        events,
      );
    });

    test('the group continues at its offsets with its former password, and its reset does not run again', async () => {
      assert.equal((await untilReset()).status?.inheritedReset, 'skip');
      await sendSecurely(await clientOf('shop'), 'new');
      const billing = await clientOf('billing');
      assert.equal(billing.secret['password'], 'your-password');
      assert.deepEqual(await readSecurely(billing, 'billing', 'new'), thrice('unread', 'new'));
    });

    test('a pod reads all records with the new Secret of its User, and the former Secret no longer works', async () => {
      const consume = (topic: string): string =>
        `caudal consume ${topic} --from start --exit --format 'value %s\\n' --command-config /secret/client.properties`;
      const output = await kube.runPod({ secret: 'shop' }, `${consume('orders')}\n${consume('clicks')}`);
      assert.deepEqual(
        output.match(/(?<=^value )\w+$/gm)?.toSorted(),
        thrice('read', 'skipped', 'unread', 'new', 'click'),
      );
      const shop = { ...(await clientOf('shop')), retries: 0 };
      await assert.rejects(sendSecurely({ ...shop, secret: first.shop }), /certificate/);
      const secret = { ...shop.secret, password: first.shop['password']! };
      await assert.rejects(sendSecurely({ ...shop, secret }), /authentication failed/i);
    });

    test('after the loss of all claims and pods, the command in the condition restores the three brokers', async () => {
      await kube.kubectl(['delete', 'pvc,pod', '--selector', `caudal.dev/cluster=${clusterName}`]);
      await restoreAsTold(kube);
      await untilWhole(kube);
      await sendSecurely(await clientOf('shop'), 'last');
      assert.deepEqual(await readSecurely(await clientOf('billing'), 'billing', 'last'), thrice('last'));
    });

    example(['from-git-staging.yaml'], 'the API server accepts the clone', false, async () => {
      const args = ['create', '--dry-run=server', '--validate=strict', '-f', fileOf('from-git-staging.yaml')];
      // The namespace of this story has a cluster of that name.
      const url = await kube.kubectl([
        ...args,
        '--namespace',
        'default',
        '-o',
        'jsonpath={.spec.cloneFrom.url}',
      ]);
      assert.equal(url, 's3://shop/main');
    });

    test('a cluster in another namespace does not take the bucket, and gets the records as a clone', async (context) => {
      const staging = shared.kube('caudal-e2e-staging');
      context.after(() => staging.kubectl(['delete', brokers, '--wait=false', '--ignore-not-found']));
      const { endpoint, secret } = serverOf();
      const bucket = { url: 's3://shop/main', endpoint, region: 'us-east-1', secretName: 'keys' };
      await staging.createNamespace();
      await staging.apply(
        secretWith({ name: 'keys' }, secret),
        brokerCluster({}, { bucket, restoreFromBucket: 'auto' }),
      );
      const held = await staging.until<BrokerCluster>(
        brokerClusters,
        clusterName,
        ({ status }) => conditionOf(status?.conditions, 'Ready')?.reason === 'BucketOwnedByOther',
      );
      assert.match(
        conditionOf(held.status?.conditions, 'Ready')!.message,
        new RegExp(`${writer} has written the restore point.*caudal.dev/take-over-bucket=\\d+-\\w+`),
      );
      await staging.apply(brokerCluster({}, { cloneFrom: bucket }));
      await staging.wait('condition=Ready', brokers);
      const { status } = await staging.until<BrokerCluster>(
        brokerClusters,
        clusterName,
        (one) => one.status?.restore !== undefined,
      );
      assert.notEqual(status?.clusterId, first.clusterId);
      assert.equal(status?.restore?.writer, writer);
      const read = await staging.runPod(
        await bootstrapOf(staging, 'internal'),
        `caudal consume clicks --from start --exit --format 'value %s\\n'`,
      );
      assert.deepEqual(read.match(/(?<=^value )\w+$/gm), thrice('click'));
      const { status: own } = await kube.get<BrokerCluster>(brokers);
      assert.equal(conditionOf(own?.conditions, 'BucketReady')?.reason, 'Reachable');
    });
  });
}
