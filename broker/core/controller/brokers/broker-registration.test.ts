// Registration of brokers that join others. The error codes are those of Apache Kafka 4.4.

import assert from 'node:assert/strict';
import test from 'node:test';
import { ClusterFixture, directoryOf } from '../../../../test/sim/metadata/cluster-fixture.ts';
import type { Uuid } from '../../../../common/base/brand.ts';
import { zeroUuid } from '../../../../common/base/uuid.ts';
import { errorName } from '../../../../common/protocol/error-codes.ts';
import type { RegisterBrokerCommand } from './broker-registration.ts';

const incarnationId = 'incarnationAAAAAAAAAAA' as Uuid;
/** The ranges of a broker that supports every `metadata.version`, and a feature. */
const range = (name: string, min: number, max: number): RegisterBrokerCommand['features'] => [
  { name: 'metadata.version', minSupportedVersion: 7, maxSupportedVersion: 33 },
  { name, minSupportedVersion: min, maxSupportedVersion: max },
];

const refusals: Readonly<Record<string, readonly [string, Partial<RegisterBrokerCommand>]>> = {
  'no log directory': ['INVALID_REGISTRATION', { logDirs: [] }],
  'the zero directory id': ['INVALID_REGISTRATION', { logDirs: [zeroUuid] }],
  'a directory id twice': ['INVALID_REGISTRATION', { logDirs: [directoryOf(6), directoryOf(6)] }],
  'the directory of another broker': ['INVALID_REGISTRATION', { logDirs: [directoryOf(1)] }],
  'a missing feature of the cluster': ['UNSUPPORTED_VERSION', { features: range('g', 0, 1) }],
  'a missing metadata.version': ['INVALID_REGISTRATION', { features: range('f', 0, 3).slice(1) }],
  'a range below the level of the cluster': ['UNSUPPORTED_VERSION', { features: range('f', 0, 2) }],
  'a range above the level of the cluster': ['UNSUPPORTED_VERSION', { features: range('f', 4, 5) }],
};

for (const [what, [expected, fields]] of Object.entries(refusals)) {
  test(`registration refuses ${what} with ${expected}`, () => {
    const cluster = new ClusterFixture(0);
    cluster.register(1, { features: range('f', 0, 3) });
    assert.equal(cluster.register(6, { features: range('f', 3, 9) }).errorCode, 0);
    const response = cluster.register(6, { features: range('f', 3, 9), ...fields });
    assert.deepEqual([errorName(response.errorCode), response.brokerEpoch], [expected, -1]);
    assert.deepEqual(cluster.records, []);
  });
}

test('the first broker sets the feature levels, later ones do not raise them', () => {
  const cluster = new ClusterFixture(0);
  cluster.register(1, { features: range('f', 0, 3) });
  cluster.register(2, { features: [...range('f', 0, 9), ...range('g', 0, 1).slice(1)] });
  assert.deepEqual(Object.fromEntries(cluster.image.features), { 'metadata.version': 33, f: 3 });
});

test('a cluster without metadata.version gets the highest levels that all its brokers support', () => {
  const cluster = new ClusterFixture(0);
  const old = range('f', 0, 3).slice(1);
  for (const id of [1, 2]) cluster.register(id, { features: old });
  cluster.register(1, { features: range('f', 0, 9) });
  assert.deepEqual([...cluster.image.features], []);
  cluster.register(2, { features: range('f', 0, 4) });
  assert.deepEqual(Object.fromEntries(cluster.image.features), { 'metadata.version': 33, f: 4 });
});

test('another process with the id of a live broker is refused, unless it has the same log directory', () => {
  const cluster = new ClusterFixture();
  const joining = { previousMayRun: true };
  const other = cluster.register(1, { joining, logDirs: [directoryOf(9)] });
  assert.equal(errorName(other.errorCode), 'DUPLICATE_BROKER_REGISTRATION');
  assert.equal(cluster.register(1, { joining }).errorCode, 0);
  assert.equal(cluster.register(1, { logDirs: [directoryOf(9)] }).errorCode, 0);
});

test('the broker epoch is the offset of the registration record, whatever stands before it in the log', () => {
  const cluster = new ClusterFixture();
  cluster.nextOffset += 3;
  const at = cluster.nextOffset;
  assert.equal(cluster.register(1, { incarnationId }).brokerEpoch, at);
  assert.equal(cluster.records[0]?.type, 'RegisterBrokerRecord');
  assert.equal(cluster.broker(1).epoch, at);
});

test('a process that registers again keeps its epoch, its state and its leaderships', () => {
  const cluster = new ClusterFixture();
  const { brokerEpoch } = cluster.register(2, { incarnationId });
  cluster.heartbeat(2);
  cluster.create('u', [2, 1]);
  assert.equal(cluster.register(2, { incarnationId, rack: 'b' }).brokerEpoch, brokerEpoch);
  const { fenced, rack } = cluster.broker(2);
  assert.deepEqual([fenced, rack, cluster.partition('u').leader], [false, 'b', 2]);
});

test('a new process starts fenced, and the leaderships of the old one move in the same batch', () => {
  const cluster = new ClusterFixture();
  cluster.register(1);
  assert.equal(cluster.broker(1).fenced, true);
  assert.deepEqual(cluster.state(), [[1, 2, 3], [2, 3], 2]);
});

test('a broker with an empty log directory does not lead the partitions whose only copy it had', () => {
  const cluster = new ClusterFixture();
  cluster.create('only', [1]);
  const restart = (fields: Partial<RegisterBrokerCommand>): number => {
    cluster.register(1, fields);
    cluster.heartbeat(1);
    return cluster.partition('only').leader;
  };
  assert.equal(restart({ cleanShutdown: false }), 1);
  assert.equal(restart({ logDirs: [directoryOf(9)] }), -1);
  assert.deepEqual(cluster.partition('only').directories, [directoryOf(9)]);
  assert.equal(restart({ logDirs: [directoryOf(9)] }), -1, 'the next start does not forget it');
});
