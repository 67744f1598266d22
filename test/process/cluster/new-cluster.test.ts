/** A new cluster of three brokers survives the loss of its founder from the moment at which it reports that it is ready. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { createTopics } from '../../../client/admin/admin.ts';
import { describeQuorum } from '../../../client/admin/quorum-description.ts';
import { type CaudalPeer, caudalPeer } from '../../support/caudal.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';

test('when three new brokers are ready, all of them vote, and the first one may be killed', async (context) => {
  const controllers = await Promise.all([1, 2, 3].map(async () => `127.0.0.1:${await reservePort()}`));
  const peerOf = (id: number, ...more: string[]): Promise<CaudalPeer> =>
    caudalPeer({
      args: [
        '--node-id',
        String(id),
        '--controller',
        controllers[id - 1]!,
        '--peers',
        controllers.join(),
        ...more,
      ],
    });
  const brokers = await Promise.all([1, 2, 3].map((id) => peerOf(id)));
  // This node lets the cluster be founded, but does not join it. So the time without voters lasts until the test ends it.
  const stranger = await peerOf(3, '--cluster-id', 'AAAAAAAAAAAAAAAAAAAABQ');
  context.after(() => Promise.all([stranger, ...brokers].map((broker) => broker.remove())));
  const strangerEnded = assert.rejects(stranger.start(), /ended before it was ready/);
  const firstTwo = Promise.all([brokers[0]!.start(), brokers[1]!.start()]);
  const waits = (text: string): boolean => text.includes('the new cluster has 1 of its 3 voters');
  const readiness = (): Promise<string> =>
    fetch(`http://${brokers[0]!.admin}/readyz`).then(
      async (response) => (response.ok ? 'ready' : response.text()),
      () => 'not listening',
    );
  assert.notEqual(await eventually(readiness, (text) => text === 'ready' || waits(text)), 'ready');
  await stranger.kill();
  await strangerEnded;
  await Promise.all([firstTwo, brokers[2]!.start()]);
  await brokers[0]!.kill();
  const client = ownClient(brokers[1]!.bootstrap, {
    requestTimeoutMs: patienceMs,
    retryTimeoutMs: patienceMs,
  });
  context.after(() => client.close());
  // The quorum has no description until the two others have elected a leader.
  const quorum = await eventually(
    () => client.retry(() => describeQuorum(client)),
    (described) => described !== undefined,
  );
  assert.equal(quorum?.nodes.filter(({ role }) => role !== 'observer').length, 3);
  const topic = { name: 'orders', partitions: 1, replicationFactor: 1, configs: new Map() };
  assert.equal((await createTopics(client, [topic]))[0]!.error, undefined);
});
