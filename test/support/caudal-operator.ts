/**
 * `bin/caudal operator` as a process, with its log. It serves health and metrics on a free port of 127.0.0.1. The caller stops it;
 * at the latest, it is killed when the test process exits.
 */
import { spawn } from 'node:child_process';
import { caudalCommand } from './caudal.ts';
import { CommandProcess } from './command-process.ts';
import { patienceMs } from './patience.ts';

export interface OperatorCommandOptions {
  /** Path of the kubeconfig. */
  readonly kubeconfig: string;
  /** More arguments. */
  readonly words?: readonly string[];
  /** Prefix of the command line, such as `env NAME=VALUE`. */
  readonly within?: readonly string[];
}

export class OperatorCommand extends CommandProcess {
  constructor({ kubeconfig, words = [], within = [] }: OperatorCommandOptions) {
    const own = [caudalCommand, 'operator', '--kubeconfig', kubeconfig, '--admin', '127.0.0.1:0', ...words];
    const [command = '', ...args] = [...within, ...own];
    super(spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'] }), 'operator', patienceMs);
  }

  /** True if it has logged this message. */
  said(text: string): boolean {
    return this.err.some((line) => line.includes(`"message":"${text}"`));
  }

  /** Sends a request to its admin endpoint. */
  async admin(path: string): Promise<Response> {
    await this.untilReady();
    return fetch(`http://${this.address('admin')}${path}`);
  }

  /** The first group of the expression in its metrics; NaN without a match. */
  async metric(line: RegExp): Promise<number> {
    const text = await (await this.admin('/metrics')).text();
    return Number(line.exec(text)?.[1] ?? Number.NaN);
  }

  /** Sends a signal and returns the exit code. */
  async end(signal: NodeJS.Signals): Promise<number | null> {
    this.child.kill(signal);
    return this.ended;
  }
}
