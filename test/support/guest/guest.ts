/**
 * A virtual machine with Debian's kernel and cgroup v2. It sees the files of this machine, read-only and under their own paths, so it
 * runs the same programs. It can write to its volume at /mnt, and to /run. Its network reaches only this machine.
 *
 * Without /dev/kvm, its processor is emulated and many times slower. So tests in it must not judge time.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { administratorPath } from '../kubernetes/daemon.ts';
import { ClusterNetwork } from '../kubernetes/network.ts';
import { patienceMs } from '../patience.ts';
import { adopt, mustRun, removeFolder, run, stopChild, tailOf, temporaryFolder } from '../process.ts';
import { skipWithoutPackages } from '../programs/debian-package.ts';
import { skipBecause } from '../toolchain.ts';
import { until } from '../until.ts';
import { bootFiles } from './boot-files.ts';

export const guestPatienceMs: number = 5 * patienceMs;

export interface GuestOptions {
  readonly memoryMiB: number;
  /** The volume writes no faster, as one of a cloud. */
  readonly volumeBytesPerSecond: number;
  /** Write operations. Default: no limit. */
  readonly volumeOperationsPerSecond?: number;
}

export async function skipWithoutGuest(): Promise<string | false> {
  if (process.platform !== 'linux' || process.arch !== 'x64' || process.getuid?.() !== 0)
    return skipBecause('a guest needs Linux on x64, and root');
  const kernel = await run('apt-cache', ['show', 'linux-image-amd64']).catch(() => undefined);
  if (kernel?.code !== 0) return skipBecause("apt does not know Debian's package linux-image-amd64");
  return skipWithoutPackages('qemu-system-x86', 'iproute2', 'e2fsprogs');
}

/** Some virtual machines offer a KVM without the processor's support, such as PVM. Debian's kernel hangs in it. */
const canUseKvm = (): boolean =>
  existsSync('/dev/kvm') && /\b(?:vmx|svm)\b/.test(readFileSync('/proc/cpuinfo', 'utf8'));

export const quoted = (word: string): string => `'${word.replaceAll("'", `'\\''`)}'`;

export class Guest {
  readonly #folder: string;
  readonly #site: ClusterNetwork;
  #qemu: ChildProcess | undefined;
  #output = '';
  #latest: Promise<unknown> = Promise.resolve();

  private constructor(folder: string, site: ClusterNetwork) {
    this.#folder = folder;
    this.#site = site;
  }

  static async boot(options: GuestOptions): Promise<Guest> {
    const folder = await temporaryFolder('guest');
    const guest = new Guest(folder, await ClusterNetwork.create(folder));
    try {
      await guest.#boot(options);
      return guest;
    } catch (error) {
      await guest.remove();
      throw error;
    }
  }

  get address(): string {
    return this.#site.nodeAddress(1);
  }

  async #boot({
    memoryMiB,
    volumeBytesPerSecond,
    volumeOperationsPerSecond = 0,
  }: GuestOptions): Promise<void> {
    const { kernel, initrd } = await bootFiles();
    const { within, address: router } = this.#site;
    const volume = join(this.#folder, 'volume');
    const env = { ...process.env, PATH: administratorPath };
    await mustRun('mkfs.ext4', ['-q', '-E', 'lazy_itable_init=0', volume, '8G'], { env });
    const tap = 'ip tuntap add guest mode tap && ip link set guest master nodes up';
    await mustRun('env', [...within, 'sh', '-c', tap], { env });
    const limits = `throttling.bps-write=${volumeBytesPerSecond},throttling.iops-write=${volumeOperationsPerSecond}`;
    const machine = [
      canUseKvm() ? ['-accel', 'kvm', '-cpu', 'host'] : ['-accel', 'tcg', '-cpu', 'Westmere'],
      ['-nodefaults', '-no-reboot', '-display', 'none', '-m', String(memoryMiB)],
      ['-kernel', kernel, '-initrd', initrd, '-append', 'console=ttyS0 quiet panic=-1 mitigations=off'],
      ['-serial', `file:${join(this.#folder, 'console.log')}`, '-serial', 'stdio'],
      ['-virtfs', 'local,path=/,mount_tag=host,security_model=none,readonly=on,multidevs=remap'],
      ['-drive', `file=${volume},format=raw,if=virtio,cache=unsafe,${limits}`],
      ['-nic', 'tap,ifname=guest,script=no,downscript=no,model=virtio-net-pci'],
    ].flat();
    const command = ['--pdeathsig', 'KILL', ...within, 'qemu-system-x86_64', ...machine];
    this.#qemu = adopt(spawn('setpriv', command, { env, stdio: ['pipe', 'pipe', 'inherit'] }));
    this.#qemu.stdin!.on('error', () => undefined);
    this.#qemu.stdout!.setEncoding('utf8').on('data', (text: string) => (this.#output += text));
    await this.#read(/booted\n/);
    await this.run(`
      ip link set lo up
      ip addr add ${this.address}/24 dev eth0
      ip link set eth0 up
      ip route add default via ${router}
      echo +memory +io > /sys/fs/cgroup/cgroup.subtree_control`);
  }

  /** Runs a script of `sh -e` as root, after all earlier ones. Returns its output, or throws it. A background job must redirect its own. */
  run(script: string): Promise<string> {
    const result = this.#latest.then(async () => {
      this.#qemu!.stdin!.write(`sh -ec ${quoted(script)} </dev/null 2>&1; echo "guest-status $?"\n`);
      const [, output = '', status] = await this.#read(/^([^]*)guest-status (\d+)\n/);
      if (status !== '0') throw new Error(`the guest ended a script with ${status}:\n${script}\n${output}`);
      return output;
    });
    this.#latest = result.catch(() => undefined);
    return result;
  }

  async #read(pattern: RegExp): Promise<RegExpExecArray> {
    const hasEnded = (): boolean => (this.#qemu!.exitCode ?? this.#qemu!.signalCode) !== null;
    await until('the guest answers', () => pattern.test(this.#output) || hasEnded(), {
      limitMs: guestPatienceMs,
    });
    const match = pattern.exec(this.#output);
    if (match === null)
      throw new Error(`the guest has ended:\n${await tailOf(join(this.#folder, 'console.log'))}`);
    this.#output = '';
    return match;
  }

  async remove(): Promise<void> {
    if (this.#qemu !== undefined) await stopChild(this.#qemu, 'SIGKILL');
    await this.#site.remove();
    await removeFolder(this.#folder);
  }
}
