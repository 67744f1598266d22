/** Only its mirror changes the log of a mirrored topic: no coordinator, no administrator, and not the local retention. */
import assert from 'node:assert/strict';
import { resetProducerId } from '../../../../broker/core/partition/mirror-producers.ts';
import { appendLetters } from '../../../../broker/host/share/leader/dead-letter-topic.ts';
import type { ShareLeaderDependencies } from '../../../../broker/host/share/leader/share-dependencies.ts';
import { surveyTransactions } from '../../../../client/admin/repair/hanging-transactions.ts';
import { errorName } from '../../../../common/protocol/error-codes.ts';
import {
  addPartitionsToTxnApi,
  addPartitionsToTxnRequest,
} from '../../../../common/protocol/generated/add-partitions-to-txn.ts';
import { deleteRecordsApi } from '../../../../common/protocol/generated/delete-records.ts';
import { writeTxnMarkersApi } from '../../../../common/protocol/generated/write-txn-markers.ts';
import { markerRequest } from '../../../support/wire/transaction-requests.ts';
import { batchOf, record } from '../../../support/wire/batch.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import type { MirrorSide } from '../mirror-side.ts';
import { mirrorStory } from '../two-clusters.ts';
import { simProducer } from '../../transactions/sim-producer.ts';
import { failOver, startCopy, untilCopied, writeAs } from './steps.ts';

async function abortAs(side: MirrorSide, producerId: number): Promise<string> {
  const request = markerRequest({ topic: orders }, { producerId, producerEpoch: 1, commit: false });
  const { markers } = await side.raw.ask(1, { api: writeTxnMarkersApi, version: 1, request });
  return errorName(markers[0]!.topics[0]!.partitions[0]!.errorCode);
}

async function deleteRecords(side: MirrorSide): Promise<string> {
  const topics = [{ name: orders, partitions: [{ partitionIndex: 0, offset: -1 }] }];
  const request = { topics, timeoutMs: 10_000 };
  const response = await side.raw.ask(1, { api: deleteRecordsApi, version: 2, request });
  return errorName(response.topics[0]!.partitions[0]!.errorCode);
}

mirrorStory('a copied open transaction does not hang, and only its source ends it', async (clusters) => {
  const { source, target } = clusters;
  await source.create(orders, 1);
  const producer = simProducer(source.cluster, 'payments');
  const identity = await producer.init({ timeoutMs: 600_000 });
  await producer.produce(identity, { topic: orders, value: 'open' });
  await startCopy(clusters);
  assert.deepEqual((await surveyTransactions(target.cluster, orders)).hanging, []);
  assert.equal(await abortAs(target, identity.producerId), 'POLICY_VIOLATION');
  await producer.end(identity, true);
  // The coordinator answers before it has written the marker.
  await source.eventually('the source has the marker', () => source.leader()?.lastStableOffset === 2);
  await untilCopied(clusters);
  assert.deepEqual(
    (await target.raw.served(1)).map(([, value]) => value),
    ['open'],
  );
});

mirrorStory(
  'transactions, dead letters and DeleteRecords reach a topic only after its failover',
  async (clusters) => {
    const { source, target } = clusters;
    await source.create(orders, 1);
    await source.client.produce(orders, ['copied']);
    await startCopy(clusters);
    const { producerId, producerEpoch } = await simProducer(target.cluster, 'local').init();
    const addPartition = async (): Promise<string> => {
      const request = addPartitionsToTxnRequest({
        v3AndBelowTransactionalId: 'local',
        v3AndBelowProducerId: producerId,
        v3AndBelowProducerEpoch: producerEpoch,
        v3AndBelowTopics: [{ name: orders, partitions: [0] }],
      });
      const response = await target.raw.ask(1, { api: addPartitionsToTxnApi, version: 3, request });
      return errorName(response.resultsByTopicV3AndBelow[0]!.resultsByPartition[0]!.partitionErrorCode);
    };
    const { replicas } = target.broker(1);
    const appendLetter = (): Promise<string | undefined> =>
      appendLetters({ replicas } as ShareLeaderDependencies, {
        topic: replicas.visibleTopicByName(orders)!,
        sourcePartition: 0,
        bytes: batchOf([record('letter')]),
        hasAllKeys: true,
      });
    assert.equal(await addPartition(), 'POLICY_VIOLATION');
    assert.equal(await appendLetter(), 'only its mirror writes to the topic');
    assert.equal(await deleteRecords(target), 'POLICY_VIOLATION');
    await failOver(clusters);
    assert.equal(await addPartition(), 'NONE');
    assert.equal(await appendLetter(), undefined);
    assert.equal(await deleteRecords(target), 'NONE');
  },
);

mirrorStory('no client writes under the producer id of the reset marker', async ({ source }) => {
  await source.create(orders, 1);
  assert.equal(await writeAs(source, resetProducerId, 0), 'INVALID_RECORD');
  assert.equal(await abortAs(source, resetProducerId), 'INVALID_REQUEST');
  assert.equal(source.log(1).logEndOffset, 0);
});

mirrorStory(
  'retention removes no copied record that the source still has, and begins after the failover',
  async (clusters) => {
    const { source, target, world } = clusters;
    await source.create(orders, 1, { 'retention.ms': '1000' });
    await source.client.produce(orders, ['old']);
    await startCopy(clusters);
    await world.sleep(20_000);
    assert.deepEqual(await target.raw.read(1), ['old']);
    await failOver(clusters);
    await target.eventually('retention runs after the failover', () => target.log(1).logStartOffset > 0);
  },
  {
    source: { settings: ['log.retention.check.interval.ms=3600000'] },
    target: { settings: ['log.retention.check.interval.ms=1000'] },
  },
);
