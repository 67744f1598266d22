/**
 * Rows 1 and 2: many small clients on the shared clusters, plain and with TLS and SCRAM.
 *
 * Most windows have no checkpoint, so a median of windows would hide the checkpoints. The figures that depend on them are therefore
 * pooled: they come from all windows of a side together, and all its readings get the same value.
 */
import type { Experiment } from '../experiment.ts';
import { figure } from '../figures.ts';
import { costsOf, residentBytesOf } from '../process-facts.ts';
import type { Side } from '../side.ts';
import { spreadOf } from '../statistics.ts';
import { Fleet, type FleetOptions, type FleetWindow, recordBytes, windowSeconds } from './fleet.ts';
import {
  causeFigures,
  causeMeasures,
  fleetExperiment,
  type FleetFigures,
  type FleetMeasure,
  type FleetRun,
  inRow,
  ofCaudal,
} from './fleet-experiment.ts';
import { contains, type FleetWrite, percentileOf } from './writes.ts';

const rates = [300, 1000, 3000];
const usualRate = 1000;
const warmUpSeconds = { kafka: 360, caudal: 90 };
const tlsWarmUpSeconds = { kafka: 120, caudal: 20 };
const warmUpParts = 6;
/** This many windows of Caudal at one rate contain a checkpoint of each broker. If necessary, the last of them lasts longer. */
const windowsForCheckpoint = 3;
const regime = 'page cache (Kafka), durable (Caudal)';
const cpuLimit =
  'Each record takes its own requests from the producer, two followers and a consumer. Three quarters of the time go to JavaScript and Node, without a hot spot.';
const tailLimit =
  'Three brokers and 120 clients share two cores. Most of the slowest writes at 1,000 records/s wait for a core, often while V8 compiles or collects in the background. At 300 records/s, only row 4 has causes.';

/** The windows of one side at one rate. */
class WindowSeries {
  readonly windows: FleetWindow[] = [];
  readonly #fleet: Fleet;
  readonly #isCaudal: boolean;
  readonly #key: string;
  readonly #rate: number;

  constructor(fleet: Fleet, side: Side, key: string, rate: number) {
    this.#fleet = fleet;
    this.#isCaudal = side.kind === 'caudal';
    this.#key = key;
    this.#rate = rate;
  }

  get writes(): FleetWrite[] {
    return this.windows.flatMap(({ writes }) => writes);
  }

