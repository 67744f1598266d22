/** Faults of broker processes and their disks. When `cause` resolves, all brokers run again. */
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterLoad } from './load.ts';

/** Longer than `broker.session.timeout.ms`. */
const pauseMs = 6_000;

export interface Fault {
  readonly what: string;
  readonly cause: (load: ClusterLoad, context: TestContext) => Promise<void>;
}

async function killWhileOthersWork(load: ClusterLoad, id: number): Promise<void> {
  const broker = load.cluster.broker(id);
  await broker.kill();
  await load.untilAllProgress();
  await broker.start();
}

export async function restartInTurn(load: ClusterLoad): Promise<void> {
  for (const broker of load.cluster.brokers.values()) {
    await broker.stop();
    await broker.start();
    await load.untilWhole();
  }
}

export const processFaults: readonly Fault[] = [
  {
    what: 'the leader of a partition is killed',
    cause: async (load) => killWhileOthersWork(load, await load.someLeader()),
  },
  {
    what: 'the leader of the metadata quorum is killed',
    cause: async (load) => killWhileOthersWork(load, await load.quorumLeader()),
  },
  {
    what: 'a broker is paused for longer than its session',
    cause: async (load) => {
      const { pid } = load.cluster.broker(await load.someLeader());
      process.kill(pid!, 'SIGSTOP');
      try {
        await load.untilAllProgress(load.independentWriters);
        await sleep(pauseMs);
      } finally {
        process.kill(pid!, 'SIGCONT');
      }
    },
  },
  {
    what: 'each broker is stopped and started in turn',
    cause: restartInTurn,
  },
  {
    what: 'a broker is killed and loses its disk',
    cause: async (load) => {
      const id = await load.someLeader();
      const { cluster } = load;
      await cluster.broker(id).kill();
      await cluster.erase(id);
      await cluster.broker(id).start();
    },
  },
  {
    what: 'all brokers are killed at once',
    cause: async ({ cluster }) => {
      const brokers = [...cluster.brokers.values()];
      await Promise.all(brokers.map((broker) => broker.kill()));
      await Promise.all(brokers.map((broker) => broker.start()));
    },
  },
];
