/**
 * A second kill right after the first recovery, before any client request. State that the first recovery rebuilt from the log must
 * also be known after the second one, which reads less of the log. Clients depend on it: they retry any of a producer's last five
 * batches, and ask for the end offsets of leader epochs.
 */
import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { nodeCrc32c } from '../../../common/os/checksum.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  initProducerIdApi,
  initProducerIdRequest,
} from '../../../common/protocol/generated/init-producer-id.ts';
import {
  offsetForLeaderEpochApi,
  offsetForLeaderEpochRequest,
  offsetForLeaderEpochRequestPartition,
  offsetForLeaderEpochRequestTopic,
} from '../../../common/protocol/generated/offset-for-leader-epoch.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import { createTopics } from '../../../client/admin/admin.ts';
import { encodeProduceBatch } from '../../../client/batch-encoder.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { mustHold } from '../../support/violation.ts';
import { produceOf } from '../../support/wire/requests.ts';

const topic = 'twice';
const batchesKept = 5;
const recordsPerBatch = 3;

interface Answer {
  readonly code: number;
  readonly offset: number;
}

describe('two kills in a row', () => {
  let broker: CaudalPeer;
  let cluster: Cluster;

  beforeEach(async () => {
    broker = await startCaudal();
    cluster = ownClient(broker.bootstrap, { retryTimeoutMs: patienceMs });
    const [created] = await createTopics(cluster, [
      { name: topic, partitions: 1, replicationFactor: 1, configs: new Map() },
    ]);
    assert.equal(created?.error, undefined);
  });
  afterEach(async () => {
    cluster.close();
    await broker.remove();
  });

  async function killTwice(): Promise<void> {
    for (let kills = 0; kills < 2; kills++) {
      await broker.kill();
      await broker.start();
    }
    cluster.close();
    cluster = ownClient(broker.bootstrap, { retryTimeoutMs: patienceMs });
  }

  /** Sends batch `index` of a producer, with the same bytes each time. */
  async function send(producerId: number, index: number): Promise<Answer> {
    const route = await cluster.route(topic);
    const records = Array.from({ length: recordsPerBatch }, (_, place) => ({
      key: null,
      value: Buffer.from(`${index}/${place}`),
      headers: [],
      timestamp: 1_700_000_000_000,
    }));
    const producer = { producerId, producerEpoch: 0, baseSequence: index * recordsPerBatch };
    const codecs = { crc32c: nodeCrc32c, compression: undefined };
    const bytes = await encodeProduceBatch(records, { codec: 'none', producer }, codecs);
    const request = produceOf(topic, bytes, { topicId: route.topicId, timeoutMs: patienceMs });
    const response = await (await cluster.any()).request(produceApi, request);
    const answer = response.responses[0]?.partitionResponses[0];
    return { code: answer?.errorCode ?? -1, offset: answer?.baseOffset ?? -1 };
  }

  test('retries of the last five batches of a producer are still recognised', async () => {
    const request = initProducerIdRequest({ transactionalId: null, transactionTimeoutMs: 60_000 });
    const { producerId } = await (await cluster.any()).request(initProducerIdApi, request);
    const first: Answer[] = [];
    for (let index = 0; index <= batchesKept; index++) first.push(await send(producerId, index));
    assert.deepEqual(
      first.map(({ code }) => code),
      Array.from({ length: batchesKept + 1 }, () => errorCode.NONE),
    );
    await killTwice();
    for (let index = 1; index <= batchesKept; index++) {
      const retried = await send(producerId, index);
      await mustHold(`batch ${index} is stored once`, () => assert.deepEqual(retried, first[index]));
    }
    assert.equal((await send(producerId, 0)).code, errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    const next = await send(producerId, batchesKept + 1);
    assert.deepEqual(next, { code: errorCode.NONE, offset: (batchesKept + 1) * recordsPerBatch });
  });

  test('the last leader epoch and its end offset are still known', async () => {
    // Records of an epoch that is in no checkpoint.
    await broker.kill();
    await broker.start();
    cluster.close();
    cluster = ownClient(broker.bootstrap, { retryTimeoutMs: patienceMs });
    const { leaderEpoch } = (await cluster.route(topic)).partitions[0]!;
    assert.equal((await send(-1, 0)).code, errorCode.NONE);
    await killTwice();
    const partitions = [
      offsetForLeaderEpochRequestPartition({ partition: 0, currentLeaderEpoch: -1, leaderEpoch }),
    ];
    const topics = [offsetForLeaderEpochRequestTopic({ topic, partitions })];
    const request = offsetForLeaderEpochRequest({ replicaId: -1, topics });
    const answer = (await (await cluster.any()).request(offsetForLeaderEpochApi, request)).topics[0]
      ?.partitions[0];
    assert.equal(answer?.errorCode, errorCode.NONE);
    assert.equal(answer?.leaderEpoch, leaderEpoch);
    assert.equal(answer?.endOffset, recordsPerBatch);
  });
});
