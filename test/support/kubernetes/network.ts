/**
 * The network of a test cluster: a network namespace with a bridge for its nodes, connected to this machine by one pair of virtual
 * interfaces. Only that pair and two routes are added to the network of this machine. They disappear with the namespace, which ends
 * with this process, even if it is killed. Several sites can exist at once. Each one uses a free second octet K of 10.0.0.0/8:
 *
 *   10.K.0.N     node N            10.K.0.254   the control plane and DNS
 *   10.K.N.0/24  pods of node N    10.K.255.1   this machine
 */
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { patienceMs } from '../patience.ts';
import { mustRun, run } from '../process.ts';
import { administratorPath, Daemon } from './daemon.ts';

/** Closes orphaned connections soon. They would keep the namespace alive. */
const fewOrphanRetries = 'net.ipv4.tcp_orphan_retries=1';
const interfaces = '/sys/class/net';
const octets = { first: 200, last: 249 } as const;

export class ClusterNetwork {
  readonly octet: number;
  /** The address of the control plane. */
  readonly address: string;
  /** Prefix of a command, to run it in the namespace. */
  readonly within: readonly string[];
  readonly #holder: Daemon;

  private constructor(octet: number, holder: Daemon) {
    this.octet = octet;
    this.address = `10.${octet}.0.254`;
    this.within = ['nsenter', `--net=/proc/${holder.pid}/ns/net`, '--'];
    this.#holder = holder;
  }

  static async create(folder: string): Promise<ClusterNetwork> {
    await mkdir(folder, { recursive: true });
    await removeOrphanedLinks();
    const holder = await startNamespace('site', join(folder, 'site.log'));
    try {
      const site = new ClusterNetwork(await linkToThisMachine(holder.pid), holder);
      await site.#configure();
      return site;
    } catch (error) {
      await holder.stop('SIGKILL');
      throw error;
    }
  }

  nodeAddress(number: number): string {
    return `10.${this.octet}.0.${number}`;
  }

  podRange(number: number): string {
    return `10.${this.octet}.${number}.0/24`;
  }

  /** Connects the network namespace of a process to the bridge, as `eth0` of node `number`. */
  async connect(pid: number, number: number): Promise<void> {
    const link = `node${number}`;
    // After a restart of the node, its old interface may still exist for a moment.
    await run('nsenter', [...this.within.slice(1), 'ip', 'link', 'del', link], runOptions);
    await this.#ip('link', 'add', link, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', String(pid));
    await this.#ip('link', 'set', link, 'master', 'nodes', 'up');
    await this.#ip('route', 'replace', this.podRange(number), 'via', this.nodeAddress(number));
  }

  /** Removes the network. Everything that runs in it must have ended before. */
  async remove(): Promise<void> {
    await run('ip', ['link', 'del', `caudal-${this.octet}`], runOptions);
    await this.#holder.stop('SIGKILL');
  }

  async #configure(): Promise<void> {
    await this.#ip('link', 'set', 'lo', 'up');
    await this.#ip('link', 'add', 'nodes', 'type', 'bridge');
    await this.#ip('addr', 'add', `${this.address}/24`, 'dev', 'nodes');
    await this.#ip('link', 'set', 'nodes', 'up');
    await this.#ip('addr', 'add', `10.${this.octet}.255.2/30`, 'dev', 'outside');
    await this.#ip('link', 'set', 'outside', 'up');
    await this.#run(
      'sysctl',
      '-qw',
      'net.ipv4.ip_forward=1',
      'net.ipv4.conf.all.rp_filter=0',
      // The ARP requests of this machine may have any of its addresses.
      'net.ipv4.conf.outside.rp_filter=0',
      fewOrphanRetries,
    );
  }

  #ip(...args: string[]): Promise<unknown> {
    return this.#run('ip', ...args);
  }

  #run(...command: string[]): Promise<unknown> {
    return mustRun('nsenter', [...this.within.slice(1), ...command], runOptions);
  }
}

/** Removes interfaces of processes that were killed. The kernel keeps their namespace while a connection in it is closing. */
async function removeOrphanedLinks(): Promise<void> {
  const links = (await readdir(interfaces)).filter((name) => name.startsWith('caudal-'));
  for (const link of links) {
    const owner = (await readFile(join(interfaces, link, 'ifalias'), 'utf8').catch(() => '')).trim();
    if (owner !== '' && !existsSync(`/proc/${owner}`)) {
      await run('ip', ['link', 'del', link], runOptions);
    }
  }
}

const runOptions = { env: { PATH: administratorPath } };

/** Starts a process that only keeps a new network namespace alive. */
export async function startNamespace(name: string, log: string): Promise<Daemon> {
  const holder = new Daemon({ name, command: ['unshare', '--net', 'sleep', 'infinity'], log });
  holder.start();
  const own = await namespaceOf('self');
  await holder.until(async () => (await namespaceOf(String(holder.pid))) !== own, patienceMs);
  return holder;
}

async function namespaceOf(process: string): Promise<string> {
  return (await run('readlink', [`/proc/${process}/ns/net`])).stdout.toString();
}

/**
 * Creates the pair of interfaces. The name contains the octet and can exist only once, so a success reserves the octet.
 *
 * The interface of this machine gets a local route, and no address. When an address comes or goes, Chromium fails its waiting requests
 * with ERR_NETWORK_CHANGED, also those to loopback. The tests of the console run at the same time.
 */
async function linkToThisMachine(pid: number): Promise<number> {
  for (let octet = octets.first; octet <= octets.last; octet++) {
    const range = `10.${octet}.0.0/16`;
    const taken = await mustRun('ip', ['route', 'show', 'root', range], runOptions);
    const link = `caudal-${octet}`;
    const peer = ['type', 'veth', 'peer', 'name', 'outside', 'netns', String(pid)];
    if (taken.stdout.length > 0 || (await run('ip', ['link', 'add', link, ...peer], runOptions)).code !== 0) {
      continue;
    }
    // The owner of the interface, for `removeOrphanedLinks`.
    await mustRun('ip', ['link', 'set', link, 'alias', String(process.pid)], runOptions);
    // Without IPv6 in the kernel, this fails and is not needed.
    await run('ip', ['link', 'set', link, 'addrgenmode', 'none'], runOptions);
    await mustRun('ip', ['link', 'set', link, 'up'], runOptions);
    const here = `10.${octet}.255.1`;
    const there = `10.${octet}.255.2`;
    await mustRun('ip', ['route', 'add', 'local', here, 'dev', link], runOptions);
    await mustRun(
      'ip',
      ['route', 'add', range, 'via', there, 'dev', link, 'onlink', 'src', here],
      runOptions,
    );
    return octet;
  }
  throw new Error('every network between 10.200.0.0/16 and 10.249.0.0/16 is in use');
}
