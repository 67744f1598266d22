/** Rows 40 to 43: transactions on one broker and on three. Each row has its own brokers, because the regime applies to internal topics too. */
import type { Broker, Durability } from '../broker.ts';
import type { BrokerCluster } from '../broker-cluster.ts';
import type { Experiment, Measure, Size, Target } from '../experiment.ts';
import { type TransactionFigures, transactionLoad } from '../load-tools.ts';
import { OwnBrokers } from '../own-brokers.ts';

const warmSeconds = 30;

const settings = {
  'transaction.state.log.num.partitions': '50',
  // With the default, Kafka pauses for 20 ms if a transaction begins before the markers of the previous one are written.
  'add.partitions.to.txn.retry.backoff.ms': '1',
  // After this time, the client gets an error and backs off. That would measure the client.
  'add.partitions.to.txn.retry.backoff.max.ms': '5000',
};

const narrow = { producers: 8, partitions: 1, records: 10, recordBytes: 100 };
const loads = {
  narrow,
  wide: { ...narrow, partitions: 10 },
  large: { producers: 1, partitions: 1, records: 5_000, recordBytes: 1000 },
  consumed: { ...narrow, producers: 1, consume: true },
};

const how =
  'franz-go with transaction version 2. Rate: 8 producers, 10 records of 100 B in a transaction. MB/s: 1 producer, 5,000 records of' +
  ' 1 KB in a transaction. Latency: 1 producer and 1 partition, from the call of commit until a consumer with read_committed has the' +
  ' last record. One broker leads all partitions of the topic. Kafka has add.partitions.to.txn.retry.backoff.ms=1 instead of 20, and' +
  ' log.flush.interval.messages=1 in the regime `durable`';

const limits = {
  durable: 'The time from commit to consumer is not profiled.',
  'page cache': 'A large transaction has the limit of row 7: copies into the page cache.',
};

function transactionExperiment(
  row: number,
  where: 'one broker' | 'three brokers',
  regime: Durability,
): Experiment {
  const put = async (
    broker: Broker,
    name: keyof typeof loads,
    size: Omit<Size, 'share'>,
  ): Promise<TransactionFigures & { topic: string }> => {
    const topic = await broker.createTopic({ partitions: loads[name].partitions, regime });
    const load = { ...loads[name], topic, seconds: size.seconds, maxBytes: size.bytesMax };
    return { ...(await transactionLoad(broker.port, load)), topic };
  };
  const clusters: BrokerCluster[] = [];
  const brokers = new OwnBrokers(async (side, share) => {
    const cluster = where === 'one broker' ? undefined : await side.freshCluster({ regime, settings });
    if (cluster !== undefined) clusters.push(cluster);
    const broker = cluster?.first ?? (await side.fresh({ regime, settings }));
    for (const name of ['narrow', 'consumed'] as const)
      await put(broker, name, { seconds: warmSeconds * share, bytesMax: 1e9 });
    return { broker, prepared: undefined };
  });
  const key = `transactions${row}`;
  const measure = (name: string, metric: string, unit: string, target: Target): Measure => ({
    key: key + name,
    row,
    unit,
    metric: `transactions, ${where}: ${metric}`,
    target,
    limit: limits[regime],
  });
  const asMuch = { ratio: 'at least', value: 1 } as const;
  const sooner = { ratio: 'at most', value: regime === 'durable' ? 0.5 : 1 } as const;
  return {
    name: `transactions, ${where}, ${regime}`,
    how,
    regime,
    usesSharedBrokers: false,
    keepsOwnBrokers: true,
    keepsOwnClusters: where === 'three brokers',
    measures: [
      measure('Narrow', '1 partition', 'transactions/s', asMuch),
      measure('Wide', '10 partitions', 'transactions/s', asMuch),
      measure('Large', '5 MB each', 'MB/s', asMuch),
      measure('P50', 'commit to consumer, p50', 'us', sooner),
      measure('P99', 'commit to consumer, p99', 'us', sooner),
    ],
    run: async (side, size) => {
      const { broker } = await brokers.of(side, size.share);
      const one = await put(broker, 'narrow', size);
      const ten = await put(broker, 'wide', size);
      const consumed = await put(broker, 'consumed', size);
      const large = await put(broker, 'large', size);
      const all = [one, ten, consumed, large];
      return {
        figures: {
          [`${key}Narrow`]: one.transactionsPerSecond,
          [`${key}Wide`]: ten.transactionsPerSecond,
          [`${key}Large`]: large.payloadMBPerSecond,
          [`${key}P50`]: consumed.p50Us,
          [`${key}P99`]: consumed.p99Us,
        },
        clientCpu: Math.max(...all.map(({ clientCpu }) => clientCpu)),
        cleanUp: async () => {
          for (const { topic } of all) await broker.deleteTopic(topic);
        },
      };
    },
    finish: async () => {
      for (const cluster of clusters.splice(0)) await cluster.remove();
      await brokers.remove();
    },
  };
}

export const transactions: readonly Experiment[] = [
  transactionExperiment(40, 'one broker', 'page cache'),
  transactionExperiment(41, 'one broker', 'durable'),
  transactionExperiment(42, 'three brokers', 'page cache'),
  transactionExperiment(43, 'three brokers', 'durable'),
];
