/** The method of the rows in which a steady producer shares its broker with a heavy load, its *neighbour*. */
import { setTimeout as sleep } from 'node:timers/promises';
import { mustRun } from '../../test/support/process.ts';
import type { Broker } from '../broker.ts';
import type { Experiment, Measure, Reading, Size } from '../experiment.ts';
import { produceDuring } from '../load-tools.ts';
import type { Side } from '../side.ts';

export const steadyProducer = { rate: 1000, depth: 1024 } as const;

/** The topic of the steady producer. It has one partition and default settings. */
export interface ProbedTopic {
  readonly port: number;
  readonly topic: string;
}

/** Runs `work`, and measures the steady producer meanwhile. */
export type Observer = <Result>(work: () => Promise<Result>) => Promise<Result>;

export interface Neighbour extends ProbedTopic {
  /** Runs the load once and returns its rate in MB/s. Its preparation and its cleanup are outside of `observed`. */
  run(observed: Observer): Promise<number>;
}

export interface NeighbourRow {
  readonly row: number;
  readonly key: string;
  /** Follows the word "beside". */
  readonly load: string;
  readonly how: string;
  readonly peer?: string;
  /** True if Kafka lacks the feature. */
  readonly oursOnly?: boolean;
  readonly limit: string;
  /** Registers in `owned` what must be removed after the last run. */
  start(side: Side, size: Size, owned: AsyncDisposableStack): Promise<Neighbour>;
}

export const ownedBroker = (broker: Broker, owned: AsyncDisposableStack): Broker =>
  owned.adopt(broker, ({ peer }) => peer.remove());

export const probedTopicOn = async (side: Side, broker: Broker): Promise<ProbedTopic> => ({
  port: broker.port,
  topic: await broker.createTopic({ partitions: 1, regime: side.defaultRegime }),
});

/** Unwritten pages of an earlier load, or of the preparation, would disturb a run. */
const flushPages = (): Promise<unknown> => mustRun('sync', []);

/** Returns the rate of the load, and the p99 of the steady producer in milliseconds. */
async function beside(
  { port, topic }: ProbedTopic,
  load: Pick<Neighbour, 'run'>,
): Promise<{ rate: number; p99: number }> {
  let p99 = Number.NaN;
  const rate = await load.run(async (work) => {
    await flushPages();
    const { figures, result } = await produceDuring(port, { ...steadyProducer, topic }, work);
    p99 = figures.p99Us / 1000;
    return result;
  });
  return { rate, p99 };
}

function measuresOf({ row, key, limit, oursOnly = false }: NeighbourRow): Measure[] {
  const measure = (name: string, metric: string, unit: string): Measure => ({
    key: key + name,
    row,
    unit,
    metric,
    oursOnly,
    limit,
  });
  return [
    measure('P99', 'p99', 'ms'),
    {
      ...measure('Factor', 'p99, compared with no load in the same run', 'x'),
      target: { ratio: 'at most', value: Infinity, absoluteAtMost: 2 },
    },
    {
      ...measure('Slowdown', 'time of the load, compared with no producer', 'x'),
      target: { ratio: 'at most', value: Infinity, absoluteAtMost: 1.5 },
    },
    measure('Quiet', 'p99 without the load', 'ms'),
    measure('Rate', 'rate of the load', 'MB/s'),
    { ...measure('Elsewhere', 'p99 at another broker of the machine', 'ms'), oursOnly: true },
  ];
}

export function neighbourExperiment(row: NeighbourRow): Experiment {
  const { key, load, how, peer, oursOnly = false } = row;
  let owned = new AsyncDisposableStack();
  const neighbours = new Map<Side, Neighbour>();
  /** A broker that shares only the cores and the disk with the load. No work on the event loop could do better. */
  let elsewhere: ProbedTopic | undefined;

  async function run(side: Side, size: Size): Promise<Reading> {
    if (oursOnly && !side.ours) return { figures: {} };
    const neighbour = neighbours.get(side) ?? (await row.start(side, size, owned));
    neighbours.set(side, neighbour);
    const quiet = await beside(neighbour, {
      run: (observed) => observed(() => sleep(1000 * size.seconds, 0)),
    });
    const rateAlone = await neighbour.run((work) => flushPages().then(work));
    const { p99, rate } = await beside(neighbour, neighbour);
    const figures = {
      [`${key}P99`]: p99,
      [`${key}Factor`]: p99 / quiet.p99,
      [`${key}Slowdown`]: rateAlone / rate,
      [`${key}Quiet`]: quiet.p99,
      [`${key}Rate`]: rate,
    };
    if (side.ours) {
      elsewhere ??= await probedTopicOn(side, ownedBroker(await side.fresh(), owned));
      figures[`${key}Elsewhere`] = (await beside(elsewhere, neighbour)).p99;
    }
    return { figures };
  }

  return {
    name: `a producer beside ${load}`,
    how,
    ...(peer === undefined ? {} : { peer }),
    regime: 'page cache (Kafka), durable (Caudal)',
    usesSharedBrokers: false,
    keepsOwnBrokers: true,
    warmKey: `${key}Rate`,
    measures: measuresOf(row),
    run,
    async finish() {
      neighbours.clear();
      elsewhere = undefined;
      await owned.disposeAsync();
      owned = new AsyncDisposableStack();
    },
  };
}
