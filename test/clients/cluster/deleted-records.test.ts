/** DeleteRecords below `min.insync.replicas`, with Java's admin client. Kafka Streams purges its repartition topics with that client. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { thisMachine } from '../../support/caudal.ts';
import { describeQuorum } from '../../../client/admin/quorum-description.ts';
import { ownClient } from '../../support/own-client.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { record } from '../../support/wire/batch.ts';
import { ClusterClient } from '../../support/wire/cluster-client.ts';
import { java } from '../conformance/clients.ts';

const topic = 'orders';
const skip = await skipWithout('java');

test("Java's admin client retries a deletion until enough replicas have it", { skip }, async (context) => {
  // Two brokers have one voter, so the other one can stop.
  const cluster = await CaudalCluster.start(2, {}, () => thisMachine, { voters: 1 });
  context.after(() => cluster.remove());
  const own = ownClient(cluster.bootstrap);
  context.after(() => own.close());
  const { leaderId } = (await describeQuorum(own))!;
  const follower = cluster.broker(3 - leaderId);
  const admin = await java.start(cluster.broker(leaderId).bootstrap);
  context.after(() => admin.close());
  const client = new ClusterClient(own);
  const configs = { 'min.insync.replicas': 2 };
  await client.createTopic(topic, { replicas: [[leaderId, 3 - leaderId]], configs });
  await client.append(topic, [record('a'), record('b'), record('c')]);
  await follower.stop();

  let hasEnded = false;
  const deleted = admin.deleteRecords(topic, 0, 2).finally(() => (hasEnded = true));
  await eventually(
    () => client.logStart(topic),
    (start) => start === 2,
  );
  // This call uses the connection of the deletion. So the deletion has got its first response, and blocks no other call.
  assert.equal(await admin.listOffset(topic, 0, 'earliest'), 2);
  assert.equal(hasEnded, false, 'one replica confirms no deletion');
  await follower.start();
  assert.equal(await deleted, 2);
});
