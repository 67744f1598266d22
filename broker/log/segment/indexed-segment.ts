// A segment as its indexes see it, and their access to its files. A truncation or a deletion may happen during
// each read. The read then rejects with IndexChanged, and the lookup begins again.

import type { Crc32c } from '../../../common/port/checksum.ts';
import { type Disk, DiskError } from '../../../common/port/disk.ts';
import type { CorruptLogError } from '../corrupt-log.ts';
import { type FilePool, syncAndRelease } from './file-pool.ts';

export interface SegmentContext {
  readonly disk: Disk;
  readonly files: FilePool;
  readonly crc32c: Crc32c;
  /** Changes when the folder is moved (`folder-moves.ts`). So no path may be kept across an `await`. */
  directory: string;
  /** Undefined until recovery has given the segments to their log. */
  log?: {
    readonly closed: boolean;
    readonly config: { readonly indexIntervalBytes: number };
    quarantine(error: CorruptLogError): void;
  };
  /** Places in the list of segments. The first abort of a segment and each removal clear this cache. */
  segmentsWithAborts?: readonly number[] | undefined;
}

export interface IndexedSegment {
  readonly context: SegmentContext;
  readonly baseOffset: number;
  readonly nextOffset: number;
  readonly size: number;
  readonly sealed: boolean;
  readonly removed: boolean;
  readonly logPath: string;
  /** Rises whenever entries that were read before may have become wrong. */
  indexVersion: number;
  path(suffix: string): string;
}

export class IndexChanged extends Error {}

/** An index file is missing, or contradicts itself or its log. It must be rebuilt. */
export class DamagedIndexError extends DiskError {
  constructor(path: string) {
    super('io', path, `${path}: an index is missing or damaged`);
  }
}

/** A crash or an earlier release can leave a segment without indexes, so this is no sign of a bad disk. */
export class MissingIndexError extends DamagedIndexError {}

export function requireVersion(segment: IndexedSegment, version: number): void {
  if (segment.removed || segment.indexVersion !== version) throw new IndexChanged();
}

const missingAsDamage = (error: unknown): unknown =>
  error instanceof DiskError && error.code === 'not-found' ? new MissingIndexError(error.path) : error;

/** Throws DamagedIndexError and DiskError. */
export function indexFileBytes(segment: IndexedSegment, suffix: string): number {
  try {
    return segment.context.disk.stat(segment.path(suffix)).size;
  } catch (error) {
    throw missingAsDamage(error);
  }
}

/** The caller must check the version afterwards. Rejects with IndexChanged, DamagedIndexError, DiskError. */
export function readIndexFile(
  segment: IndexedSegment,
  suffix: string,
  position: number,
  length: number,
): Promise<DataView> {
  const { context, indexVersion } = segment;
  const read = async (): Promise<DataView> => {
    requireVersion(segment, indexVersion);
    const bytes = new Uint8Array(length);
    const file = context.disk.open(segment.path(suffix), 'read');
    try {
      if ((await file.read(bytes, position)) < length) throw new DamagedIndexError(file.path);
    } finally {
      file.close();
    }
    return new DataView(bytes.buffer);
  };
  return context.files.indexPages.reads.run(read).catch((error: unknown) => {
    requireVersion(segment, indexVersion);
    throw missingAsDamage(error);
  });
}

/** Rejects with DiskError. */
export async function syncIndexFile(segment: IndexedSegment, suffix: string): Promise<void> {
  const file = segment.context.disk.open(segment.path(suffix), 'create');
  await syncAndRelease({ file, release: () => file.close() });
}
