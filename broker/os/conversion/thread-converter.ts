// The RecordConverter port on Node: one worker thread.
//
// - The thread starts with the first job, and ends when it has had none for a while. It never keeps the process alive.
// - The jobs of one turn share a message and a buffer, because a message costs more than the conversion of a small job.
// - If the thread dies, its jobs fail with ConverterError. The next job starts a new thread.

import { Worker } from 'node:worker_threads';

import type { Logger } from '../../../common/port/logger.ts';
import {
  type Converted,
  type ConvertedDown,
  type ConvertedUp,
  ConverterError,
  type DownConversion,
  type RecordConverter,
  type TimedConversion,
  type UpConversion,
} from '../../../common/port/record-converter.ts';
import { type ConversionAnswer, type ConversionTask, packBytes } from './thread-messages.ts';

export interface ThreadConverterOptions {
  readonly logger: Pick<Logger, 'error'>;
  /** The thread ends after one to two such periods without a job. */
  readonly idleMs: number;
  readonly startThread?: () => Worker;
}

interface PendingTask {
  readonly task: ConversionTask;
  resolve(answer: TimedConversion<Converted>): void;
  reject(error: ConverterError): void;
}

interface RunningThread {
  readonly worker: Worker;
  readonly idleCheck: NodeJS.Timeout;
  /** The tasks that the thread has got and not answered, oldest first. */
  readonly pending: PendingTask[];
  wasUsed: boolean;
}

/** In the bundle, this file is a chunk in a folder of dist/. */
export function startConversionThread(): Worker {
  const isSource = import.meta.url.endsWith('.ts');
  const entry = new URL(isSource ? 'thread-main.ts' : '../conversion-thread.js', import.meta.url);
  // Modules that the process preloads, such as a monitoring agent, must not run a second time.
  return new Worker(entry, { execArgv: [], env: { ...process.env, NODE_OPTIONS: '' } });
}

export class ThreadConverter implements RecordConverter {
  readonly #options: ThreadConverterOptions;
  #thread: RunningThread | undefined;
  #unsent: PendingTask[] = [];

  constructor(options: ThreadConverterOptions) {
    this.#options = options;
  }

  up(job: UpConversion): Promise<TimedConversion<ConvertedUp>> {
    return this.#run({ direction: 'up', job }) as Promise<TimedConversion<ConvertedUp>>;
  }

  down(job: DownConversion): Promise<TimedConversion<ConvertedDown>> {
    return this.#run({ direction: 'down', job }) as Promise<TimedConversion<ConvertedDown>>;
  }

  #run(task: ConversionTask): Promise<TimedConversion<Converted>> {
    if (this.#unsent.length === 0) setImmediate(() => this.#send());
    return new Promise((resolve, reject) => this.#unsent.push({ task, resolve, reject }));
  }

  #send(): void {
    const tasks = this.#unsent;
    this.#unsent = [];
    try {
      const thread = (this.#thread ??= this.#start());
      const { buffer, views } = packBytes(tasks.map(({ task }) => task.job.bytes));
      const packed = tasks.map(({ task }, index) => ({
        ...task,
        job: { ...task.job, bytes: views[index]! },
      }));
      thread.worker.postMessage(packed, [buffer]);
      for (const task of tasks) thread.pending.push(task);
      thread.wasUsed = true;
    } catch (error) {
      // The system may refuse another thread, or the memory.
      this.#fail(tasks, (error as Error).message);
    }
  }

  #start(): RunningThread {
    const { idleMs, startThread = startConversionThread } = this.#options;
    const worker = startThread();
    const idleCheck = setInterval(() => this.#endIfIdle(thread), idleMs).unref();
    const thread: RunningThread = { worker, idleCheck, pending: [], wasUsed: false };
    let reason: string | undefined;
    worker.on('message', (answers: readonly ConversionAnswer[]) => this.#onAnswers(thread, answers));
    worker.on('error', (error: Error) => (reason = error.message));
    worker.on('exit', (code) => {
      if (this.#thread !== thread) return;
      this.#forget(thread);
      this.#fail(thread.pending.splice(0), reason ?? `its thread has ended with code ${code}`);
    });
    // A new listener would undo this.
    worker.unref();
    return thread;
  }

  #onAnswers({ pending }: RunningThread, answers: readonly ConversionAnswer[]): void {
    pending.splice(0, answers.length).forEach((task, index) => {
      const answer = answers[index]!;
      if ('result' in answer) task.resolve(answer);
      else this.#fail([task], answer.failure);
    });
  }

  #endIfIdle(thread: RunningThread): void {
    if (thread.wasUsed || thread.pending.length > 0) {
      thread.wasUsed = false;
      return;
    }
    this.#forget(thread);
    void thread.worker.terminate();
  }

  #forget({ idleCheck }: RunningThread): void {
    clearInterval(idleCheck);
    this.#thread = undefined;
  }

  #fail(tasks: readonly PendingTask[], reason: string): void {
    this.#options.logger.error('conversion of records for old clients failed', {
      reason,
      jobs: tasks.length,
    });
    for (const task of tasks) task.reject(new ConverterError(reason));
  }
}
