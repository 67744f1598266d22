// Ranges of files on Linux. One thread verifies them and another one sends them, so a send never waits for a verification.
//
// The kernel reuses the number of a closed descriptor. A thread with a stale number would send records to another client. So:
// - A send gets its own duplicate of the socket. Node does not know that number, and cannot close it.
// - A job borrows its files. Their descriptors stay open, also if their owner closes them.
// - Only the `finish` of a job gives these up. It runs once: after the thread's last answer to that job, or after the thread's exit.
// - An abort closes nothing. It shuts the socket down, and the thread then ends the job.
//
// After a failure, the port declines its work for a while, and records are copied.

import type { Worker } from 'node:worker_threads';
import { assert } from '../../../common/base/assert.ts';
import type { RangeSend, RangeSender } from '../../../common/os/file-ranges/range-sender.ts';
import type { DiskFile } from '../../../common/port/disk.ts';
import type {
  BatchCheck,
  BatchCheckResult,
  CachedPages,
  StreamPart,
} from '../../../common/port/file-ranges.ts';
import type { Logger } from '../../../common/port/logger.ts';
import { type BorrowedDescriptor, NodeDiskFile } from '../disk-file.ts';
import { LazyThread, startWorker } from '../threads/lazy-thread.ts';
import { type LinuxCalls, openLinuxCalls } from './linux-calls.ts';
import {
  type CheckJob,
  type CheckJobAnswer,
  inBytes,
  type RangeThreadRole,
  type SendAnswer,
  type SenderMessage,
  type SendPiece,
} from './thread-messages.ts';

export interface RangeThreadsOptions {
  readonly logger: Pick<Logger, 'warn'>;
  readonly idleMs: number;
  readonly pauseMs: number;
  readonly start?: (role: RangeThreadRole) => Worker;
  readonly calls?: LinuxCalls;
}

interface PendingSend extends RangeSend {
  sentBytes: number;
  finish(isUsable: boolean): void;
}

/** A system that refuses `sendfile` will do so again. */
const pausesAfterRefusal = 60;

export const startRangeThread = (workerData: RangeThreadRole): Worker =>
  startWorker(
    { moduleUrl: import.meta.url, source: 'thread-main.ts', bundled: 'range-thread.js' },
    { workerData },
  );

function borrow(file: DiskFile): BorrowedDescriptor {
  if (file.wrapped !== undefined) return borrow(file.wrapped);
  assert(file instanceof NodeDiskFile, 'a range belongs to a real file');
  return file.borrow();
}

export class RangeThreads implements RangeSender {
  readonly #options: RangeThreadsOptions;
  readonly #calls: LinuxCalls;
  /** It is never closed, because a thread that is ending may still poll it. */
  readonly #event: number;
  readonly #checker: LazyThread<CheckJobAnswer>;
  readonly #sender: LazyThread<SendAnswer>;
  /** The `finish` of each check. */
  readonly #checks = new Map<number, (result: BatchCheckResult) => void>();
  readonly #sends = new Map<number, PendingSend>();
  #nextId = 0;
  #hasSenderAnswered = false;
  #pausedUntil = 0;

