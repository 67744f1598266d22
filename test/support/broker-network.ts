/**
 * A network of brokers whose packets can be lost or late. Each broker has its own network namespace. All its packets pass a router,
 * also those to other brokers, and the faults are rules of this router. A dropped packet has no reply: connections stay open and
 * silent, as after a failure of a switch. If a process is killed, its connections are closed instead. The network ends with this
 * process, even if it is killed.
 */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { BrokerHost } from './caudal.ts';
import { has, skipWithoutPackages } from './programs/debian-package.ts';
import { skipBecause } from './toolchain.ts';
import { administratorPath, Daemon } from './kubernetes/daemon.ts';
import { ClusterNetwork, startNamespace } from './kubernetes/network.ts';
import { patienceMs } from './patience.ts';
import { mustRun, removeFolder, run, temporaryFolder } from './process.ts';

const slowLink = fileURLToPath(new URL('slow_link.py', import.meta.url));
/** Name of the device that delays packets, and number of the routing table that leads there. */
const slow = { device: 'slow', table: '100' } as const;
const everyone = '0.0.0.0/0';

/** The reason to skip tests that need such a network, or false. */
export async function skipWithoutBrokerNetwork(): Promise<string | false> {
  const mayUnshare = (await has('unshare')) && (await run('unshare', ['--net', 'true'])).code === 0;
  if (!mayUnshare) return skipBecause('brokers with a network of their own need Linux and root');
  return skipWithoutPackages('iproute2', 'iptables');
}

export interface Cut {
  /** `sent`: nobody hears the broker, but it hears the others. */
  readonly packets: 'all' | 'sent' | 'received';
  /** With `brokers`, clients still reach the broker. */
  readonly peers: 'brokers' | 'everyone';
}

export class BrokerNetwork {
  readonly #folder: string;
  readonly #site: ClusterNetwork;
  /** By broker id, the process that keeps the namespace of this broker alive. */
  readonly #hosts = new Map<number, Daemon>();
  #slowLink: Daemon | undefined;

  private constructor(folder: string, site: ClusterNetwork) {
    this.#folder = folder;
    this.#site = site;
  }

