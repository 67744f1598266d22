// No broker is deleted for a pod template that cannot run. A preflight pod tries each changed template. If it fails, the condition
// has the message of the node, the scheduler or the API server, and it is enough to revert the spec.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { Pod } from '../../../operator/broker-cluster/objects/objects.ts';
import { quantityOf } from '../../../operator/broker-cluster/quantity.ts';
import { KubeError } from '../../../operator/runtime/kubernetes.ts';
import { brokerClusters, pods } from '../../../operator/runtime/resources.ts';
import { type ClusterFixture, key, type Spec, started } from './cluster-fixture.ts';

const fit = '0/3 nodes are available: 3 Insufficient memory.';
const zone = "0/3 nodes are available: 3 node(s) didn't match PersistentVolume's node affinity.";

/** Limits the cluster to nodes with 8Gi that are not in `zone-9`. The images `missing` and `caudal:wrong` do not exist. */
function limited(fixture: ClusterFixture): void {
  fixture.workloads.missingImages.add('caudal:wrong').add('missing');
  fixture.workloads.unschedulable = (pod) => {
    if (JSON.stringify(pod.spec).includes('zone-9')) return zone;
    const memory = pod.spec?.containers.map(
      ({ resources }) => quantityOf(resources?.requests?.['memory']) ?? 0,
    );
    return Math.max(...(memory ?? [])) > 8 * 2 ** 30 ? fit : undefined;
  };
}

const mistakes: Readonly<Record<string, { change: Partial<Spec>; ready: string; words: RegExp }>> = {
  'an image that no registry has': {
    change: { image: 'caudal:wrong' },
    ready: 'False ImagePullFailed',
    words: /Back-off pulling image "caudal:wrong".*Correct spec\.image.*keep their old template/,
  },
  'the image of another container': {
    change: { template: { spec: { containers: [{ name: 'sidecar', image: 'missing' }] } } },
    ready: 'False ImagePullFailed',
    words: /container sidecar.*Correct its image in spec\.template/,
  },
  'the image of an init container': {
    change: { template: { spec: { initContainers: [{ name: 'first', image: 'missing' }] } } },
    ready: 'False ImagePullFailed',
    words: /container first/,
  },
  'zones without the zone of the volume': {
    change: { zones: ['zone-9'] },
    ready: 'False Unschedulable',
    words: /PersistentVolume's node affinity/,
  },
  'requests that exceed every node': {
    change: { resources: { requests: { memory: '900Gi' } } },
    ready: 'False Unschedulable',
    words: /Insufficient memory/,
  },
  'a missing ConfigMap': {
    change: { template: { spec: { volumes: [{ name: 'settings', configMap: { name: 'missing' } }] } } },
    ready: 'False Preflight',
    words: /kubectl describe pod/,
  },
};

for (const [mistake, { change, ready, words }] of Object.entries(mistakes)) {
  test(`${mistake}: the broker keeps serving, the condition gives the reason, and reverting the spec is enough`, async () => {
    const fixture = await started();
    limited(fixture);
    const { uid } = fixture.pod.metadata;
    const before = fixture.cluster.spec;
    fixture.edit(() => change);
    await fixture.settle();
    assert.equal(fixture.condition('Ready'), ready);
    assert.match(fixture.message('Ready'), words);
    await fixture.driver.elapse(600_000);
    assert.deepEqual([fixture.pod.metadata.uid, fixture.workloads.ready], [uid, 1]);
    // A pod that is deleted in this state is recreated with the old template.
    fixture.kubernetes.remove(pods, { ...key, name: 'orders-1-0' });
    await fixture.settle();
    assert.equal(fixture.workloads.ready, 1);
    fixture.kubernetes.edit<typeof fixture.cluster>(brokerClusters, key, (cluster) => ({
      ...cluster,
      spec: before,
    }));
    await fixture.settle();
    assert.equal(fixture.condition('Ready'), 'True Serving');
    assert.equal(fixture.brokers.starts, 2);
    assert.equal(fixture.kubernetes.all(pods).length, 1, 'no preflight pod is left');
    await fixture.assertSteady();
  });
}

test('a preflight pod tries a valid template, then the broker is replaced once', async () => {
  const fixture = await started();
  limited(fixture);
  const deleted: string[] = [];
  fixture.kubernetes.intercept = ({ verb, type, key: { name } }, when) => {
    if (type !== pods || when === 'before') return;
    if (verb === 'apply' || verb === 'delete') deleted.push(`${verb} ${name}`);
  };
  fixture.edit(() => ({ image: 'caudal:2' }));
  await fixture.settle();
  assert.equal(fixture.condition('Ready'), 'True Serving');
  assert.deepEqual(deleted, ['apply orders-preflight', 'delete orders-preflight', 'delete orders-1-0']);
  assert.equal(fixture.brokers.starts, 2);
  await fixture.assertSteady();
});

test("a preflight pod that does not fit on the broker's node is tried on another node", async () => {
  const fixture = await started();
  fixture.workloads.unschedulable = (pod) => (pod.metadata.name === 'orders-preflight' ? fit : undefined);
  fixture.edit(() => ({ resources: { requests: { memory: '6Gi' } } }));
  await fixture.settle();
  assert.equal(fixture.condition('Ready'), 'True Serving');
  assert.equal(fixture.brokers.starts, 2);
  await fixture.assertSteady();
});

test('a quota that rejects the preflight pod is reported with its message; the update continues once there is room', async () => {
  const fixture = await started();
  const { uid } = fixture.pod.metadata;
  fixture.kubernetes.admission = (object) => {
    if (object.kind === 'Pod')
      throw new KubeError(403, 'Forbidden', 'exceeded quota: few, requested: pods=1');
    return object;
  };
  fixture.edit(() => ({ image: 'caudal:2' }));
  await fixture.driver.elapse(60_000);
  assert.equal(fixture.condition('Stalled'), 'True ObjectRefused');
  assert.match(fixture.message('Stalled'), /Pod orders-preflight: exceeded quota: few/);
  assert.equal(fixture.pod.metadata.uid, uid);
  fixture.kubernetes.admission = undefined;
  await fixture.driver.elapse(15_000);
  await fixture.settle();
  assert.equal(fixture.condition('Ready'), 'True Serving');
  const [broker] = fixture.kubernetes.all<Pod>(pods);
  assert.match(JSON.stringify(broker?.spec), /caudal:2/);
});

test('no preflight pod competes for a node with a broker that is about to get one', async () => {
  const fixture = await started();
  const { nodeName, ...unplaced } = fixture.pod.spec!;
  const place = (spec: NonNullable<Pod['spec']>): void =>
    void fixture.kubernetes.edit<Pod>(pods, { ...key, name: 'orders-1-0' }, (pod) => ({
      ...pod,
      spec,
      status: {},
    }));
  place(unplaced);
  fixture.edit(() => ({ image: 'caudal:2' }));
  await fixture.driver.elapse(20_000);
  assert.equal(fixture.kubernetes.all(pods).length, 1);
  place({ ...unplaced, nodeName: nodeName! });
  await fixture.driver.elapse(20_000);
  assert.equal(fixture.kubernetes.all(pods).length, 2);
});
