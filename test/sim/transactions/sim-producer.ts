/**
 * The requests of a producer of transaction version 2. Each one finds its broker, and is repeated after a retriable error, as clients do.
 * The caller keeps producer id and epoch, so it can also send the requests of an earlier transaction.
 */
// A simulation does not wait for files, so this module must be loaded before the first transaction.
import '../../../broker/host/transactions/transaction-coordinator.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { endTxnApi, endTxnRequest } from '../../../common/protocol/generated/end-txn.ts';
import {
  initProducerIdApi,
  initProducerIdRequest,
} from '../../../common/protocol/generated/init-producer-id.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import { txnOffsetCommitApi } from '../../../common/protocol/generated/txn-offset-commit.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { atCoordinator, atTransactionCoordinator } from '../../../client/groups/coordinator.ts';
import { ApiError, PartitionError } from '../../../client/errors.ts';
import {
  offsetRequest,
  recordRequest,
  type TransactionalOffset,
  type TransactionalRecord,
  type WireIdentity,
} from '../../support/wire/transaction-requests.ts';
import { simEpochMs } from '../world/sim-clock.ts';

/** Newest versions with topic names. */
const produceVersionMax = 12;
const offsetCommitVersionMax = 5;

export class SimProducer {
  readonly #cluster: Cluster;
  readonly transactionalId: string;

  constructor(cluster: Cluster, transactionalId: string) {
    this.#cluster = cluster;
    this.transactionalId = transactionalId;
  }

  init(transactionTimeoutMs = 10_000): Promise<WireIdentity> {
    const { transactionalId } = this;
    return this.#ask(initProducerIdApi, initProducerIdRequest({ transactionalId, transactionTimeoutMs }));
  }

  write(identity: WireIdentity, written: TransactionalRecord): Promise<void> {
    const { topic, partition = 0 } = written;
    const request = recordRequest(this.transactionalId, identity, { timestamp: simEpochMs, ...written });
    return this.#cluster.retry(async () => {
      const { partitions } = await this.#cluster.route(topic);
      const leaderId = partitions[partition]?.leaderId ?? -1;
      if (leaderId < 0) throw new PartitionError(errorCode.LEADER_NOT_AVAILABLE, topic, partition);
      const connection = await this.#cluster.node(leaderId);
      const response = await connection.request(produceApi, request, { versionMax: produceVersionMax });
      const code = response.responses[0]!.partitionResponses[0]!.errorCode;
      if (code !== errorCode.NONE) throw new PartitionError(code, topic, partition);
    });
  }

  commitOffset(identity: WireIdentity, offset: TransactionalOffset): Promise<void> {
    const request = offsetRequest(this.transactionalId, identity, offset);
    return atCoordinator(this.#cluster, offset.groupId, async ({ connection }) => {
      const response = await connection.request(txnOffsetCommitApi, request, {
        versionMax: offsetCommitVersionMax,
      });
      const code = response.topics[0]!.partitions[0]!.errorCode;
      if (code !== errorCode.NONE) throw new ApiError(code, `group ${offset.groupId}`);
    });
  }

  /** Returns the identity for the next transaction. */
  end({ producerId, producerEpoch }: WireIdentity, committed: boolean): Promise<WireIdentity> {
    const { transactionalId } = this;
    return this.#ask(endTxnApi, endTxnRequest({ transactionalId, producerId, producerEpoch, committed }));
  }

  #ask<Request, Response extends { errorCode: number }>(
    api: Api<Request, Response>,
    request: Request,
  ): Promise<Response> {
    return atTransactionCoordinator(this.#cluster, this.transactionalId, async ({ connection }) => {
      const response = await connection.request(api, request);
      if (response.errorCode !== errorCode.NONE) throw new ApiError(response.errorCode, this.transactionalId);
      return response;
    });
  }
}
