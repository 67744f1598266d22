/**
 * Runs test files in a separate process and returns the result of each test. A failure is a violation if its error has the code
 * `VIOLATION` (test/env/violation.ts), or if the files are simulated. Then a guarantee of the product is broken, and a retry might
 * hide it.
 */
import { relative, resolve } from 'node:path';
import { run } from 'node:test';
import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';
import type { TestJob } from './suites.ts';

export interface Failure {
  readonly file: string;
  readonly test: string;
  /** The first line of the error. */
  readonly reason?: string;
}

export interface TestRun {
  readonly passed: number;
  readonly failures: readonly Failure[];
  readonly skipped: readonly string[];
  readonly hasViolation: boolean;
  readonly seconds: number;
  /** Output of the failed tests and of the process; empty when all passed. */
  readonly report: string;
}

/** Time limit of a test, and of the process of a test file, which can run longer than its tests. */
const processLimitMs = Number(process.env['TEST_PROCESS_LIMIT_MS'] ?? 1_200_000);
/** The same for a filler, which waits while other tests use all processors. */
const fillerLimitMs = 2 * processLimitMs;
/** Time for a process to exit, after its last test or after its limit. */
const exitLimitMs = Number(process.env['TEST_EXIT_LIMIT_MS'] ?? 60_000);
// Each process would otherwise strip the types of hundreds of files again.
process.env['NODE_COMPILE_CACHE'] ??= resolve('node_modules/.cache/compiled');

const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url));
const fileLimit = here('../../test/env/file-limit.ts');
const lowPriority = here('low-priority.ts');
const sharedProcess = here('shared-process.ts');

interface TestEvent {
  readonly type: string;
  readonly data: {
    readonly name?: string;
    readonly file?: string;
    readonly line?: number;
    readonly message?: string;
    readonly skip?: string | boolean;
    readonly details?: { readonly type?: string; readonly error?: unknown };
  };
}

/**
 * Kills a test process that cannot end by itself: its event loop is blocked, or Node deadlocks during the exit
 * (https://github.com/nodejs/node/issues/54918). The timeouts inside the process do not fire in these states.
 */
class Watchdog {
  readonly #limitMs: number;
  #pid: number | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** The reason, if the process was killed. */
  reason: string | undefined;

  constructor(limitMs: number) {
    this.#limitMs = limitMs;
  }

  observe({ type, data }: TestEvent): void {
    // test/env/file-limit.ts prints this line first.
    const pid = /^test process (\d+)$/m.exec(data.message ?? '')?.[1];
    if (pid !== undefined && this.#pid === undefined) {
      this.#pid = Number(pid);
      this.#killAfter(this.#limitMs + exitLimitMs, 'the process was killed: its event loop was blocked');
    } else if (type === 'test:summary' && data.file !== undefined) {
      this.#killAfter(exitLimitMs, 'the process was killed: it did not exit after its last test');
    }
  }

  #killAfter(delayMs: number, reason: string): void {
    this.stop();
    this.#timer = setTimeout(() => {
      try {
        process.kill(this.#pid!, 'SIGKILL');
        this.reason = reason;
      } catch {
        // The process has exited in the meantime.
      }
    }, delayMs);
  }

  stop(): void {
    clearTimeout(this.#timer);
  }
}

/** Runs one file, or several in one process. */
export async function runTests(
  { files, isSimulated, isFiller }: Omit<TestJob, 'suite'>,
  signal: AbortSignal,
): Promise<TestRun> {
  const began = performance.now();
  const isOne = files.length === 1;
  const limitMs = isFiller ? fillerLimitMs : processLimitMs;
  const stream = run({
    files: isOne ? [...files] : [sharedProcess],
    argv: isOne ? [] : [...files],
    timeout: limitMs,
    signal,
    // The name does not begin with CAUDAL_, because a broker rejects unknown variables that do.
    env: { ...process.env, TEST_FILE_LIMIT_MS: String(limitMs) },
    execArgv: ['--import', fileLimit, ...(isFiller ? ['--import', lowPriority] : [])],
  }) as AsyncIterable<TestEvent>;
  let output = '';
  const failures: Failure[] = [];
  const skipped: string[] = [];
  let passed = 0;
  let hasViolation = false;
  const watchdog = new Watchdog(limitMs);
  for await (const event of stream) {
    watchdog.observe(event);
    const { name = '', file, skip, details } = event.data;
    if (event.type === 'test:stdout' || event.type === 'test:stderr') output += event.data.message ?? '';
    if (event.type === 'test:pass') {
      // A skipped suite does not report its tests, so it counts as one.
      if (skip !== undefined && skip !== false) skipped.push(`${name}: ${skip}`);
      else if (details?.type !== 'suite') passed++;
    } else if (event.type === 'test:fail' && (details?.type !== 'suite' || isOfHook(details.error))) {
      // The test may be declared in a module that its file imports.
      const testFile = (isOne ? undefined : file) ?? files[0]!;
      const error = watchdog.reason ?? errorText(details?.error);
      failures.push({
        file: relative(process.cwd(), testFile),
        test: name,
        reason: error.split('\n')[0]!.slice(0, 300),
      });
      output += `\n✖ ${name} (${file}:${event.data.line})\n${error}\n`;
      const isOwnFailure = watchdog.reason === undefined && isThrown(details?.error);
      hasViolation ||= isViolation(details?.error) || (isSimulated && isOwnFailure);
    }
  }
  watchdog.stop();
  const report = failures.length === 0 ? '' : output;
  return { passed, failures, skipped, hasViolation, seconds: (performance.now() - began) / 1000, report };
}

function isViolation(error: unknown): boolean {
  for (let at = error; at instanceof Error; at = at.cause)
    if ('code' in at && at.code === 'VIOLATION') return true;
  return false;
}

/** A suite fails with its tests, which report their own errors, or in a `before` or `after` hook. */
const isOfHook = (error: unknown): boolean =>
  error instanceof Error && 'failureType' in error && error.failureType === 'hookFailed';

const timeouts: readonly unknown[] = ['testTimeoutFailure', 'cancelledByParent', 'testAborted'];

/** True if the test threw an error and did not run out of time. */
function isThrown(error: unknown): boolean {
  return error instanceof Error && 'failureType' in error && !timeouts.includes(error.failureType);
}

/** The runner wraps the error of a test in another one. */
function errorText(error: unknown): string {
  return inspect((error instanceof Error ? error.cause : undefined) ?? error);
}
