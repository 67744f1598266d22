/** A machine whose broker is restarted whenever it ends, as by a service manager. */
import type { Broker } from '../../../broker/broker.ts';
import { RestoreError } from '../../../broker/features/backups/restore/restore-run.ts';
import { ProposalError } from '../../../broker/host/controller/controller-gate.ts';
import { metadataFolderName } from '../../../broker/host/metadata-log/metadata-folder.ts';
import { LogDirError } from '../../../broker/log/files/log-dir.ts';
import { DiskError, isNoSpace } from '../../../common/port/disk.ts';
import { startBroker } from './sim-broker.ts';
import type { SimBucket } from './sim-bucket.ts';
import type { SimMachine } from './sim-machine.ts';
import type { SimWorld } from './sim-world.ts';
import { noTraffic, type TrafficObserver } from '../../../broker/server/traffic.ts';

/** Time after which the service manager starts a failed process again. */
const retryMs = 1_000;
const hourMs = 3_600_000;

/** A single broker gets a ProposalError if its registration finds no space. */
const isFullDisk = (error: unknown): boolean =>
  isNoSpace(error) ||
  ((error instanceof DiskError || error instanceof ProposalError) && error.message.includes('ENOSPC'));

/** The reasons for which a start may fail. */
export type StartExcuse = 'start on a full disk' | 'restore with a failing bucket';

const hasReserve = ({ disk }: SimMachine): boolean => disk.exists(`/data/${metadataFolderName}/reserve`);

/**
 * Call it before a start. A full disk may stop the start only if it has no reserve, or if another program
 * takes the space of the reserve meanwhile. A restore ends if the bucket refuses it, or damages several
 * downloads in a row.
 */
function excuseOfStart(machine: SimMachine): (error: unknown) => StartExcuse | undefined {
  const hadReserve = hasReserve(machine);
  const { diskLimits } = machine;
  return (error) => {
    if (error instanceof RestoreError && /cannot use the bucket|damaged/.test(error.message))
      return 'restore with a failing bucket';
    if (!isFullDisk(error instanceof LogDirError ? error.cause : error)) return undefined;
    const lacksReserve = !hadReserve || (machine.diskLimits > diskLimits && !hasReserve(machine));
    return lacksReserve ? 'start on a full disk' : undefined;
  };
}

export class SimServer {
  readonly machine: SimMachine;
  readonly #world: SimWorld;
  /** For the next start. */
  settings: readonly string[];
  /** The running broker, also during its start; undefined while no process runs. */
  #broker: Promise<Broker> | undefined;
  /** Defined while no process runs. */
  #wakeUp: (() => void) | undefined;
  /** Work on the machine before its next start. */
  #repairs: (() => void)[] = [];
  /** The broker, once it is ready. */
  serving: Broker | undefined;
  /** The broker, from the moment at which its logs are open. */
  #opened: Broker | undefined;
  /** True from the loss of a disk until the machine has an empty one. */
  hasLostDisk = false;
  /** True from the loss of a disk until the broker serves again. Meanwhile the controller may count on the old disk. */
  hasUnknownDisk = false;
  /** Called at the loss of a disk, while the machine still has it. */
  readonly diskLossListeners: (() => void)[] = [];
  /** A test that breaks the disk may expect a fatal error. */
  onFatal: (error: Error) => void = (error) => this.#world.fail(error);
  onFailedStart: (excuse: StartExcuse) => void = () => {};

  constructor(world: SimWorld, address: string, settings: readonly string[], ownBucket?: SimBucket) {
    this.#world = world;
    this.machine = world.machine(address);
    this.machine.ownBucket = ownBucket;
    this.settings = settings;
    this.#start();
  }

  /**
   * The broker, if it is ready or leads a partition. A broker becomes ready with the response to a heartbeat. If that is late, the
   * metadata makes it a leader first, and it commits records.
   */
  get acting(): Broker | undefined {
    if (this.serving !== undefined || this.#opened === undefined) return this.serving;
    const topics = [...this.#opened.replicas.storedTopics()];
    const leads = topics.some(({ replicas }) => replicas.some((replica) => replica?.leader !== undefined));
    return leads ? this.#opened : undefined;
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
    this.#replaceDiskAfter(downMs);
  }

  /** Like `erase`, also while no process runs. The broker returns with `startAtOnce`. */
  loseDisk(): void {
    if (this.#broker !== undefined) this.machine.kill();
    this.#replaceDiskAfter(hourMs);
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

  /** Stops the broker if it runs. The machine then has power, and the broker returns with `startAtOnce`. */
  async keepDown(): Promise<void> {
    let stopping: Promise<Broker> | undefined;
    while (this.#broker !== undefined) {
      if (this.#broker !== stopping) this.stop(hourMs);
      stopping = this.#broker;
      await this.#world.sleep(100);
    }
    for (const repair of this.#repairs.splice(0)) repair();
    this.#startAfter(hourMs);
  }

  async untilItServes(): Promise<void> {
    while (this.serving === undefined) await this.#world.sleep(100);
  }

  /** Starts the broker now, if it waits for that. */
  startAtOnce(): void {
    this.#wakeUp?.();
  }

  #replaceDiskAfter(downMs: number): void {
    if (!this.hasLostDisk) for (const listener of this.diskLossListeners) listener();
    this.hasLostDisk = true;
    this.hasUnknownDisk = true;
    this.#startAfter(downMs, () => {
      this.machine.replaceDisk();
      this.hasLostDisk = false;
    });
  }

  #startAfter(downMs: number, before?: () => void): void {
    this.#broker = undefined;
    this.serving = undefined;
    this.#opened = undefined;
    if (before !== undefined) this.#repairs.push(before);
    const wakeUp = (): void => {
      if (this.#wakeUp !== wakeUp) return;
      this.#wakeUp = undefined;
      for (const repair of this.#repairs.splice(0)) repair();
      this.#start();
    };
    this.#wakeUp = wakeUp;
    this.#world.timers.after(downMs, wakeUp);
  }

  /** A broker that reports a fatal error, or does not start without an excuse, fails the test. */
  #start(): void {
    const onFatal = (error: Error): void => this.onFatal(error);
    const onOpened = (broker: Broker): void => void (this.#opened = broker);
    const traffic: TrafficObserver = {
      ...noTraffic,
      onFetched: (_topic, _bytes, _byFollower, path = 'copy') => {
        if (path !== 'copy')
          this.#world.fileRanges?.count(path === 'sendfile' ? 'verified file range' : 'trusted file range');
      },
    };
    const excuseOf = excuseOfStart(this.machine);
    const started = startBroker(this.machine, { settings: this.settings, onFatal, onOpened, traffic });
    this.#broker = started;
    const serving = started.then(
      (broker) => {
        this.serving = broker;
        this.hasUnknownDisk = false;
      },
      (error: unknown) => {
        const excuse = excuseOf(error);
        if (excuse === undefined) throw error;
        this.onFailedStart(excuse);
        if (this.#broker === started) this.kill(retryMs);
      },
    );
    this.#world.watch(serving);
  }
}
