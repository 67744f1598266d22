/** Three brokers under a real limit of memory. One that dies is counted and started again, as in a pod. */
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { MemoryLimit } from '../../test/support/aged/memory-limit.ts';
import { useOf } from '../../test/support/aged/process-use.ts';
import { thisMachine } from '../../test/support/caudal.ts';
import type { FleetCluster } from '../fleet/fleet-cluster.ts';
import type { Side } from '../side.ts';

/** Kafka has a heap of 1 GB. */
export const memoryMiB = { caudal: 512, kafka: 2048 } as const;
const lookMs = 250;

export class LimitedBrokers {
  readonly on: FleetCluster;
  /** The deaths that the benchmark has not caused itself. */
  kills = 0;
  /** The highest resident memory of a broker so far. */
  peakMiB = 0;
  /** The brokers that the benchmark has killed, and not yet started again. */
  readonly #down = new Set<number>();

  private constructor(on: FleetCluster) {
    this.on = on;
  }

  static async start(
    side: Side,
    settings: Readonly<Record<string, string>>,
    owned: AsyncDisposableStack,
  ): Promise<LimitedBrokers> {
    const limits = [1, 2, 3].map(() => owned.use(new MemoryLimit(memoryMiB[side.kind] * 2 ** 20)));
    const on = await side.freshFleetCluster(owned, {
      settings,
      hostOf: (id) => ({ ...thisMachine, within: limits[id - 1]!.within }),
    });
    const brokers = new LimitedBrokers(on);
    const ended = new AbortController();
    const watching = Promise.all(on.cluster.ids.map((id) => brokers.#watch(id, ended.signal)));
    owned.defer(async () => {
      ended.abort();
      await watching;
    });
    return brokers;
  }

  async killAndReturn(id: number, downSeconds: number): Promise<void> {
    const { peer } = this.on.cluster.broker(id);
    this.#down.add(id);
    await peer.kill();
    await sleep(downSeconds * 1000);
    await this.#start(id);
    this.#down.delete(id);
  }

  /** A broker can die during its start. The next look counts that. */
  #start(id: number): Promise<void> {
    return this.on.cluster.broker(id).peer.start().catch(console.error);
  }

  async #watch(id: number, signal: AbortSignal): Promise<void> {
    for (; !signal.aborted; await sleep(lookMs)) {
      if (this.#down.has(id)) continue;
      // Only the event loop reaps a child. So its folder in /proc stays until the next `await`, but a zombie has no figures.
      const { pid } = this.on.cluster.broker(id);
      if (existsSync(`/proc/${pid}`)) {
        this.peakMiB = Math.max(this.peakMiB, useOf(pid).peakMiB || 0);
      } else {
        this.kills += 1;
        console.error(`broker ${id} has died`);
        await this.#start(id);
      }
    }
  }
}