  /** Creates the hosts 1 to `size`. */
  static async create(size: number): Promise<BrokerNetwork> {
    const folder = await temporaryFolder('network');
    const site = await ClusterNetwork.create(folder);
    const network = new BrokerNetwork(folder, site);
    try {
      // The router sends packets back to the interface from which they came. It must not tell the senders to avoid it.
      await network.#route('sysctl', '-qw', 'net.ipv4.conf.all.send_redirects=0');
      await network.#route('sysctl', '-qw', 'net.ipv4.conf.nodes.send_redirects=0');
      await Promise.all(Array.from({ length: size }, (_, index) => network.#addHost(index + 1)));
      return network;
    } catch (error) {
      await network.remove();
      throw error;
    }
  }

  host(id: number): BrokerHost {
    // Without this signal, the broker would survive a kill of this process, and the network with it.
    const within = ['setpriv', '--pdeathsig', 'KILL', ...this.#within(id)];
    return { address: this.#site.nodeAddress(id), within };
  }

  /** Drops packets of a broker. */
  async cut(id: number, { packets, peers }: Cut): Promise<void> {
    const own = this.#site.nodeAddress(id);
    const others = peers === 'everyone' ? everyone : `${this.#site.nodeAddress(0)}/24`;
    const directions = [
      ...(packets === 'received' ? [] : [[own, others]]),
      ...(packets === 'sent' ? [] : [[others, own]]),
    ];
    for (const [from = '', to = ''] of directions)
      await this.#route('iptables', '-A', 'FORWARD', '-s', from, '-d', to, '-j', 'DROP');
  }

  /** Drops the packets from one broker to another: all, those to one port, or a random share. */
  async drop(
    from: number,
    to: number,
    { port, share }: { port?: string; share?: number } = {},
  ): Promise<void> {
    const ofPort = port === undefined ? [] : ['-p', 'tcp', '--dport', port];
    const ofShare =
      share === undefined ? [] : ['-m', 'statistic', '--mode', 'random', '--probability', String(share)];
    await this.#addRule(from, to, ...ofPort, ...ofShare, '-j', 'DROP');
  }

  /** Lets only so many packets pass from one broker to another. */
  async narrow(from: number, to: number, packetsPerSecond: number): Promise<void> {
    await this.#addRule(from, to, '-m', 'limit', '--limit', `${packetsPerSecond}/s`, '-j', 'ACCEPT');
    await this.drop(from, to);
  }

  #addRule(from: number, to: number, ...rule: readonly string[]): Promise<unknown> {
    const link = ['-s', this.#site.nodeAddress(from), '-d', this.#site.nodeAddress(to)];
    return this.#route('iptables', '-A', 'FORWARD', ...link, ...rule);
  }

  /** Delays all packets that a broker sends. */
  async delay(id: number, delayMs: number): Promise<void> {
    const { device, table } = slow;
    const command = [...this.#site.within, 'python3', slowLink, device, String(delayMs)];
    this.#slowLink = new Daemon({ name: device, command, log: join(this.#folder, 'slow.log') });
    this.#slowLink.start();
    const exists = (): Promise<boolean> =>
      this.#route('ip', 'link', 'set', device, 'up').then(
        () => true,
        () => false,
      );
    await this.#slowLink.until(exists, patienceMs);
    await this.#route('sysctl', '-qw', `net.ipv4.conf.${device}.rp_filter=0`);
    await this.#route('ip', 'route', 'replace', 'default', 'dev', device, 'table', table);
    const packets = ['from', this.#site.nodeAddress(id), 'iif', 'nodes'];
    await this.#route('ip', 'rule', 'add', ...packets, 'lookup', table);
  }

  /** Ends all faults. */
  async heal(): Promise<void> {
    await this.#route('iptables', '-F', 'FORWARD');
    if (this.#slowLink === undefined) return;
    await this.#route('ip', 'rule', 'del', 'lookup', slow.table);
    await this.#slowLink.stop('SIGKILL');
    this.#slowLink = undefined;
  }

  /** Removes the network. The brokers must have ended before. */
  async remove(): Promise<void> {
    await this.#slowLink?.stop('SIGKILL');
    for (const host of this.#hosts.values()) await host.stop('SIGKILL');
    await this.#site.remove();
    await removeFolder(this.#folder);
  }

  async #addHost(id: number): Promise<void> {
    const host = await startNamespace(`host ${id}`, join(this.#folder, 'hosts.log'));
    this.#hosts.set(id, host);
    await this.#site.connect(host.pid, id);
    const router = this.#site.address;
    const commands = [
      ['link', 'set', 'lo', 'up'],
      // No other broker is a neighbour with this address range, so all packets go to the router.
      ['addr', 'add', `${this.#site.nodeAddress(id)}/32`, 'dev', 'eth0'],
      ['link', 'set', 'eth0', 'up'],
      ['route', 'add', router, 'dev', 'eth0'],
      ['route', 'add', 'default', 'via', router],
    ];
    for (const command of commands) await asAdministrator([...this.#within(id), 'ip', ...command]);
  }

  /** Prefix of a command, to run it in the namespace of a broker. */
  #within(id: number): readonly string[] {
    const host = this.#hosts.get(id);
    if (host === undefined) throw new Error(`there is no host ${id}`);
    return ['nsenter', `--net=/proc/${host.pid}/ns/net`, '--'];
  }

  #route(...command: readonly string[]): Promise<unknown> {
    return asAdministrator([...this.#site.within, ...command]);
  }
}

function asAdministrator([command = '', ...args]: readonly string[]): Promise<unknown> {
  return mustRun(command, args, { env: { PATH: administratorPath } });
}
