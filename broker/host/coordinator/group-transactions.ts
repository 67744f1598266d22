// Encodes the offsets that a transaction commits. In `__consumer_offsets`, they are offset commits in a batch of the transaction. A marker
// in the same partition ends the transaction.

import type { GroupMachine } from '../../core/group/group-machine.ts';
import { type GroupRecord, isStored, type StoredRecord } from '../../core/group/group-records.ts';
import type { Crc32c } from '../../../common/port/checksum.ts';
import {
  attribute,
  type BatchHeader,
  batchProducerEpoch,
  batchProducerId,
  isControlBatch,
  isTransactionalBatch,
} from '../../../common/protocol/record-batch.ts';
import { encodeMarker, markerIn } from '../../../common/protocol/transaction-marker.ts';
import type { CoordinatorBatchReader } from './coordinator-batch.ts';
import type { BatchReplay } from './coordinator-shard.ts';

/** The marker, if the decision ends a transaction. It has no other records then. */
export function markerOf(
  records: readonly GroupRecord[],
  now: number,
  crc32c: Crc32c,
): Uint8Array | undefined {
  const [record] = records;
  return record?.type === 'TransactionEnd' ? encodeMarker(record.marker, now, crc32c) : undefined;
}

/** Header fields for the batch of a decision that commits offsets in a transaction; undefined for others. */
export function transactionHeader(records: readonly GroupRecord[]): Partial<BatchHeader> | undefined {
  const pending = records.find((record) => record.type === 'PendingOffset');
  if (pending === undefined) return undefined;
  const { producerId, producerEpoch } = pending;
  return { attributes: attribute.transactional, producerId, producerEpoch, baseSequence: 0 };
}

/** The records for the log. Offsets of a transaction have the same format as others. */
export const storedRecords = (records: readonly GroupRecord[]): StoredRecord[] =>
  records
    .map(
      (record): GroupRecord =>
        record.type === 'PendingOffset' ? { ...record, type: 'OffsetCommit' } : record,
    )
    .filter(isStored);

/** Applies all batches of the partition, also those of transactions. */
export function replayGroups(
  machine: GroupMachine,
  batches: CoordinatorBatchReader<StoredRecord>,
): BatchReplay {
  return (bytes, start) => {
    if (!isTransactionalBatch(bytes, start))
      return batches.read(bytes, start, (record) => machine.apply(record));
    const producer = {
      producerId: batchProducerId(bytes, start),
      producerEpoch: batchProducerEpoch(bytes, start),
    };
    if (!isControlBatch(bytes, start))
      return batches.read(bytes, start, (record) => {
        if (record.type === 'OffsetCommit' && record.value !== null)
          machine.apply({ ...producer, type: 'PendingOffset', key: record.key, value: record.value });
      });
    const marker = markerIn(bytes, start);
    if (marker !== undefined) machine.apply({ type: 'TransactionEnd', marker: { ...marker, ...producer } });
    return undefined;
  };
}
