/**
 * Caudal as users start it: `bin/caudal broker` on free ports of 127.0.0.1 or of another host, with its own data folder. It serves
 * once it has printed a line with the word `ready` on stdout. It is stopped by SIGTERM or SIGKILL.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { MachineFault } from './machine-fault.ts';
import { patienceMs } from './patience.ts';
import { adopt, removeFolder, startedOrRemoved, stopChild, tailOf, temporaryFolder } from './process.ts';
import { Violation } from './violation.ts';
import { reservePort } from './reserved-port.ts';

const readyWord = /\bready\b/;
/** Signals that tests send. An exit by another signal, or with an exit code, is a crash. */
const sentByTests: ReadonlySet<NodeJS.Signals | null> = new Set(['SIGKILL', 'SIGTERM', 'SIGINT']);

/** The command of this checkout, or of another build when `CAUDAL_COMMAND` names one. */
export const caudalCommand: string =
  process.env['CAUDAL_COMMAND'] ?? join(dirname(fileURLToPath(import.meta.url)), '../../bin/caudal');

/** The network in which a broker runs. */
export interface BrokerHost {
  readonly address: string;
  /** Prefix of a command, to run it there. The prefix replaces itself with the command, which so has the same process id. */
  readonly within: readonly string[];
}

export const thisMachine: BrokerHost = { address: '127.0.0.1', within: [] };

export interface CaudalOptions {
  /** Broker configuration by Kafka's names. */
  readonly settings?: Readonly<Record<string, string>>;
  /** An existing data folder. If undefined, a temporary one is created, and `remove` deletes it. */
  readonly dataFolder?: string;
  /** Further arguments of the command. */
  readonly args?: readonly string[];
  /** Turns the schema registry on, at `registryUrl`. */
  readonly registry?: boolean;
  /** Default: this machine. */
  readonly host?: BrokerHost;
  /** The `caudal` command of another build. */
  readonly program?: readonly string[];
}

/** Starts a broker; resolves when it serves. */
export const startCaudal = async (options: CaudalOptions = {}): Promise<CaudalPeer> =>
  startedOrRemoved(await caudalPeer(options));

/** Returns a broker that was not started yet. */
export async function caudalPeer(options: CaudalOptions = {}): Promise<CaudalPeer> {
  const workFolder = await temporaryFolder('broker');
  const dataFolder = options.dataFolder ?? join(workFolder, 'data');
  await mkdir(dataFolder, { recursive: true });
  const { address, within } = options.host ?? thisMachine;
  const bootstrap = `${address}:${await reservePort()}`;
  const admin = `${address}:${await reservePort()}`;
  const command = [...within, caudalCommand, 'broker', '--data-dir', dataFolder];
  command.push('--listener', bootstrap, '--admin', admin, ...(options.args ?? []));
  for (const [key, value] of Object.entries(options.settings ?? {})) {
    command.push('--set', `${key}=${value}`);
  }
  const registry = options.registry === true ? `${address}:${await reservePort()}` : undefined;
  if (registry !== undefined) command.push('--set', `caudal.registry.listener=${registry}`);
  return new CaudalPeer({ workFolder, dataFolder, bootstrap, admin, registry, command }, options.program);
}

interface LaunchOptions {
  readonly workFolder: string;
  readonly dataFolder: string;
  readonly bootstrap: string;
  readonly admin: string;
  readonly registry?: string | undefined;
  readonly command: readonly string[];
}

/** The environment without the variables that begin with CAUDAL_. The broker would read them as settings. */
export function brokerEnvironment(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('CAUDAL_')));
}

export class CaudalPeer {
  readonly name = 'caudal';
  readonly #launch: LaunchOptions;
  /** The file with its stderr. */
  readonly logFile: string;
  /** The `caudal` command of the next start. */
  program: readonly string[];
  #child: ChildProcess | undefined;
  /** True while an exit would be a crash. */
  #isServing = false;

  constructor(launch: LaunchOptions, program: readonly string[] = [caudalCommand]) {
    this.program = program;
    this.#launch = launch;
    this.logFile = join(launch.workFolder, 'broker.log');
  }

  get bootstrap(): string {
    return this.#launch.bootstrap;
  }

  /** host:port of the admin endpoint. */
  get admin(): string {
    return this.#launch.admin;
  }

  /** With TLS, replace its scheme. */
  get registryUrl(): string {
    if (this.#launch.registry === undefined) throw new Error('the broker was started without a registry');
    return `http://${this.#launch.registry}`;
  }

  get dataFolder(): string {
    return this.#launch.dataFolder;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  async start(): Promise<void> {
    // Nothing waits before `#untilReady` listens. Otherwise a kill during the start could miss the process, or its exit.
    const log = openSync(this.logFile, 'a');
    const env = brokerEnvironment();
    const [command = '', ...args] = this.#launch.command.flatMap((word) =>
      word === caudalCommand ? this.program : word,
    );
    const child = adopt(spawn(command, args, { stdio: ['ignore', 'pipe', log], env }));
    const isFirst = this.#child === undefined;
    this.#child = child;
    closeSync(log);
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = child.kill('SIGKILL');
    }, patienceMs);
    try {
      await this.#untilReady(child);
    } catch (cause) {
      if (isLate)
        throw new MachineFault('timeout', `the broker was not ready within ${patienceMs} ms`, { cause });
      // No other test takes a reserved port, but a program outside the tests can. A port of this broker's last life is no such case.
      if (isFirst && String(cause).includes('EADDRINUSE'))
        throw new MachineFault('port in use', String(cause), { cause });
      throw cause;
    } finally {
      clearTimeout(timer);
    }
  }

  async #untilReady(child: ChildProcess): Promise<void> {
    const { stdout } = child;
    if (stdout === null) {
      throw new Error('the broker has no stdout');
    }
    const lines = createInterface({ input: stdout });
    const ready = new Promise<void>((resolve) => {
      lines.on('line', (line) => {
        if (readyWord.test(line)) {
          resolve();
        }
      });
    });
    const ended = once(child, 'exit').then(async ([code, signal]) => {
      const why = `${signal ?? code}\n${await tailOf(this.logFile)}`;
      throw new Error(`the broker ended before it was ready: ${why}`);
    });
    await Promise.race([ready, ended]);
    ended.catch(() => undefined);
    this.#isServing = true;
    child.once('exit', (code, signal) => {
      if (!this.#isServing || sentByTests.has(signal)) return;
      // The rejection is unhandled on purpose: it fails the current test.
      void tailOf(this.logFile).then((tail) => {
        throw new Violation(`the broker crashed (${signal ?? code})\n${tail}`);
      });
    });
  }

  async stop(): Promise<void> {
    this.#isServing = false;
    const child = this.#child;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    if (!(await stopChild(child, 'SIGTERM', patienceMs)))
      throw new Error(`the broker did not stop in time\n${await tailOf(this.logFile)}`);
    const { exitCode, signalCode } = child as ChildProcess;
    if (exitCode !== 0 && !sentByTests.has(signalCode))
      throw new Violation(
        `the broker crashed while it stopped (${signalCode ?? exitCode})\n${await tailOf(this.logFile)}`,
      );
  }

  async kill(): Promise<void> {
    this.#isServing = false;
    if (this.#child !== undefined) {
      await stopChild(this.#child, 'SIGKILL');
    }
  }

  async remove(): Promise<void> {
    await this.kill();
    await removeFolder(this.#launch.workFolder);
  }
}
