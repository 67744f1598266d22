// The port for ranges of files. Its code loads at the first large read of stored records.

import { mayUseNodeInternals } from '../../common/os/node-internals.ts';
import type { RangeSender } from '../../common/os/file-ranges/range-sender.ts';
import type { FileRanges } from '../../common/port/file-ranges.ts';
import type { Logger } from '../../common/port/logger.ts';
import type { RangeThreads } from '../os/file-ranges/range-threads.ts';

const bytesMin = 256 << 10;
const idleMs = 30_000;
const pauseMs = 60_000;
const loadRetryMs = 3_600_000;

/** Returns undefined on a system that cannot send ranges. */
export function lateFileRanges(logger: Logger): (FileRanges & RangeSender) | undefined {
  if (!mayUseNodeInternals || process.platform !== 'linux' || !['x64', 'arm64'].includes(process.arch))
    return undefined;
  let threads: RangeThreads | undefined;
  let nextLoadAt = 0;
  const load = async (): Promise<void> => {
    nextLoadAt = performance.now() + loadRetryMs;
    const code = await import('../os/file-ranges/range-threads.ts');
    threads ??= new code.RangeThreads({ logger, idleMs, pauseMs });
    threads.prepare();
  };
  return {
    bytesMin,
    prepare() {
      if (threads !== undefined) return threads.prepare();
      if (performance.now() >= nextLoadAt)
        load().catch((error: unknown) =>
          logger.warn('sendfile is not available; stored records are copied', { reason: String(error) }),
        );
      return false;
    },
    check: (file, check) => threads?.check(file, check) ?? Promise.resolve('none'),
    cachedPages: (file, position, length) => threads?.cachedPages(file, position, length) ?? 'none',
    send: (socket, parts, done) => threads?.send(socket, parts, done),
  };
}
