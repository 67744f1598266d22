/** Producers of jobs: one without transactions, which sometimes sends more than the lock limit, and one with transactions. */
import type { Cluster } from '../../../client/cluster.ts';
import { PartitionError } from '../../../client/errors.ts';
import type { Prng } from '../../../common/base/prng.ts';
import { zeroUuid } from '../../../common/base/uuid.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { produceApi, produceRequest } from '../../../common/protocol/generated/produce.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { orders } from '../cluster/faulty-cluster.ts';
import { SimProducer } from '../transactions/sim-producer.ts';
import { simEpochMs } from '../world/sim-clock.ts';
import { locksMax } from './queue-rules.ts';
import { attempted, type QueueScene } from './queue-scene.ts';

const { topic } = orders;
const keyOf = (prng: Prng): string => `key-${prng.below(30)}`;
/** Workers reject an invalid job, and always release a poisoned one. */
const kindOf = (prng: Prng): string => (prng.chance(0.92) ? 'job' : prng.pick(['invalid', 'poison']));

/** A retry may store the batch twice. The checks take the log as the truth. */
function append(cluster: Cluster, prng: Prng, records: Uint8Array): Promise<void> {
  return cluster.retry(async () => {
    const { partitions } = await cluster.route(topic);
    const index = prng.below(partitions.length);
    const { leaderId } = partitions[index]!;
    if (leaderId < 0) throw new PartitionError(errorCode.LEADER_NOT_AVAILABLE, topic, index);
    const topicData = [{ name: topic, topicId: zeroUuid, partitionData: [{ index, records }] }];
    const request = produceRequest({ acks: -1, timeoutMs: 3_000, topicData });
    const { responses } = await (await cluster.node(leaderId)).request(produceApi, request, {
      versionMax: 12,
    });
    const code = responses[0]!.partitionResponses[0]!.errorCode;
    if (code !== errorCode.NONE) throw new PartitionError(code, topic, index);
  });
}

export async function produceJobs(scene: QueueScene, cluster: Cluster): Promise<void> {
  const prng = scene.prng.fork();
  for (let number = 0, isLast = false; !isLast; await scene.world.sleep(prng.below(500))) {
    isLast = scene.isSettling;
    const records = Array.from({ length: prng.chance(0.04) ? locksMax + 30 : prng.between(1, 8) }, () =>
      record(`${kindOf(prng)}-${number++}`, {
        timestamp: simEpochMs,
        key: prng.chance(0.1) ? null : Buffer.from(keyOf(prng)),
      }),
    );
    await attempted(append(cluster, prng, batchOf(records)));
  }
}

export async function produceTransactions(scene: QueueScene, cluster: Cluster): Promise<void> {
  const prng = scene.prng.fork();
  const producer = new SimProducer(cluster, 'jobs');
  let number = 0;
  const transact = async (): Promise<true> => {
    let identity = await producer.init();
    while (!scene.isSettling) {
      const value = `${kindOf(prng)}-of-transaction-${number++}`;
      const partition = prng.below(orders.partitions);
      scene.uncommitted.add(value);
      await producer.write(identity, { topic, partition, key: keyOf(prng), value });
      await scene.world.sleep(prng.below(600));
      const commits = prng.chance(0.6);
      if (commits) scene.uncommitted.delete(value);
      identity = await producer.end(identity, commits);
      if (!commits && scene.rules.isCommitted) scene.count('aborted transaction');
      await scene.world.sleep(prng.below(1_000));
    }
    return true;
  };
  // Each new start aborts the transaction that is open.
  while ((await attempted(transact())) === undefined) await scene.world.sleep(200);
}
