// Snapshots of the metadata (KIP-630). `<end offset>-<epoch>.checkpoint` replaces all records below the end offset. The file
// contains batches between a header and a footer record; without the footer it is invalid.
//
// The file gets its final name only when it is durable. So a damaged snapshot was damaged later, and the start rejects it: a
// snapshot must never cause the loss of topics.

import { leaderEpoch, offset, offsetAdd, type LeaderEpoch, type Offset } from '../../../common/base/brand.ts';
import { imageRecords, type MetadataImage } from '../../core/metadata/image.ts';
import type { MetadataRecord } from '../../core/metadata/metadata-record.ts';
import type { Crc32c } from '../../../common/port/checksum.ts';
import { DiskError, type Disk } from '../../../common/port/disk.ts';
import {
  snapshotFooterRecord,
  writeSnapshotFooterRecord,
} from '../../../common/protocol/generated/record/snapshot-footer-record.ts';
import {
  snapshotHeaderRecord,
  writeSnapshotHeaderRecord,
} from '../../../common/protocol/generated/record/snapshot-header-record.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchHeaderBytes,
  batchLastOffset,
} from '../../../common/protocol/record-batch.ts';
import { Writer } from '../../../common/protocol/writer.ts';
import {
  type ControlRecord,
  controlRecordsIn,
  controlType,
  encodeControlBatch,
  encodeMetadataBatch,
  isWholeBatch,
  metadataRecordsIn,
} from './metadata-batch.ts';
import { MetadataLogError } from './metadata-log-error.ts';

export interface SnapshotId {
  /** The first offset after the snapshot. */
  readonly endOffset: Offset;
  /** Epoch of the last record in the snapshot. */
  readonly epoch: LeaderEpoch;
}

export const partSuffix = '.checkpoint.part';
/** After each batch, other work gets the event loop. */
const recordsPerBatch = 1000;

export const snapshotName = ({ endOffset, epoch }: SnapshotId): string =>
  `${String(endOffset).padStart(20, '0')}-${String(epoch).padStart(10, '0')}.checkpoint`;

export function snapshotIdOf(name: string): SnapshotId | undefined {
  const match = /^(\d{20})-(\d{10})\.checkpoint$/.exec(name);
  if (match === null) return undefined;
  return { endOffset: offset(Number(match[1])), epoch: leaderEpoch(Number(match[2])) };
}

export interface SnapshotTools {
  readonly disk: Disk;
  readonly folder: string;
  readonly crc32c: Crc32c;
}

/** Name of the file while it is written. */
export const partName = (id: SnapshotId): string => snapshotName(id).replace('.checkpoint', partSuffix);

/** Frees the space of a snapshot that was not completed. The next start would remove it too. */
export function removePart({ disk, folder }: SnapshotTools, id: SnapshotId): void {
  const path = `${folder}/${partName(id)}`;
  try {
    if (disk.exists(path)) disk.remove(path);
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
  }
}

interface SnapshotStart extends SnapshotId {
  readonly timestamp: number;
  /** The state of the quorum; empty for a broker without one. */
  readonly quorum?: readonly ControlRecord[];
}

/** Resolves with the size in bytes, once the snapshot and its name are durable. Rejects with DiskError. */
export async function writeSnapshot(
  tools: SnapshotTools,
  image: MetadataImage,
  id: SnapshotStart,
): Promise<number> {
  const { disk, folder } = tools;
  const partPath = `${folder}/${partName(id)}`;
  const file = disk.open(partPath, 'create');
  let position = 0;
  try {
    file.truncate(0);
    for (const batch of snapshotBatches(tools.crc32c, image, id)) {
      file.writeSync([batch], position);
      position += batch.length;
      await file.sync();
    }
  } finally {
    file.close();
  }
  // The snapshot forgets which topics were deleted. So their renamed directories must not get their names back in a power cut.
  await disk.syncDirectory(folder.slice(0, folder.lastIndexOf('/')));
  disk.rename(partPath, `${folder}/${snapshotName(id)}`);
  await disk.syncDirectory(folder);
  return position;
}

function* snapshotBatches(
  crc32c: Crc32c,
  image: MetadataImage,
  { epoch, timestamp, quorum = [] }: SnapshotStart,
): Generator<Uint8Array> {
  let next = offset(0);
  const place = (count: number): { baseOffset: Offset; epoch: LeaderEpoch; timestamp: number } => {
    const baseOffset = next;
    next = offsetAdd(next, count);
    return { baseOffset, epoch, timestamp };
  };
  const header = new Writer(64);
  writeSnapshotHeaderRecord(header, snapshotHeaderRecord({ lastContainedLogTimestamp: timestamp }), 0);
  const start = [{ type: controlType.snapshotHeader, value: header.toBytes() }, ...quorum];
  yield encodeControlBatch(start, place(start.length), crc32c);
  let pending: MetadataRecord[] = [];
  for (const record of imageRecords(image)) {
    pending.push(record);
    if (pending.length < recordsPerBatch) continue;
    yield encodeMetadataBatch(pending, place(pending.length), crc32c);
    pending = [];
  }
  if (pending.length > 0) yield encodeMetadataBatch(pending, place(pending.length), crc32c);
  const footer = new Writer(64);
  writeSnapshotFooterRecord(footer, snapshotFooterRecord(), 0);
  yield encodeControlBatch([{ type: controlType.snapshotFooter, value: footer.toBytes() }], place(1), crc32c);
}

/** Reads the first batch, which has the voters. Throws MetadataLogError if it is damaged, and DiskError. */
export function readSnapshotStart({ disk, folder, crc32c }: SnapshotTools, id: SnapshotId): Uint8Array {
  const file = disk.open(`${folder}/${snapshotName(id)}`, 'read');
  try {
    const header = new Uint8Array(batchHeaderBytes);
    const isWhole = file.readSync(header, 0) === header.length;
    const length = isWhole ? batchBytes(header, 0) : 0;
    const bytes = new Uint8Array(Math.max(0, Math.min(length, file.size())));
    file.readSync(bytes, 0);
    if (!isWholeBatch(bytes, 0, crc32c)) throw damagedSnapshot(file.path, 0);
    return bytes;
  } finally {
    file.close();
  }
}

/** Throws MetadataLogError unless the file is complete from header to footer, and ProtocolError for unknown records. */
export function* readSnapshot(tools: SnapshotTools, name: string): Generator<MetadataRecord> {
  const path = `${tools.folder}/${name}`;
  const bytes = tools.disk.readFile(path);
  let position = 0;
  let next = 0;
  let control: number | undefined;
  while (position < bytes.length) {
    const ended = control === controlType.snapshotFooter;
    if (ended || !isWholeBatch(bytes, position, tools.crc32c) || batchBaseOffset(bytes, position) !== next) {
      throw damagedSnapshot(path, position);
    }
    control = controlRecordsIn(bytes, position)[0]?.type;
    if (position === 0 && control !== controlType.snapshotHeader) throw damagedSnapshot(path, 0);
    for (const { record } of metadataRecordsIn(bytes, position)) yield record;
    next = batchLastOffset(bytes, position) + 1;
    position += batchBytes(bytes, position);
  }
  if (control !== controlType.snapshotFooter) throw damagedSnapshot(path, position);
}

const damagedSnapshot = (path: string, position: number): MetadataLogError =>
  new MetadataLogError('corrupt', `metadata snapshot is damaged: ${path} at byte ${position}`);
