// The file in which the scrubber keeps its progress. It is never synced: without it, the scrubber only repeats work.
// Kafka and older releases ignore it.

import { DiskError } from '../../../common/port/disk.ts';
import { readTextIfAny, writeCheckedFile } from '../files/atomic-file.ts';
import type { LogStoreContext } from '../log-store.ts';

export const scrubProgressName = 'caudal-scrub-progress';

export interface LogRange {
  /** `<topic id>/<partition>`. A round visits the logs in the order of these keys. */
  readonly key: string;
  readonly startOffset: number;
  readonly endOffset: number;
}

/** Times are those of the wall clock. */
export interface ScrubProgress {
  /** The start of the running or last round. */
  beganAtMs?: number;
  /** The start of the last round that has read all its batches intact, at first or after their repair. */
  checkedAtMs?: number;
  /** What the running round has left to read of its present log. Undefined between rounds. */
  next?: LogRange | undefined;
  /** Damage that the round has found, and has not read intact since. */
  damaged: LogRange[];
}

type FileContext = Pick<LogStoreContext, 'disk' | 'directory' | 'crc32c'>;

function checksumOf({ crc32c }: FileContext, json: string): string {
  const bytes = new TextEncoder().encode(json);
  return String(crc32c(bytes, 0, bytes.length));
}

export function readScrubProgress(context: FileContext): ScrubProgress {
  try {
    const text = readTextIfAny(context.disk, `${context.directory}/${scrubProgressName}`) ?? '';
    const [json = '', checksum] = text.split('\n');
    if (checksum === checksumOf(context, json) && json !== '') return JSON.parse(json) as ScrubProgress;
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
  }
  return { damaged: [] };
}

export function writeScrubProgress(context: FileContext, progress: ScrubProgress): void {
  const json = JSON.stringify(progress);
  const bytes = new TextEncoder().encode(`${json}\n${checksumOf(context, json)}\n`);
  try {
    writeCheckedFile(context.disk, `${context.directory}/${scrubProgressName}`, bytes);
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
  }
}
