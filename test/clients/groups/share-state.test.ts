/**
 * The five APIs of the share coordinator, and the records that they leave in `__share_group_state`. Kafka's formatter and Caudal's machine
 * both read these records. With `CAUDAL_PEER=kafka`, the answers and the records are those of Apache Kafka.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  coordinatorKeyOf,
  type SharePartitionKey,
  type StateCommand,
  type StateOperation,
  type StateResponse,
} from '../../../broker/features/share-groups/rules/state/share-state.ts';
import { ShareStateMachine } from '../../../broker/features/share-groups/rules/state/state-machine.ts';
import { readStateRecord } from '../../../broker/features/share-groups/rules/state/state-records.ts';
import { coordinatorPartition } from '../../../broker/host/coordinator/coordinator-partition.ts';
import { shareStateTopicName } from '../../../broker/host/coordinator/internal-topics.ts';
import { stateApis } from '../../../broker/features/share-groups/state/state-apis.ts';
import { offset, wallMs } from '../../../common/base/brand.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  findCoordinatorApi,
  findCoordinatorRequest,
} from '../../../common/protocol/generated/find-coordinator.ts';
import { Reader } from '../../../common/protocol/reader.ts';
import { brokerOfFile, eventually } from '../../support/brokers/peer-fixture.ts';
import { OfficialTools } from '../../support/programs/official-tools.ts';
import { skipWithout } from '../../support/toolchain.ts';

const skip = await skipWithout('java');
const partitionCount = 7;
const broker = brokerOfFile({
  'share.coordinator.state.topic.num.partitions': `${partitionCount}`,
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
  'share.coordinator.snapshot.update.records.per.snapshot': '2',
});

const batch = (firstOffset: number, lastOffset: number, deliveryState: number, deliveryCount: number) => ({
  firstOffset,
  lastOffset,
  deliveryState,
  deliveryCount,
});
const merged = [batch(12, 14, 2, 1), batch(15, 16, 0, 2), batch(17, 19, 2, 1), batch(30, 30, 4, 5)];
const epochs = { stateEpoch: 3, leaderEpoch: 5 };

async function ask<Name extends StateOperation>(
  name: Name,
  command: StateCommand<Name>,
): Promise<StateResponse<Name>> {
  const { groupId, topicId } = command;
  const api = stateApis[name];
  const request = { groupId, topics: [{ topicId, partitions: [{ leaderEpoch: 0, ...command }] }] };
  return (await broker().client.connection.request(api, api.stableVersion, request)).results[0]!
    .partitions[0]!;
}

const errorOf = async <Name extends StateOperation>(
  name: Name,
  command: StateCommand<Name>,
): Promise<string> => errorName((await ask(name, command)).errorCode);

/** Returns a share partition without state, once its coordinator serves. */
async function newKey(name: string): Promise<SharePartitionKey> {
  const key = { groupId: 'team:workers', topicId: await broker().client.createTopic(name), partition: 0 };
  const request = findCoordinatorRequest({ keyType: 2, coordinatorKeys: [coordinatorKeyOf(key)] });
  await eventually(
    () => broker().client.connection.request(findCoordinatorApi, 6, request),
    ({ coordinators }) => coordinators[0]!.errorCode === 0,
  );
  await eventually(
    () => errorOf('readSummary', key),
    (error) => error === 'NONE',
  );
  return key;
}

/** Leaves five records: a snapshot, two updates, a snapshot and an update. */
async function fill(key: SharePartitionKey): Promise<void> {
  assert.equal(await errorOf('initialize', { ...key, stateEpoch: 3, startOffset: 10 }), 'NONE');
  assert.equal(await errorOf('read', { ...key, leaderEpoch: 5 }), 'NONE');
  for (const [startOffset, deliveryCompleteCount, ...stateBatches] of [
    [10, 0, batch(10, 19, 0, 1), batch(15, 16, 0, 2)],
    [12, 6, batch(11, 19, 2, 1)],
    [12, 7, batch(30, 30, 4, 5), batch(13, 13, 0, 1)],
  ] as const)
    assert.equal(
      await errorOf('write', { ...key, ...epochs, startOffset, deliveryCompleteCount, stateBatches }),
      'NONE',
    );
}

