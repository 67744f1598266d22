/**
 * Row 13: the cost of the first read of stored records. The other rows read the same bytes again and again.
 *
 * Kafka is not measured: its JVM would be cold after each restart, and it does the same work for each read.
 */
import type { Experiment, Measure } from '../experiment.ts';
import { type FetchLoad, fetchLoad } from '../load-tools.ts';
import { OwnBrokers } from '../own-brokers.ts';
import { costsOf } from '../process-facts.ts';
import { fillTopic } from './fetch.ts';

const partitions = 16;

const brokers = new OwnBrokers(async (side, share) => {
  const broker = await side.fresh();
  const stored = { topic: await fillTopic(broker, 400e6 * share), partitions };
  return {
    broker,
    prepared: { stored, other: { topic: await fillTopic(broker, 100e6 * share), partitions } },
  };
});

const cpu = (key: string, metric: string): Measure => ({
  key,
  row: 13,
  unit: 'CPU-s/GB',
  metric,
  oursOnly: true,
});

export const firstRead: Experiment = {
  name: 'each byte once, after a restart',
  how: 'the broker restarts before each run, and warms up with reads of another topic. One connection then reads 16 partitions of 25 MB once, from the page cache, in responses of 8 MB. After that it reads them again and again',
  regime: 'page cache',
  usesSharedBrokers: false,
  measures: [
    {
      ...cpu('firstReadLoop', 'first read: CPU of the event loop'),
      target: { ratio: 'at most', value: Infinity, absoluteAtMost: 0.3 },
      limit: 'The later reads show the cost of the responses alone. The rest is not profiled.',
    },
    cpu('firstReadCpu', 'first read: CPU of all threads'),
    { ...cpu('firstReadRate', 'first read: rate'), unit: 'MB/s' },
    cpu('laterReadLoop', 'later reads: CPU of the event loop'),
    cpu('laterReadCpu', 'later reads: CPU of all threads'),
    { ...cpu('laterReadRate', 'later reads: rate'), unit: 'MB/s' },
  ],
  async run(side, { seconds, share }) {
    if (!side.ours) return { figures: {} };
    const { broker, prepared } = await brokers.of(side, share);
    const { stored, other } = prepared;
    await broker.peer.stop();
    await broker.peer.start();
    for (const { topic } of [stored, other])
      await broker.withClient((client) => client.untilServed(topic, partitions));
    const read = async (key: string, load: FetchLoad): Promise<Record<string, number>> => {
      const { result, cpuSeconds, loopSeconds } = await costsOf([broker.pid], () =>
        fetchLoad(broker.port, load),
      );
      return {
        [`${key}Loop`]: loopSeconds / (result.bytes / 1e9),
        [`${key}Cpu`]: cpuSeconds / (result.bytes / 1e9),
        [`${key}Rate`]: result.MBPerSecond,
      };
    };
    const repeated = { loop: true, seconds: seconds / 2 };
    await fetchLoad(broker.port, { ...other, ...repeated });
    const first = await read('firstRead', { ...stored, seconds: 600 });
    return { figures: { ...first, ...(await read('laterRead', { ...stored, ...repeated })) } };
  },
  finish: () => brokers.remove(),
};
