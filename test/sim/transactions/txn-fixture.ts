// A transaction coordinator in memory: decides and applies at once, and writes the markers when a test says so.

import type { ProducerId, WallMs } from '../../../common/base/brand.ts';
import { type TxnCommands, TxnMachine } from '../../../broker/core/txn/txn-machine.ts';
import {
  isPrepared,
  noProducerId,
  type Producer,
  type Transaction,
} from '../../../broker/core/txn/transaction.ts';
import type { TransactionRecord } from '../../../broker/core/txn/transaction-records.ts';
import type { ProducerResponse } from '../../../broker/core/txn/txn-view.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';

export class TxnFixture {
  readonly machine: TxnMachine;
  readonly log: TransactionRecord[] = [];
  now = 1_000_000 as WallMs;
  #producerIds = 0;

  /** `transactionVersion` is the level of the feature. */
  constructor(transactionVersion = 2) {
    this.machine = new TxnMachine({
      transactionMaxTimeoutMs: 900_000,
      transactionalIdExpirationMs: 7 * 86_400_000,
      transactionVersion: () => transactionVersion,
    });
  }

  ask<Name extends keyof TxnCommands>(
    name: Name,
    command: TxnCommands[Name]['command'],
  ): TxnCommands[Name]['response'] {
    const { records, response } = this.machine.decide(name, command, this.now);
    for (const record of records) this.machine.apply(record);
    this.log.push(...records);
    return response;
  }

  get transaction(): Transaction {
    return this.machine.transaction('t')!;
  }

  init(current?: Producer, timeoutMs = 60_000): ProducerResponse {
    const freshProducerId = (this.#producerIds += 1000) as ProducerId;
    return this.ask('initProducer', { transactionalId: 't', timeoutMs, current, freshProducerId });
  }

  add(producer: Producer, partition = 0, clientVersion = 2): string {
    const topics = [{ topic: 'a', partitionIds: [partition] }];
    return errorName(this.ask('addPartitions', { transactionalId: 't', ...producer, topics, clientVersion }));
  }

  end(producer: Producer, isCommitted: boolean, clientVersion = 2): ProducerResponse {
    return this.ask('end', {
      transactionalId: 't',
      producerId: producer.producerId,
      producerEpoch: producer.producerEpoch,
      isCommitted,
      clientVersion,
      freshProducerId: noProducerId,
    });
  }

  writeMarkers(): void {
    if (isPrepared(this.transaction)) this.ask('markersWritten', this.transaction);
  }

  /** Lets time pass, and the coordinator aborts what is due. */
  pass(ms: number): void {
    this.now = (this.now + ms) as WallMs;
    while ((this.machine.nextDeadline() ?? Infinity) <= this.now) this.ask('expire', undefined);
  }
}

/** The name of the error, or producer id and epoch. */
export const told = ({ errorCode, producerId, producerEpoch }: ProducerResponse): string =>
  errorCode === 0 ? `${producerId}/${producerEpoch}` : errorName(errorCode);
