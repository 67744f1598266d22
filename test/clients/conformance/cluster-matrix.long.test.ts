/**
 * Runs clients through the group scenarios on a cluster of three brokers, while one broker at a time is killed and started again.
 * Leaders and coordinators move all the time, and nothing that a scenario promises may change.
 */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { RollingKills } from '../../support/rolling-kills.ts';
import { Fixture } from './fixture.ts';
import { BrokerRequests } from './group/broker-requests.ts';
import { brokerSettings, cellsByScenario, declareMatrix } from './group/matrix.ts';

let fixture: Fixture<CaudalCluster>;
let kills: RollingKills;
before(async () => {
  const settings = {
    ...brokerSettings,
    'default.replication.factor': '3',
    'min.insync.replicas': '2',
    // Time to find the new coordinator, also on a busy machine. A session must expire between two rounds of RollingKills.
    'group.consumer.session.timeout.ms': '20000',
    // librdkafka ignores a response that takes longer than this interval, and does not ask again for the assignment in it.
    'group.consumer.heartbeat.interval.ms': '2000',
  };
  fixture = new Fixture(await CaudalCluster.start(3, settings));
  const requests = new BrokerRequests(fixture.peer.bootstrap);
  await requests.untilGroupsAreServed();
  requests.close();
  kills = new RollingKills(fixture.peer);
});
after(async () => {
  await kills?.stop().catch(() => undefined);
  await fixture?.close();
});

await declareMatrix({
  fixture: () => fixture,
  cells: cellsByScenario.flat(),
  clientsAtOnce: 3,
});

test('each broker was killed, and everything is replicated again', async (t) => {
  await kills.stop();
  t.diagnostic(`${kills.count} kills`);
  assert.ok(kills.count >= fixture.peer.brokers.size);
});
