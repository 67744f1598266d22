/**
 * Caudal on a real Kubernetes, from `helm install` until nothing is left, with the commands of docs/kubernetes/operator.md. In between, the stories
 * run, a few at a time. They share the cluster and the operator, which cost more than any story.
 *
 * The long form adds the stories whose features CI proves in other tests: with a real API server, with real brokers, or in test/sim/operator.
 */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import { readAuditLog } from '../../support/kubernetes/audit-log.ts';
import { isLongForm } from '../../support/length.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { examplesFolder, fileOf, longStory, testedFiles } from './example-files.ts';
import { exampleImageArchive } from './example-image.ts';
import { imageValues, type Kube } from './kube.ts';
import { assertNotInstalled, inventory, removeAll } from './leftovers.ts';
import { OutsideClient } from './outside-client.ts';
import { sectionsOf } from './page.ts';
import { skipOnOtherClusters, skipWithoutExampleImage, skipWithoutPlatform } from './platform.ts';
import { operatorPod, type Pod } from './pods.ts';
import { bootstrapOf } from './resources.ts';
import { operatorNamespace, StoryPlatform } from './story-platform.ts';
import { blockOf, commandOf, UserShell } from './shell.ts';
import { describeAutoscale } from './stories/autoscale.ts';
import { describeBucket } from './stories/bucket.ts';
import { describeBundle } from './stories/bundle.ts';
import { describeEdge } from './stories/edge.ts';
import { describeExamples, page, readme, shopNamespace } from './stories/examples.ts';
import { describeFirstSteps, testWithoutOperator } from './stories/first-steps.ts';
import { describeMistakes } from './stories/mistakes.ts';
import { describeRepair } from './stories/repair.ts';
import { describeSafety } from './stories/safety.ts';
import { describeSecurity } from './stories/security.ts';
import { describeSingleSignOn } from './stories/single-sign-on.ts';
import { describeTeams } from './stories/teams.ts';
import { describeThreeBrokers } from './stories/three-brokers.ts';
import { describeTutorial } from './stories/tutorial.ts';
import { describeVolumes } from './stories/volumes.ts';

const skip = await skipWithoutPlatform();
const skipElsewhere = await skipOnOtherClusters();
const skipWithoutAudit = await skipOnOtherClusters('the tests cannot read the audit log of another cluster');
const skipWithoutImage = await skipWithoutExampleImage();
const skipWithoutClients = await skipWithout('java', 'go', 'python');
/** The definitions stay after an uninstall, with their API services, so the resources stay too. */
const keptKinds = /^(CustomResourceDefinition|APIService|Namespace) /;
/** More stories keep two cores so busy that a rolling restart comes close to its timeout. */
const storiesAtOnce = 3;

