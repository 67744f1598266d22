// Reads all batches of a coordinator's log, from the log start to the log end. Nothing may be appended meanwhile. If a part of the log
// cannot be read, the load fails. Otherwise the response for missing offsets would be "no committed offset", and consumers would reset
// their position.

import { CorruptLogError } from '../../log/corrupt-log.ts';
import { nextOffsetOf } from '../../log/read/log-reader.ts';
import type { PartitionLog } from '../../log/partition-log.ts';
import { releaseChunks } from '../../../common/base/chunk.ts';
import type { WorkBudget } from '../../../common/port/turn-budget.ts';
import { batchBytes } from '../../../common/protocol/record-batch.ts';
import type { ReadPath } from '../replication/read/read-path.ts';

/** Bytes per read, unless a single batch is larger. */
const readBytes = 1 << 20;
/** Bytes between two questions to the budget. */
const stepBytes = 2_048;

/**
 * Calls `take` for each batch, at `start` in `bytes`. Rejects with DiskError, CorruptLogError, or an error of `take`. Ends early when
 * the log is closed.
 */
export async function replayLog(
  log: PartitionLog,
  readPath: ReadPath,
  budget: WorkBudget,
  take: (bytes: Uint8Array, start: number) => void | Promise<void>,
): Promise<void> {
  const end = log.logEndOffset;
  let offset: number = log.logStartOffset;
  let unaskedBytes = 0;
  while (offset < end && !log.closed) {
    const read = await readPath.read(log, {
      offset,
      limitOffset: end,
      maxBytes: readBytes,
      minOneBatch: true,
    });
    try {
      if (log.closed) return;
      if (read.bytes === 0)
        throw new CorruptLogError(log.directory, 0, `nothing can be read at offset ${offset}`);
      for (const part of read.parts) {
        for (let at = 0; at < part.length; at += batchBytes(part, at)) {
          const opened = take(part, at);
          if (opened !== undefined) await opened;
          unaskedBytes += batchBytes(part, at);
          if (unaskedBytes < stepBytes) continue;
          unaskedBytes = 0;
          if (budget.isSpent()) await budget.nextSlice();
        }
      }
      offset = nextOffsetOf(read.parts);
    } finally {
      releaseChunks(read.chunks);
    }
  }
}
