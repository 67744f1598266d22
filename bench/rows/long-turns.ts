/** Row 98: the time for which a request about very many topics or partitions delays another client. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Broker } from '../broker.ts';
import type { Experiment, Measure } from '../experiment.ts';
import { produceLoad } from '../load-tools.ts';

const many = 10_000;
const probeLoad = { rate: 200, depth: 1_024, seconds: 1 };

/** Returns the longest response time of another producer during `work`, in milliseconds. */
async function longestWait(broker: Broker, topic: string, work: () => Promise<unknown>): Promise<number> {
  let longestUs = 0;
  const probe = async (): Promise<void> => {
    const { maxUs } = await produceLoad(broker.port, { ...probeLoad, topic });
    longestUs = Math.max(longestUs, maxUs);
  };
  // The work begins while a probe runs. Each probe overlaps the one before, so that no delay falls between two.
  const probes = [probe()];
  const timer = setInterval(() => probes.push(probe()), 800 * probeLoad.seconds);
  try {
    await sleep(200);
    await work();
  } finally {
    clearInterval(timer);
    await Promise.all(probes);
  }
  return longestUs / 1000;
}

const wait = (key: string, during: string): Measure => ({
  key,
  row: 98,
  unit: 'ms',
  metric: `longest wait of another producer: ${during}`,
  target: { ratio: 'at most', value: Infinity, absoluteAtMost: 50 },
  limit:
    'The request is decoded in one turn, and its response is encoded in one. A young garbage collection adds to these turns, because all their objects are still in use.',
  oursOnly: true,
});

export const longTurns: Experiment = {
  name: 'delay by large requests',
  how: 'a new broker. A producer sends 200 records a second in an open loop, with flush.mode=replicated. Its longest response time counts. Meanwhile another client sends one request, which names 10,000 topics or partitions',
  regime: 'durable',
  usesSharedBrokers: false,
  warmUp: false,
  pairsMax: 3,
  measures: [
    wait('waitFirstProduce', 'first Produce to 10,000 partitions'),
    wait('waitProduce', 'second Produce to 10,000 partitions'),
    wait('waitCreate', 'creation of 10,000 topics'),
  ],
  async run(side, { share }) {
    if (!side.ours) return { figures: {} };
    const count = Math.ceil(many * share);
    const broker = await side.fresh();
    try {
      const probed = await broker.createTopic({ partitions: 1, regime: 'page cache' });
      const wide = await broker.createTopic({ partitions: count, regime: 'durable' });
      const names = Array.from({ length: count }, (_, index) => `one-of-many-${index}`);
      return await broker.withClient(async (client) => {
        const produce = (): Promise<void> => client.untilReplicated(wide, count);
        const waitFirstProduce = await longestWait(broker, probed, produce);
        const waitProduce = await longestWait(broker, probed, produce);
        const waitCreate = await longestWait(broker, probed, () => client.createSmallTopics(names));
        return { figures: { waitFirstProduce, waitProduce, waitCreate } };
      });
    } finally {
      await broker.peer.remove();
    }
  },
};
