// max.broker.partitions: every request that would create more partitions is rejected with a message. Everything else still works,
// including consumer groups.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  metadataApi,
  metadataRequest,
  metadataRequestTopic,
} from '../../../common/protocol/generated/metadata.ts';
import { createPartitions, createTopics, deleteTopics } from '../../../client/admin/admin.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { alterConfigs } from '../../../client/admin/configs.ts';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { ownClient } from '../../support/own-client.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';

let broker: CaudalPeer;
let admin: Cluster;

before(async () => {
  broker = await startCaudal({ settings: { 'max.broker.partitions': '20', 'num.partitions': '3' } });
  admin = ownClient(broker.bootstrap);
});

after(async () => {
  admin.close();
  await broker.remove();
});

/** Creates topics. Returns the error message of each one, or an empty string. */
async function create(...counts: readonly (readonly [string, number])[]): Promise<string[]> {
  const wanted = counts.map(([name, partitions]) => ({
    name,
    partitions,
    replicationFactor: 1,
    configs: new Map<string, string>(),
  }));
  return (await createTopics(admin, wanted)).map(({ error }) => error?.message ?? '');
}

async function growthError(name: string, count: number): Promise<string> {
  const [result] = await createPartitions(admin, new Map([[name, count]]));
  return result?.error?.message ?? '';
}

const setLimit = (max: number): Promise<void> =>
  alterConfigs(
    admin,
    { type: 'broker', name: '1' },
    { set: new Map([['max.broker.partitions', String(max)]]), remove: [] },
  );

async function gauge(name: string): Promise<number> {
  const text = await (await fetch(`http://${broker.admin}/metrics`)).text();
  return Number(new RegExp(`^${name} (\\d+)`, 'm').exec(text)?.[1]);
}

test('rejects new topics and partitions above the limit, and creates none of them', async () => {
  assert.match((await create(['million', 1_000_000]))[0]!, /POLICY_VIOLATION .*at most 10000 are made/);
  assert.deepEqual(await create(['first', 15]), ['']);
  const refused = 'second: POLICY_VIOLATION (Broker 1 would hold 21 partitions, 6 of them new: ';
  assert.deepEqual(await create(['second', 6]), [`${refused}max.broker.partitions is 20.)`]);
  // The topics of a request are checked in order. Those that fit are created.
  const [fits, over, small] = await create(['third', 3], ['fourth', 4], ['fifth', 1]);
  assert.deepEqual([fits, small], ['', '']);
  assert.match(over!, /would hold 22 partitions, 4 of them new/);
  assert.match(await growthError('first', 17), /POLICY_VIOLATION .*would hold 21 partitions, 2 of them new/);
  assert.equal(await growthError('first', 16), '');
  assert.deepEqual(
    [await gauge('kafka_server_replicamanager_partitioncount'), await gauge('caudal_partitions_max')],
    [20, 20],
  );
});

test('automatic creation of a topic above the limit fails with POLICY_VIOLATION', async () => {
  const client = await WireClient.connect(broker.bootstrap);
  try {
    const topics = [metadataRequestTopic({ name: 'by-asking' })];
    const request = metadataRequest({ topics, allowAutoTopicCreation: true });
    const answer = await client.connection.request(metadataApi, 12, request);
    assert.equal(errorName(answer.topics[0]!.errorCode), 'POLICY_VIOLATION');
  } finally {
    await client.close();
  }
});

test('__consumer_offsets is created even above the limit', async () => {
  await commitOffsets(admin, 'readers', [{ topic: 'first', partition: 0, offset: 0 }]);
  assert.equal(await gauge('kafka_server_replicamanager_partitioncount'), 70);
});

test('a higher limit applies immediately; with a lower one, existing partitions still work, also after a restart', async () => {
  assert.match((await create(['sixth', 1]))[0]!, /would hold 71 partitions, 1 of them new/);
  await setLimit(71);
  assert.deepEqual(await create(['sixth', 1]), ['']);
  await setLimit(10);
  await broker.stop();
  await broker.start();
  const client = await WireClient.connect(broker.bootstrap);
  try {
    assert.equal(await client.append('sixth', batchOf([record('one')])), 0);
  } finally {
    await client.close();
  }
  assert.match((await create(['seventh', 1]))[0]!, /would hold 72 partitions.*is 10\./);
  await setLimit(71);
  await deleteTopics(admin, ['third']);
  assert.deepEqual(await create(['eighth', 3]), ['']);
});
