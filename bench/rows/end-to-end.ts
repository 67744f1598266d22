/** Row 16: latency from a producing application to a consuming application, with librdkafka on both ends. */
import type { Experiment } from '../experiment.ts';
import { endToEndLoad } from '../load-tools.ts';
import type { Durability } from '../broker.ts';

const rate = 1000;
const target = { ratio: 'at most', value: 0.5 } as const;
/** Source: a probe in the sockets of the broker, from reading the produce request to writing the fetch response. */
const limit =
  'Most of the time is spent in librdkafka and in the kernel, with both brokers. In the regime `durable`, the disk adds to it.';

function endToEndExperiment(regime: Durability, key: string): Experiment {
  return {
    name: `end to end, ${regime}`,
    how:
      `librdkafka producer and consumer in one process, ${rate.toLocaleString('en-US')} records/s of 100 B, open loop,` +
      ' 1 partition, acks=all, linger.ms=0, no Nagle delay; latency from the scheduled time until the application has the record',
    regime,
    usesSharedBrokers: true,
    measures: [
      { key: `${key}P50`, row: 16, unit: 'us', metric: `end to end, 1,000/s, ${regime}: p50`, target, limit },
      { key: `${key}P99`, row: 16, unit: 'us', metric: `end to end, 1,000/s, ${regime}: p99`, target, limit },
    ],
    run: async (side, { seconds }) => {
      const broker = await side.shared();
      const topic = await broker.createTopic({ partitions: 1, regime });
      const load = { topic, rate, seconds, warmSeconds: seconds / 3 };
      const { p50Us, p99Us, clientCpu } = await endToEndLoad(broker.port, load);
      return {
        figures: { [`${key}P50`]: p50Us, [`${key}P99`]: p99Us },
        clientCpu,
        cleanUp: () => broker.deleteTopic(topic),
      };
    },
  };
}

export const endToEnd: readonly Experiment[] = [
  endToEndExperiment('page cache', 'endToEnd'),
  endToEndExperiment('durable', 'endToEndDurable'),
];
