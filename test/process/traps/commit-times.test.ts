// A broker whose topics use LogAppendTime accepts offset commits, and still has them after a restart. Runs on Caudal and Apache
// Kafka.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { brokerOfFile } from '../../support/brokers/peer-fixture.ts';

const broker = brokerOfFile({ 'log.message.timestamp.type': 'LogAppendTime' });

test('accepts commits when topics use LogAppendTime', async () => {
  const topic = await broker().topic({ partitions: 2 });
  await broker().client.mustCommit('stamped', topic, [3, 4]);
  await broker().client.mustCommit('stamped', topic, [5]);
  assert.deepEqual(await broker().client.committed('stamped', topic, [0, 1]), [5, 4]);
  await broker().restart();
  await broker().client.untilCoordinated('stamped');
  assert.deepEqual(await broker().client.committed('stamped', topic, [0, 1]), [5, 4]);
});
