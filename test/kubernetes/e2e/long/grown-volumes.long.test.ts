/** A cluster comes back from Git after its volume had grown. The files still have the first size, which is too small for its records. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { CreateBucketCommand } from '@aws-sdk/client-s3';

import type { Pod } from '../../../../operator/broker-cluster/objects/objects.ts';
import { conditionOf } from '../../../../operator/runtime/conditions.ts';
import { type BrokerCluster, brokerClusters } from '../../../../operator/runtime/resources.ts';
import { secretWith } from '../../../../operator/runtime/secrets.ts';
import type { ClusterNode } from '../../../support/kubernetes/node.ts';
import { S3Server, testRegion } from '../../../support/programs/s3/s3-server.ts';
import { seaweedFs, skipWithoutSeaweedFs } from '../../../support/programs/s3/seaweedfs.ts';
import { Kube } from '../kube.ts';
import {
  className,
  fill,
  grant,
  mountVolume,
  storageClass,
  untilReason,
  untilRequest,
  volumeOn,
} from '../limited-volume.ts';
import { brokers } from '../loaded-cluster.ts';
import { OutsideClient } from '../outside-client.ts';
import { type Platform, platform, skipOnOtherClusters } from '../platform.ts';
import { bootstrapOf, brokerCluster, clusterName, topic } from '../resources.ts';
import { operatorNamespace } from '../story-platform.ts';

const skip =
  (await skipOnOtherClusters('the story mounts a file system on a node')) || (await skipWithoutSeaweedFs());
const pod = `pod/${clusterName}-1-0`;

describe('a cluster whose volume has grown', { skip }, () => {
  let environment: Platform;
  let server: S3Server;
  let kube: Kube;
  let node: ClusterNode;
  let records = 0;
  let clusterId: string | undefined;

  /** Each call has a new, empty volume of the first size. */
  async function applyFiles(): Promise<void> {
    await mountVolume(node);
    await kube.createNamespace();
    const cluster = brokerCluster(
      { 'log.wal.file.bytes': 2 ** 21, 'caudal.remote.heartbeat.ms': 1000 },
      {
        storage: { size: '96Mi', maxSize: '1Gi', className },
        bucket: { url: 's3://shop/main', endpoint: server.endpoint, region: testRegion, secretName: 'keys' },
        restoreFromBucket: 'auto',
      },
    );
    const keys = secretWith({ name: 'keys' }, server.secret);
    await kube.apply(storageClass, volumeOn(node), keys, cluster, topic('bulk', 1));
  }

  const caudalInPod = (...words: string[]): Promise<string> =>
    kube.kubectl([
      'exec',
      pod,
      '--',
      'sh',
      '-c',
      `/opt/caudal/bin/caudal ${words.join(' ')} 2>&1; echo "exit $?"`,
    ]);

  before(async () => {
    environment = await platform({ nodes: 1 });
    node = environment.cluster!.nodes[0]!;
    const { address, within } = environment.cluster!.network;
    server = await S3Server.start(
      async (place) => {
        const { program, args, ...others } = await seaweedFs(place);
        return { ...others, program: within[0]!, args: [...within.slice(1), program, ...args] };
      },
      { host: address },
    );
    await server.client.send(new CreateBucketCommand({ Bucket: 'shop' }));
    kube = new Kube({ ...environment, namespace: 'caudal-e2e-grown', operatorNamespace });
    await kube.install();
  });
  after(async () => {
    await server?.remove();
    await environment?.stop();
  });

  test('it stores more than its first size, and its status has the progress of a slow restore point', async () => {
    await applyFiles();
    await kube.wait('condition=Ready', brokers, 'topic/bulk');
    const bootstrap = await bootstrapOf(kube, 'outside');
    records += await fill(node, bootstrap, 0.78);
    await grant(kube, node, 144);
    records += await fill(node, bootstrap, 0.78);
    await grant(kube, node, 216);
    assert.ok(records * 900_000 > 96 * 2 ** 20);

    await kube.patch(brokers, { config: { 'remote.log.manager.copy.max.bytes.per.second': 3e6 } });
    await kube.until<BrokerCluster>(
      brokerClusters,
      clusterName,
      ({ metadata, status }) =>
        status?.observedGeneration === metadata.generation &&
        conditionOf(status?.conditions, 'Ready')?.status === 'True',
    );
    const point = caudalInPod('restore', 'point');
    const { status } = await kube.until<BrokerCluster>(
      brokerClusters,
      clusterName,
      (one) => one.status?.backupProgress?.[0]?.secondsLeft !== undefined,
    );
    assert.match(status!.backupProgress![0]!.message, /^Writing restore point 1: .* [KM]iB\/s, .* left$/);
    assert.match(await point, /Wrote restore point 1.*exit 0/s);
    clusterId = status?.clusterId;
  });

  test('after the loss of the namespace, the restore waits for space, and the operator asks for it', async () => {
    await kube.kubectl(['delete', 'namespace', kube.namespace]);
    await kube.kubectl(['delete', 'persistentvolume', className]);
    await applyFiles();
    await untilReason(kube, 'StorageHasRoom', 'Growing');
    const { status } = await kube.get<BrokerCluster>(brokers);
    assert.match(
      conditionOf(status?.conditions, 'Ready')!.message,
      /^Volume \S+ \(96Mi\) is too small for the restore, .* It grows/,
    );
    assert.equal(status?.backupProgress?.[0]?.kind, 'ClusterRestore');
    assert.match(
      await caudalInPod('cluster', 'status'),
      /does not serve: .*the volume is too small.*exit 1/s,
    );
  });

  test('the restore ends in the same pod when the volume has grown once, and all records are back', async () => {
    const waiting = await kube.get<Pod>(pod);
    const request = await kube.kubectl(['get', 'pvc', '-o', 'jsonpath={..requests.storage}']);
    await grant(kube, node, Number.parseInt(request, 10));
    await kube.wait('condition=Ready', brokers, 'topic/bulk');
    await untilRequest(kube, request);
    // The client counts offsets, and the restored log ends with the smallest offset gap.
    const offsets = await new OutsideClient(await bootstrapOf(kube, 'outside')).recordsOf('bulk');
    assert.equal(offsets, records + 10_000);
    const { status } = await kube.get<BrokerCluster>(brokers);
    assert.deepEqual([status?.clusterId, status?.backupProgress], [clusterId, undefined]);
    const { metadata, status: ofPod } = await kube.get<Pod>(pod);
    assert.deepEqual([metadata.uid, ofPod?.containerStatuses?.[0]?.restartCount], [waiting.metadata.uid, 0]);
    assert.match(await caudalInPod('cluster', 'status'), /^Restore points reach back to /m);
  });
});
