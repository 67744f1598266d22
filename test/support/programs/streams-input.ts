/** Makes a topic look like the input of an application of Kafka Streams that has stopped. */
import { nodeCrc32c } from '../../../common/os/checksum.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { Producer } from '../../../client/producer.ts';
import { patienceMs } from '../patience.ts';
import { ClusterClient } from '../wire/cluster-client.ts';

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
  await new ClusterClient(client).commit({
    groupId: 'counts',
    topic,
    offsets: { [partitionIndex]: 1 },
    metadata: { [partitionIndex]: 'AgAAAZK8mTvo' },
  });
}
