/**
 * A producer of transaction version 2. Each transaction writes one record into some partitions, half of them commit an offset too, and most
 * are committed. The last one may stay open. A request without a response is repeated, as clients do. After any other error, the producer
 * begins again with a new epoch. INVALID_TXN_STATE is always a bug of the brokers, because no request here is out of order.
 */
import type { Prng } from '../../../common/base/prng.ts';
import { sleep } from '../../../common/port/timers.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { ApiError, KafkaClientError } from '../../../client/errors.ts';
import { Violation } from '../../support/violation.ts';
import type { WireIdentity } from '../../support/wire/transaction-requests.ts';
import type { RawProducer } from '../../support/wire/raw-producer.ts';
import { SimClient } from '../world/sim-client.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import { simProducer } from './sim-producer.ts';
import { stableOffset } from './committed-view.ts';
import { offsetOf, type TransactionEntry, type TransactionHistory, valueOf } from './transaction-history.ts';

export interface TransactorOptions {
  /** Unique, also if several producers have the same transactional id. */
  readonly name: string;
  readonly transactionalId: string;
  readonly machine: SimMachine;
  readonly brokers: readonly SimMachine[];
  readonly topic: string;
  readonly partitions: number;
  readonly history: TransactionHistory;
  readonly prng: Prng;
  /** Pauses between transactions are longer by this factor. */
  readonly calmness: number;
}

const pauseMsMax = 500;

export class Transactor {
  readonly #options: TransactorOptions;
  readonly #cluster: Cluster;
  readonly #producer: RawProducer;
  #transactions = 0;
  #isFinishing = false;
  /** Number of committed transactions. */
  committed = 0;
  readonly done: Promise<void>;

  constructor(options: TransactorOptions) {
    this.#options = options;
    const { machine, brokers } = options;
    this.#cluster = new SimClient(machine, brokers).cluster;
    this.#producer = simProducer(this.#cluster, options.transactionalId);
    this.done = this.#run();
  }

  get name(): string {
    return this.#options.name;
  }

  /** Resolves after the current transaction. */
  async finish(): Promise<void> {
    this.#isFinishing = true;
    await this.done;
  }

  async #run(): Promise<void> {
    while (!this.#isFinishing) {
      try {
        let identity: WireIdentity = await this.#producer.init();
        while (!this.#isFinishing) {
          identity = await this.#transact(identity);
          // Without a pause, the markers of this transaction may still be on their way when the next one begins.
          if (this.#options.prng.chance(0.5)) await this.#pause();
        }
        // The timeout of this transaction must abort it.
        if (this.#options.prng.chance(0.5)) await this.#begin(identity);
      } catch (error) {
        // Another producer with the same transactional id has fenced this one, or the transaction was aborted.
        if (!(error instanceof KafkaClientError)) throw error;
        await this.#pause();
      }
    }
    this.#cluster.close();
  }

  #pause(): Promise<void> {
    const { prng, machine, calmness } = this.#options;
    const pauseMs = prng.below(pauseMsMax * calmness);
    return sleep(machine.ports.timers, pauseMs);
  }

  async #begin(identity: WireIdentity): Promise<TransactionEntry> {
    const { name, topic, partitions: count, history, prng } = this.#options;
    const all = Array.from({ length: count }, (_, partition) => partition);
    const partitions = prng.shuffle(all).slice(0, prng.between(1, count));
    const number = this.#transactions++;
    const entry = history.begin({ producer: name, number, partitions, hasOffset: prng.chance(0.5) });
    const value = valueOf(entry);
    const writes = partitions.map((partition) =>
      this.#producer.produce(identity, { topic, partition, value }),
    );
    if (entry.hasOffset)
      writes.push(this.#producer.commitOffset(identity, { groupId: name, topic, offset: offsetOf(entry) }));
    await Promise.all(writes).catch((error: unknown) => {
      const isBug = error instanceof ApiError && error.code === errorCode.INVALID_TXN_STATE;
      throw isBug ? new Violation(`${value} was rejected: ${error.message}`) : error;
    });
    return entry;
  }

  /** Returns the identity for the next transaction. */
  async #transact(identity: WireIdentity): Promise<WireIdentity> {
    const entry = await this.#begin(identity);
    const committed = this.#options.prng.chance(0.8);
    if (committed) entry.state = 'unknown';
    const next = await this.#producer.end(identity, committed);
    if (!committed) return next;
    entry.state = 'committed';
    this.committed++;
    if (entry.hasOffset) await this.#expectOffset(entry);
    return next;
  }

  /** The markers may still be missing. */
  async #expectOffset(entry: TransactionEntry): Promise<void> {
    const { name, topic } = this.#options;
    const offset = await stableOffset(this.#cluster, name, topic);
    if (offset !== offsetOf(entry))
      throw new Violation(`group ${name} has the offset ${offset} after ${offsetOf(entry)} was committed`);
  }
}
