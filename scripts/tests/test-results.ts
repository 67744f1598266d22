/** Collects the events that Node's runner sends for one process: counts, failures with their causes, and the output. */
import { inspect } from 'node:util';
import { type MachineFault, overloadPerProcessor } from '../../test/support/machine-fault.ts';
import type { Costs } from './costs.ts';

export interface Failure {
  /** The files whose run repeats the failure. Usually one. */
  readonly files: readonly string[];
  readonly test: string;
  /** The start of the error and of its causes, in one line. */
  readonly reason?: string;
  /** The name of the machine's fault that has caused it. */
  readonly fault?: string | undefined;
}

export interface TestResults {
  readonly passed: number;
  readonly failures: readonly Failure[];
  readonly skipped: readonly string[];
  /** The files of a dead shared process whose end it has not reported. Its last results can be lost, so any of them may have ended it. */
  readonly unfinished: readonly string[];
  /** True if something went wrong that `failures` may not show. Node reports only the first error of a test or a process. */
  readonly hasHiddenError: boolean;
  /** The CPU time of each file, with that of the programs that it has started. A killed process reports none. */
  readonly costs: Costs;
  /** The diagnostics of the tests, such as the seed that has found a planted bug. */
  readonly notes: readonly string[];
  /** Output of the failed tests and of the process; empty when all passed. */
  readonly report: string;
}

export interface TestEvent {
  readonly type: string;
  readonly data: {
    readonly name?: string;
    readonly file?: string;
    readonly line?: number;
    readonly nesting?: number;
    readonly message?: string;
    readonly skip?: string | boolean;
    readonly details?: { readonly type?: string; readonly error?: unknown };
  };
}

/** The reason why the runner has killed a process. */
export type Kill = Pick<Failure, 'fault'> & { readonly reason: string };

/** True for the last event of a process that has run all its tests. */
export const isSummary = ({ type, data }: TestEvent): boolean =>
  type === 'test:summary' && data.file !== undefined;

/** Node's words for an error after the end of its test or hook, such as the crash of a broker that `before` has started. */
const lateError = /generated asynchronous activity after the test ended/;
/** test/support/file-limit.ts prints this line. */
const seenViolation = /test process saw a Violation/;
/** It prints this line at the end of each thread. */
const processCost = /test process used ([\d.]+) s of CPU time/g;
/** shared-process.ts prints this line after each file. */
const fileCost = /test file (\S+) used ([\d.]+) s of CPU time/g;

export class ResultCollector {
  readonly #files: readonly string[];
  readonly #skipped: string[] = [];
  readonly #notes: string[] = [];
  readonly #failures: Failure[] = [];
  /** The depth of each test that its suite has cancelled. */
  readonly #cancelledAt = new Map<Failure | undefined, number>();
  #passed = 0;
  /** The number of files of a shared process whose tests have ended. */
  #endedFiles = 0;
  #output = '';
  #isComplete = false;

  constructor(files: readonly string[]) {
    this.#files = files;
  }

  observe(event: TestEvent, kill: Kill | undefined): void {
    const { type, data } = event;
    const { name = '', skip = false, details, message = '' } = data;
    this.#isComplete ||= isSummary(event);
    if (type === 'test:stdout' || type === 'test:stderr') this.#output += message;
    else if (type === 'test:diagnostic' && lateError.test(message)) this.#output += `\n${message}\n`;
    else if (type === 'test:diagnostic' && data.line !== undefined) this.#notes.push(message);
    else if (type === 'test:fail') this.#fail(data, kill);
    // A skipped suite does not report its tests, so it counts as one.
    else if (type === 'test:pass' && skip !== false) this.#skipped.push(`${name}: ${skip}`);
    else if (type === 'test:pass' && details?.type !== 'suite') this.#passed++;
    else if (type === 'test:pass' && name === `end of ${this.#files[this.#endedFiles]}`) this.#endedFiles++;
  }

  /** Call this after the last event. Node reports no failure for a process that exits with 0 before its last test. */
  end(): void {
    if (this.#isComplete || this.#failures.length > 0) return;
    const reason = 'the process has exited before the end of its tests';
    this.#failures.push({ files: this.#suspects(), test: 'all tests run', reason });
  }

  /** Node names the module that declares a test. That is often a helper, which several files import. */
  #runningFile(): string {
    return this.#files[this.#endedFiles] ?? this.#files.at(-1)!;
  }

