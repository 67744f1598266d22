/** Runs `caudal console` on a free port of 127.0.0.1, and calls its API. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';

import { brokerEnvironment, caudalCommand } from '../caudal.ts';
import { CommandProcess } from '../command-process.ts';
import { patienceMs } from '../patience.ts';

export interface ConsoleStart {
  readonly args?: readonly string[];
  /** The `caudal` command of another build. */
  readonly program?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

export interface ApiCall {
  readonly method?: string;
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

export const basic = (username: string, password: string): Record<string, string> => ({
  authorization: `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`,
});

export class ConsoleProcess extends CommandProcess {
  /** With the prefix, and a slash at the end. */
  get url(): string {
    return (JSON.parse(this.out[0]!) as { url: string }).url;
  }

  /** `path` is below /api/v1. */
  fetch(path: string, { method = 'GET', body, headers, signal }: ApiCall = {}): Promise<Response> {
    return fetch(`${this.url}api/v1${path}`, {
      method,
      headers: { ...(body === undefined ? {} : { 'content-type': 'application/json' }), ...headers },
      body: body === undefined ? null : JSON.stringify(body),
      signal: signal ?? null,
    });
  }

  /** Fails unless the request succeeds. */
  async json<T>(path: string, call?: ApiCall): Promise<T> {
    const text = await this.#text(path, call);
    return (text === '' ? undefined : JSON.parse(text)) as T;
  }

  /** All lines of a stream that ends. */
  async lines<T>(path: string, call?: ApiCall): Promise<T[]> {
    return (await this.#text(path, call))
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line) as T);
  }

  /** Fails if it does not stop cleanly, or has logged an internal error. */
  async stop(): Promise<void> {
    this.child.kill('SIGTERM');
    const timer = setTimeout(() => this.child.kill('SIGKILL'), patienceMs);
    const code = await this.ended;
    clearTimeout(timer);
    assert.equal(code, 0, this.err.join('\n'));
    assert.deepEqual(
      this.err.filter((line) => line.includes('console request failed')),
      [],
    );
  }

  async #text(path: string, call?: ApiCall): Promise<string> {
    const response = await this.fetch(path, call);
    const text = await response.text();
    assert.ok(response.ok, `${path}: ${response.status} ${text}`);
    return text;
  }
}

export async function startConsole(
  peer: { readonly bootstrap: string },
  { args = [], env, program = [caudalCommand] }: ConsoleStart = {},
): Promise<ConsoleProcess> {
  const words = ['console', '-b', peer.bootstrap, '--listen', '127.0.0.1:0', '-o', 'json', ...args];
  const child = spawn(program[0]!, [...program.slice(1), ...words], {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...brokerEnvironment(), ...env },
  });
  const running = new ConsoleProcess(child, 'console', patienceMs);
  await running.untilReady();
  return running;
}
