/** A driver or an application while it runs, with all that it has printed. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { adopt, stopChild } from '../../support/process.ts';
import { until } from '../../support/until.ts';

const shownChars = 3_000;

export class RunningProgram {
  readonly lines: string[] = [];
  stderr = '';
  readonly #child: ChildProcess;
  #hasEnded = false;

  constructor([program, ...args]: readonly [string, ...string[]]) {
    const child = spawn(program, args, { stdio: 'pipe' });
    this.#child = adopt(child);
    createInterface({ input: child.stdout }).on('line', (line) => this.lines.push(line));
    child.stderr.on('data', (chunk: Buffer) => (this.stderr += chunk.toString()));
    child.stdin.on('error', () => undefined);
    child.on('close', () => (this.#hasEnded = true));
  }

  /** The JSON lines of a driver that have this field. */
  linesWith<Line>(field: keyof Line & string): Line[] {
    return this.lines.filter((line) => line.includes(`"${field}":`)).map((line) => JSON.parse(line) as Line);
  }

  /** Waits for a state. Fails at once if the program ends before. */
  until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    return until(
      () => this.#describe(what),
      async () => {
        const hadEnded = this.#hasEnded;
        if (await holds()) return true;
        assert.ok(!hadEnded, this.#describe(`the program ended before: ${what}`));
        return false;
      },
      { pauseMs: 50 },
    );
  }

  /** Closes stdin, and returns the exit code. */
  async exitCode(): Promise<number | null> {
    this.#child.stdin?.end();
    await this.until('it exits', () => this.#hasEnded);
    return this.#child.exitCode;
  }

  /** Closes stdin, and expects the exit code 0. */
  async finish(): Promise<this> {
    assert.equal(await this.exitCode(), 0, this.#describe('the program failed'));
    return this;
  }

  async kill(): Promise<void> {
    await stopChild(this.#child, 'SIGKILL');
  }

  #describe(what: string): string {
    return `${what}\n${this.lines.slice(-5).join('\n').slice(-shownChars)}\n${this.stderr.slice(-shownChars)}`;
  }
}
