/**
 * The chart, the definitions and the image of release 0.3.0 run a cluster of one broker under load. The command of the manual then
 * upgrades the chart. test/process/releases/operator.test.ts simulates this for larger clusters.
 */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { version } from '../../../../common/base/version.ts';
import type { TopicStatus } from '../../../../operator/api/v1alpha1/topic.ts';
import { appliedAnnotation, templateAnnotation } from '../../../../operator/broker-cluster/objects/names.ts';
import { skipWithoutCommit } from '../../../support/release-commit.ts';
import { skipWithout } from '../../../support/toolchain.ts';
import { imageValues, Kube } from '../kube.ts';
import { Load } from '../load.ts';
import { type Platform, platform, skipOnOtherClusters } from '../platform.ts';
import { brokerPod, operatorPod, replaced } from '../pods.ts';
import { released } from '../released.ts';
import { bootstrapOf, brokerCluster, clusterName, topic } from '../resources.ts';
import { blockOf, UserShell } from '../shell.ts';

const release = { commit: '27cdbf0841f1ae08401194a54daa2ce9f6fe9ef6' };
const skip =
  (await skipOnOtherClusters('the image of a release only exists for a cluster on this machine')) ||
  (await skipWithoutCommit(release)) ||
  (await skipWithout('java', 'go', 'python'));
const namespaces = { namespace: 'caudal-e2e-upgrade', operatorNamespace: 'caudal-e2e-upgrade-operator' };
const brokers = `brokercluster/${clusterName}`;
const journal = 'topic/journal';
const partitions = 2;
const kinds =
  'caudal,statefulsets,deployments,services,configmaps,secrets,serviceaccounts,pdb,networkpolicies,pvc,pv';
const changingFields: ReadonlySet<string> = new Set([
  'status',
  'resourceVersion',
  'generation',
  appliedAnnotation,
  templateAnnotation,
]);

/** Returns the objects by kind and name, with their uids, but without `image` and the fields that change with it. */
async function objectsOf(kube: Kube, image: string): Promise<Record<string, unknown>> {
  const { items } = JSON.parse(await kube.kubectl(['get', kinds, '-o', 'json']), (field, value: unknown) =>
    changingFields.has(field) || value === image ? undefined : value,
  ) as { items: { kind: string; metadata: { name: string } }[] };
  return Object.fromEntries(items.map((object) => [`${object.kind}/${object.metadata.name}`, object]));
}

const topicIdOf = async (kube: Kube): Promise<string | undefined> =>
  (await kube.get<{ status: TopicStatus }>(journal)).status.topicId;

const definitionOf = (kube: Kube): Promise<string> =>
  kube.kubectl(['get', 'crd/brokerclusters.caudal.dev', '-o', 'json']);

describe('an upgrade of the chart from 0.3.0', { skip }, () => {
  let environment: Platform;
  let kube: Kube;
  let shell: UserShell;
  let load: Load;
  let objects: Record<string, unknown>;
  let topicId: string | undefined;

  before(async () => {
    const { chart, image, archive } = await released(release.commit);
    environment = await platform({ nodes: 1 });
    await environment.cluster!.loadImage(archive);
    kube = new Kube({ ...environment, ...namespaces });
    shell = await UserShell.open({ ...environment, ...namespaces });
    await kube.createNamespace();
    await kube.helm([
      'install',
      'caudal',
      chart,
      '--create-namespace',
      '--set',
      imageValues(image),
      '--wait',
    ]);
    await kube.apply(brokerCluster(), topic('journal', partitions));
    await kube.wait('condition=Ready', brokers, journal);
    await kube.wait('jsonpath={.status.version}=0.3.0', brokers);
    load = await Load.start({ bootstrap: await bootstrapOf(kube, 'outside'), topic: 'journal', partitions });
    await load.writesEverywhere();
    objects = await objectsOf(kube, image);
    topicId = await topicIdOf(kube);
  });
  after(async () => {
    await load?.stop();
    await shell?.close();
    await environment?.stop();
  });

  test('the command of the manual upgrades the definitions, the operator and the broker', async () => {
    const pod = await brokerPod(kube);
    assert.doesNotMatch(await definitionOf(kube), /"maxSize"/);
    const command = blockOf('docs/kubernetes/operator.md', 'Upgrade').trim();
    await shell.run(`${command} --set ${imageValues(environment.image)}`);
    await kube.operatorReady();
    assert.match(await definitionOf(kube), /"maxSize"/);
    assert.equal((await operatorPod(kube)).spec.containers[0]?.image, environment.image);
    await replaced(kube, pod);
    await kube.wait(`jsonpath={.status.version}=${version}`, brokers);
    await kube.wait('condition=Ready', brokers, journal);
  });

  test('the clients continue, and no acknowledged record is lost, altered or duplicated', async (context) => {
    await load.writesEverywhere();
    await load.goesOn();
    context.diagnostic(`${await load.verify()} records acknowledged`);
  });

  test('the objects, the claim and its volume are the same, except for the image', async (context) => {
    context.diagnostic(Object.keys(objects).join(', '));
    assert.ok(objects[`PersistentVolumeClaim/data-${clusterName}-1-0`]);
    assert.deepEqual(await objectsOf(kube, environment.image), objects);
  });

  test('the new operator manages the same topic', async () => {
    await kube.patch(journal, { partitions: partitions + 1 });
    await kube.settled(journal);
    await kube.wait('condition=Ready', journal);
    assert.ok(topicId);
    assert.equal(await topicIdOf(kube), topicId);
  });

  test('the broker has restarted once, and no container has crashed', async () => {
    const selector = `--field-selector=involvedObject.kind=Pod,involvedObject.name=${clusterName}-1-0`;
    const uids = await kube.kubectl([
      'get',
      'events',
      selector,
      '-o',
      'jsonpath={.items[*].involvedObject.uid}',
    ]);
    assert.equal(new Set(uids.trim().split(/\s+/)).size, 2, uids);
    for (const { status } of [await brokerPod(kube), await operatorPod(kube)])
      assert.equal(status.containerStatuses[0]?.restartCount, 0);
  });
});