  /** Throws if Node or the system does not allow it. */
  constructor(options: RangeThreadsOptions) {
    this.#calls = options.calls ?? openLinuxCalls();
    this.#event = this.#calls.newEvent();
    if (this.#event < 0) throw new Error(`eventfd failed with errno ${-this.#event}`);
    this.#options = options;
    if (!this.#calls.hasCachestat())
      options.logger.warn('cachestat is not available; stored records are verified for each response', {
        needs: 'Linux 6.5, and a seccomp profile that allows the call',
      });
    const { idleMs, start = startRangeThread } = options;
    this.#checker = new LazyThread({
      idleMs,
      start: () => start({ role: 'checker' }),
      isBusy: () => this.#checks.size > 0,
      onMessage: ({ id, result }) => this.#checks.get(id)!(result),
      onDeath: (error) => {
        this.#pause(error.message);
        for (const finish of this.#checks.values()) finish('failed');
      },
    });
    this.#sender = new LazyThread({
      idleMs,
      start: () => {
        this.#hasSenderAnswered = false;
        return start({ role: 'sender', event: this.#event });
      },
      isBusy: () => this.#sends.size > 0 || !this.#hasSenderAnswered,
      onMessage: (answer) => this.#onSendAnswer(answer),
      onDeath: (error) => {
        this.#pause(error.message);
        // Node delivers all messages of a thread before its exit. So a thread that never answered has sent nothing.
        const isUsable = !this.#hasSenderAnswered;
        for (const send of this.#sends.values()) send.finish(isUsable);
      },
    });
  }

  prepare(): boolean {
    if (performance.now() < this.#pausedUntil) return false;
    if (this.#sender.worker === undefined) this.#post(this.#sender, 'start', []);
    return this.#hasSenderAnswered;
  }

  cachedPages(file: DiskFile, position: number, length: number): CachedPages {
    const borrowed = borrow(file);
    const cached = this.#calls.cachedPages(borrowed.descriptor, position, length);
    borrowed.release();
    return cached;
  }

  check(file: DiskFile, check: BatchCheck): Promise<BatchCheckResult> {
    const id = this.#nextId++;
    const borrowed = borrow(file);
    return new Promise((resolve) => {
      const finish = (result: BatchCheckResult): void => {
        this.#checks.delete(id);
        borrowed.release();
        resolve(result);
      };
      if (this.#post(this.#checker, { id, file: borrowed.descriptor, check }, []))
        this.#checks.set(id, finish);
      else finish('failed');
    });
  }

  send(
    original: number,
    parts: readonly StreamPart[],
    done: (isUsable: boolean) => void,
  ): RangeSend | undefined {
    if (performance.now() < this.#pausedUntil) return undefined;
    const calls = this.#calls;
    const socket = calls.duplicate(original);
    if (socket < 0) {
      this.#pause(`dup failed with errno ${-socket}`);
      return undefined;
    }
    const id = this.#nextId++;
    const { bytes, pieces, files } = piecesOf(parts);
    const release = (): void => {
      calls.close(socket);
      for (const file of files) file.release();
    };
    if (!this.#post(this.#sender, { id, socket, bytes, pieces }, [bytes.buffer])) {
      release();
      return undefined;
    }
    if (this.#sends.size > 0) calls.signal(this.#event);
    const send: PendingSend = {
      sentBytes: 0,
      abort: () => {
        if (this.#sends.has(id)) calls.shutDown(socket);
      },
      recall: () => {
        if (this.#sends.has(id) && !this.#post(this.#sender, { recall: id }, [])) send.abort();
      },
      finish: (isUsable) => {
        const wasPending = this.#sends.delete(id);
        assert(wasPending, 'the descriptors of a send are closed once');
        release();
        done(isUsable);
      },
    };
    this.#sends.set(id, send);
    return send;
  }

  #onSendAnswer(answer: SendAnswer): void {
    this.#hasSenderAnswered = true;
    if (answer === 'ready') return;
    const send = this.#sends.get(answer.id)!;
    send.sentBytes = answer.sentBytes;
    if (answer.end === 'refused') this.#pause('the system call has failed', pausesAfterRefusal);
    if (answer.end !== undefined) send.finish(answer.end !== 'broken');
  }

  /** Returns false if no thread has got the job. */
  #post<Answer>(thread: LazyThread<Answer>, job: CheckJob | SenderMessage, moved: ArrayBuffer[]): boolean {
    try {
      thread.post(job, moved);
      return true;
    } catch (error) {
      this.#pause(String(error));
      return false;
    }
  }

  #pause(reason: string, pauses = 1): void {
    const now = performance.now();
    const pauseMs = pauses * this.#options.pauseMs;
    if (now >= this.#pausedUntil)
      this.#options.logger.warn('sendfile is paused; stored records are copied', { reason, pauseMs });
    this.#pausedUntil = Math.max(this.#pausedUntil, now + pauseMs);
  }
}

/** Borrows the files, and copies the other parts. So the thread shares no pooled memory either. */
function piecesOf(parts: readonly StreamPart[]): {
  bytes: Uint8Array<ArrayBuffer>;
  pieces: SendPiece[];
  files: BorrowedDescriptor[];
} {
  const bytes = new Uint8Array(
    parts.reduce((sum, part) => sum + (part instanceof Uint8Array ? part.length : 0), 0),
  );
  const pieces: SendPiece[] = [];
  const files: BorrowedDescriptor[] = [];
  let at = 0;
  for (const part of parts) {
    if (part.length === 0) continue;
    if (part instanceof Uint8Array) {
      bytes.set(part, at);
      const last = pieces.at(-1);
      if (last?.[0] === inBytes) last[2] += part.length;
      else pieces.push([inBytes, at, part.length, false]);
      at += part.length;
    } else {
      const file = borrow(part.file);
      files.push(file);
      pieces.push([file.descriptor, part.position, part.length, part.mustBeCached]);
    }
  }
  return { bytes, pieces, files };
}
