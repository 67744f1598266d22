/** Rows 70 to 75: start, memory and single records beside NATS and Redis. Apache Kafka is too slow at these for a useful comparison. */
import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Durability } from '../broker.ts';
import type { Experiment, Measure, Reading, Size } from '../experiment.ts';
import { withFloor } from '../floor.ts';
import { type ProduceFigures, type RecordLoad, replicaFloor } from '../load-tools.ts';
import { cpuSecondsOf, residentBytesOf } from '../process-facts.ts';
import { batchOf16Kilobytes } from '../produce-experiment.ts';
import { caudalLog, type LogServer, nats, redis, type SmallServer, smallLog } from '../small-servers.ts';

interface Comparison extends Pick<Measure, 'key' | 'row' | 'metric' | 'unit' | 'limit'> {
  readonly how: string;
  readonly regime: Durability;
  /** The highest ratio to the peer that is better at this. */
  readonly target?: readonly [SmallServer, number];
  /** The figure of a C server that does only what any server must do. */
  floor?(this: void, size: Size): Promise<number>;
  measure(server: LogServer, size: Size): Promise<{ readonly value: number; readonly clientCpu?: number }>;
}

/** Redis keeps all records in memory. */
const bytesMax = 500e6;
const batches = { ...batchOf16Kilobytes, depth: 8 };

/** Measures a load after `warmUps` equal ones. During those, V8 compiles the code. */
const underLoad =
  (
    load: RecordLoad,
    valueOf: (figures: ProduceFigures, cpuSeconds: number) => number,
    warmUps = 1,
  ): Comparison['measure'] =>
  async (server, { seconds, bytesMax: maxBytes }) => {
    const sized = { ...load, seconds, maxBytes: Math.min(maxBytes, bytesMax) };
    for (let count = 0; count < warmUps; count++) await server.load(sized);
    const cpuBefore = await cpuSecondsOf(server.pid());
    const figures = await server.load(sized);
    const cpuSeconds = (await cpuSecondsOf(server.pid())) - cpuBefore;
    return { value: valueOf(figures, cpuSeconds), clientCpu: figures.clientCpu };
  };

const comparisons: readonly Comparison[] = [
  {
    key: 'smallStart',
    row: 70,
    metric: 'start to first acknowledged write',
    unit: 'ms',
    how: 'from the start of the process, with a data folder that has one log. The second restart counts: after the first one, Caudal creates its second write-ahead file, once',
    regime: 'durable',
    target: [nats, 8],
    limit: 'Node alone starts more slowly than NATS. The broker then loads its modules.',
    async measure(server) {
      await server.restart();
      return { value: await server.restart() };
    },
  },
  {
    key: 'smallMemory',
    row: 71,
    metric: 'resident memory a minute after a load',
    unit: 'MB',
    how: 'the load of row 75',
    regime: 'durable',
    target: [nats, 3],
    limit: 'Node alone needs about twice the memory of NATS. The broker adds its code and its heap.',
    async measure(server, size) {
      await server.load({ ...batches, seconds: size.seconds, maxBytes: Math.min(size.bytesMax, bytesMax) });
      await sleep(60_000 * size.share);
      return { value: (await residentBytesOf(server.pid())) / 1e6 };
    },
  },
  {
    key: 'smallP99',
    row: 72,
    metric: '1 KB, depth 1: p99',
    unit: 'us',
    how: 'one record at a time, after three such runs. During its first 50,000 requests, the p99 of Caudal is two to four times as high: V8 compiles, and the tail cache gets its memory',
    regime: 'page cache',
    target: [nats, 1.1],
    limit:
      'Half of the CPU time of a request is JavaScript and Node, without a hot spot. The other half is the system calls for the segment and the socket.',
    measure: underLoad({ recordBytes: 1000 }, ({ p99Us }) => p99Us, 3),
  },
  {
    key: 'smallDurableP50',
    row: 73,
    metric: 'durable 1 KB, depth 1: p50',
    unit: 'us',
    how: 'one record at a time; NATS with `sync_interval: always`, Redis with `appendfsync always`',
    regime: 'durable',
    target: [redis, 1.05],
    limit: 'Both wait for one write of the device. Caudal also writes the segment.',
    floor: async ({ seconds }) =>
      (await replicaFloor({ folder: tmpdir(), durable: true, followers: 0, seconds })).p50Us,
    measure: underLoad({ recordBytes: 1000 }, ({ p50Us }) => p50Us),
  },
  {
    key: 'smallCpu',
    row: 74,
    metric: 'one record a request: CPU of the server',
    unit: 'us',
    how: '100 B, depth 1,000; CPU time of all threads for each request',
    regime: 'page cache',
    target: [nats, 0.8],
    limit:
      'The client writes one request at a time, and is slower than the broker. So a turn of the event loop gets only about ten requests, and its system calls are a third of the cost.',
    measure: underLoad({ depth: 1000 }, ({ requests }, cpuSeconds) => (cpuSeconds / requests) * 1e6),
  },
  ...(['page cache', 'durable'] as const).map((regime) => ({
    key: regime === 'durable' ? 'smallDurableBatches' : 'smallBatches',
    row: 75,
    metric: `150 records of 100 B at once, ${regime}`,
    unit: 'MB/s',
    how: 'depth 8, one connection, one log; for NATS and Redis, 150 messages with one write',
    regime,
    measure: underLoad(batches, ({ payloadMBPerSecond }) => payloadMBPerSecond),
  })),
];

function beside(peer: SmallServer, comparison: Comparison): Experiment {
  const { row, metric, unit, how, regime, target: [best, value = 0] = [], limit, floor } = comparison;
  const key = `${comparison.key} ${peer.name}`;
  const target =
    peer === best ? { target: { ratio: 'at most', value } as const, ...(limit && { limit }) } : {};
  const experiment: Experiment = {
    name: `${metric}, beside ${peer.name}`,
    peer: peer.name,
    how,
    regime,
    usesSharedBrokers: false,
    warmUp: false,
    // A pair takes more than two minutes.
    ...(row === 71 && { pairsMax: 1 }),
    measures: [{ key, row, metric, unit, ...target }],
    async run(side, size): Promise<Reading> {
      const server = await (side.ours ? caudalLog(side, regime) : smallLog(peer, regime));
      try {
        const { value: figure, ...rest } = await comparison.measure(server, size);
        return { figures: { [key]: figure }, ...rest };
      } finally {
        await server.remove();
      }
    },
  };
  if (floor === undefined || peer !== best) return experiment;
  return withFloor(experiment, 'A C server stores the record, without a protocol', async (size) => [
    await floor(size),
  ]);
}

export const smallServers: readonly Experiment[] = [nats, redis].flatMap((peer) =>
  comparisons.map((comparison) => beside(peer, comparison)),
);
