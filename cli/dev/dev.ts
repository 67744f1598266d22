/**
 * Runs `caudal dev` until a signal, or with `--control` until stdin is closed. A failure of a broker during the start ends the command.
 * Later, a single broker ends it too, and a broker of a cluster starts again. With `--control`, the failure is only reported.
 */
import { createInterface } from 'node:readline';

import { CommandError, printMessage } from '../terminal/failure.ts';
import { interruption } from '../terminal/interruption.ts';
import { addressesOf, instructions, restartMs } from './announcement.ts';
import { answerTo } from './control-requests.ts';
import { checkOptions, type DevOptions } from './dev-options.ts';
import type { BrokerFailure, LocalBroker } from './local-broker.ts';
import { LocalCluster } from './local-cluster.ts';

const printJson = (value: object): void => void process.stdout.write(`${JSON.stringify(value)}\n`);

class DevSession {
  readonly #options: DevOptions;
  readonly #cluster: LocalCluster;
  readonly #end = Promise.withResolvers<void>();
  /** Requests wait for it. */
  readonly #running = Promise.withResolvers<void>();
  #phase: 'starting' | 'running' | 'stopping' = 'starting';
  /** The first reason for an exit code other than 0. */
  #error: unknown;

  constructor(options: DevOptions) {
    this.#options = options;
    this.#cluster = new LocalCluster(options, (failure) => this.#onFailure(failure));
  }

  async run(): Promise<void> {
    const { control } = this.#options;
    // A second signal ends this process at once. Its guard then kills the brokers.
    interruption().signal.addEventListener('abort', () => this.#stop());
    process.on('SIGHUP', () => this.#stop());
    if (control) this.#readRequests();
    this.#start().catch((error: unknown) => this.#stop(error));
    await this.#end.promise;
    if (control) process.stdin.destroy();
    await this.#cluster.stop();
    if (this.#error !== undefined) throw this.#error;
  }

  #stop(error?: unknown): void {
    if (this.#phase !== 'stopping') this.#error = error;
    this.#phase = 'stopping';
    this.#end.resolve();
  }

  async #start(): Promise<void> {
    const { brokers, output, timeout, dataDir } = this.#options;
    if (brokers > 1 && output === 'text') process.stdout.write(`${brokers} brokers start ...\n`);
    if (timeout !== undefined) setTimeout(() => this.#onTimeout(timeout), timeout).unref();
    await this.#cluster.start();
    if (this.#phase !== 'starting') return;
    this.#phase = 'running';
    if (output === 'json') printJson(addressesOf(this.#cluster));
    else process.stdout.write(instructions(this.#cluster, dataDir === undefined));
    this.#running.resolve();
  }

  #onTimeout(timeoutMs: number): void {
    if (this.#phase !== 'starting') return;
    const late = this.#cluster.brokers.find(({ readyLine }) => readyLine === undefined);
    const who = late === undefined ? 'the cluster' : `broker ${late.plan.id}`;
    this.#stop(new CommandError(`${who} was not ready within ${timeoutMs} ms${late?.endOfLog() ?? ''}`));
  }

  #readRequests(): void {
    createInterface({ input: process.stdin })
      .on('line', (line) => {
        this.#running.promise
          .then(async () => printJson(await answerTo(line, this.#cluster)))
          .catch((error: unknown) => this.#stop(error));
      })
      .on('error', () => this.#stop())
      .on('close', () => this.#stop());
  }

  #onFailure({ broker, message, exitCode }: BrokerFailure): void {
    const { control, brokers } = this.#options;
    if (this.#phase === 'running' && control) return printJson({ broker: broker.plan.id, failure: message });
    if (this.#phase === 'running' && brokers > 1) {
      this.#say(`broker ${broker.plan.id} has ended; it starts again in ${restartMs / 1000} seconds`);
      return void setTimeout(() => void this.#restart(broker), restartMs).unref();
    }
    this.#stop();
    // A broker that shares the terminal has printed its reason, unless a signal ended it.
    if (broker.logFile === undefined && exitCode !== undefined) process.exitCode = exitCode;
    else this.#error ??= new CommandError(message);
  }

  async #restart(broker: LocalBroker): Promise<void> {
    if (this.#phase !== 'running') return;
    try {
      await broker.start();
    } catch (error) {
      return this.#stop(error);
    }
    if (broker.isUp) this.#say(`broker ${broker.plan.id} is back, with the process ID ${broker.pid}`);
  }

  /** In JSON, stdout has only the line with the addresses. */
  #say(text: string): void {
    if (this.#options.output === 'json') printMessage(text);
    else process.stdout.write(`${text}\n`);
  }
}

export async function runDev(options: DevOptions): Promise<void> {
  checkOptions(options);
  await new DevSession(options).run();
}
