// The thread that sends responses with ranges of files. It never waits for one reader: sockets do not block, and take turns.

import { constants } from 'node:os';
import { type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import type { LinuxCalls } from './linux-calls.ts';
import { inBytes, type SendAnswer, type SendEnd, type SendJob } from './thread-messages.ts';

const turnBytes = 1 << 20;
/** The exit of the process waits for a running `poll`. It is also the interval of progress reports. */
const pollMs = 50;

const { EAGAIN, EINTR, EINVAL, ENOSYS, EOPNOTSUPP, EPERM, EIO } = constants.errno;
const refusals: readonly number[] = [EINVAL, ENOSYS, EOPNOTSUPP, EPERM, EIO];

interface RunningSend extends SendJob {
  sentBytes: number;
  reportedBytes: number;
  reportedAt: number;
}

/** Returns undefined if the job needs another turn. */
function takeTurn(job: RunningSend, calls: LinuxCalls): SendEnd | undefined {
  const { socket, pieces, bytes } = job;
  const until = job.sentBytes + turnBytes;
  for (let piece = pieces[0]; piece !== undefined; piece = pieces[0]) {
    if (job.sentBytes >= until) return undefined;
    const [file, position, left, mustBeCached] = piece;
    const length = Math.min(left, turnBytes);
    if (mustBeCached && calls.cachedPages(file, position, length) !== 'all') return 'evicted';
    const count =
      file === inBytes
        ? calls.send(socket, bytes.subarray(position, position + length), pieces.length > 1)
        : calls.sendFile(socket, file, position, length);
    if (count === -EAGAIN || count === -EINTR) return undefined;
    if (count <= 0) return refusals.includes(-count) ? 'refused' : 'broken';
    job.sentBytes += count;
    if (count < left) {
      pieces[0] = [file, position + count, left - count, mustBeCached];
      return undefined;
    }
    pieces.shift();
  }
  return 'sent';
}

export function serveSends(port: MessagePort, calls: LinuxCalls, event: number): void {
  let jobs: RunningSend[] = [];
  const answer = (message: SendAnswer): void => port.postMessage(message);
  const take = (job: SendJob | 'start'): void => {
    if (job === 'start') answer('ready');
    else jobs.push({ ...job, sentBytes: 0, reportedBytes: 0, reportedAt: performance.now() });
  };
  /** Returns false once the job has ended. */
  const proceed = (job: RunningSend, hasRoom: boolean): boolean => {
    const end = hasRoom ? takeTurn(job, calls) : undefined;
    const { id, sentBytes } = job;
    if (end !== undefined) answer({ id, sentBytes, end });
    else if (sentBytes > job.reportedBytes && performance.now() - job.reportedAt >= pollMs) {
      job.reportedBytes = sentBytes;
      job.reportedAt = performance.now();
      answer({ id, sentBytes });
    }
    return end === undefined;
  };
  port.on('message', (first: SendJob | 'start') => {
    take(first);
    while (jobs.length > 0) {
      const ready = calls.poll(
        event,
        jobs.map(({ socket }) => socket),
        pollMs,
      );
      jobs = jobs.filter((job, index) => proceed(job, ready[index]!));
      for (let next = receiveMessageOnPort(port); next !== undefined; next = receiveMessageOnPort(port))
        take(next.message as SendJob | 'start');
    }
  });
}