describe('from installation to removal', { skip }, () => {
  const shared = new StoryPlatform();
  let shop: Kube;
  let shell: UserShell;
  let untouched: string[];

  before(async () => {
    const archive = skipElsewhere === false ? await exampleImageArchive() : undefined;
    await shared.start({ audit: true });
    if (archive !== undefined) await shared.environment.cluster?.loadImage(archive);
    shop = shared.kube(shopNamespace);
    untouched = await inventory(shop, [...shared.namespaces]);
    assertNotInstalled(untouched, [...shared.namespaces]);
    await shop.kubectl(['create', 'namespace', shopNamespace]);
    shell = await UserShell.open(shared.optionsOf(shopNamespace));
  });
  after(async () => {
    await shell?.close();
    await shared.stop();
  });

  test('helm installs the operator', async () => {
    // The stories must not wait for each other's restarts.
    const values = `${imageValues(shared.environment.image)},rollout.clustersAtOnce=10`;
    await shell.run(`${blockOf(page, 'Install').trim()} --set ${values}`);
    await shop.operatorReady();
  });

  describe('in separate namespaces', { concurrency: storiesAtOnce }, () => {
    // The longest start first.
    describeThreeBrokers(shared);
    describeExamples(shared);
    describeBucket(shared);
    describeSecurity(shared);
    if (isLongForm) describeTutorial(shared);
    if (isLongForm) describeMistakes(shared);
    longStory(['single-sign-on.yaml'], () => describeSingleSignOn(shared));
    describeFirstSteps(shared);
  });

  // These stories break no node, and leave the operator enough CPU time to renew its lease.
  describe('in a company', () => {
    let first: Pod;

    before(async () => {
      first = await operatorPod(shop);
    });

    describe('in separate namespaces', { concurrency: storiesAtOnce }, () => {
      if (isLongForm) describeSafety(shared);
      if (isLongForm) describeRepair(shared);
      describeVolumes(shared);
      if (isLongForm) describeEdge(shared);
      if (isLongForm) describeTeams(shared);
      describeBundle(shared);
    });

    test('the operator has not restarted meanwhile', async () => {
      const { metadata, status } = await operatorPod(shop);
      assert.equal(metadata.uid, first.metadata.uid);
      const lastWords = await shop.operator(['logs', metadata.name, '--previous', '--tail=20']).catch(String);
      assert.equal(
        status.containerStatuses[0]!.restartCount,
        first.status.containerStatuses[0]!.restartCount,
        `${JSON.stringify(status.containerStatuses)}\n${lastWords}`,
      );
    });
  });

  if (isLongForm) describeAutoscale(shared);

  test('the operator had the right for each of its requests', { skip: skipWithoutAudit }, async () => {
    const all = await readAuditLog(shared.environment.cluster!.controlPlane.auditLog);
    const requests = all.filter(({ namespace }) => namespace === operatorNamespace);
    assert.ok(requests.some(({ resource }) => resource === 'statefulsets'));
    // Admission answers with 403 too, for example in a namespace that is being deleted.
    assert.deepEqual(
      requests.filter(({ code, message }) => code === 403 && /User ".*" cannot /.test(message)),
      [],
    );
  });

  test('every file of the examples has a test', { skip: skipWithoutClients }, () => {
    const files = readdirSync(examplesFolder).filter((name) => name.endsWith('.yaml'));
    assert.deepEqual([...testedFiles].toSorted(), files.toSorted());
  });

  test('every block of commands of the page has been run', () => {
    const withBlocks = sectionsOf(page).flatMap(({ heading, blocks }) => blocks.map(() => heading));
    assert.deepEqual(withBlocks, ['Install', 'The first topic', 'The first topic', 'Upgrade', 'Remove']);
    const first = blockOf(page, 'Install') + blockOf(page, 'The first topic');
    assert.ok(first.startsWith(blockOf(readme, '')), `${readme} starts with the same commands as the page`);
  });

  test('an upgrade keeps the values and the brokers', async () => {
    const uid = ['get', 'pod', 'main-1-0', '-o', 'jsonpath={.metadata.uid}'];
    const broker = await shop.kubectl(uid);
    assert.match(await shell.run(blockOf(page, 'Upgrade')), /REVISION: 2/);
    await shop.operatorReady();
    await shop.wait('condition=Ready', 'brokercluster/main', 'topic/orders');
    assert.equal(await shop.kubectl(uid), broker);
  });

  test('an uninstall leaves only the definitions', async () => {
    await shop.uninstall();
    await shop.operator(['wait', 'pod', '--all', '--for=delete', '--timeout=60s']);
    const left = await inventory(shop, [operatorNamespace]);
    assert.deepEqual(
      left.filter((line) => !keptKinds.test(line) && !untouched.includes(line)),
      [],
    );
  });

  testWithoutOperator(shared);

  test('the commands for removal remove and keep what the page says', async () => {
    await shop.install();
    const outside = new OutsideClient(await bootstrapOf(shop, 'outside'));
    const remove = (command: string, NAME = ''): Promise<string> =>
      shell.run(commandOf(page, 'Remove', command, { NAME }));
    const [withPods = '', rest = ''] = blockOf(readme, '', 2).split('\n');
    if (skipWithoutImage === false) await shell.run(withPods);
    await shop.kubectl(['apply', '-f', fileOf('consumer-group.yaml')]);
    await remove('kubectl delete topic NAME', 'audit');
    await remove('kubectl delete consumergroup NAME', 'billing');
    assert.ok((await outside.topics()).includes('audit'), 'its records stay');
    const policy = JSON.stringify({ spec: { deletionPolicy: 'Delete' } });
    await shop.kubectl(['patch', 'topic', 'ledger', '--type=merge', '--patch', policy]);
    await shop.wait('jsonpath={.metadata.finalizers[0]}=caudal.dev/protection', 'topic/ledger');
    const [withoutHooks = ''] =
      /--no-hooks/.exec(commandOf(page, 'Remove', 'helm uninstall --no-hooks')) ?? [];
    const uninstall = commandOf(page, 'Remove', 'helm uninstall caudal --namespace caudal');
    await shell.run(`${uninstall} ${withoutHooks} --wait`);
    assert.ok((await outside.topics()).includes('orders'), 'brokers keep running');
    await shop.kubectl(['delete', 'topic', 'ledger', '--wait=false']);
    await shop.kubectl(['get', 'topic', 'ledger']);
    await shell.run(blockOf(page, 'Remove').replace('NAME', 'ledger'));
    await shop.wait('delete', 'topic/ledger');
    await removeFinalizers(shop);
    await shell.run(
      `${commandOf(page, 'Remove', 'kubectl delete brokercluster NAME', { NAME: 'main' })} --dry-run=server`,
    );
    await shell.run(rest);
    await shop.wait('delete', 'pod/main-1-0');
    assert.match(await shop.kubectl(['get', 'pvc', '-o', 'name']), /data-main-1-0/, 'its volume stays');
    await remove('kubectl delete -f crds/');
    assert.doesNotMatch(await shop.kubectl(['get', 'crd', '-o', 'name']), /caudal/);
  });

  test('without the namespaces, the cluster is as it was', async () => {
    await removeAll(shop, [...shared.namespaces]);
    assert.deepEqual(await inventory(shop, [...shared.namespaces]), untouched);
  });
});

/** Removes the finalizers of all remaining topics and groups, so that they can be deleted without an operator. */
async function removeFinalizers(kube: Kube): Promise<void> {
  const columns = 'custom-columns=S:.metadata.namespace,K:.kind,N:.metadata.name';
  const list = ['get', 'topics,consumergroups', '--all-namespaces', '--no-headers', '-o', columns];
  const patch = JSON.stringify({ metadata: { finalizers: null } });
  for (const line of (await kube.kubectl(list)).trim().split('\n')) {
    const [namespace = '', kind = '', name = ''] = line.split(/\s+/);
    await kube.kubectl(['patch', '--namespace', namespace, kind, name, '--type=merge', '--patch', patch]);
  }
}
