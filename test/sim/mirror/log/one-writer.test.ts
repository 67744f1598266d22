/** Only its mirror changes the log of a mirrored topic: no coordinator, no administrator, and not the local retention. */
import assert from 'node:assert/strict';
import { resetProducerId } from '../../../../broker/core/partition/producer-id-ranges.ts';
import { appendLetters } from '../../../../broker/features/share-groups/leader/dead-letter-topic.ts';
import type { ShareLeaderDependencies } from '../../../../broker/features/share-groups/leader/share-dependencies.ts';
import { surveyTransactions } from '../../../../client/admin/repair/hanging-transactions.ts';
import { errorName } from '../../../../common/protocol/error-codes.ts';
import { batchOf, record } from '../../../support/wire/batch.ts';
import { RawProducer } from '../../../support/wire/raw-producer.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import type { MirrorSide } from '../mirror-side.ts';
import { mirrorStory } from '../two-clusters.ts';
import { simProducer } from '../../transactions/sim-producer.ts';
import { failOver, startCopy, untilCopied, writeAs } from './steps.ts';

const abortAs = (side: MirrorSide, producerId: number): Promise<string> =>
  new RawProducer(side.raw.at(1), 'payments').writeMarker(
    { topic: orders },
    { producerId, producerEpoch: 1, commit: false },
    1,
  );

const deleteRecords = async (side: MirrorSide): Promise<string> =>
  errorName((await side.raw.at(1).deleteRecords(orders, -1)).errorCode);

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
    const identity = await simProducer(target.cluster, 'local').init();
    const addPartition = async (): Promise<string | undefined> =>
      (await new RawProducer(target.raw.at(1), 'local').add(identity, { [orders]: [0] }))[0];
    const { replicas } = target.broker(1);
    const appendLetter = (): ReturnType<typeof appendLetters> =>
      appendLetters({ replicas } as ShareLeaderDependencies, {
        topic: replicas.visibleTopicByName(orders)!,
        originalPartition: 0,
        bytes: batchOf([record('letter')]),
        hasAllKeys: true,
      });
    assert.equal(await addPartition(), 'POLICY_VIOLATION');
    assert.deepEqual(await appendLetter(), { kind: 'failed', reason: 'only its mirror writes to the topic' });
    assert.equal(await deleteRecords(target), 'POLICY_VIOLATION');
    await failOver(clusters);
    assert.equal(await addPartition(), 'NONE');
    assert.deepEqual(await appendLetter(), { kind: 'committed' });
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
