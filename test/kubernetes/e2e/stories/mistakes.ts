/**
 * Mistakes in the spec of a BrokerCluster that is serving, on real nodes with the real scheduler. The broker is not touched, the
 * condition gives the reason, and it is enough to revert the field. A storage class that does not exist can be corrected in its
 * field.
 */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';

import type { Kube } from '../kube.ts';
import { brokerCluster, clusterName } from '../resources.ts';
import type { StoryPlatform } from '../story-platform.ts';

const resource = `brokercluster/${clusterName}`;

const mistakes: readonly (readonly [string, object, object, string])[] = [
  ['an image that does not exist', { image: 'caudal.test/caudal:none' }, { image: null }, 'ImagePullFailed'],
  ['a zone without the volume', { zones: ['nowhere'] }, { zones: null }, 'Unschedulable'],
  [
    'more memory than any node has',
    { resources: { requests: { memory: '900Gi' } } },
    { resources: null },
    'Unschedulable',
  ],
];

export function describeMistakes(shared: StoryPlatform): void {
  describe('mistakes in a spec', { concurrency: false }, () => {
    let kube: Kube;

    const podUid = (): Promise<string> =>
      kube.kubectl(['get', 'pod', `${clusterName}-1-0`, '-o', 'jsonpath={.metadata.uid}']);
    const reason = (name: string, expected: string): Promise<void> =>
      kube.wait(`jsonpath={.status.conditions[?(@.type=="Ready")].reason}=${expected}`, name);

    before(async () => {
      kube = shared.kube('caudal-mistakes');
      await kube.createNamespace();
      await kube.apply(brokerCluster());
      await kube.wait('condition=Ready', resource);
    });
    after(() => kube.kubectl(['delete', 'brokercluster', '--all']));

    for (const [mistake, change, back, expected] of mistakes) {
      test(`${mistake}: the broker keeps serving, and reverting the field is enough`, async () => {
        const uid = await podUid();
        await kube.patch(resource, change);
        await reason(resource, expected);
        assert.equal(await podUid(), uid);
        await kube.patch(resource, back);
        await kube.settled(resource);
        await reason(resource, 'Serving');
        assert.equal(await podUid(), uid);
      });
    }

    test('a valid change replaces the broker', async () => {
      const uid = await podUid();
      await kube.patch(resource, { resources: { requests: { memory: '256Mi' } } });
      await kube.settled(resource);
      await reason(resource, 'Serving');
      assert.notEqual(await podUid(), uid);
      assert.equal(await kube.kubectl(['get', 'pods', '-o', 'name']), `pod/${clusterName}-1-0\n`);
    });

    test('a storage class that does not exist can be corrected in its field', async () => {
      const other = 'brokercluster/other';
      const { apiVersion, kind } = brokerCluster() as { apiVersion: string; kind: string };
      const spec = { storage: { size: '1Gi', className: 'none-such' } };
      await kube.apply({ apiVersion, kind, metadata: { name: 'other' }, spec });
      await reason(other, 'VolumePending');
      await kube.patch(other, { storage: { className: null } });
      await kube.wait('condition=Ready', other);
    });
  });
}