  async next({ findsCauses = false } = {}): Promise<FleetFigures> {
    const fleet = this.#fleet;
    const needsCheckpoint = this.#isCaudal && this.windows.length + 1 === windowsForCheckpoint;
    const during = (): Promise<unknown> =>
      Promise.all([fleet.wait(windowSeconds), needsCheckpoint && fleet.untilCheckpointed(this.windows)]);
    const window = await (findsCauses && this.#isCaudal
      ? fleet.watchedWindow(this.#rate, during)
      : fleet.window(this.#rate, during));
    this.windows.push(window);
    return {
      [`${this.#key}Cores`]: window.cores,
      [`${this.#key}P50`]: percentileOf(window.writes, 50),
      [`${this.#key}WindowP99`]: percentileOf(window.writes, 99),
      [`${this.#key}PerCore`]: (window.acknowledgedPerSecond * recordBytes) / 1e6 / window.cores,
    };
  }

  pooled(): FleetFigures {
    return {
      [`${this.#key}P99`]: percentileOf(this.writes, 99),
      [`${this.#key}CheckpointTime`]: this.#fleet.checkpointPercent(this.windows),
    };
  }
}

function seriesMeasures(key: string, rate: number): FleetMeasure[] {
  const at = `at ${figure(rate)} records/s`;
  return [
    {
      key: `${key}Cores`,
      unit: 'cores',
      metric: `CPU ${at}`,
      ...(rate === 300 && { target: { ratio: 'at most', value: 0.3 }, limit: cpuLimit }),
    },
    { key: `${key}P50`, unit: 'ms', metric: `p50 ${at}` },
    {
      key: `${key}P99`,
      pairKey: `${key}WindowP99`,
      unit: 'ms',
      metric: `p99 ${at}`,
      target: { ratio: 'at most', value: 0.5 },
      limit: tailLimit,
    },
    { key: `${key}CheckpointTime`, unit: '%', metric: `time in checkpoints ${at}`, oursOnly: true },
  ];
}

/** After each run, the pooled figures replace those of the side's earlier readings. */
function pooling(fleet: Fleet, run: FleetRun, pooled: () => FleetFigures): FleetRun {
  const readings: FleetFigures[] = [];
  return async () => {
    const figures = await run();
    await fleet.settle();
    readings.push(figures);
    const latest = pooled();
    for (const reading of readings) Object.assign(reading, latest);
    return figures;
  };
}

async function sharedFleet(side: Side, options: FleetOptions, owned: AsyncDisposableStack): Promise<Fleet> {
  const on = await side.fleetCluster();
  const afterClients = owned.use(new AsyncDisposableStack());
  const { fleet, topics } = await Fleet.connect(on, options, owned);
  for (const topic of topics) afterClients.defer(() => on.cluster.first.deleteTopic(topic));
  return fleet;
}

/** Returns figures that compare the last part of the warm-up with the part before it. */
async function warmUp(fleet: Fleet, seconds: number): Promise<FleetFigures> {
  const parts = (count: number, rate = usualRate): Promise<FleetWindow> =>
    fleet.window(rate, () => fleet.wait((seconds * count) / warmUpParts));
  await parts(warmUpParts - 3);
  await parts(1, Math.max(...rates));
  const earlier = await parts(1);
  const last = await parts(1);
  return {
    fleetLastMinute: (100 * last.cores) / earlier.cores,
    fleetLastMinuteP50: (100 * percentileOf(last.writes, 50)) / percentileOf(earlier.writes, 50),
  };
}

/** A pause includes the time in which the collector waits for a core. */
function pauseFigures(fleet: Fleet, windows: readonly FleetWindow[]): FleetFigures {
  const pauses = fleet
    .events()
    .filter(({ cause, fromMs }) => cause === 'Collection' && windows.some((one) => contains(one, fromMs)))
    .map(({ fromMs, toMs }) => toMs - fromMs);
  if (pauses.length === 0) return {};
  const totalOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0);
  const windowsMs = totalOf(windows.map(({ fromMs, toMs }) => toMs - fromMs));
  const { median, max } = spreadOf(pauses);
  const fleetPauseTime = (100 * totalOf(pauses)) / windowsMs / fleet.pids.length;
  return { fleetPauseP50: median, fleetPauseMax: max, fleetPauseTime };
}

/** The fleets of both sides, while row 1 runs. */
const connected = new Set<Fleet>();

export const plainFleet: Experiment = fleetExperiment({
  name: 'many small clients',
  how: `100 producers send single records of ${recordBytes} bytes at random times to 240 partitions, and 20 groups read them. Three brokers have a replica each, with acks=all and min.insync.replicas=2. The producers neither linger nor compress. The warm-up is fixed: six minutes for Kafka, ${warmUpSeconds.caudal} s for Caudal. A sixth of it has 3,000 records/s, and the rest 1,000. A window lasts ${windowSeconds} s. The p99, the disk bytes and the causes come from all windows together`,
  regime,
  usesSharedClusters: true,
  measures: inRow(1, [
    ...rates.flatMap((rate) => seriesMeasures(`fleet${rate}`, rate)),
    {
      key: 'fleetDiskBytes',
      unit: 'KB',
      metric: 'direct writes and dirtied pages for a record at 300 records/s',
      limit:
        'Each sync of the write-ahead log writes at least 4 KiB on each broker, and few records share one.',
    },
    { key: 'fleetMemory', unit: 'MB', metric: 'memory of the three brokers' },
    {
      key: 'fleetLastMinute',
      isContext: true,
      unit: '%',
      metric: 'CPU in the last sixth of the warm-up ÷ the sixth before',
    },
    {
      key: 'fleetLastMinuteP50',
      isContext: true,
      unit: '%',
      metric: 'p50 in the last sixth of the warm-up ÷ the sixth before',
    },
    {
      key: 'fleetRestingCores',
      isContext: true,
      unit: 'cores',
      metric: 'CPU that the resting other side used meanwhile',
    },
    ...ofCaudal([
      ...rates.map((rate) => ({
        key: `fleet${rate}PerCore`,
        unit: 'MB/s',
        metric: `rate for each core at ${figure(rate)} records/s`,
      })),
      { key: 'fleetPauseP50', unit: 'ms', metric: 'median pause of the garbage collector' },
      { key: 'fleetPauseMax', unit: 'ms', metric: 'its longest pause' },
      { key: 'fleetPauseTime', unit: '%', metric: 'time of a broker in these pauses' },
      ...causeMeasures('fleetSlow', 'slowest 1 % at 1,000 records/s'),
    ]),
  ]),
  async start(side, { share }, owned) {
    const fleet = await sharedFleet(side, { share }, owned);
    connected.add(fleet);
    owned.defer(() => void connected.delete(fleet));
    const gains = await warmUp(fleet, warmUpSeconds[side.kind]);
    const low = new WindowSeries(fleet, side, 'fleet300', 300);
    const usual = new WindowSeries(fleet, side, 'fleet1000', 1000);
    const high = new WindowSeries(fleet, side, 'fleet3000', 3000);
    const run: FleetRun = async () => {
      const resting = [...connected].flatMap((other) => (other === fleet ? [] : other.pids));
      const startedMs = performance.now();
      // The low rate comes last, so that a JVM has little left to compile when it rests.
      const { result, cpuSeconds } = await costsOf(resting, async () => ({
        ...(await high.next()),
        ...(await usual.next({ findsCauses: true })),
        ...(await low.next()),
      }));
      return {
        ...gains,
        ...result,
        fleetRestingCores: (cpuSeconds * 1000) / (performance.now() - startedMs),
        fleetMemory: (await residentBytesOf(...fleet.pids)) / 1e6,
      };
    };
    return pooling(fleet, run, () => ({
      ...low.pooled(),
      ...usual.pooled(),
      ...high.pooled(),
      ...causeFigures('fleetSlow', usual.writes, fleet.events()),
      ...pauseFigures(fleet, [...low.windows, ...usual.windows, ...high.windows]),
      fleetDiskBytes:
        low.windows.reduce((sum, { diskBytes }) => sum + diskBytes, 0) / low.writes.length / 1000,
    }));
  },
});

export const secureFleet: Experiment = fleetExperiment({
  name: 'many small clients with TLS and SCRAM',
  how: `The load of row 1 on a second listener of the same clusters, with TLS 1.3 and SCRAM-SHA-256. Replication stays plain. After row 1, Kafka gets two more minutes of warm-up, and Caudal ${tlsWarmUpSeconds.caudal} s. The logins happen in that time`,
  regime,
  usesSharedClusters: true,
  measures: inRow(2, seriesMeasures('fleetTls', usualRate)),
  async start(side, { share }, owned) {
    const fleet = await sharedFleet(side, { share, isSecure: true }, owned);
    await fleet.window(usualRate, () => fleet.wait(tlsWarmUpSeconds[side.kind]));
    const series = new WindowSeries(fleet, side, 'fleetTls', usualRate);
    return pooling(
      fleet,
      () => series.next(),
      () => series.pooled(),
    );
  },
});
