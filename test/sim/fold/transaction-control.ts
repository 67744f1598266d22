/** Keeps the identity and the partitions of a transactional producer, as an old client or as one of transaction version 2. */
import type { Cluster } from '../../../client/cluster.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { simProducer } from '../transactions/sim-producer.ts';
import type { RawProducer } from '../../support/wire/raw-producer.ts';
import type { Sender } from './folding-topic.ts';

export type ClientAge = 'old' | 'new';

/** The last versions before KIP-890. */
const oldEndVersion = 3;
const oldProduceVersion = 9;

export class TransactionControl {
  readonly #producer: RawProducer;
  readonly #age: ClientAge;
  readonly #added = new Set<number>();
  /** A new client gets another epoch for each transaction. */
  sender: Sender;

  private constructor(producer: RawProducer, age: ClientAge, sender: Sender) {
    this.#producer = producer;
    this.#age = age;
    this.sender = sender;
  }

  static async init(cluster: Cluster, transactionalId: string, age: ClientAge): Promise<TransactionControl> {
    const producer = simProducer(cluster, transactionalId);
    const { producerId, producerEpoch } = await producer.init({ timeoutMs: 300_000 });
    const version = age === 'old' ? oldProduceVersion : 12;
    return new TransactionControl(producer, age, { producerId, producerEpoch, transactionalId, version });
  }

  /** Call it before each write. */
  async add(partition: number): Promise<void> {
    if (this.#age === 'new' || this.#added.has(partition)) return;
    await this.#producer.add(this.sender, { [orders]: [partition] });
    this.#added.add(partition);
  }

  async end(committed: boolean): Promise<void> {
    this.#added.clear();
    if (this.#age === 'old') {
      await this.#producer.end(this.sender, committed, oldEndVersion);
      return;
    }
    const { producerId, producerEpoch } = await this.#producer.end(this.sender, committed);
    this.sender = { ...this.sender, producerId, producerEpoch };
  }
}
