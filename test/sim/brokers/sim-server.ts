/** A machine whose broker is restarted whenever it ends, as by a service manager. */
import type { Broker } from '../../../broker/broker.ts';
import { DiskError } from '../../../common/port/disk.ts';
import { startBroker } from '../world/sim-broker.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import type { SimWorld } from '../world/sim-world.ts';

/** Time after which the service manager starts a failed process again. */
const retryMs = 1_000;

export class SimServer {
  readonly machine: SimMachine;
  readonly #world: SimWorld;
  /** For the next start. */
  settings: readonly string[];
  /** The running broker, also during its start; undefined while no process runs. */
  #broker: Promise<Broker> | undefined;
  /** Defined while no process runs. */
  #wakeUp: (() => void) | undefined;
  /** The broker, once it is ready. */
  serving: Broker | undefined;

  constructor(world: SimWorld, address: string, settings: readonly string[]) {
    this.#world = world;
    this.machine = world.machine(address);
    this.settings = settings;
    this.#start();
  }

  kill(downMs: number): void {
    if (this.#broker === undefined) return;
    this.machine.kill();
    this.#startAfter(downMs);
  }

  cutPower(downMs: number): void {
    if (this.#broker === undefined) return;
    this.machine.cutPower();
    this.#startAfter(downMs, () => this.machine.powerOn());
  }

  /** The broker returns with an empty disk. */
  erase(downMs: number): void {
    if (this.#broker === undefined) return;
    this.machine.kill();
    this.#startAfter(downMs, () => this.machine.replaceDisk());
  }

  /** Stops the broker cleanly. Another fault during the stop ends the process earlier. */
  stop(downMs: number): void {
    const running = this.#broker;
    void running?.then(
      async (broker) => {
        await broker.stop();
        if (this.#broker === running) this.kill(downMs);
      },
      // `#start` handles a start that has failed.
      () => undefined,
    );
  }

  async untilItServes(): Promise<void> {
    while (this.serving === undefined) await this.#world.sleep(100);
  }

  /** Starts the broker now, if it waits for that. */
  startAtOnce(): void {
    this.#wakeUp?.();
  }

  #startAfter(downMs: number, before?: () => void): void {
    this.#broker = undefined;
    this.serving = undefined;
    const wakeUp = (): void => {
      if (this.#wakeUp !== wakeUp) return;
      this.#wakeUp = undefined;
      before?.();
      this.#start();
    };
    this.#wakeUp = wakeUp;
    this.#world.timers.after(downMs, wakeUp);
  }

  /**
   * A broker that does not start or reports a fatal error fails the test. Only a full disk justifies that: after a power cut, the start
   * may have to write records again.
   */
  #start(): void {
    const onFatal = (error: Error): void => this.#world.fail(error);
    const started = startBroker(this.machine, { settings: this.settings, onFatal });
    this.#broker = started;
    const serving = started.then(
      (broker) => {
        this.serving = broker;
      },
      (error: unknown) => {
        if (!(error instanceof DiskError && error.code === 'no-space')) throw error;
        if (this.#broker === started) this.kill(retryMs);
      },
    );
    this.#world.watch(serving);
  }
}
