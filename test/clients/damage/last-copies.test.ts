/** Real brokers with their default settings keep the last intact copy of a batch, and give it to kcat. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import type { Producer } from 'kafkajs';
import { alterConfigs } from '../../../client/admin/configs.ts';
import { listReassignments } from '../../../client/admin/moves.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  alterPartitionReassignmentsApi,
  alterPartitionReassignmentsRequest,
} from '../../../common/protocol/generated/alter-partition-reassignments.ts';
import { caudalCommand } from '../../support/caudal.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { foreignClient } from '../../support/foreign-client.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { mustRun } from '../../support/process.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { until, untilPasses } from '../../support/until.ts';
import { WireClient } from '../../support/wire/client.ts';
import { DamagedFiles, flipOf } from './damaged-files.ts';
import { Ledger } from './ledger.ts';

const ids = [1, 2, 3];
/** Such a batch bypasses the write-ahead log, which would repair it at a start. */
const batch = { records: 500, valueBytes: 300 };
const options = { timeout: 3 * patienceMs };
const skip = await skipWithout('kcat');

let cluster: CaudalCluster;
let files: DamagedFiles;
let client: Cluster;
let producer: Producer;
/** It is written before the restarts of the other cases. Otherwise its leader would serve it from memory. */
let running: Ledger;

async function filledTopic(
  topic: string,
  records: number,
  replicas: number[],
  configs = {},
): Promise<Ledger> {
  const wire = await WireClient.connect(cluster.broker(1).bootstrap);
  await wire.createTopic(topic, { replicas: [replicas], configs }).finally(() => wire.close());
  const ledger = new Ledger({ topic, valueBytes: batch.valueBytes });
  while (ledger.end < records) await ledger.write(producer, batch.records);
  return ledger;
}

/** Returns false if that broker does not have the batch yet. */
function flip(id: number, { name }: Ledger, batchIndex: number): boolean {
  const [path] = files.segmentsOf(id, name);
  if (path === undefined) return false;
  return files.damage(name, path, (batches) => batches[batchIndex] && flipOf(batches[batchIndex]));
}

function flipInEachReplica(ledger: Ledger): void {
  for (const id of ids) assert.ok(flip(id, ledger, 2 * id - 1));
}

async function restartAll(end: 'stop' | 'kill', meanwhile: () => void): Promise<void> {
  await Promise.all(ids.map((id) => cluster.broker(id)[end]()));
  meanwhile();
  await Promise.all(ids.map((id) => cluster.broker(id).start()));
}

/** No reader meets the damage of a follower, and the scrubber has a period of days. So a command asks for the check. */
async function assertWhole(ledger: Ledger, topic: string): Promise<void> {
  await ledger.readAll(cluster.bootstrap);
  await ledger.write(producer, 1);
  await cluster.untilReplicated();
  await mustRun(caudalCommand, ['topic', 'verify', topic, '--bootstrap-server', cluster.bootstrap]);
  await untilPasses(() => files.assertIntact(ledger.name, ids));
  await ledger.readAll(cluster.bootstrap);
}

async function limitCopies(id: number, bytesPerSecond: number): Promise<void> {
  const set = new Map([['follower.replication.throttled.rate', String(bytesPerSecond)]]);
  await alterConfigs(client, { type: 'broker', name: String(id) }, { set, remove: [] }, { atBroker: true });
}

describe('the last intact copy of a batch', { skip }, () => {
  before(async () => {
    cluster = await CaudalCluster.start(ids.length);
    files = new DamagedFiles(cluster);
    client = ownClient(cluster.bootstrap);
    producer = foreignClient(cluster.bootstrap).producer({ idempotent: true });
    await producer.connect();
    running = await filledTopic('running', 4_000, ids);
  });

  after(async () => {
    await producer?.disconnect();
    client?.close();
    await cluster?.remove();
  });

  test('a move of an only replica does not end on a damaged copy', options, async () => {
    const ledger = await filledTopic('moved', 20_000, [1], {
      'follower.replication.throttled.replicas': '*',
    });
    await limitCopies(2, 500_000);
    const topics = [{ name: 'moved', partitions: [{ partitionIndex: 0, replicas: [2] }] }];
    const request = alterPartitionReassignmentsRequest({ topics });
    const { responses } = await client.askAdmin(alterPartitionReassignmentsApi, request);
    assert.equal(responses[0]?.partitions[0]?.errorCode, errorCode.NONE);
    await until('the new copy has its second batch', () => flip(2, ledger, 1));
    assert.equal((await listReassignments(client)).length, 1, 'the move still runs');
    await limitCopies(2, 1e12);
    await until('the old copy is deleted', () => files.segmentsOf(1, ledger.name).length === 0);
    files.assertIntact(ledger.name, [2]);
    await ledger.readAll(cluster.bootstrap);
  });

  for (const [end, topic] of [
    ['stop', 'stopped'],
    ['kill', 'killed'],
  ] as const)
    test(`three ${topic} replicas get a flipped byte each, in different batches`, options, async () => {
      const ledger = await filledTopic(topic, 4_000, ids);
      await restartAll(end, () => flipInEachReplica(ledger));
      await assertWhole(ledger, topic);
    });

  test('three running replicas get a flipped byte each, in different batches', options, async () => {
    flipInEachReplica(running);
    await assertWhole(running, 'running');
  });
});
