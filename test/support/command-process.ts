/** A command as a process, with its output line by line and its exit code. It is killed when the test process exits. */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { adopt } from './process.ts';

export class CommandProcess {
  readonly child: ChildProcess;
  /** Lines of stdout and of stderr so far. */
  readonly out: string[] = [];
  readonly err: string[] = [];
  /** The exit code; null after a signal. */
  readonly ended: Promise<number | null>;
  readonly #name: string;
  readonly #limitMs: number;
  /** Resolves at the next line of output or when the process ends. */
  #news = Promise.withResolvers<void>();

  /** `child` must have pipes for stdout and stderr. `limitMs` is the timeout of `until`. */
  constructor(child: ChildProcess, name: string, limitMs: number) {
    this.child = adopt(child);
    this.#name = name;
    this.#limitMs = limitMs;
    for (const [stream, lines] of [
      [child.stdout, this.out],
      [child.stderr, this.err],
    ] as const)
      createInterface({ input: stream! }).on('line', (line) => {
        lines.push(line);
        this.#announce();
      });
    this.ended = once(child, 'close').then(([code]) => {
      this.#announce();
      return code as number | null;
    });
  }

  /** Resolves when `holds` returns true; it is called after each line of output. After the timeout, the process is killed. */
  async until(holds: () => boolean): Promise<void> {
    const timer = setTimeout(() => this.child.kill('SIGKILL'), this.#limitMs);
    try {
      while (!holds()) {
        if (this.child.exitCode !== null || this.child.signalCode !== null)
          throw new Error(`the ${this.#name} ended: ${this.err.join('\n')}`);
        await this.#news.promise;
      }
    } finally {
      clearTimeout(timer);
    }
  }

  #announce(): void {
    this.#news.resolve();
    this.#news = Promise.withResolvers();
  }

  /** Waits for the ready line. */
  untilReady(): Promise<void> {
    return this.until(() => this.#readyLine !== undefined);
  }

  /** An address from the ready line, or an empty string. */
  address(name: 'kafka' | 'admin' | 'registry'): string {
    return new RegExp(`\\b${name}=(\\S+)`).exec(this.#readyLine ?? '')?.[1] ?? '';
  }

  get #readyLine(): string | undefined {
    return this.out.find((line) => /\bready\b/.test(line));
  }
}
