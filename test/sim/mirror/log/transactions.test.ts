/** The transactions of this cluster meet the end of a copy. Each broker learns of that end at another moment. */
import assert from 'node:assert/strict';
import { Tasks } from '../../../../common/flow/tasks.ts';
import type { MetadataImage } from '../../../../broker/core/metadata/image.ts';
import type { Transaction } from '../../../../broker/core/txn/transaction.ts';
import { MarkerSender } from '../../../../broker/host/transactions/marker-sender.ts';
import { alterMirror } from '../../../../client/admin/mirrors.ts';
import type { LeaderEpoch } from '../../../../common/base/brand.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import type { MirrorSide } from '../mirror-side.ts';
import { mirrorStory } from '../two-clusters.ts';
import { simProducer } from '../../transactions/sim-producer.ts';
import { RawProducer } from '../../../support/wire/raw-producer.ts';
import { failOver, startCopy } from './steps.ts';

/** A coordinator with this metadata commits a transaction. Returns the number of its requests. Only the first one gets POLICY_VIOLATION. */
async function markerRequests(side: MirrorSide, image: MetadataImage): Promise<number> {
  let requests = 0;
  let isWritten = false;
  const sender = new MarkerSender({
    ...side.machine(1).ports,
    tasks: new Tasks(side.machine(1).ports, 'test'),
    image: () => image,
    write: () => {
      const code = ++requests === 1 ? errorCode.POLICY_VIOLATION : errorCode.NONE;
      const topics = [{ name: orders, partitions: [{ partitionIndex: 0, errorCode: code }] }];
      return Promise.resolve({ markers: [{ producerId: 7, topics }] });
    },
  });
  const partitions = [{ topic: orders, partitionIds: [0] }];
  sender.send({
    transaction: { producerId: 7, state: 'PrepareCommit', partitions } as unknown as Transaction,
    coordinatorEpoch: 0 as LeaderEpoch,
    isCurrent: () => true,
    onWritten: () => (isWritten = true),
  });
  await side.eventually('the transaction ends', () => isWritten);
  return requests;
}

mirrorStory('a coordinator repeats a marker that a leader with old metadata refuses', async (clusters) => {
  const { source, target } = clusters;
  await source.create(orders, 1);
  await startCopy(clusters);
  assert.equal(await markerRequests(target, target.image), 1, 'a mirrored partition needs no marker');
  await failOver(clusters);
  assert.equal(await markerRequests(target, target.image), 2, 'a partition with clients needs its marker');
});

mirrorStory('a transaction waits for a partition whose promotion has begun', async (clusters) => {
  const { source, target, world } = clusters;
  await source.create(orders, 1);
  await startCopy(clusters, { 'caudal.promote.quiet.ms': '0' });
  const identity = await simProducer(target.cluster, 'local').init();
  const producer = new RawProducer(target.raw.at(1), 'local');
  await world.sleep(5_000);
  clusters.delayLink(200);
  await alterMirror(target.cluster, { name: 'old', action: 'promote' });
  const answers = new Set<string>();
  await target.eventually('the transaction gets the partition', async () => {
    for (const code of await producer.add(identity, { [orders]: [0] })) answers.add(code);
    return answers.has('NONE');
  });
  assert.deepEqual([...answers], ['COORDINATOR_LOAD_IN_PROGRESS', 'NONE']);
});
