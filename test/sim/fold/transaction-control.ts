/** The requests of a transactional producer to its coordinator, as an old client or as one of transaction version 2. */
// A simulation does not wait for files, so this module must be loaded before the first transaction.
import '../../../broker/host/transactions/transaction-coordinator.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  addPartitionsToTxnApi,
  addPartitionsToTxnRequest,
} from '../../../common/protocol/generated/add-partitions-to-txn.ts';
import { endTxnApi, endTxnRequest } from '../../../common/protocol/generated/end-txn.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { atTransactionCoordinator } from '../../../client/groups/coordinator.ts';
import { ApiError } from '../../../client/errors.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { SimProducer } from '../transactions/sim-producer.ts';
import type { Sender } from './folding-topic.ts';

export type ClientAge = 'old' | 'new';

/** The last versions before KIP-890. */
const oldVersionMax = 3;
const oldProduceVersion = 9;

export class TransactionControl {
  readonly #cluster: Cluster;
  readonly #producer: SimProducer;
  readonly #age: ClientAge;
  readonly #added = new Set<number>();
  /** A new client gets another epoch for each transaction. */
  sender: Sender;

  private constructor(cluster: Cluster, producer: SimProducer, age: ClientAge, sender: Sender) {
    this.#cluster = cluster;
    this.#producer = producer;
    this.#age = age;
    this.sender = sender;
  }

  static async init(cluster: Cluster, transactionalId: string, age: ClientAge): Promise<TransactionControl> {
    const producer = new SimProducer(cluster, transactionalId);
    const { producerId, producerEpoch } = await producer.init(300_000);
    const version = age === 'old' ? oldProduceVersion : 12;
    return new TransactionControl(cluster, producer, age, {
      producerId,
      producerEpoch,
      transactionalId,
      version,
    });
  }

  /** Call it before each write. */
  async add(partition: number): Promise<void> {
    if (this.#age === 'new' || this.#added.has(partition)) return;
    const { transactionalId } = this.#producer;
    const request = addPartitionsToTxnRequest({
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: this.sender.producerId,
      v3AndBelowProducerEpoch: this.sender.producerEpoch,
      v3AndBelowTopics: [{ name: orders, partitions: [partition] }],
    });
    await atTransactionCoordinator(this.#cluster, transactionalId, async ({ connection }) => {
      const response = await connection.request(addPartitionsToTxnApi, request, {
        versionMax: oldVersionMax,
      });
      const code = response.resultsByTopicV3AndBelow[0]!.resultsByPartition[0]!.partitionErrorCode;
      if (code !== errorCode.NONE) throw new ApiError(code, transactionalId);
    });
    this.#added.add(partition);
  }

  async end(committed: boolean): Promise<void> {
    const { transactionalId } = this.#producer;
    const { producerId, producerEpoch } = this.sender;
    this.#added.clear();
    if (this.#age === 'new') {
      const next = await this.#producer.end(this.sender, committed);
      this.sender = { ...this.sender, producerId: next.producerId, producerEpoch: next.producerEpoch };
      return;
    }
    const request = endTxnRequest({ transactionalId, producerId, producerEpoch, committed });
    await atTransactionCoordinator(this.#cluster, transactionalId, async ({ connection }) => {
      const response = await connection.request(endTxnApi, request, { versionMax: oldVersionMax });
      if (response.errorCode !== errorCode.NONE) throw new ApiError(response.errorCode, transactionalId);
    });
  }
}
