/** Row 18: time from the start of the process to the first acknowledged record. */
import type { Experiment } from '../experiment.ts';
import { OwnBrokers } from '../own-brokers.ts';
import { residentBytesOf } from '../process-facts.ts';
import { timeStart } from '../timed-start.ts';

/** Brokers with formatted storage and one topic. They are stopped between the runs. */
const formatted = new OwnBrokers(async (side) => {
  const broker = await side.fresh();
  const prepared = await broker.createTopic({ partitions: 1, regime: 'durable' });
  await broker.peer.stop();
  return { broker, prepared };
});

export const start: Experiment = {
  name: 'start to first produce',
  how: 'time from the start of the process until the first acknowledged record; the data folder is formatted and has one topic',
  regime: 'durable',
  usesSharedBrokers: false,
  measures: [
    {
      key: 'start',
      row: 18,
      unit: 'ms',
      metric: 'start to first produce',
      target: { ratio: 'at most', value: 0.1 },
    },
    { key: 'startRss', row: 18, unit: 'MB', metric: 'resident memory after that record' },
  ],
  run: async (side, { share }) => {
    const { broker, prepared: topic } = await formatted.of(side, share);
    const ms = await timeStart(broker, (started) =>
      started.withClient(async (client) => (await client.produceOne(topic)) === 0),
    );
    const startRss = (await residentBytesOf(broker.pid)) / 1e6;
    await broker.peer.stop();
    return { figures: { start: ms, startRss } };
  },
  finish: () => formatted.remove(),
};
