/** Row 14: a producer beside four readers. Neither product syncs, so the row shows the delay without the price of durability. */
import { mustRun } from '../../test/support/process.ts';
import type { Experiment } from '../experiment.ts';
import { fetchLoad, produceDuring, produceLoad } from '../load-tools.ts';
import { FilledTopics } from './fetch.ts';

const row = 14;
const steadyProducer = { rate: 1000, depth: 1024 } as const;
const readers = Array.from({ length: 4 }, () => new FilledTopics());
const limit =
  'The sending thread, the event loop and the readers fill both cores, so the event loop waits for a core. Each response also takes time on that loop.';

export const unsyncedReplay: Experiment = {
  name: 'a producer beside four readers',
  how: 'each reader has a topic of 200 MB in 16 partitions, and reads it from the page cache again and again, in responses of 8 MB. The readers run under `chrt --idle`, like clients on another machine. The producer sends 1,000 single records a second in an open loop. A run lasts seconds, so one pause decides its p99',
  regime: 'page cache',
  usesSharedBrokers: true,
  warmKey: 'unsyncedReplayRate',
  measures: [
    { key: 'unsyncedReplayP99', row, unit: 'ms', metric: 'p99', limit },
    { key: 'unsyncedReplayQuiet', row, unit: 'ms', metric: 'p99 without the readers' },
    { key: 'unsyncedReplayRate', row, unit: 'MB/s', metric: 'rate of the readers', limit },
  ],
  async run(side, { seconds, share }) {
    const broker = await side.shared();
    const stored = await Promise.all(readers.map((topics) => topics.of(side, 200e6 * share)));
    const steady = {
      ...steadyProducer,
      topic: await broker.createTopic({ partitions: 1, regime: 'page cache' }),
    };
    // The first write creates the files of the partition.
    await broker.withClient((client) => client.untilReplicated(steady.topic, 1));
    await mustRun('sync', []);
    const quiet = await produceLoad(broker.port, { ...steady, seconds });
    const read = { partitions: 16, seconds, loop: true, isBackground: true };
    const { figures, result } = await produceDuring(broker.port, steady, () =>
      Promise.all(stored.map(({ topic }) => fetchLoad(broker.port, { ...read, topic }))),
    );
    return {
      figures: {
        unsyncedReplayP99: figures.p99Us / 1000,
        unsyncedReplayQuiet: quiet.p99Us / 1000,
        unsyncedReplayRate: result.reduce((sum, { MBPerSecond }) => sum + MBPerSecond, 0),
      },
      cleanUp: () => broker.deleteTopic(steady.topic),
    };
  },
  async finish() {
    for (const topics of readers) await topics.remove();
  },
};
