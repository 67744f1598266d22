// A worker thread for untrusted work, with a bounded queue.
//
// - The thread gets one job at a time. So a job that ends the thread fails alone, and the next job starts a new thread.
// - The limit of time counts the CPU time of the job. So a busy machine does not make a job too slow.
// - The owner measures the memory too. Node ignores the heap limit of a worker if the process has `--max-old-space-size`, and a worker
//   that reaches its heap limit with one large allocation ends the whole process.

import type { Transferable, Worker, WorkerOptions } from 'node:worker_threads';

import { bytesOf, cpuMsOf, JobStart } from './job-start.ts';
import { LazyThread } from './lazy-thread.ts';

export interface ThreadLimits {
  readonly jobCpuMsMax: number;
  readonly jobBytesMax: number;
  readonly waitingJobsMax: number;
  readonly waitingBytesMax: number;
  readonly idleThreadMs: number;
}

export interface ThreadJob {
  /** The memory that the job needs while it waits. */
  readonly bytes: number;
  /** Called when it is the turn of the job. */
  message(): { readonly value: unknown; readonly moved: readonly Transferable[] };
}

export type JobOutcome<Answer> =
  | { readonly kind: 'answered'; readonly answer: Answer }
  | { readonly kind: 'too-slow' | 'too-large' | 'queue-full' }
  | { readonly kind: 'died'; readonly reason: string };

interface QueuedJob<Answer> {
  readonly job: ThreadJob;
  resolve(outcome: JobOutcome<Answer>): void;
}

const measureEveryMs = 20;

export class LimitedThread<Answer> {
  readonly #limits: ThreadLimits;
  readonly #thread: LazyThread<Answer>;
  readonly #waiting: QueuedJob<Answer>[] = [];
  #waitingBytes = 0;
  #current: QueuedJob<Answer> | undefined;
  #jobStart = new JobStart();
  #measurement: NodeJS.Timeout | undefined;

  /** The thread must pass its `workerData` to a JobStart, call `note` before each job, and answer each message with one message. */
  constructor(limits: ThreadLimits, start: (options: WorkerOptions) => Worker) {
    this.#limits = limits;
    this.#thread = new LazyThread({
      idleMs: limits.idleThreadMs,
      start: () => {
        // A thread that is being ended may still write to its memory.
        this.#jobStart = new JobStart();
        return start({ workerData: this.#jobStart.memory });
      },
      isBusy: () => this.#current !== undefined,
      onMessage: (answer) => this.#finish({ kind: 'answered', answer }),
      onDeath: ({ code, message }) =>
        this.#finish(
          code === 'ERR_WORKER_OUT_OF_MEMORY' ? { kind: 'too-large' } : { kind: 'died', reason: message },
        ),
    });
  }

  /** Never rejects. */
  run(job: ThreadJob): Promise<JobOutcome<Answer>> {
    const { waitingJobsMax, waitingBytesMax } = this.#limits;
    if (this.#waiting.length >= waitingJobsMax || this.#waitingBytes >= waitingBytesMax)
      return Promise.resolve({ kind: 'queue-full' });
    return new Promise((resolve) => {
      this.#waiting.push({ job, resolve });
      this.#waitingBytes += job.bytes;
      this.#sendNext();
    });
  }

  #sendNext(): void {
    while (this.#current === undefined && this.#waiting.length > 0) {
      const next = this.#waiting.shift()!;
      this.#waitingBytes -= next.job.bytes;
      try {
        const { value, moved } = next.job.message();
        this.#jobStart.clear();
        this.#thread.post(value, moved);
        this.#current = next;
        this.#measureLater(next);
      } catch (error) {
        next.resolve({ kind: 'died', reason: (error as Error).message });
      }
    }
  }

  #finish(outcome: JobOutcome<Answer>): void {
    clearTimeout(this.#measurement);
    this.#current?.resolve(outcome);
    this.#current = undefined;
    this.#sendNext();
  }

  /** The timer also keeps the process alive until the job has its result. */
  #measureLater(job: QueuedJob<Answer>): void {
    this.#measurement = setTimeout(() => {
      // A measurement rejects if the thread has just died. `onDeath` then ends the job.
      void this.#exceededLimit()
        .catch(() => undefined)
        .then((kind) => {
          if (this.#current !== job) return;
          if (kind === undefined) return this.#measureLater(job);
          this.#thread.end();
          this.#finish({ kind });
        });
    }, measureEveryMs);
  }

  async #exceededLimit(): Promise<'too-slow' | 'too-large' | undefined> {
    const { worker } = this.#thread;
    const start = this.#jobStart.read();
    if (worker === undefined || start === undefined) return undefined;
    // Both calls interrupt the thread, also inside a regular expression.
    const [cpu, heap] = await Promise.all([worker.cpuUsage(), worker.getHeapStatistics()]);
    if (bytesOf(heap) - start.bytes > this.#limits.jobBytesMax) return 'too-large';
    return cpuMsOf(cpu) - start.cpuMs > this.#limits.jobCpuMsMax ? 'too-slow' : undefined;
  }
}
