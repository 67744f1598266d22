/** Row 114 where neither product syncs. It shows the delay by the readers, without the price of durability. */
import { mustRun } from '../../test/support/process.ts';
import type { Experiment } from '../experiment.ts';
import { fetchLoad, produceDuring, produceLoad } from '../load-tools.ts';
import { FilledTopics } from '../rows/fetch.ts';
import { steadyProducer } from './neighbour.ts';

const row = 114;
const readers = Array.from({ length: 4 }, () => new FilledTopics());

export const unsyncedReplay: Experiment = {
  name: 'an unsynced producer beside four readers',
  how: 'each reader has a topic of 200 MB in 16 partitions, and reads it from the page cache again and again, in responses of 8 MB. A run measures only the producer alone, and both together',
  regime: 'page cache',
  usesSharedBrokers: true,
  warmKey: 'unsyncedReplayRate',
  measures: [
    { key: 'unsyncedReplayP99', row, unit: 'ms', metric: 'p99' },
    {
      key: 'unsyncedReplayFactor',
      row,
      unit: 'x',
      metric: 'p99, compared with no load in the same run',
      target: { ratio: 'at most', value: Infinity, absoluteAtMost: 2 },
      limit:
        'The sending thread, the event loop and the readers fill both cores. In a trace of the scheduler, the event loop waits for a core for 15 % of the time, and longest behind the threads of V8. Each response also takes about half a millisecond of that loop. [Three changes](#compare-two-builds) showed no clear gain.',
    },
    { key: 'unsyncedReplayQuiet', row, unit: 'ms', metric: 'p99 without the load' },
    { key: 'unsyncedReplayRate', row, unit: 'MB/s', metric: 'rate of the load' },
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
        unsyncedReplayFactor: figures.p99Us / quiet.p99Us,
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
