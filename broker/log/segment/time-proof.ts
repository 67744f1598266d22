// `<base offset>.timeproof` says that no batch before a position is newer than a timestamp. Without it, only a
// scan from the last time entry shows that the time index has lost no entry. A segment gets the file only if
// that scan would be long.
//
// The checksum also covers the batch header at that position, with its offset and leader epoch. So the file is
// invalid once any release has replaced these batches. Its loss costs only a scan.
//
// All functions may fail with IndexChanged and DiskError.

import { isNoSpace } from '../../../common/port/disk.ts';
import { batchHeaderBytes } from '../../../common/protocol/record-batch.ts';
import { readFileIfAny, writeCheckedFile } from '../files/atomic-file.ts';
import { type IndexedSegment, requireVersion, syncIndexFile } from './indexed-segment.ts';

const suffix = '.timeproof';
const positionAt = 4;
const timestampAt = 8;
const proofBytes = 16;

/** The batch is near the end, and was just written or read. So a checkpoint need not queue behind cold reads. */
function checksumOf(segment: IndexedSegment, proof: Uint8Array, position: number): number {
  const bytes = new Uint8Array(proofBytes + batchHeaderBytes);
  bytes.set(proof);
  segment.context.files.use(segment.logPath).readSync(bytes.subarray(proofBytes), position);
  return segment.context.crc32c(bytes, positionAt, bytes.length);
}

export async function writeTimeProof(
  segment: IndexedSegment,
  position: number,
  timestamp: number,
): Promise<void> {
  const { indexVersion, context } = segment;
  requireVersion(segment, indexVersion);
  const proof = new Uint8Array(proofBytes);
  const view = new DataView(proof.buffer);
  view.setUint32(positionAt, position);
  view.setFloat64(timestampAt, timestamp);
  view.setUint32(0, checksumOf(segment, proof, position));
  try {
    writeCheckedFile(context.disk, segment.path(suffix), proof);
    await syncIndexFile(segment, suffix);
  } catch (error) {
    if (!isNoSpace(error)) throw error;
  }
}

/** Returns a position before which no batch is newer than `timestamp`; 0 without a valid proof. */
export function provenPosition(segment: IndexedSegment, timestamp: number): number {
  requireVersion(segment, segment.indexVersion);
  const proof = readFileIfAny(segment.context.disk, segment.path(suffix));
  if (proof?.length !== proofBytes) return 0;
  const view = new DataView(proof.buffer, proof.byteOffset);
  const position = view.getUint32(positionAt);
  if (position >= segment.size || view.getFloat64(timestampAt) > timestamp) return 0;
  return view.getUint32(0) === checksumOf(segment, proof, position) ? position : 0;
}
