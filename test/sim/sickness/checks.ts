/** Checks of what the clients have seen. Each returns its problems. None knows how the brokers judge each other. */
import { ClusterClient } from '../../support/wire/cluster-client.ts';
import type { SteadyClient } from './other-clients.ts';
import { type LostRole, orders, type SickCluster } from './sick-cluster.ts';
import type { TimedWriter } from './timed-writer.ts';

export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

/** A normal write takes about 10 ms, but it may meet a change of the leader. */
const normalMsMax = 1_000;
/** A median of few writes varies by this much. */
const noiseMs = 20;
/** Writes have stopped if one takes longer. */
const workingMsMax = 20_000;
/** A client may lose two timeouts with the sick broker before it asks another one. */
const clientMsMax = 12_000;

export const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

/** The median latency of the writes that were sent in the period, or 0. */
export function medianMs(writers: readonly TimedWriter[], { fromMs, toMs }: Period): number {
  const sent = writers
    .flatMap(({ writes }) => writes)
    .filter(({ sentMs }) => sentMs >= fromMs && sentMs < toMs);
  return (
    sent.map((write) => write.acknowledgedMs - write.sentMs).sort((a, b) => a - b)[(sent.length - 1) >> 1] ??
    0
  );
}

export const longestMs = (writers: readonly TimedWriter[]): number =>
  writers
    .flatMap(({ writes }) => writes)
    .reduce((most, write) => Math.max(most, write.acknowledgedMs - write.sentMs), 0);

/** In the period, no write waits, and each partition has at most twice the healthy median. */
export function slowWrites(writers: readonly TimedWriter[], period: Period, healthyMs: number): string[] {
  return writers.flatMap((writer) => {
    const name = `partition ${writer.partition}`;
    const late = writer.writes.find(
      ({ sentMs, acknowledgedMs }) =>
        Math.min(acknowledgedMs, period.toMs) > Math.max(period.fromMs, sentMs + normalMsMax),
    );
    if (late !== undefined)
      return `a write to ${name} waits from ${seconds(late.sentMs)} to ${seconds(late.acknowledgedMs)} (due at ${seconds(period.fromMs)})`;
    const median = medianMs([writer], period);
    return median > 2 * healthyMs + noiseMs ? `writes to ${name} stay slow: ${median.toFixed(0)} ms` : [];
  });
}

export function stoppedWrites(writers: readonly TimedWriter[], { fromMs, toMs }: Period): string[] {
  return writers.flatMap(({ partition, writes }) =>
    writes
      .filter(
        ({ sentMs, acknowledgedMs }) =>
          Math.min(acknowledgedMs, toMs) - Math.max(sentMs, fromMs) > workingMsMax,
      )
      .map(({ sentMs }) => `writes to partition ${partition} stop at ${seconds(sentMs)}`),
  );
}

export function idleClients(clients: readonly SteadyClient[], { fromMs, toMs }: Period): string[] {
  return clients.flatMap(({ name, successesMs }) => {
    const times = [fromMs, ...successesMs.filter((atMs) => atMs > fromMs && atMs < toMs)];
    const idleMs = times.find((atMs, at) => (times[at + 1] ?? toMs) - atMs > clientMsMax);
    return idleMs === undefined ? [] : `${name} makes no progress after ${seconds(idleMs)}`;
  });
}

/** No broker loses the same role more often than `allowed` says. */
export function flapping(losses: readonly LostRole[], allowed: (loss: LostRole) => number): string[] {
  const byRole = Map.groupBy(
    losses,
    ({ id, role, partition }) => `broker ${id} loses its role as ${role} of partition ${partition}`,
  );
  return [...byRole]
    .filter(([, same]) => same.length > allowed(same[0]!))
    .map(([text, same]) => `${text} at ${same.map(({ atMs }) => seconds(atMs)).join(', ')}`);
}

/** A consumer gets each acknowledged record once and in order. */
export async function lostRecords(cluster: SickCluster, writers: readonly TimedWriter[]): Promise<string[]> {
  const client = cluster.newClient();
  for (const { partition, writes } of writers) {
    const start = await new ClusterClient(client.cluster).logStart(orders, partition);
    if (start > 0) return [`${start} records of partition ${partition} are deleted`];
    const values = await client.read(orders, partition);
    if (values.join() !== [...writes.keys()].join())
      return [`partition ${partition} has acknowledged ${writes.length} records, and has ${values.join()}`];
  }
  return [];
}
