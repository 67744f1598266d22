// The order of forwarded writes, against a source cluster whose answers the test gives one by one.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { batchOf, record } from '../../../../test/support/wire/batch.ts';
import type { Cluster } from '../../../../client/cluster.ts';
import { ConnectionError } from '../../../../client/errors.ts';
import { zeroUuid } from '../../../../common/base/uuid.ts';
import { compressionCodec } from '../../../../common/port/compression.ts';
import type { Endpoint } from '../../../../common/port/network.ts';
import { errorCode, errorName } from '../../../../common/protocol/error-codes.ts';
import { produceApi, type ProduceRequest } from '../../../../common/protocol/generated/produce.ts';
import { batchBaseSequence } from '../../../../common/protocol/record-batch.ts';
import { notStored } from '../rules/forward/write-failures.ts';
import { type OutgoingWrite, SourceWriter } from './source-writer.ts';

interface HeldRequest {
  /** Such as `b1: 0#5 1#7` for broker 1, with the sequence 5 for partition 0, and 7 for partition 1. */
  readonly text: string;
  readonly answer: (code: number) => void;
}

class ScriptedSource {
  readonly requests: HeldRequest[] = [];
  /** Such as `5 NONE`, in the order of the results. */
  readonly results: string[] = [];
  readonly writer = new SourceWriter(() => Promise.resolve(this.#cluster()), { atEndOfTurn: queueMicrotask });
  leaderId = 1;
  produceVersion = 9;
  isReachable = true;

  get sent(): string[] {
    return this.requests.map(({ text }) => text);
  }

  write(sequence: number, fields: Partial<OutgoingWrite> = {}): OutgoingWrite {
    const write: OutgoingWrite = {
      topic: 'orders',
      sourceTopicId: zeroUuid,
      partition: 0,
      batch: batchOf([record('a')], { baseSequence: sequence }),
      writer: 4,
      mayOverlap: () => true,
      onResult: (result) => this.results.push(`${sequence} ${errorName(result.errorCode)}`),
      ...fields,
    };
    this.writer.send(write);
    return write;
  }

  async answer(request: number, code: number = errorCode.NONE): Promise<void> {
    this.requests[request]!.answer(code);
    await nextTurn();
  }

  #cluster(): Cluster {
    const metadata = (): object => ({
      brokers: [1, 2].map((nodeId) => ({ nodeId, host: `b${nodeId}`, port: 9092 })),
      topics: [
        {
          name: 'orders',
          errorCode: 0,
          topicId: zeroUuid,
          partitions: [0, 1].map((partitionIndex) => ({ partitionIndex, leaderId: this.leaderId })),
        },
      ],
    });
    const at = ({ host }: Endpoint): object => {
      if (!this.isReachable) throw new ConnectionError(host, 'refused', 'refused');
      const served = new Map([[produceApi.key, { max: this.produceVersion }]]);
      return { isOpen: true, served, request: (...args: ProduceRequest[]) => this.#hold(host, args[1]!) };
    };
    const cluster: object = { metadata, at, close: () => undefined };
    return cluster as Cluster;
  }

  #hold(host: string, { topicData, acks }: ProduceRequest): Promise<object> {
    assert.equal(acks, -1);
    const { name, partitionData } = topicData[0]!;
    const batches = partitionData.map(
      ({ index, records }) => `${index}#${batchBaseSequence(records as Uint8Array, 0)}`,
    );
    return new Promise((resolve) => {
      const answer = (code: number): void => {
        const partitionResponses = partitionData.map(({ index }) => ({
          index,
          errorCode: code,
          recordErrors: [],
        }));
        resolve({ responses: [{ name, partitionResponses }] });
      };
      this.requests.push({ text: `${host}: ${batches.join(' ')}`, answer });
    });
  }
}

test('a request has one batch of each partition, and five requests are in flight', async () => {
  const source = new ScriptedSource();
  for (let sequence = 0; sequence < 6; sequence++) source.write(sequence);
  source.write(20, { partition: 1 });
  await nextTurn();
  assert.deepEqual(source.sent, ['b1: 0#0 1#20', 'b1: 0#1', 'b1: 0#2', 'b1: 0#3', 'b1: 0#4']);
  await source.answer(0);
  assert.equal(source.sent.at(-1), 'b1: 0#5');
});

test('the second write of an unknown producer waits for the first, and fails with it', async () => {
  const source = new ScriptedSource();
  for (const sequence of [0, 1, 2]) source.write(sequence, { mayOverlap: () => false });
  await nextTurn();
  await source.answer(0, errorCode.NOT_LEADER_OR_FOLLOWER);
  assert.deepEqual(source.sent, ['b1: 0#0']);
  assert.deepEqual(source.results, [
    '0 NOT_ENOUGH_REPLICAS_AFTER_APPEND',
    '1 NOT_ENOUGH_REPLICAS',
    '2 NOT_ENOUGH_REPLICAS',
  ]);
});

test('a gap that a failed write has left is a retriable error, and any other gap is not', async () => {
  const source = new ScriptedSource();
  for (const sequence of [0, 1, 2]) source.write(sequence);
  await nextTurn();
  await source.answer(0, errorCode.NOT_ENOUGH_REPLICAS);
  await source.answer(1, errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
  await source.answer(2, errorCode.UNKNOWN_PRODUCER_ID);
  source.write(9);
  await nextTurn();
  await source.answer(3, errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
  assert.deepEqual(source.results.slice(1), [
    '1 NOT_ENOUGH_REPLICAS',
    '2 NOT_ENOUGH_REPLICAS',
    '9 OUT_OF_ORDER_SEQUENCE_NUMBER',
  ]);
});

test('a write goes to a new leader only when the old one has answered the writes before it', async () => {
  const source = new ScriptedSource();
  source.write(0);
  source.write(30, { writer: 5 });
  await nextTurn();
  source.leaderId = 2;
  await source.answer(1, errorCode.NOT_LEADER_OR_FOLLOWER);
  source.write(1);
  await nextTurn();
  assert.deepEqual(source.sent, ['b1: 0#0', 'b1: 0#30']);
  await source.answer(0);
  assert.equal(source.sent.at(-1), 'b2: 0#1');
});

test('a cancelled write takes the writes behind it along, and not those before it', async () => {
  const source = new ScriptedSource();
  const writes = [0, 1, 2].map((sequence) => source.write(sequence));
  source.writer.cancel(writes[1]!, notStored('too slow'));
  await nextTurn();
  source.writer.cancel(writes[0]!, notStored('too slow'));
  await source.answer(0);
  assert.deepEqual(source.sent, ['b1: 0#0']);
  assert.deepEqual(source.results, ['1 NOT_ENOUGH_REPLICAS', '2 NOT_ENOUGH_REPLICAS', '0 NONE']);
});

test('a write fails at once without a leader or a connection, and the next one tries again', async () => {
  const source = new ScriptedSource();
  source.leaderId = -1;
  source.write(0);
  await nextTurn();
  source.leaderId = 1;
  source.isReachable = false;
  source.write(1);
  await nextTurn();
  source.isReachable = true;
  source.write(2);
  await nextTurn();
  assert.deepEqual(source.results, ['0 NOT_ENOUGH_REPLICAS', '1 NOT_ENOUGH_REPLICAS']);
  assert.deepEqual(source.sent, ['b1: 0#2']);
});

test('a zstd batch is not sent to Kafka 2.0, and the batch of another producer is', async () => {
  const source = new ScriptedSource();
  source.produceVersion = 6;
  source.write(0, { batch: batchOf([record('a')], { attributes: compressionCodec.zstd }) });
  source.write(30, { writer: 8 });
  await nextTurn();
  assert.deepEqual(source.results, ['0 UNSUPPORTED_COMPRESSION_TYPE']);
  assert.deepEqual(source.sent, ['b1: 0#30']);
});
