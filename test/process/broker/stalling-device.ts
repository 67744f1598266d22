/**
 * An ext4, XFS or btrfs file system on a block device that can stall. The device is a loop device. Its image is in another file system, which is frozen
 * for a stall. So all writes wait, also those of the journal. It needs Linux and root.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { mustRun, removeFolder, run, temporaryFolder } from '../../support/process.ts';

const fileSystems = {
  ext4: { megabytes: 256, format: ['-b', '4096', '-O', 'has_journal'], options: 'loop' },
  // XFS needs 300 MB, and refuses a copy with the id of a mounted file system.
  xfs: { megabytes: 320, format: [], options: 'loop,nouuid' },
  btrfs: { megabytes: 320, format: [], options: 'loop' },
} as const;

type FileSystemName = keyof typeof fileSystems;

export class StallingDevice {
  /** The file system on the device. */
  readonly folder: string;
  readonly #work: string;
  readonly #image: string;
  readonly #type: FileSystemName;
  readonly #mounted: string[] = [];

  private constructor(work: string, type: FileSystemName) {
    this.#type = type;
    this.#work = work;
    this.#image = join(work, 'outer/image');
    this.folder = join(work, 'device');
  }

  /** Returns undefined if this process cannot mount a loop device. */
  static async create(type: FileSystemName = 'ext4'): Promise<StallingDevice | undefined> {
    if (process.getuid?.() !== 0 || (await run('losetup', ['--find'])).code !== 0) return undefined;
    const device = new StallingDevice(await temporaryFolder('device'), type);
    const { megabytes } = fileSystems[type];
    await device.#format(join(device.#work, 'outer.image'), 2 * megabytes, 'outer', 'ext4');
    await device.#format(device.#image, megabytes, 'device', type);
    return device;
  }

  async #format(image: string, size: number, name: string, type: FileSystemName): Promise<void> {
    await writeFile(image, '');
    await truncate(image, size << 20);
    await mustRun(`mkfs.${type}`, ['-q', ...fileSystems[type].format, image]);
    await this.#mount(image, name, type);
  }

  async #mount(image: string, name: string, type: FileSystemName): Promise<string> {
    const folder = join(this.#work, name);
    await mkdir(folder);
    await mustRun('mount', ['-o', fileSystems[type].options, image, folder]);
    this.#mounted.push(folder);
    return folder;
  }

  /** The device writes nothing until `work` has ended, or this process has. */
  async stalled<Result>(work: () => Promise<Result>): Promise<Result> {
    const script = 'fsfreeze --freeze "$0" || exit; echo frozen; read -r _; fsfreeze --unfreeze "$0"';
    const freezer = spawn('sh', ['-c', script, join(this.#work, 'outer')], { detached: true });
    const ended = once(freezer, 'exit');
    try {
      for await (const line of createInterface(freezer.stdout)) if (line === 'frozen') return await work();
      throw new Error('the file system was not frozen');
    } finally {
      freezer.stdin.end();
      await ended;
    }
  }

  /** Makes the file system write its journal, as it does by itself every few seconds. */
  commitJournal(): Promise<void> {
    return writeFile(join(this.folder, 'commit'), '', { flush: true });
  }

  /** Call it during a stall. Returns a file system with what a power cut would leave: the content of the device, without the page cache. */
  async afterPowerCut(): Promise<string> {
    const name = `copy-${this.#mounted.length}`;
    const copy = join(this.#work, `${name}.image`);
    await mustRun('cp', ['--sparse=always', this.#image, copy]);
    return this.#mount(copy, name, this.#type);
  }

  async remove(): Promise<void> {
    for (const folder of this.#mounted.toReversed()) await run('umount', ['--lazy', folder]);
    await removeFolder(this.#work);
  }
}
