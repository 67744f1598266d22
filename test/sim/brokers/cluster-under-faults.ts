/**
 * A cluster of one broker, with writers and a reader on separate machines, and the faults that can occur. The history checks the
 * responses that the clients got, as in the tests with real processes (test/process/chaos).
 */
import assert from 'node:assert/strict';
import type { Prng } from '../../../common/base/prng.ts';
import { type AuditedTopic, Auditor } from '../../support/history/auditor.ts';
import { History } from '../../support/history/history.ts';
import { SimClient } from '../world/sim-client.ts';
import { simEpochMs } from '../world/sim-clock.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import { readForever } from '../world/sim-reader.ts';
import type { SimWorld } from '../world/sim-world.ts';
import { SimServer } from '../world/sim-server.ts';
import { SimWriter } from '../world/sim-writer.ts';

const orders: AuditedTopic = { topic: 'orders', partitions: 3 };
const faultMsMax = 8_000;
const clockJumpMsMax = 3_600_000;
const readPauseMs = 1_000;

type Fault = (cluster: ClusterUnderFaults, durationMs: number) => void;

const faults: Readonly<Record<string, Fault>> = {
  kill: ({ server }, durationMs) => server.kill(durationMs),
  'kill and start at once': ({ server }) => server.kill(0),
  'power cut': ({ server }, durationMs) => server.cutPower(durationMs),
  'power cut during a write': (cluster, durationMs) =>
    cluster.duringWrite(() => cluster.server.cutPower(durationMs)),
  // The killed writers cannot send lost records again. So the check notices when the reader got a record that the broker has lost.
  'power cut of broker and writers': (cluster, durationMs) =>
    cluster.duringWrite(() => {
      cluster.server.cutPower(durationMs);
      cluster.replaceWriters();
    }),
  stop: ({ server }, durationMs) => server.stop(durationMs),
  pause: ({ server: { machine }, world }, durationMs) => {
    machine.pause();
    world.timers.after(durationMs, () => machine.resume());
  },
  'requests lost': (cluster, durationMs) =>
    cluster.cut(cluster.anyClient(), cluster.server.machine, durationMs),
  'responses lost': (cluster, durationMs) =>
    cluster.cut(cluster.server.machine, cluster.anyClient(), durationMs),
  'slow responses': (cluster, durationMs) =>
    cluster.world.network.delay(cluster.server.machine.address, cluster.anyClient().address, durationMs / 10),
  'clock jump': ({ server, prng }) => {
    server.machine.clock.skewMs = prng.between(-clockJumpMsMax, clockJumpMsMax);
  },
  'writers killed': (cluster) => cluster.replaceWriters(),
};

export class ClusterUnderFaults {
  readonly world: SimWorld;
  readonly prng: Prng;
  readonly server: SimServer;
  readonly #history: History = new History({ exactlyOnce: () => true });
  readonly #auditor = new Auditor(this.#history, simEpochMs, [orders]);
  readonly #reader: SimMachine;
  readonly #writers: SimWriter[];
  #writersCount = 0;
  #isSettling = false;

  constructor(world: SimWorld, subnet: string) {
    this.world = world;
    this.prng = world.prng.fork();
    const settings = [`num.partitions=${orders.partitions}`];
    this.server = new SimServer(world, `${subnet}.1`, settings);
    this.#reader = world.machine(`${subnet}.2`);
    this.#writers = [3, 4].map((host) => this.#newWriter(world.machine(`${subnet}.${host}`)));
    const client = new SimClient(this.#reader, this.server.machine);
    const reader = { name: 'reader', topic: orders, auditor: this.#auditor, history: this.#history };
    world.watch(readForever({ ...reader, world, client, pauseMs: readPauseMs }));
  }

  /** Injects a random fault; some last for a while. Returns its name. */
  disturb(): string {
    const [name, fault] = this.prng.pick(Object.entries(faults));
    fault(this, this.prng.below(faultMsMax));
    return `${this.server.machine.address} ${name}`;
  }

  anyClient(): SimMachine {
    return this.prng.pick([this.#reader, ...this.#writers.map(({ machine }) => machine)]);
  }

  cut(from: SimMachine, to: SimMachine, durationMs: number): void {
    const { network, timers } = this.world;
    network.cut(from.address, to.address);
    timers.after(durationMs, () => network.restore(from.address, to.address));
  }

  /** Injects the fault during the next durable write, unless the cluster is already settling. */
  duringWrite(fault: () => void): void {
    this.server.machine.duringWrite(() => {
      if (!this.#isSettling) fault();
    });
  }

  /** Kills all writers, with their unsent records, and starts new ones. */
  replaceWriters(): void {
    for (const [place, { machine }] of this.#writers.entries()) {
      machine.kill();
      this.#writers[place] = this.#newWriter(machine);
    }
  }

  /**
   * Call it after the last fault. Waits until every writer makes progress, and checks the history. Returns the number of
   * acknowledged records.
   */
  async settle(): Promise<number> {
    this.#isSettling = true;
    this.server.machine.resume();
    await this.server.untilItServes();
    for (const writer of this.#writers) await writer.finish();
    this.#history.expectWholeLog('last reader');
    await this.#auditor.read(new SimClient(this.#reader, this.server.machine).cluster, 'last reader');
    assert.deepEqual(this.#history.check(), []);
    return this.#history.acknowledgements;
  }

  #newWriter(machine: SimMachine): SimWriter {
    const writer = new SimWriter({
      ...orders,
      name: `writer-${this.#writersCount++}`,
      machine,
      broker: this.server.machine,
      history: this.#history,
      baseTimestamp: simEpochMs,
      prng: this.prng.fork(),
    });
    this.world.watch(writer.done);
    return writer;
  }
}
