/**
 * Runs the brokers of pods as processes on this machine. Each broker has its own loopback address, its own mount namespace, and the
 * ports, settings and data folder of its pod. The host name of its pod resolves to its address, and that of the bootstrap Service
 * to any broker that serves. Volumes are kept until the end, also those of deleted claims, so that a test can check what is left on them.
 */
import { spawn } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { systemClientPorts } from '../../../common/os/client-ports.ts';
import type { ClientPorts } from '../../../client/ports.ts';
import { bootstrapName, tokensVariable } from '../../../operator/broker-cluster/objects/names.ts';
import { brokerEnvironment, caudalCommand } from '../../support/caudal.ts';
import { CommandProcess } from '../../support/command-process.ts';
import { has } from '../../support/programs/debian-package.ts';
import { patienceMs } from '../../support/patience.ts';
import { removeFolder, run, stopChild, temporaryFolder } from '../../support/process.ts';
import type { ContainerState, NodePod, PodModel } from './node-stand-in.ts';

const preload = fileURLToPath(new URL('pod-names.ts', import.meta.url));
const script = [
  'mount -t tmpfs none /var/lib',
  'mkdir /var/lib/caudal',
  'mount --bind "$1" /var/lib/caudal',
  'exec "$2" broker --config "$3"',
].join(' && ');

/** Mounting needs root. Another user becomes root inside a user namespace. */
const namespace: readonly string[] = ['--mount', ...(process.getuid?.() === 0 ? [] : ['--map-root-user'])];

/** The reason to skip tests that need such brokers, or false. */
export async function skipWithoutBrokerProcesses(): Promise<string | false> {
  const probe = [...namespace, 'sh', '-c', 'mount -t tmpfs none /var/lib'];
  if ((await has('unshare')) && (await run('unshare', probe)).code === 0) return false;
  const reason = 'brokers of pods need root, or a user who may create namespaces';
  if (process.env['REQUIRE_ALL_CLIENTS'] === '1') throw new Error(reason);
  return reason;
}

/** Contains the process id, so that test processes that run at the same time use different addresses. */
export const brokerAddress = (count: number): string =>
  `127.${1 + (process.pid % 100)}.${count >> 8}.${count & 255}`;

interface Running {
  readonly command: CommandProcess;
  readonly host: string;
  state: ContainerState;
}

export class BrokerProcesses implements PodModel {
  readonly #folder: string;
  readonly #running = new Map<string, Running>();
  readonly #hosts = new Map<string, string>();
  /** The volume claim of each address. */
  readonly #claims = new Map<string, string>();

  private constructor(folder: string) {
    this.#folder = folder;
  }

  static async create(): Promise<BrokerProcesses> {
    const folder = await temporaryFolder('brokers');
    await mkdir(join(folder, 'names'));
    return new BrokerProcesses(folder);
  }

  /** Environment of a process that must resolve the host names of brokers. */
  get environment(): Readonly<Record<string, string>> {
    return { NODE_OPTIONS: `--import=${preload}`, POD_NAMES: join(this.#folder, 'names') };
  }

  /** Client ports that resolve the host names of brokers. */
  get ports(): ClientPorts {
    const { network, ...ports } = systemClientPorts();
    const connect: typeof network.connect = (target, open) =>
      network.connect({ ...target, host: this.#hosts.get(target.host) ?? target.host }, open);
    return { ...ports, network: { connect } };
  }

  addressOf(host: string): string | undefined {
    return this.#hosts.get(host);
  }

  claimOf(address: string): string | undefined {
    return this.#claims.get(address);
  }

  volume(claim: string): string {
    return join(this.#folder, 'volumes', claim);
  }

  async start({
    ip,
    claim,
    settings,
    brokerId,
    advertised,
    peers,
    adminTokens,
  }: NodePod): Promise<undefined> {
    const data = this.volume(claim);
    const config = join(this.#folder, `${ip}.yaml`);
    await mkdir(data, { recursive: true });
    await writeFile(config, settings);
    const tokens = join(this.#folder, `${ip}.tokens`);
    await writeFile(tokens, adminTokens);
    const command = new CommandProcess(
      spawn('unshare', [...namespace, 'sh', '-c', script, 'sh', data, caudalCommand, config], {
        stdio: ['ignore', 'pipe', 'pipe'],
        env: {
          ...brokerEnvironment(),
          ...this.environment,
          POD_ADDRESS: ip,
          [tokensVariable]: tokens,
          CAUDAL_NEW_NODE_ID: String(brokerId),
          CAUDAL_ADVERTISED_LISTENERS: advertised,
          CAUDAL_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: peers,
        },
      }),
      'broker',
      patienceMs,
    );
    const host = /^INTERNAL:\/\/([^:]+):/.exec(advertised)?.[1] ?? '';
    const running: Running = { command, host, state: { isReady: false, problem: undefined } };
    const become = (state: ContainerState): void => {
      running.state = state;
      this.#publish(host);
    };
    this.#running.set(ip, running);
    this.#claims.set(ip, claim);
    this.#publish(host);
    void command.untilReady().then(
      () => become({ isReady: true, problem: undefined }),
      () => undefined,
    );
    void command.ended.then(() => become({ isReady: false, problem: command.err.at(-1) ?? 'ended' }));
  }

  stateOf(ip: string): ContainerState {
    return this.#running.get(ip)!.state;
  }

  /** Updates the addresses of a pod's host name and of its bootstrap Service. */
  #publish(host: string): void {
    const bootstrap = bootstrapOf(host);
    for (const name of [host, bootstrap]) {
      const [ip] =
        [...this.#running].findLast(
          ([, each]) => each.host === name || (each.state.isReady && bootstrapOf(each.host) === name),
        ) ?? [];
      const file = join(this.#folder, 'names', name);
      if (ip === undefined) {
        this.#hosts.delete(name);
        rmSync(file, { force: true });
      } else if (ip !== this.#hosts.get(name)) {
        this.#hosts.set(name, ip);
        writeFileSync(file, ip);
      }
    }
  }

  async stop(ip: string): Promise<void> {
    const running = this.#running.get(ip);
    if (running === undefined) return;
    this.#running.delete(ip);
    this.#publish(running.host);
    await stopChild(running.command.child, 'SIGTERM', patienceMs);
  }

  async remove(): Promise<void> {
    await Promise.all([...this.#running.keys()].map((ip) => this.stop(ip)));
    await removeFolder(this.#folder);
  }
}

/** The host name of the bootstrap Service, from that of a pod. */
function bootstrapOf(host: string): string {
  const [, headless = '', namespace = ''] = host.split('.');
  return `${bootstrapName(headless.replace(/-brokers$/, ''))}.${namespace}.svc`;
}
