/** The load on the busy topic of a `QuotaCluster`, and its rate. The header of load/main.go describes the program. */
import { cpus } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { buildOptimizedGo } from '../../test/support/programs/go.ts';
import { figure } from '../figures.ts';
import { LoadProcess } from '../fleet/load-process.ts';
import type { FleetWrite } from '../fleet/writes.ts';
import { periodMs } from './cpu-quota.ts';
import { busyTopic, type QuotaCluster } from './quota-cluster.ts';

export interface LoadShape {
  readonly partitions: number;
  readonly producers: number;
  readonly consumers: number;
  readonly recordBytes: number;
  /** The records in flight at full load, of all producers. */
  readonly writers: number;
  /** After `addClients`, there are so many times the producers and the writers. */
  readonly growth: number;
}

/** Each batch has one record. */
export const largeBatches: LoadShape = {
  partitions: 48,
  producers: 4,
  consumers: 0,
  recordBytes: 16_000,
  writers: 512,
  growth: 1,
};

export const smallClients: LoadShape = {
  partitions: 48,
  producers: 100,
  consumers: 12,
  recordBytes: 500,
  writers: 200,
  growth: 2,
};

export interface RateWindow {
  readonly recordsPerSecond: number;
  /** The acknowledged records, by the id of their leader. */
  readonly byBroker: ReadonlyMap<number, number>;
  /** The share of the periods in which the kernel has stopped the most throttled broker. */
  readonly throttledPercent: number;
  readonly idlePercent: number;
}

export const windowMs = 15_000;
/** The queues fill, and the brokers notice their quota. */
export const settleMs = 3_000;
const throttledPercentMin = 50;
const idlePercentMin = 5;

export const sumOf = (values: Iterable<number>): number => [...values].reduce((sum, one) => sum + one, 0);
const idleMs = (): number => sumOf(cpus().map(({ times }) => times.idle)) / cpus().length;

export class BusyLoad {
  readonly #cluster: QuotaCluster;
  readonly #program: LoadProcess;
  readonly #shape: LoadShape;
  readonly #share: number;

  private constructor(cluster: QuotaCluster, program: LoadProcess, shape: LoadShape, share: number) {
    this.#cluster = cluster;
    this.#program = program;
    this.#shape = shape;
    this.#share = share;
  }

  /** Creates the topics, and connects the clients. `share` shortens all waits. */
  static async start(
    cluster: QuotaCluster,
    shape: LoadShape,
    share: number,
    owned: AsyncDisposableStack,
  ): Promise<BusyLoad> {
    const { partitions, consumers, recordBytes } = shape;
    const producers = shape.producers * shape.growth;
    await cluster.createTopics(partitions);
    const folder = await buildOptimizedGo('bench-balance', join(import.meta.dirname, 'load'));
    const flags = { bootstrap: cluster.bootstrap, topic: busyTopic, partitions, producers, consumers };
    const args = Object.entries({ ...flags, 'record-bytes': recordBytes }).map(
      ([name, value]) => `-${name}=${value}`,
    );
    return new BusyLoad(cluster, LoadProcess.start([join(folder, 'balance'), ...args], owned), shape, share);
  }

  get allPartitions(): number[] {
    return Array.from({ length: this.#shape.partitions }, (_, index) => index);
  }

  /** A partition that is named twice gets twice as many records. */
  async flood(partitions: readonly number[] = this.allPartitions, times = 1): Promise<void> {
    const { writers, producers } = this.#shape;
    await this.#program.ask(`flood ${times * writers} ${partitions.join()} ${times * producers}`);
  }

  async addClients(): Promise<void> {
    const { growth } = this.#shape;
    if (growth > 1) await this.flood(this.allPartitions, growth);
  }

  async pace(recordsPerSecond: number): Promise<void> {
    await this.#program.ask(`pace ${Math.ceil(recordsPerSecond)} ${this.allPartitions.join()}`);
  }

  /** Ends the load, and returns the paced writes. */
  async writes(): Promise<FleetWrite[]> {
    return JSON.parse(await this.#program.ask('writes')) as FleetWrite[];
  }

  /** Ends the load, and looks for each acknowledged record in the topic. */
  async audit(): Promise<{ acknowledged: number; missing: number }> {
    return JSON.parse(await this.#program.ask('audit')) as { acknowledged: number; missing: number };
  }

  wait(ms: number): Promise<void> {
    return sleep(ms * this.#share);
  }

  /** Lifts the quota for this time, so that V8 can compile. */
  async warmUp(ms: number): Promise<void> {
    this.#cluster.setQuota(false);
    await this.wait(ms);
    this.#cluster.setQuota(true);
  }

  /** Measures a flood, and prints the result. Rejects a full run unless the quota has limited the rate. */
  async rate(name: string): Promise<RateWindow> {
    await this.wait(settleMs);
    const before = await this.#counters();
    await this.wait(windowMs);
    const after = await this.#counters();
    const ms = after.atMs - before.atMs;
    const byBroker = new Map(
      Object.entries(after.records).map(([id, count]) => [Number(id), count - (before.records[id] ?? 0)]),
    );
    const throttled = after.throttled.map(
      (count, at) => (100 * (count - before.throttled[at]!) * periodMs) / ms,
    );
    const recordsPerSecond = (1_000 * sumOf(byBroker.values())) / ms;
    const throttledPercent = Math.max(...throttled);
    const idlePercent = (100 * (after.idleMs - before.idleMs)) / ms;
    const summary = `${name}: ${figure(recordsPerSecond)} records/s; brokers throttled in ${throttled.map(Math.round).join(', ')} % of the periods; machine ${Math.round(idlePercent)} % idle`;
    console.error(`  ${summary}`);
    if (this.#share === 1 && (throttledPercent < throttledPercentMin || idlePercent < idlePercentMin))
      throw new Error(`the quota did not limit the rate ${summary}`);
    return { recordsPerSecond, byBroker, throttledPercent, idlePercent };
  }

  async #counters(): Promise<{
    records: Record<string, number>;
    throttled: number[];
    idleMs: number;
    atMs: number;
  }> {
    const records = JSON.parse(await this.#program.ask('count')) as Record<string, number>;
    return { records, throttled: this.#cluster.throttledPeriods, idleMs: idleMs(), atMs: performance.now() };
  }
}