const partitionOf = (key: SharePartitionKey): number =>
  coordinatorPartition(coordinatorKeyOf(key), partitionCount);

test('the state of a share partition is initialized, merged, fenced and deleted', async () => {
  const key = await newKey('answers');
  const write = { ...key, ...epochs, startOffset: 50, deliveryCompleteCount: 0, stateBatches: [] };
  const summary = async (): Promise<number[]> => {
    const { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount } = await ask('readSummary', key);
    return [stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount];
  };
  assert.equal(await errorOf('read', { ...key, leaderEpoch: 5 }), 'INVALID_REQUEST');
  assert.equal(await errorOf('write', write), 'INVALID_REQUEST');
  await fill(key);
  assert.equal(await errorOf('write', { ...write, leaderEpoch: 4 }), 'FENCED_LEADER_EPOCH');
  assert.equal(await errorOf('write', { ...write, stateEpoch: 2 }), 'FENCED_STATE_EPOCH');
  assert.equal(await errorOf('read', { ...key, leaderEpoch: 4 }), 'FENCED_LEADER_EPOCH');
  assert.equal(await errorOf('initialize', { ...key, stateEpoch: 2, startOffset: 0 }), 'FENCED_STATE_EPOCH');
  assert.deepEqual(await summary(), [3, 5, 12, 7]);
  assert.deepEqual((await ask('read', { ...key, leaderEpoch: 5 })).stateBatches, merged);
  for (let time = 0; time < 2; time++) assert.equal(await errorOf('delete', key), 'NONE');
  assert.deepEqual(await summary(), [0, 0, -1, -1]);
});

test("Caudal's machine loads the records from the partition that the key's hash selects", async () => {
  const key = await newKey('loaded');
  await fill(key);
  const machine = new ShareStateMachine({ updatesPerSnapshot: 2, leaderEpochOf: () => 0 });
  for (const record of await broker().client.readAll(shareStateTopicName, 0, partitionOf(key)))
    machine.apply(
      readStateRecord(new Reader(record.key!), record.value && new Reader(record.value))!,
      offset(record.offset),
    );
  const { response } = machine.decide('read', { ...key, leaderEpoch: 5 }, wallMs(0));
  assert.deepEqual([response.stateEpoch, response.startOffset, response.stateBatches], [3, 12, merged]);
});

test("Kafka's formatter reads snapshots, updates and tombstones", { skip }, async (context) => {
  const key = await newKey('formatted');
  const first = await broker().client.highWatermark(shareStateTopicName, partitionOf(key));
  await fill(key);
  await ask('delete', key);
  const tools = await OfficialTools.start();
  context.after(() => tools.close());
  const formatter = 'org.apache.kafka.tools.consumer.group.share.ShareGroupStateMessageFormatter';
  const args = `--bootstrap-server ${broker().peer.bootstrap} --topic ${shareStateTopicName} --partition ${partitionOf(key)} --offset ${first} --max-messages 6 --formatter ${formatter}`;
  const { exit, stdout, stderr } = await tools.run('console-consumer', args.split(' '));
  assert.equal(exit, 0, stderr);
  const records = JSON.parse(`[${stdout.trim().replaceAll(/}\s*{"key"/g, '},{"key"')}]`) as {
    key: unknown;
    value: { data: Record<string, unknown> } | null;
  }[];
  assert.deepEqual(
    records.map((one) => one.key),
    [0, 1, 1, 0, 1, 0].map((type) => ({ type, data: key })),
  );
  const { createTimestamp, writeTimestamp, ...snapshot } = records[3]!.value!.data;
  assert.deepEqual(snapshot, {
    ...epochs,
    snapshotEpoch: 1,
    startOffset: 12,
    deliveryCompleteCount: 6,
    stateBatches: merged.slice(0, 3),
  });
  assert.ok(Number(createTimestamp) > 0 && createTimestamp === writeTimestamp);
  assert.deepEqual(records[4]!.value!.data, {
    snapshotEpoch: 1,
    leaderEpoch: 5,
    startOffset: 12,
    deliveryCompleteCount: 7,
    // The write also had offset 13, which was already acknowledged.
    stateBatches: [merged[3]],
  });
  assert.equal(records[5]!.value, null);
});
