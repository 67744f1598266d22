// Heartbeats, the controlled shutdown, and the fencing of brokers that are silent.

import assert from 'node:assert/strict';
import test from 'node:test';
import { ClusterFixture } from '../../../../test/sim/metadata/cluster-fixture.ts';
import { brokerId } from '../../../../common/base/brand.ts';
import { errorName } from '../../../../common/protocol/error-codes.ts';
import { isDraining } from '../../config/broker-marks.ts';
import { configResourceType } from '../../metadata/configs.ts';

test('a heartbeat with an old broker epoch, or from an unregistered broker, gets STALE_BROKER_EPOCH', () => {
  const cluster = new ClusterFixture();
  assert.equal(errorName(cluster.heartbeat(1, { brokerEpoch: 99 }).errorCode), 'STALE_BROKER_EPOCH');
  const unknown = cluster.heartbeat(1, { brokerId: 9 as never });
  assert.equal(errorName(unknown.errorCode), 'STALE_BROKER_EPOCH');
});

test('a broker becomes active when it has read its own registration and asks for it', () => {
  const cluster = new ClusterFixture();
  const { brokerEpoch } = cluster.register(1);
  const states = [
    cluster.heartbeat(1, { currentMetadataOffset: brokerEpoch - 1 }),
    cluster.heartbeat(1, { wantFence: true }),
    cluster.heartbeat(1),
    cluster.heartbeat(1, { currentMetadataOffset: 0 }),
  ].map(({ isCaughtUp, isFenced }) => ({ isCaughtUp, isFenced }));
  assert.deepEqual(states, [
    { isCaughtUp: false, isFenced: true },
    { isCaughtUp: true, isFenced: true },
    { isCaughtUp: true, isFenced: false },
    { isCaughtUp: false, isFenced: false },
  ]);
});

test('a paused broker serves again only after it has read what happened since it was fenced', () => {
  const cluster = new ClusterFixture();
  const before = cluster.image.lastContainedOffset;
  cluster.fence(1);
  assert.equal(cluster.heartbeat(1, { currentMetadataOffset: before }).isFenced, true);
  assert.equal(cluster.heartbeat(1).isFenced, false);
});

test('a broker whose log directories are all cordoned gets no new partitions, and keeps the others', () => {
  const cluster = new ClusterFixture(3);
  const leaderOfNew = (name: string): number => {
    cluster.create(name, []);
    return cluster.partition(name).leader;
  };
  for (const id of [1, 2]) cluster.heartbeat(id, { cordonedLogDirs: cluster.broker(id).logDirs });
  cluster.heartbeat(1);
  for (const name of ['a', 'b', 'c', 'd']) assert.equal(leaderOfNew(name), 3);
  assert.equal(cluster.partition().leader, 1);
  cluster.heartbeat(3, { cordonedLogDirs: cluster.broker(3).logDirs });
  for (const id of [1, 2]) cluster.heartbeat(id, { cordonedLogDirs: [] });
  for (const name of ['e', 'f', 'g', 'h']) assert.notEqual(leaderOfNew(name), 3);
});

test('new leaders and the fencing of silent brokers are in one batch', () => {
  const cluster = new ClusterFixture();
  cluster.create('u', [2, 1, 4]);
  const { epoch } = cluster.broker(5);
  assert.deepEqual(cluster.fence(1, 2).fenced, [1, 2]);
  assert.deepEqual([cluster.partition().leader, cluster.partition('u').leader], [3, 4]);
  assert.deepEqual(cluster.fence(1).fenced, [], 'already fenced');
  cluster.register(5);
  const late = { brokers: [{ brokerId: 5 as never, brokerEpoch: epoch }] };
  assert.deepEqual(cluster.do('fenceBrokers', late).fenced, [], 'registered again');
});

test('a controlled shutdown moves the leaderships, and ends when all other brokers know the new leaders', () => {
  const cluster = new ClusterFixture();
  cluster.create('only', [1]);
  const before = cluster.image.lastContainedOffset;
  const ask = (othersMetadataOffset: number): boolean =>
    cluster.heartbeat(1, { wantShutDown: true, othersMetadataOffset }).shouldShutDown;
  assert.equal(ask(before), false);
  assert.deepEqual(cluster.state(), [[1, 2, 3], [2, 3], 2]);
  assert.equal(cluster.partition('only').leader, 1, 'nobody else can lead it');
  assert.equal(ask(before), false);
  assert.equal(ask(cluster.image.lastContainedOffset), true);
  assert.equal(cluster.partition('only').leader, -1);
  assert.equal(cluster.heartbeat(1).isFenced, true, 'it serves again only as a new process');
});

test('a broker without leaderships that can move may stop at once', () => {
  const cluster = new ClusterFixture();
  cluster.create('only', [4]);
  const { isFenced, shouldShutDown } = cluster.heartbeat(4, { wantShutDown: true, othersMetadataOffset: 0 });
  assert.deepEqual([isFenced, shouldShutDown], [true, true]);
  assert.deepEqual(cluster.partition('only').eligibleLeaderReplicas, [4]);
});

test('a broker that cannot write leads only what no other broker can lead, until it can write again', () => {
  const cluster = new ClusterFixture();
  cluster.create('only', [1]);
  const offlineLogDirs = [...cluster.broker(1).logDirs];
  assert.equal(cluster.heartbeat(1, { offlineLogDirs }).isFenced, false);
  assert.deepEqual(cluster.state(), [[1, 2, 3], [2, 3], 2]);
  assert.equal(cluster.partition('only').leader, 1);
  cluster.fence(1);
  assert.equal(cluster.heartbeat(1, { offlineLogDirs }).isFenced, false, 'it serves again after a pause');
  assert.equal(cluster.partition('only').leader, 1);
  assert.equal(cluster.broker(1).isDemoted, true);
  const before = cluster.image.lastContainedOffset - 10;
  cluster.heartbeat(1, { currentMetadataOffset: before });
  assert.equal(cluster.broker(1).isDemoted, true, 'an old heartbeat changes nothing');
  cluster.heartbeat(1);
  assert.equal(cluster.broker(1).isDemoted, false);
});

test('an unregistered broker leaves every ISR, and is unknown from then on', () => {
  const cluster = new ClusterFixture();
  const remove = (): string => errorName(cluster.do('unregisterBroker', { brokerId: 1 as never }).errorCode);
  assert.equal(remove(), 'NONE');
  assert.deepEqual(cluster.state(), [[1, 2, 3], [2, 3], 2]);
  assert.equal(remove(), 'BROKER_ID_NOT_REGISTERED');
});

test('a new broker with the id of a drained one is not drained', () => {
  const cluster = new ClusterFixture();
  const resource = { type: configResourceType.broker, name: '1' };
  const changes = [{ name: 'broker.drain', operation: 'set' as const, value: 'true' }];
  cluster.do('alterConfigs', { resources: [{ resource, changes }], replace: false, validateOnly: false });
  assert.ok(isDraining(cluster.image, brokerId(1)));
  cluster.do('unregisterBroker', { brokerId: brokerId(1) });
  assert.ok(!isDraining(cluster.image, brokerId(1)));
});
