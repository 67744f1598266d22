/**
 * A child process that reads requests as JSON lines on stdin and writes responses as JSON lines on stdout. A line with the `id` of
 * a request is its response; any other line is an event. The newest part of its stderr is kept for error messages. Requests may
 * overlap. Each has a timeout.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { patienceMs } from './patience.ts';
import { adopt, stopChild } from './process.ts';

export type JsonObject = Readonly<Record<string, unknown>>;

const stderrCharsMax = 8_000;

/** Only the caller knows whether that is a timeout or a wrong result. */
export class NoResponse extends Error {}

interface Waiter {
  readonly resolve: (answer: JsonObject) => void;
  readonly reject: (error: Error) => void;
  readonly timer: NodeJS.Timeout;
}

export class JsonLines {
  readonly #child: ChildProcess;
  readonly #name: string;
  readonly #waiters = new Map<number, Waiter>();
  readonly #onEvent: (event: JsonObject) => void;
  #nextId = 1;
  #stderr = '';
  #ended: Error | undefined;

  constructor(command: string, args: readonly string[], onEvent?: (event: JsonObject) => void) {
    this.#name = command;
    this.#onEvent = onEvent ?? (() => undefined);
    const child = spawn(command, args, { stdio: 'pipe' });
    this.#child = adopt(child);
    createInterface({ input: child.stdout }).on('line', (line) => this.#receive(line));
    child.stderr.on('data', (chunk: Buffer) => {
      this.#stderr = (this.#stderr + chunk.toString()).slice(-stderrCharsMax);
    });
    child.stdin.on('error', () => undefined);
    child.on('error', (error) => this.#end(error));
    child.on('close', (code, signal) => this.#end(new Error(`ended with ${signal ?? code}`)));
  }

  /** How the child has ended, with its stderr. Undefined while it runs. */
  get ended(): Error | undefined {
    return this.#ended;
  }

  /** Sends a request and waits for its response. */
  ask(question: JsonObject, limitMs: number): Promise<JsonObject> {
    if (this.#ended !== undefined) {
      return Promise.reject(this.#ended);
    }
    const id = this.#nextId++;
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.#waiters.delete(id);
        const what = `sent no response within ${limitMs} ms to ${JSON.stringify(question).slice(0, 300)}`;
        reject(new NoResponse(this.#failure(what).message));
      }, limitMs);
      this.#waiters.set(id, { resolve, reject, timer });
      this.#child.stdin?.write(`${JSON.stringify({ id, ...question })}\n`);
    });
  }

  /** Closes stdin, which ends the child. Kills the child if it does not exit. */
  async close(): Promise<void> {
    this.#child.stdin?.end();
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), patienceMs);
    if (this.#child.exitCode === null && this.#child.signalCode === null && this.#ended === undefined) {
      await new Promise<void>((resolve) => {
        this.#child.once('exit', () => resolve());
      });
    }
    clearTimeout(timer);
  }

  /** Sends a signal: SIGSTOP pauses the child, SIGCONT resumes it. */
  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** Kills the child. */
  async kill(): Promise<void> {
    await stopChild(this.#child, 'SIGKILL');
  }

  #receive(line: string): void {
    let answer: JsonObject;
    try {
      answer = JSON.parse(line) as JsonObject;
    } catch {
      this.#stderr = `${this.#stderr}${line}\n`.slice(-stderrCharsMax);
      return;
    }
    const id = answer['id'];
    const waiter = typeof id === 'number' ? this.#waiters.get(id) : undefined;
    if (waiter === undefined) {
      this.#onEvent(answer);
      return;
    }
    this.#waiters.delete(id as number);
    clearTimeout(waiter.timer);
    waiter.resolve(answer);
  }

  #end(error: Error): void {
    this.#ended ??= this.#failure(error.message);
    for (const waiter of this.#waiters.values()) {
      clearTimeout(waiter.timer);
      waiter.reject(this.#ended);
    }
    this.#waiters.clear();
  }

  #failure(what: string): Error {
    return new Error(`${this.#name} ${what}\n${this.#stderr}`);
  }
}
