// Charges an estimate of each topic's memory to the budget `topics`. A full budget stops only the automatic creation of topics. Those that
// an administrator creates are limited by `max.broker.partitions` and by `topic-ceiling.ts`.

import type { BrokerId, TopicId } from '../../../common/base/brand.ts';
import type { Budget, Holder } from '../../budget/budget.ts';
import { type ClientKey, unknownClient } from '../../budget/client-key.ts';
import type { TopicImage } from '../../core/metadata/topics.ts';

const topicBytes = 4096;
const partitionBytes = 512;
const replicaBytes = 5120;

export const bytesOfTopic = (partitions: number, replicas: number): number =>
  topicBytes + partitions * partitionBytes + replicas * replicaBytes;

export class TopicMemory {
  readonly #budget: Budget;
  readonly #brokerId: BrokerId;
  readonly #topics = new Map<TopicId, Holder>();
  /** The automatic creations in flight, by name. */
  readonly #pending = new Map<string, Holder>();

  constructor(budget: Budget, brokerId: BrokerId) {
    this.#budget = budget;
    this.#brokerId = brokerId;
  }

  /** Returns the names that the client may create. Pass them to `endCreation` later. */
  admit(names: readonly string[], partitions: number, client: ClientKey): readonly string[] {
    const amount = bytesOfTopic(partitions, partitions);
    const admitted = names.filter((name) => {
      if (this.#pending.has(name)) return true;
      if (this.#budget.admit(amount, client) === 'refuse') return false;
      this.#pending.set(name, { amount, client: this.#budget.charge(amount, client) });
      return true;
    });
    if (admitted.length < names.length) this.#budget.note('refused', client);
    return admitted;
  }

  endCreation(names: readonly string[]): void {
    for (const name of names) this.#release(this.#pending, name);
  }

  update({ id, name, partitions }: TopicImage): void {
    const client = this.#release(this.#topics, id) ?? this.#release(this.#pending, name) ?? unknownClient;
    let replicas = 0;
    for (const partition of partitions) if (partition.replicas.includes(this.#brokerId)) replicas++;
    const amount = bytesOfTopic(partitions.length, replicas);
    this.#topics.set(id, { amount, client: this.#budget.charge(amount, client) });
  }

  remove(id: TopicId): void {
    this.#release(this.#topics, id);
  }

  #release<Key>(charges: Map<Key, Holder>, key: Key): ClientKey | undefined {
    const charge = charges.get(key);
    if (charge !== undefined) this.#budget.release(charge.amount, charge.client);
    charges.delete(key);
    return charge?.client;
  }
}