  /** The files that may have caused a failure of the whole process. An error after the end of a test can come from any file. */
  #suspects(): readonly string[] {
    return this.#endedFiles < this.#files.length ? this.#files.slice(this.#endedFiles) : this.#files;
  }

  #fail({ name = '', file, line, nesting = 0, details }: TestEvent['data'], kill: Kill | undefined): void {
    const error = details?.error;
    const type = error instanceof Error && 'failureType' in error ? error.failureType : undefined;
    // Its tests have reported their own errors.
    if (type === 'subtestsFailed' && this.#failures.length > 0) return;
    // The failure of a `before` hook stands for the tests that it has kept from running.
    if (type === 'hookFailed')
      while ((this.#cancelledAt.get(this.#failures.at(-1)) ?? -1) > nesting) this.#failures.pop();
    // Node wraps the error of a test in another one.
    const thrown = (error instanceof Error ? error.cause : undefined) ?? error;
    const text = kill?.reason ?? exitOf(error) ?? inspect(thrown, { depth: 4 });
    const isOfProcess = file?.endsWith('/shared-process.ts') === true;
    const failure = {
      files: isOfProcess ? this.#suspects() : [this.#runningFile()],
      test: isOfProcess ? 'the shared process' : name,
      reason: reasonIn(text),
      fault: kill === undefined ? faultOf(thrown) : kill.fault,
    };
    this.#failures.push(failure);
    if (type === 'cancelledByParent') this.#cancelledAt.set(failure, nesting);
    this.#output += `\n✖ ${name} (${file}:${line})\n${text}\n`;
  }

  #costs(): Costs {
    if (this.#files.length > 1)
      return Object.fromEntries(
        Array.from(this.#output.matchAll(fileCost), ([, file, seconds]) => [file!, Number(seconds)]),
      );
    const seconds = [...this.#output.matchAll(processCost)].at(-1)?.[1];
    return seconds === undefined ? {} : { [this.#files[0]!]: Number(seconds) };
  }

  get results(): TestResults {
    return {
      passed: this.#passed,
      failures: this.#failures,
      skipped: this.#skipped,
      unfinished: this.#isComplete || this.#files.length === 1 ? [] : this.#files.slice(this.#endedFiles),
      hasHiddenError: !this.#isComplete || lateError.test(this.#output) || seenViolation.test(this.#output),
      costs: this.#costs(),
      notes: this.#notes,
      report: this.#failures.length === 0 ? '' : this.#output.replaceAll(/^test file \S+ used .*\n/gm, ''),
    };
  }
}

/** True if the files may run a second time: the machine has caused each of their failures. */
export function mayRepeat({ failures, hasHiddenError }: TestResults): boolean {
  return !hasHiddenError && failures.length > 0 && failures.every(({ fault }) => fault !== undefined);
}

/** A Violation only names its guarantee. Its cause says what was wrong, and a reader of CI may see nothing else. */
const reasonIn = (inspected: string): string =>
  inspected
    .split('[cause]: ', 3)
    .map((error) =>
      error
        .split(/\n\s+at /)[0]!
        .replaceAll(/\s+/g, ' ')
        .slice(0, 300),
    )
    .join(' Cause: ');

/** Node reports the death of a process only as "test failed". */
function exitOf(error: unknown): string | undefined {
  if (!(error instanceof Error && 'exitCode' in error && 'signal' in error)) return undefined;
  return `the process has ended with ${String(error.signal ?? error.exitCode)}`;
}

/** The name of the machine's fault that a test has thrown, or undefined. A timeout is one only on an overloaded machine. */
function faultOf(error: unknown): string | undefined {
  if (!(error instanceof Error && 'code' in error && error.code === 'MACHINE_FAULT')) return undefined;
  const { fault, loadPerProcessor } = error as MachineFault;
  if (fault !== 'timeout') return fault;
  if (loadPerProcessor < overloadPerProcessor) return undefined;
  return `timeout on an overloaded machine (load ${loadPerProcessor.toFixed(1)} per processor)`;
}
