/** Rows 114 to 119: the loads beside which a steady producer is measured. `neighbour.ts` has the method. */
import { startBucket } from '../bench-bucket.ts';
import { Broker } from '../broker.ts';
import type { Experiment } from '../experiment.ts';
import { fetchLoad, produceLoad } from '../load-tools.ts';
import { firstCopy, writeBacklog } from '../mirror/backlog.ts';
import { startCopier } from '../mirror/copiers.ts';
import { batchOf16Kilobytes } from '../produce-experiment.ts';
import { bucketSettings, filled, moveToBucket, requestMs } from '../rows/bucket-readers.ts';
import { cleanerSettings, dirtyLog } from '../rows/compaction.ts';
import { createTopic, filledTopic, oldKafka, startConverting, withAdmin } from '../rows/old-clients.ts';
import { register, registryBroker } from '../rows/registry.ts';
import { neighbourExperiment, type NeighbourRow, ownedBroker, probedTopicOn } from './neighbour.ts';

const partitions = 16;
const reader = { loop: true, isBackground: true };
const writer = { ...batchOf16Kilobytes, partitions, depth: 2, connections: 4, isBackground: true };

const replay: NeighbourRow = {
  row: 114,
  key: 'besideReplay',
  load: 'four readers of old records',
  how: 'each reader has a topic of 200 MB in 16 partitions, and reads it from the page cache again and again, in responses of 8 MB',
  limit:
    'The event loop, the threads that read files and the readers fill both cores. Half of the time of the broker is in the kernel, mostly for copies.',
  async start(side, { seconds, share }, owned) {
    const broker = ownedBroker(await side.fresh(), owned);
    const topics = await Promise.all(
      Array.from({ length: 4 }, () => filled(broker, partitions, 200e6 * share)),
    );
    return {
      ...(await probedTopicOn(side, broker)),
      async run(observed) {
        const reads = await observed(() =>
          Promise.all(topics.map((old) => fetchLoad(broker.port, { ...reader, ...old, seconds }))),
        );
        return reads.reduce((sum, { MBPerSecond }) => sum + MBPerSecond, 0);
      },
    };
  },
};

const bucketReplay: NeighbourRow = {
  row: 115,
  key: 'besideBucket',
  load: 'a replay from the bucket',
  how: 'the bucket and the reader of row 90, with 500 MB',
  oursOnly: true,
  limit:
    'Garage, the proxy and the broker fill both cores, and delay a producer on another broker too. The budget cannot divide the collections of garbage, which the buffers of Node cause, or the copy for a response.',
  async start(side, { share }, owned) {
    const bucket = await startBucket('proxy', owned);
    const broker = ownedBroker(
      await side.fresh({ settings: { ...bucketSettings, ...bucket.settings } }),
      owned,
    );
    const old = await filled(broker, 4, 500e6 * share);
    await moveToBucket(broker, old);
    bucket.proxy.delayMs = requestMs;
    const load = { ...old, isBackground: true, seconds: 600 };
    return {
      ...(await probedTopicOn(side, broker)),
      run: async (observed) => (await observed(() => fetchLoad(broker.port, load))).MBPerSecond,
    };
  },
};

const compaction: NeighbourRow = {
  row: 116,
  key: 'besideCompaction',
  load: 'a compaction',
  how: 'one partition has 200 MB in batches of 16 KB and segments of 32 MB, with 100,000 keys that repeat. Both brokers have log.cleaner.backoff.ms=100. The load starts when min.compaction.lag.ms is set to 0, and ends when the sealed segments have at most three records of each key',
  limit:
    'A producer on another broker of the machine is delayed as much, and a trace shows no long turn. So the cause is the shared disk or the cores.',
  async start(side, { share }, owned) {
    const broker = ownedBroker(await side.fresh({ settings: cleanerSettings }), owned);
    return {
      ...(await probedTopicOn(side, broker)),
      async run(observed) {
        const log = await dirtyLog(broker, 200e6 * share, share);
        const { bytes, seconds } = await observed(log.compact);
        await broker.deleteTopic(log.topic);
        return bytes / 1e6 / seconds;
      },
    };
  },
};

