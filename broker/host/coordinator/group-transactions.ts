// Encodes the offsets that a transaction commits. In `__consumer_offsets`, they are offset commits in a batch of the transaction. A marker
// in the same partition ends the transaction.

import type { GroupMachine } from '../../core/group/group-machine.ts';
import type { PendingOffsetRecord, GroupRecord, StoredRecord } from '../../core/group/group-records.ts';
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
import { isStored } from '../../core/group/group-codec.ts';

/** The marker, if the decision ends a transaction. It has no other records then. */
export function markerOf(
  records: readonly GroupRecord[],
  now: number,
  crc32c: Crc32c,
): Uint8Array | undefined {
  const [record] = records;
  return record?.type === 'TransactionEnd' ? encodeMarker(record.marker, now, crc32c) : undefined;
}

/** Records that may share a batch. */
export interface RecordRun {
  /** Header fields if the records belong to a transaction. */
  readonly header: Partial<BatchHeader> | undefined;
  readonly records: StoredRecord[];
}

/** The records for the log, in their order. Offsets of a transaction have the same format as others, but batches of their own. */
export function storedRuns(records: readonly GroupRecord[]): RecordRun[] {
  const runs: RecordRun[] = [];
  for (const record of records) {
    const pending = record.type === 'PendingOffset' ? record : undefined;
    const stored: GroupRecord = pending === undefined ? record : { ...pending, type: 'OffsetCommit' };
    if (!isStored(stored)) continue;
    const last = runs.at(-1);
    if (last !== undefined && last.header?.producerId === pending?.producerId) last.records.push(stored);
    else runs.push({ header: pending && transactionHeader(pending), records: [stored] });
  }
  return runs;
}

const transactionHeader = ({ producerId, producerEpoch }: PendingOffsetRecord): Partial<BatchHeader> => ({
  attributes: attribute.transactional,
  producerId,
  producerEpoch,
  baseSequence: 0,
});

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
