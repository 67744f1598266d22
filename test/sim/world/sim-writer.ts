/** Writes records whose keys allow a reader to check them, and reports the offset of each acknowledged record to the history. */
import { KafkaClientError } from '../../../client/errors.ts';
import type { DeliveredBatch, Producer } from '../../../client/producer.ts';
import type { Prng } from '../../../common/base/prng.ts';
import { sleep } from '../../../common/port/timers.ts';
import type { History } from '../../support/history/history.ts';
import { headersOf, valueOf } from '../../support/history/record-content.ts';
import { SimClient } from './sim-client.ts';
import type { SimMachine } from './sim-machine.ts';

export interface WriterOptions {
  readonly name: string;
  readonly broker: SimMachine | readonly SimMachine[];
  readonly machine: SimMachine;
  readonly topic: string;
  readonly partitions: number;
  readonly history: History;
  readonly baseTimestamp: number;
  readonly prng: Prng;
  /** Longest pause between two groups of records. */
  readonly pauseMsMax?: number;
}

const recordsAtOnceMax = 5;

export class SimWriter {
  readonly #options: WriterOptions;
  /** Sequence numbers of unacknowledged records, by partition. */
  readonly #unacknowledged = new Map<number, number[]>();
  #sequence = 0;
  #acknowledgements = 0;
  #acknowledgementsWanted = Infinity;
  /** Never resolves if the machine is killed first. */
  readonly done: Promise<void>;

  constructor(options: WriterOptions) {
    this.#options = options;
    this.done = this.#run();
  }

  get machine(): SimMachine {
    return this.#options.machine;
  }

  /** Number of acknowledged records. */
  get acknowledgements(): number {
    return this.#acknowledgements;
  }

  /** Resolves when all sent records are delivered, including at least one that was delivered after the call. */
  async finish(): Promise<void> {
    this.#acknowledgementsWanted = this.#acknowledgements + 1;
    await this.done;
  }

  async #run(): Promise<void> {
    const { broker, machine, topic, prng, pauseMsMax = 1_000 } = this.#options;
    const client = new SimClient(machine, broker);
    const { timers } = machine.ports;
    while (this.#acknowledgements < this.#acknowledgementsWanted) {
      this.#unacknowledged.clear();
      try {
        const producer = await client.producer(topic, (batch) => this.#onDelivered(batch));
        while (this.#acknowledgements < this.#acknowledgementsWanted) {
          await this.#send(producer);
          const pauseMs = prng.chance(0.5) ? 0 : prng.below(pauseMsMax);
          await sleep(timers, pauseMs);
        }
        await producer.flush();
      } catch (error) {
        // The producer has timed out. A new producer continues with new records.
        if (!(error instanceof KafkaClientError && error.retriable)) throw error;
      }
    }
    client.cluster.close();
  }

  async #send(producer: Producer): Promise<void> {
    const { name, partitions, prng, baseTimestamp } = this.#options;
    const partition = prng.below(partitions);
    const unacknowledged = this.#unacknowledged.get(partition) ?? [];
    this.#unacknowledged.set(partition, unacknowledged);
    for (let count = prng.between(1, recordsAtOnceMax); count > 0; count--) {
      const sequence = this.#sequence++;
      unacknowledged.push(sequence);
      await producer.send(partition, {
        key: Buffer.from(`${name}/${sequence}`),
        value: valueOf(name, sequence),
        headers: headersOf(sequence).map(([key, value]) => ({ key, value: Buffer.from(value) })),
        timestamp: baseTimestamp + sequence,
      });
    }
  }

  #onDelivered({ partition, baseOffset, recordsCount }: DeliveredBatch): void {
    const { name: writer, topic, history } = this.#options;
    const delivered = this.#unacknowledged.get(partition)?.splice(0, recordsCount) ?? [];
    for (const [index, sequence] of delivered.entries())
      history.acknowledged({
        partition: `${topic}-${partition}`,
        writer,
        sequence,
        offset: baseOffset + index,
      });
    this.#acknowledgements += recordsCount;
  }
}
