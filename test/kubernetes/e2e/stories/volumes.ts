/** One broker fills a volume with a real limit (`../limited-volume.ts`). */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';

import type { Pod } from '../../../../operator/broker-cluster/objects/objects.ts';
import type { ClusterNode } from '../../../support/kubernetes/node.ts';
import type { Kube } from '../kube.ts';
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
import { Load } from '../load.ts';
import { OutsideClient } from '../outside-client.ts';
import { skipOnOtherClusters } from '../platform.ts';
import { bootstrapOf, brokerCluster, clusterName, topic } from '../resources.ts';
import type { StoryPlatform } from '../story-platform.ts';

const skip = await skipOnOtherClusters('the story mounts a file system on a node');
const resource = `brokercluster/${clusterName}`;
const pod = `pod/${clusterName}-1-0`;

export function describeVolumes(shared: StoryPlatform): void {
  describe('a volume with a real limit', { skip, concurrency: false }, () => {
    let kube: Kube;
    let node: ClusterNode;
    let load: Load;
    let bootstrap: string;
    let first: Pod;
    let records = 0;

    before(async () => {
      kube = shared.kube('caudal-e2e-volumes');
      node = shared.environment.cluster!.nodes[0]!;
      await mountVolume(node);
      await kube.createNamespace();
      const cluster = brokerCluster(
        { 'log.wal.file.bytes': 2 ** 21 },
        { storage: { size: '96Mi', className } },
      );
      await kube.apply(storageClass, volumeOn(node), cluster, topic('ledger', 1), topic('bulk', 1));
      await kube.wait('condition=Ready', resource, 'topic/ledger', 'topic/bulk');
      first = await kube.get<Pod>(pod);
      bootstrap = await bootstrapOf(kube, 'outside');
      load = await Load.start({ bootstrap, topic: 'ledger', partitions: 1 });
    });
    after(async () => {
      await load?.stop();
      await kube?.kubectl(['delete', resource, '--wait=false', '--ignore-not-found']);
    });

    test('without maxSize, the cluster warns while it still takes writes', async () => {
      await untilReason(kube, 'StorageHasRoom', 'EnoughRoom');
      records += await fill(node, bootstrap, 0.78);
      // Otherwise the operator looks at this cluster only every five minutes.
      await kube.patch(resource, { replaceLostAfterSeconds: 3600 });
      await untilReason(kube, 'StorageHasRoom', 'NearlyFull');
      await load.goesOn();
    });

    test('with maxSize, the volume grows twice, and holds more than its first size', async () => {
      await kube.patch(resource, { storage: { maxSize: '144Mi' } });
      await grant(kube, node, 144);
      await kube.patch(resource, { storage: { maxSize: '200Mi' } });
      records += await fill(node, bootstrap, 0.78);
      await grant(kube, node, 200);
    });

    test('a size that the storage does not grant is corrected in the spec', async () => {
      await kube.patch(resource, { storage: { size: '20Ti', maxSize: null } });
      await untilRequest(kube, '20Ti');
      await kube.patch(resource, { storage: { size: '256Mi' } });
      await grant(kube, node, 256);
    });

    test('all records are there, and the broker has run under its default memory limit without a restart', async () => {
      assert.ok((await load.verify()) > 0);
      assert.equal(await new OutsideClient(bootstrap).recordsOf('bulk'), records);
      const { metadata, spec, status } = await kube.get<Pod>(pod);
      assert.equal(metadata.uid, first.metadata.uid, await kube.kubectl(['get', 'events']));
      assert.equal(status?.containerStatuses?.[0]?.restartCount, 0);
      assert.deepEqual(spec?.containers[0]?.resources?.limits, { memory: '512Mi' });
    });
  });
}
