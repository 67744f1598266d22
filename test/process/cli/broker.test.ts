// `caudal broker drain` and `undrain`, on a broker that has no others to take its replicas. test/sim/balance drains a broker of a
// cluster.

import { after, before, test } from 'node:test';

import { type Peer, startPeer } from '../../support/peer.ts';
import { type Caudal, caudalFor, failsWith, succeeds } from '../../support/package/caudal-command.ts';
import assert from 'node:assert/strict';

let peer: Peer;
let caudal: Caudal;

before(async () => {
  peer = await startPeer();
  caudal = caudalFor(peer.bootstrap);
});
after(() => peer.remove());

test('drain names the topics that no other broker can take, and ends when there are none', async () => {
  assert.equal(await succeeds(caudal, ['broker', 'drain', '1']), 'Broker 1 is empty.\n');
  await succeeds(caudal, ['topic', 'create', 'orders']);
  const message =
    /topic orders stays on broker 1: its replication factor is 1, and there are 0 other brokers/;
  await failsWith(caudal, { code: 1, message }, ['broker', 'drain', '1']);
  assert.equal(await succeeds(caudal, ['broker', 'undrain', '1']), 'Broker 1 takes replicas again.\n');
  await failsWith(caudal, { code: 1, message: /no such broker is registered/ }, ['broker', 'drain', '7']);
});
