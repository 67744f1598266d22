// The records of `__transaction_state` in Kafka's format. Key and value each start with a 16-bit version. A null value is a tombstone.
//
// The format has no field for the previous epoch. After a transaction of version 2, it is the current epoch minus 1. In other states, a
// repeated InitProducerId is not recognized after a reload, and the producer is fenced.

import type { ProducerId, WallMs } from '../../../common/base/brand.ts';
import { ProtocolError } from '../../../common/protocol/protocol-error.ts';
import type { Reader } from '../../../common/protocol/reader.ts';
import {
  readTransactionLogKey,
  writeTransactionLogKey,
} from '../../../common/protocol/generated/record/transaction-log-key.ts';
import {
  transactionLogValue,
  transactionLogValueSchema,
  type TransactionLogValue,
} from '../../../common/protocol/generated/record/transaction-log-value.ts';
import type { Writer } from '../../../common/protocol/writer.ts';
import { epochPerTransactionVersion } from '../../../common/protocol/transaction-marker.ts';
import { type Transaction, transactionStates } from './transaction.ts';

export interface TransactionRecord {
  readonly transactionalId: string;
  /** Null: the transactional id has expired. */
  readonly transaction: Transaction | null;
}

const keyVersion = 0;

export function writeTransactionKey(writer: Writer, { transactionalId }: TransactionRecord): void {
  writer.int16(keyVersion);
  writeTransactionLogKey(writer, { transactionalId }, keyVersion);
}

/**
 * Returns false and writes nothing for a tombstone. `version` is 0 for brokers before transaction version 1, which do not know the newer
 * fields.
 */
export function writeTransactionValue(
  writer: Writer,
  { transaction }: TransactionRecord,
  version: 0 | 1,
): boolean {
  if (transaction === null) return false;
  writer.int16(version);
  transactionLogValueSchema.write(writer, valueOf(transaction, version), version);
  return true;
}

function valueOf(transaction: Transaction, version: 0 | 1): TransactionLogValue {
  const { state, partitions } = transaction;
  const value = transactionLogValue({
    producerId: transaction.producerId,
    producerEpoch: transaction.producerEpoch,
    transactionTimeoutMs: transaction.timeoutMs,
    transactionStatus: transactionStates.indexOf(state),
    transactionPartitions:
      state === 'Empty'
        ? null
        : partitions.map(({ topic, partitionIds }) => ({ topic, partitionIds: [...partitionIds] })),
    transactionLastUpdateTimestampMs: transaction.lastUpdateMs,
    transactionStartTimestampMs: transaction.startMs,
  });
  if (version === 0) return value;
  const { previousProducerId, nextProducerId, clientVersion: clientTransactionVersion } = transaction;
  return { ...value, previousProducerId, nextProducerId, clientTransactionVersion };
}

/** Returns undefined for an unknown type. Throws ProtocolError if the record is invalid. */
export function readTransactionRecord(key: Reader, value: Reader | null): TransactionRecord | undefined {
  if (key.int16() !== keyVersion) return undefined;
  const { transactionalId } = readTransactionLogKey(key, keyVersion);
  if (value === null) return { transactionalId, transaction: null };
  const { minVersion, maxVersion, name } = transactionLogValueSchema;
  const version = value.int16();
  if (version < minVersion || version > maxVersion)
    throw new ProtocolError(`version ${version} of ${name} is not known`);
  return {
    transactionalId,
    transaction: transactionFrom(transactionalId, transactionLogValueSchema.read(value, version)),
  };
}

function transactionFrom(transactionalId: string, value: TransactionLogValue): Transaction {
  const state = transactionStates[value.transactionStatus];
  if (state === undefined)
    throw new ProtocolError(`transaction status ${value.transactionStatus} is not known`);
  const { producerEpoch, clientTransactionVersion: clientVersion } = value;
  const hasEnded = state !== 'Empty' && state !== 'Ongoing' && clientVersion >= epochPerTransactionVersion;
  return {
    transactionalId,
    state,
    producerId: value.producerId as ProducerId,
    producerEpoch,
    lastProducerEpoch: hasEnded ? producerEpoch - 1 : -1,
    previousProducerId: value.previousProducerId as ProducerId,
    nextProducerId: value.nextProducerId as ProducerId,
    timeoutMs: value.transactionTimeoutMs,
    partitions: value.transactionPartitions ?? [],
    startMs: value.transactionStartTimestampMs as WallMs,
    lastUpdateMs: value.transactionLastUpdateTimestampMs as WallMs,
    clientVersion,
  };
}
