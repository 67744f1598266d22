// The marker that ends a transaction in a partition (KIP-98): a control batch with one record.
//
//   key     version i16 = 0 | type i16: 0 abort, 1 commit
//   value   version i16 = 0 | coordinatorEpoch i32

import type { Crc32c } from '../port/checksum.ts';
import { attribute, crcStart, isControlBatch, setBatchCrc } from './record-batch.ts';
import { RecordCursor } from './record-cursor.ts';
import { encodeBatch } from './record.ts';
import { Writer } from './writer.ts';

/** The transaction version from which on every transaction has its own producer epoch. Clients get the next one from EndTxn. */
export const epochPerTransactionVersion = 2;

export type MarkerKind = 'abort' | 'commit';

export interface TransactionMarker {
  readonly kind: MarkerKind;
  readonly producerId: number;
  readonly producerEpoch: number;
  /** Leader epoch of the coordinator's partition. A marker of an earlier coordinator is rejected. */
  readonly coordinatorEpoch: number;
}

const kinds: readonly MarkerKind[] = ['abort', 'commit'];
const valueBytes = 6;

/** Encodes the control batch. `timestamp` is the wall clock. */
export function encodeMarker(marker: TransactionMarker, timestamp: number, crc32c: Crc32c): Uint8Array {
  const { kind, producerId, producerEpoch, coordinatorEpoch } = marker;
  const key = Uint8Array.of(0, 0, 0, kinds.indexOf(kind));
  const value = new Writer(valueBytes);
  value.int16(0);
  value.int32(coordinatorEpoch);
  const record = { offset: 0, timestamp, key, value: value.toBytes(), headers: [] };
  const attributes = attribute.transactional | attribute.control;
  const batch = encodeBatch([record], { attributes, producerId, producerEpoch });
  setBatchCrc(batch, 0, crc32c(batch, crcStart, batch.length));
  return batch;
}

/**
 * Decodes the marker in the batch at `start`. Returns undefined for other batches, other control records, and a batch that compaction
 * has emptied. Throws ProtocolError.
 */
export function markerIn(
  bytes: Uint8Array,
  start: number,
): Pick<TransactionMarker, 'kind' | 'coordinatorEpoch'> | undefined {
  if (!isControlBatch(bytes, start)) return undefined;
  const cursor = new RecordCursor().openPlain(bytes, start);
  if (!cursor.next() || cursor.keyStart < 0 || cursor.keyEnd - cursor.keyStart < 4) return undefined;
  const kind = kinds[(bytes[cursor.keyStart + 2]! << 8) | bytes[cursor.keyStart + 3]!];
  if (kind === undefined || cursor.valueEnd - cursor.valueStart < valueBytes) return undefined;
  const value = new DataView(bytes.buffer, bytes.byteOffset + cursor.valueStart);
  return { kind, coordinatorEpoch: value.getInt32(2) };
}
