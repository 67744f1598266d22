/** A cluster of an earlier release is upgraded broker by broker, and then gets share groups. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { caudalFor, succeeds } from '../../support/package/caudal-command.ts';
import { buildOf, releases, today } from '../../process/releases/releases.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { skipWithoutCommit } from '../../support/release-commit.ts';
import { brief } from './java-client.contract.ts';
import { Queue, ShareDriver } from './share-driver.ts';

/** The last release without share groups. */
const release = releases().find(({ name }) => name === '9c7b6265')!;
const skip = (await skipWithout('java')) || (await skipWithoutCommit(release));

test('an upgraded cluster has share groups only after its owner raises share.version', {
  skip,
}, async (context) => {
  const cluster = await CaudalCluster.start(3, {}, undefined, await buildOf(release.commit));
  context.after(() => cluster.remove());
  const java = await ShareDriver.start(cluster.bootstrap);
  context.after(() => java.close());
  const queue = new Queue(java, 'jobs');
  await queue.ask('createTopic', { replicas: [[1, 2, 3]] });
  await queue.produce({ count: 3 });

  for (const broker of cluster.brokers.values()) {
    await broker.stop();
    broker.program = today.program;
    await broker.start();
    await cluster.untilReplicated();
  }
  const caudal = caudalFor(cluster.broker(1).bootstrap);
  assert.match(await succeeds(caudal, ['feature', 'list']), /^share\.version +0 +0-2$/m);
  await assert.rejects((await queue.consumer()).next(), /UnsupportedVersionException/);

  await queue.ask('configure', { config: { 'share.auto.offset.reset': 'earliest' } });
  await succeeds(caudal, ['feature', 'set', 'share.version', '2']);
  for (const { bootstrap } of cluster.brokers.values())
    await eventually(
      () => succeeds(caudalFor(bootstrap), ['feature', 'list']),
      (text) => /^share\.version +2 /m.test(text),
    );
  const worker = await queue.consumer();
  assert.equal(brief(await worker.next()), '0#1 1#1 2#1');
  assert.deepEqual(await worker.commit('accept', 'accept', 'accept'), []);
  assert.deepEqual(await queue.offsets(), [{ start: 3, lag: 0 }]);
});