const mirror: NeighbourRow = {
  row: 117,
  key: 'besideMirror',
  load: 'the first copy of a mirror',
  how: 'the copy of row 105, with 300 MB from another broker of Caudal',
  oursOnly: true,
  limit:
    'The copy keeps the disk busy, which delays a producer on another broker too. On the same broker, a record also shares its write group with up to 1 MiB of the copy.',
  async start(side, { share }, owned) {
    const backlog = await writeBacklog(ownedBroker(await side.fresh(), owned), 300e6 * share);
    const copier = owned.adopt(await startCopier(side), (started) => started.remove());
    return {
      ...(await probedTopicOn(side, copier.target)),
      run: async (observed) => (await firstCopy(copier, backlog, observed)).megabytesPerSecond,
    };
  },
};

const oldClients: NeighbourRow = {
  row: 118,
  key: 'besideOldClients',
  load: 'old clients',
  how: 'the producer of sets of row 99 and the consumer of row 100 run at the same time. Their rates are added',
  peer: oldKafka,
  limit:
    'The conversion thread, the garbage collector and the event loop fill both cores, so a producer on another broker is delayed too. The buffers of converted responses cause about five full collections a second, of 5 to 13 ms each.',
  async start(side, size, owned) {
    const broker = owned.adopt(await startConverting(side, size), (started) => started.remove());
    let runs = 0;
    await createTopic({ ...broker, topicConfig: {} }, 'probed');
    const load = { partitions, seconds: size.seconds, old: true };
    return {
      port: broker.port,
      topic: 'probed',
      async run(observed) {
        const topic = `written-${++runs}`;
        await createTopic(broker, topic);
        const [written, read] = await observed(() =>
          Promise.all([
            produceLoad(broker.port, { ...writer, ...load, topic }),
            fetchLoad(broker.port, { ...reader, ...load, topic: filledTopic }),
          ]),
        );
        await withAdmin(broker, (client) => client.deleteTopic(topic));
        return written.payloadMBPerSecond + read.MBPerSecond;
      },
    };
  },
};

/** A value of the load tool has 95 bytes behind its schema id. Each of them is a small number in Avro. */
const numbersSchema = JSON.stringify({
  type: 'record',
  name: 'Numbers',
  fields: Array.from({ length: 95 }, (_, at) => ({ name: `field${at}`, type: 'int' })),
});

const validation: NeighbourRow = {
  row: 119,
  key: 'besideValidation',
  load: 'the validation of contents',
  how: 'four connections at depth 2 write batches of 150 Avro records with 95 numbers each, to a topic with caudal.schema.content=reject',
  oursOnly: true,
  limit:
    'The thread that checks the records takes two thirds of a core, and the event loop half of one. The load also writes to the same disk, and delays a producer on another broker too. The delay grows with the rate: at 3 MB/s, a separate run has a p99 of 4 to 7 ms.',
  async start(side, { seconds }, owned) {
    const registry = await registryBroker();
    owned.defer(() => registry.load.close());
    owned.defer(() => registry.broker.remove());
    await registry.broker.start();
    const broker = new Broker('caudal', registry.broker);
    const config = { 'caudal.schema.content': 'reject' };
    const topic = await broker.createTopic({ partitions, regime: 'durable', config });
    const schemaId = await register(registry.load, `${topic}-value`, numbersSchema);
    const load = { ...writer, topic, schemaId, seconds };
    return {
      ...(await probedTopicOn(side, broker)),
      run: async (observed) => (await observed(() => produceLoad(broker.port, load))).payloadMBPerSecond,
    };
  },
};

const neighbourRows: readonly NeighbourRow[] = [
  replay,
  bucketReplay,
  compaction,
  mirror,
  oldClients,
  validation,
];

export const neighbours: readonly Experiment[] = neighbourRows.map(neighbourExperiment);
