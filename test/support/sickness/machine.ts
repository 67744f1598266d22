/** The machine of one broker: its disk can be slow or stall, and its clock can be wrong. It needs Linux and root. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { BrokerHost } from '../caudal.ts';
import { JsonLines } from '../json-lines.ts';
import { administratorPath } from '../kubernetes/daemon.ts';
import { patienceMs } from '../patience.ts';
import { mustRun, removeFolder, temporaryFolder } from '../process.ts';

const diskMegabytes = 4_096;

export class Machine {
  readonly host: BrokerHost;
  readonly dataFolder: string;
  readonly #folder: string;
  readonly #device: JsonLines;

  private constructor(folder: string, { address, within }: BrokerHost) {
    const clock = [`LD_PRELOAD=${join(folder, 'clock.so')}`, `CLOCK_SHIFT_FILE=${join(folder, 'shift')}`];
    const device = ['python3', join(import.meta.dirname, 'sick_device.py'), folder, String(diskMegabytes)];
    this.host = { address, within: [...within, 'env', ...clock] };
    this.dataFolder = join(folder, 'mounted/data');
    this.#folder = folder;
    this.#device = new JsonLines('env', [`PATH=${administratorPath}`, ...device]);
  }

  static async create(host: BrokerHost): Promise<Machine> {
    const folder = await temporaryFolder('machine');
    const source = join(import.meta.dirname, 'shifted-clock.c');
    await mustRun('cc', ['-shared', '-fPIC', '-o', join(folder, 'clock.so'), source]);
    await writeFile(join(folder, 'shift'), BigInt64Array.of(0n));
    const machine = new Machine(folder, host);
    await machine.heal();
    return machine;
  }

  async setDisk({
    flushMs = 0,
    isStalled = false,
  }: {
    flushMs?: number;
    isStalled?: boolean;
  }): Promise<void> {
    await this.#device.ask({ flushMs, isStalled }, patienceMs);
  }

  shiftClock(seconds: number): Promise<void> {
    return writeFile(join(this.#folder, 'shift'), BigInt64Array.of(BigInt(seconds)), { flag: 'r+' });
  }

  async heal(): Promise<void> {
    await this.setDisk({});
    await this.shiftClock(0);
  }

  /** Its broker must have ended before. */
  async remove(): Promise<void> {
    await this.#device.close();
    await removeFolder(this.#folder);
  }
}
