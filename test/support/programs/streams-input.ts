/** Makes a topic look like the input of an application of Kafka Streams that has stopped. */
import { nodeCrc32c } from '../../../common/os/checksum.ts';
import {
  offsetCommitApi,
  offsetCommitRequest,
  offsetCommitRequestPartition,
  offsetCommitRequestTopic,
} from '../../../common/protocol/generated/offset-commit.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { atCoordinator } from '../../../client/groups/coordinator.ts';
import { ApiError } from '../../../client/errors.ts';
import { Producer } from '../../../client/producer.ts';
import { patienceMs } from '../patience.ts';

/** Writes two records into the last partition. The group `counts` has read the first one. */
export async function makeStreamsInput(client: Cluster, topic: string): Promise<void> {
  const codecs = { crc32c: nodeCrc32c, compression: undefined };
  const producer = await Producer.open(client, topic, {
    acks: -1,
    codec: 'none',
    codecs,
    deliveryTimeoutMs: patienceMs,
  });
  const partitionIndex = producer.partitions.length - 1;
  for (const value of ['read', 'unread'])
    await producer.send(partitionIndex, {
      key: null,
      value: Buffer.from(value),
      headers: [],
      timestamp: Date.now(),
    });
  await producer.flush();
  const partitions = [
    offsetCommitRequestPartition({ partitionIndex, committedOffset: 1, committedMetadata: 'AgAAAZK8mTvo' }),
  ];
  const request = offsetCommitRequest({
    groupId: 'counts',
    topics: [offsetCommitRequestTopic({ name: topic, partitions })],
  });
  await atCoordinator(client, 'counts', async ({ connection }) => {
    const { topics } = await connection.request(offsetCommitApi, request, { versionMax: 9 });
    const { errorCode } = topics[0]!.partitions[0]!;
    if (errorCode !== 0) throw new ApiError(errorCode, 'group counts');
  });
}
