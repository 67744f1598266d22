/** Row 98: the time for which a request about very many topics or groups delays another client. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Broker } from '../broker.ts';
import type { Experiment, Measure } from '../experiment.ts';
import { produceLoad } from '../load-tools.ts';
import { createGroups, largeRequests } from './large-requests.ts';
import { Connection } from '../../client/connection.ts';
import { systemClientPorts } from '../../common/os/client-ports.ts';

const many = 10_000;
const probeLoad = { rate: 200, depth: 1_024, seconds: 0.5 };
const settings = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
};
const clientOptions = { clientId: 'bench', connectTimeoutMs: 5_000, requestTimeoutMs: 120_000 };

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
    await sleep(100);
    await work();
  } finally {
    clearInterval(timer);
    await Promise.all(probes);
  }
  return longestUs / 1000;
}

const causes: readonly (readonly [keys: readonly string[], cause: string])[] = [
  [
    ['OffsetCommit', 'OffsetFetch', 'OffsetDelete'],
    'The offsets of one group are one decision of its coordinator.',
  ],
  [
    ['CreateAcls', 'DeleteAcls', 'ElectLeaders'],
    'A change of ACLs, or an election, is one command of the controller.',
  ],
  [
    ['Fetch'],
    'Fetch finds and reads all partitions in one step, because they share the size limit of the response.',
  ],
];
const usualCause =
  'Other requests pass over all names once in one step, for example to check rights or to find duplicates. Garbage collections add to that, because the objects of the request are still in use.';

const wait = (key: string, during: string): Measure => ({
  key: `wait${key}`,
  row: 98,
  unit: 'ms',
  metric: during,
  target: { ratio: 'at most', value: Infinity, absoluteAtMost: 20 },
  limit: causes.find(([keys]) => keys.includes(key))?.[1] ?? usualCause,
  oursOnly: true,
});

export const longTurns: Experiment = {
  name: 'delay by large requests',
  how: 'a new broker with an authorizer. A producer sends 200 records a second in an open loop, with flush.mode=replicated. Each figure is its longest response time while another client sends one request that names 10,000 topics, groups or ACLs',
  regime: 'durable',
  usesSharedBrokers: false,
  warmUp: false,
  pairsMax: 3,
  measures: largeRequests.map(({ key, title }) => wait(key, title)),
  async run(side, { share }) {
    if (!side.ours) return { figures: {} };
    const count = Math.ceil(many * share);
    const broker = await side.fresh({ settings });
    try {
      const probed = await broker.createTopic({ partitions: 1, regime: 'page cache' });
      const names = Array.from({ length: count }, (_, index) => `one-of-many-${index}`);
      await broker.withClient((client) => client.untilCoordinated(probed));
      const connection = await Connection.open(
        systemClientPorts(),
        { host: '127.0.0.1', port: broker.port },
        clientOptions,
      );
      try {
        await createGroups(connection, names, probed);
        // The first call may compile the load tool. Probes that overlap must not do that.
        await produceLoad(broker.port, { ...probeLoad, topic: probed });
        const figures: Record<string, number> = {};
        for (const request of largeRequests)
          figures[`wait${request.key}`] = await longestWait(broker, probed, () =>
            request.send(connection, names),
          );
        return { figures };
      } finally {
        connection.close();
      }
    } finally {
      await broker.peer.remove();
    }
  },
};
