/** A new cluster of three brokers survives the loss of its founder from the moment at which it reports that it is ready. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createTopics } from '../../../client/admin/admin.ts';
import { describeQuorum } from '../../../client/admin/quorum-description.ts';
import { caudalPeer } from '../../support/caudal.ts';
import { ownClient } from '../../support/own-client.ts';
import { reservePort } from '../../support/reserved-port.ts';

test('when three new brokers are ready, all of them vote, and the first one may be killed', async (context) => {
  const controllers = await Promise.all([1, 2, 3].map(async () => `127.0.0.1:${await reservePort()}`));
  const brokers = await Promise.all(
    controllers.map((controller, at) =>
      caudalPeer({
        args: ['--node-id', String(at + 1), '--controller', controller, '--peers', controllers.join()],
      }),
    ),
  );
  context.after(() => Promise.all(brokers.map((broker) => broker.remove())));
  await Promise.all(brokers.map((broker) => broker.start()));
  await brokers[0]!.kill();
  const client = ownClient(brokers[1]!.bootstrap);
  context.after(() => client.close());
  const quorum = await client.retry(() => describeQuorum(client));
  assert.equal(quorum?.nodes.filter(({ role }) => role !== 'observer').length, 3);
  const topic = { name: 'orders', partitions: 1, replicationFactor: 1, configs: new Map() };
  assert.equal((await createTopics(client, [topic]))[0]!.error, undefined);
});
