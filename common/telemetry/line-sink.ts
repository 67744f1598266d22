// Writes log lines to a file descriptor, in order, without ever blocking on its reader. A line is written immediately. When the
// pipe is full, lines are queued; when the queue is full, further lines are dropped and counted. So a slow log reader never blocks
// the broker. At process exit the queue is flushed for a short time.

import { constants, fstatSync, openSync, writeSync } from 'node:fs';
import { Socket } from 'node:net';

/** Maximum memory for queued lines. */
const queuedBytesMax = 1024 * 1024;
const retryMs = 50;
/** Attempts to flush the queue at process exit, `retryMs` apart. */
const endTriesMax = 10;

/**
 * Returns a non-blocking descriptor to the same reader. A pipe is opened again, because the O_NONBLOCK flag on the given descriptor
 * would also affect the processes that share it, for example the shell. A socket cannot be opened again, but only this process uses
 * it (examples: the systemd journal, a Node parent process). So its flag is set, by wrapping it in a Socket.
 */
function nonBlocking(fileDescriptor: number): number {
  try {
    const kind = fstatSync(fileDescriptor);
    if (kind.isFIFO()) {
      return openSync(`/proc/self/fd/${fileDescriptor}`, constants.O_WRONLY | constants.O_NONBLOCK);
    }
    if (kind.isSocket()) new Socket({ fd: fileDescriptor, readable: false }).unref();
  } catch {
    // Not permitted on this system. Writes then block, as they usually do for the stderr of Node.
  }
  return fileDescriptor;
}

export class LineSink {
  readonly #fileDescriptor: number;
  #queue: Buffer[] = [];
  #queuedBytes = 0;
  #timer: NodeJS.Timeout | undefined;
  #droppedLines = 0;

  constructor(fileDescriptor: number) {
    this.#fileDescriptor = nonBlocking(fileDescriptor);
    process.once('exit', () => this.flush());
  }

  /** Lines that were dropped because the reader was too slow or gone. */
  get droppedLines(): number {
    return this.#droppedLines;
  }

  write(line: string): void {
    const bytes = Buffer.from(line);
    if (this.#queuedBytes + bytes.length > queuedBytesMax) {
      this.#droppedLines++;
      return;
    }
    this.#queue.push(bytes);
    this.#queuedBytes += bytes.length;
    // Try even while lines are queued: the reader may have made room, and an attempt costs only a microsecond.
    this.#drain();
  }

  /** Writes the queued lines. Blocks the event loop for half a second at most. */
  flush(): void {
    for (let tries = 0; tries < endTriesMax && !this.#writeAll(); tries++) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, retryMs);
    }
  }

  #drain(): void {
    if (this.#writeAll() || this.#timer !== undefined) return;
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#drain();
    }, retryMs);
    // This timer must not keep the process alive.
    this.#timer.unref();
  }

  /** Returns false when the pipe is full. */
  #writeAll(): boolean {
    try {
      for (let first = this.#queue[0]; first !== undefined; first = this.#queue[0]) {
        const written = writeSync(this.#fileDescriptor, first);
        this.#queuedBytes -= written;
        if (written < first.length) this.#queue[0] = first.subarray(written);
        else this.#queue.shift();
      }
      return true;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return false;
      // The reader is gone, or the disk of the log file is full: these lines are lost, but the broker continues.
      this.#droppedLines += this.#queue.length;
      this.#queue = [];
      this.#queuedBytes = 0;
      return true;
    }
  }
}
