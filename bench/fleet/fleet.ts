/**
 * Many small clients on one cluster, and their windows of load. The clients stay connected between the windows.
 *
 * Invariant: a write counts in the window in which it was planned, however late its acknowledgement comes.
 */
import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { createTopics } from '../../client/admin/admin.ts';
import { setScramCredential } from '../../client/admin/scram-credentials.ts';
import { nodeCryptography } from '../../common/os/cryptography.ts';
import { ownClient } from '../../test/support/own-client.ts';
import { mustRun } from '../../test/support/process.ts';
import { costsOf } from '../process-facts.ts';
import { probeDelayMs } from './broker-probe.ts';
import type { CauseEvent } from './causes.ts';
import { watchCoreWaits } from './core-waits.ts';
import type { FleetCluster } from './fleet-cluster.ts';
import { LoadProcess } from './load-process.ts';
import { contains, coveredShare, type FleetWrite, spanOf, type TimeSpan } from './writes.ts';

export const recordBytes = 500;
export const windowSeconds = 12;
/** The load runs for this time before a window, so that the window does not begin with empty queues. */
const leadInSeconds = 0.5;
const smokeShare = 0.1;
const producersPerTopic = 5;
const checkpointWaitMsMax = 300_000;
const restingCoresMax = 0.3;
const settleSecondsMax = 5;
const login = { user: 'fleet', password: 'fleet-secret' };

export interface FleetOptions {
  /** Factor for all durations. Below `smokeShare`, the fleet has 2 topics instead of 20. */
  readonly share: number;
  readonly partitionsPerTopic?: number;
  readonly isSecure?: boolean;
}

export interface FleetWindow extends TimeSpan {
  readonly writes: readonly FleetWrite[];
  /** Of the acknowledgements that arrived within the window. */
  readonly acknowledgedPerSecond: number;
  /** Of all brokers together, like `diskBytes`. */
  readonly cores: number;
  readonly diskBytes: number;
}

export class Fleet {
  readonly #on: FleetCluster;
  readonly #load: LoadProcess;
  readonly #share: number;
  readonly #coreWaits: CauseEvent[] = [];

  private constructor(on: FleetCluster, load: LoadProcess, share: number) {
    this.#on = on;
    this.#load = load;
    this.#share = share;
  }

  /** Creates the topics, and connects the clients. The caller deletes the topics if the cluster lives on. */
  static async connect(
    on: FleetCluster,
    { share, partitionsPerTopic: partitions = 12, isSecure = false }: FleetOptions,
    owned: AsyncDisposableStack,
  ): Promise<{ fleet: Fleet; topics: readonly string[] }> {
    const { cluster, secure, probe } = on;
    const client = owned.adopt(ownClient(cluster.bootstrap), (one) => one.close());
    if (isSecure)
      await setScramCredential(client, nodeCryptography, { ...login, mechanism: 'SCRAM-SHA-256' });
    const topics = Array.from(
      { length: share < smokeShare ? 2 : 20 },
      (_, index) => `fleet-${Date.now()}-${index}`,
    );
    const configs = new Map([['min.insync.replicas', '2']]);
    for (const name of topics) {
      const [created] = await createTopics(client, [{ name, partitions, replicationFactor: 3, configs }]);
      if (created?.error !== undefined) throw created.error;
    }
    await cluster.untilInSync(topics, cluster.ids);
    for (const pid of cluster.pids) probe?.turnOn(pid, owned);
    const flags = {
      bootstrap: isSecure ? secure.addresses.join() : cluster.bootstrap,
      topics: topics.join(),
      producers: topics.length * producersPerTopic,
      'record-bytes': recordBytes,
      ...(isSecure && { authority: secure.authorityFile, ...login }),
    };
    return { fleet: new Fleet(on, await LoadProcess.connect(flags, owned), share), topics };
  }

  get pids(): readonly number[] {
    return this.#on.cluster.pids;
  }

  /** Waits for this time, multiplied by the share. */
  wait(seconds: number): Promise<void> {
    return sleep(seconds * 1000 * this.#share);
  }

  /** Sends `rate` records a second until `during` resolves. */
  async window(rate: number, during: () => Promise<unknown>): Promise<FleetWindow> {
    await this.#load.start(rate);
    await this.wait(leadInSeconds);
    const fromMs = Date.now();
    const { cpuSeconds, diskBytes } = await costsOf(this.pids, during);
    const span = { fromMs, toMs: Date.now() };
    const all = await this.#load.stop();
    const seconds = (span.toMs - fromMs) / 1000;
    return {
      ...span,
      writes: all.filter(({ plannedMs }) => contains(span, plannedMs)),
      acknowledgedPerSecond: all.filter((write) => contains(span, spanOf(write).toMs)).length / seconds,
      cores: cpuSeconds / seconds,
      diskBytes,
    };
  }

  /** A window of Caudal for which `events` also has the waits for a core. */
  async watchedWindow(rate: number, during: () => Promise<unknown>): Promise<FleetWindow> {
    using owned = new DisposableStack();
    watchCoreWaits(this.pids, this.#coreWaits, owned);
    const window = await this.window(rate, during);
    await sleep(probeDelayMs);
    return window;
  }

  /** Keeps dirty pages and the backlog of a compiler out of the windows of the other side. */
  async settle(): Promise<void> {
    // A smoke test must not wait for the pages of other tests.
    if (this.#share < smokeShare) return;
    await mustRun('sync', ['--file-system', tmpdir()]);
    for (let second = 1; second <= settleSecondsMax * this.#share; second += 1) {
      const { cpuSeconds } = await costsOf(this.pids, () => sleep(1000));
      if (cpuSeconds <= restingCoresMax) return;
    }
  }

  events(): CauseEvent[] {
    return [...this.#coreWaits, ...this.pids.flatMap((pid) => this.#on.probe?.eventsOf(pid) ?? [])];
  }

  /** The checkpoints of each broker. */
  checkpoints(): TimeSpan[][] {
    return this.pids.map((pid) => this.#on.probe?.eventsOf(pid, 'Checkpoint') ?? []);
  }

  /** The percentage of the windows' time in which at least one broker was in a checkpoint. */
  checkpointPercent(windows: readonly TimeSpan[]): number {
    const checkpoints = this.checkpoints().flat();
    let coveredMs = 0;
    let totalMs = 0;
    for (const window of windows) {
      const lengthMs = window.toMs - window.fromMs;
      coveredMs += coveredShare(window, checkpoints) * lengthMs;
      totalMs += lengthMs;
    }
    return (100 * coveredMs) / totalMs;
  }

  /** Waits until each broker has completed a checkpoint that began from now on, or in one of the `earlier` spans. */
  async untilCheckpointed(earlier: readonly TimeSpan[] = []): Promise<void> {
    const wait = { fromMs: Date.now(), toMs: Date.now() + checkpointWaitMsMax };
    const counts = ({ fromMs, toMs }: TimeSpan): boolean =>
      toMs <= Date.now() && [...earlier, wait].some((span) => contains(span, fromMs));
    while (!this.checkpoints().every((ofBroker) => ofBroker.some(counts))) {
      if (Date.now() > wait.toMs) throw new Error('the probe has not seen a checkpoint of each broker');
      await sleep(1000);
    }
  }
}
