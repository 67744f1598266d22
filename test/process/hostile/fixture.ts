/** Prepares the broker under attack: topics that frames can name, batches that they can contain, and the list of served APIs. */
import { compressionCodec } from '../../../common/port/compression.ts';
import { nodeCompression } from '../../../common/os/compression.ts';
import { apiVersionsApi, apiVersionsRequest } from '../../../common/protocol/generated/api-versions.ts';
import type { Uuid } from '../../../common/base/brand.ts';
import { encodeRecords } from '../../../common/protocol/record.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';
import { gzipWrapper, messageSet, oldEntry } from '../../support/wire/message-sets.ts';
import { FrameSource } from './frame-source.ts';
import { type ProbedBroker, startProbed } from './probed-broker.ts';
import { ownClientSoftware } from '../../support/messages/served-kinds.ts';

export interface Fixture {
  readonly broker: ProbedBroker;
  readonly source: FrameSource;
}

const topics = ['prey-0', 'prey-1', 'prey-2'];
/** Small segments, so that deletion and retention run during the attack. */
const settings = {
  'log.retention.check.interval.ms': '1000',
  'log.segment.bytes': '1048576',
  'log.retention.bytes': '4194304',
};

export async function startTargetBroker(seed: number): Promise<Fixture> {
  const broker = await startProbed({ settings });
  const client = await WireClient.connect(broker.bootstrap);
  const topicIds: Uuid[] = [];
  for (const topic of topics) topicIds.push(await client.createTopic(topic, { partitions: 3 }));
  const served = await client.connection.request(apiVersionsApi, 3, apiVersionsRequest(ownClientSoftware));
  await client.close();
  const places = { topics, topicIds, batches: [...(await batches()), ...(await messageSets())] };
  return { broker, source: await FrameSource.open(seed, served.apiKeys, places) };
}

/** Valid batches of each codec, batches with invalid content but a valid checksum, and compression bombs. */
async function batches(): Promise<Uint8Array[]> {
  const made: Uint8Array[] = [];
  const records = ['one', 'two', 'three'].map((value, offset) => record(value, { offset }));
  const payload = encodeRecords(records, { offset: 0, timestamp: records[0]!.timestamp });
  // Small bombs, since each is decompressed many times here. bombs.test.ts uses large ones.
  const zeros = new Uint8Array(1 << 19);
  for (const codec of Object.values(compressionCodec)) {
    const good = Uint8Array.from(await nodeCompression.compress(codec, payload));
    made.push(batchOf(records, { attributes: codec, payload: good }));
    made.push(batchOf(records, { attributes: codec, payload: good.subarray(0, good.length >> 1) }));
    made.push(
      batchOf(records, {
        attributes: codec,
        payload: Uint8Array.from(good, (byte, at) => (at % 7 === 3 ? 255 : byte)),
      }),
    );
    if (codec === compressionCodec.none) continue;
    const bomb = Uint8Array.from(await nodeCompression.compress(codec, zeros));
    made.push(batchOf(records, { attributes: codec, payload: bomb.subarray(0, 900_000) }));
  }
  made.push(batchOf(records, { recordsCount: 2147483647, lastOffsetDelta: 2147483646 }));
  made.push(batchOf(records, { baseTimestamp: -1, maxTimestamp: 2 ** 53 - 1 }));
  made.push(batchOf(records, { producerId: 2 ** 40, producerEpoch: 0, baseSequence: 0 }));
  made.push(batchOf(records, { producerId: 5, producerEpoch: 32767, baseSequence: 2147483647 }));
  return made;
}

/** For Produce 0-2: valid sets of each codec, wrappers with invalid content but a valid checksum, and a nested wrapper. */
async function messageSets(): Promise<Uint8Array[]> {
  const made: Uint8Array[] = [];
  for (const magic of [0, 1]) {
    const plain = messageSet({ magic, key: 'key', value: 'one' }, { magic, offset: 1, value: 'two' });
    made.push(plain, gzipWrapper({ magic }, gzipWrapper({ magic }, plain)));
    for (const codec of [compressionCodec.gzip, compressionCodec.snappy, compressionCodec.lz4]) {
      const good = await nodeCompression.compress(codec, plain);
      const values = magic === 0 ? [good] : [good, good.subarray(0, good.length >> 1)];
      for (const value of values) made.push(oldEntry({ magic, attributes: codec, value }));
    }
  }
  return made;
}
