/**
 * Kafka's verifiable producer and verifiable consumer, which run during the whole move. The producer writes consecutive numbers, and
 * the consumer reads them in a group and commits. Both report each record, so the two reports can be compared at the end.
 */
import assert from 'node:assert/strict';

import { JsonLines, type JsonObject } from '../../../support/json-lines.ts';
import { patienceMs } from '../../../support/patience.ts';
import { kafkaClassPath, kafkaJvm } from '../../../support/programs/java.ts';
import { until } from '../../../support/until.ts';
import { mustHold } from '../../../support/violation.ts';
import type { SecuredNodes } from './secured-nodes.ts';

export const loadTopic = 'clicks';
export const loadPartitions = 3;
export const loadGroup = 'billing';
export const writingUser = 'shop';
export const readingUser = 'billing';

const producerSettings = {
  'enable.idempotence': 'true',
  retries: '2147483647',
  'delivery.timeout.ms': String(2 * patienceMs),
  'max.block.ms': String(patienceMs),
  'linger.ms': '200',
};
const consumerSettings = {
  'session.timeout.ms': String(patienceMs),
  'default.api.timeout.ms': String(patienceMs),
};

interface Committed {
  readonly partition: number;
  readonly offset: number;
}

const placeOf = ({ partition, offset }: JsonObject): string => `${Number(partition)}:${Number(offset)}`;

export class JavaLoad {
  /** The values by `partition:offset`. */
  readonly #acknowledged = new Map<string, unknown>();
  readonly #read = new Map<string, unknown>();
  /** By partition, the offset after the last acknowledged record, and the last committed offset. */
  readonly #ends = new Map<number, number>();
  readonly #committed = new Map<number, number>();
  readonly #failures: JsonObject[] = [];
  readonly #producer: JsonLines;
  readonly #consumer: JsonLines;

  private constructor(classPath: string, producerWords: string, consumerWords: string) {
    const start = (words: string): JsonLines =>
      new JsonLines('java', [...kafkaJvm(96), '-cp', classPath, ...words.split(' ')], (event) =>
        this.#receive(event),
      );
    this.#producer = start(`org.apache.kafka.tools.VerifiableProducer ${producerWords}`);
    this.#consumer = start(`org.apache.kafka.tools.VerifiableConsumer ${consumerWords}`);
  }

  static async start(nodes: SecuredNodes, bootstrap: string): Promise<JavaLoad> {
    const writer = await nodes.login(writingUser, producerSettings);
    const reader = await nodes.login(readingUser, consumerSettings);
    const common = `--bootstrap-server ${bootstrap} --topic ${loadTopic} --command-config`;
    return new JavaLoad(
      await kafkaClassPath(),
      `${common} ${writer.file} --throughput 20 --repeating-keys 16`,
      `${common} ${reader.file} --group-id ${loadGroup} --reset-policy earliest --verbose`,
    );
  }

  /** By partition, the offset after the last acknowledged record. */
  get ends(): ReadonlyMap<number, number> {
    return this.#ends;
  }

  /** Resolves when the group has committed, in each partition, a record that was not yet acknowledged at the time of the call. */
  async untilProgress(): Promise<void> {
    const partitions = Array.from({ length: loadPartitions }, (_, partition) => partition);
    await this.#untilCommitted(
      new Map(partitions.map((partition) => [partition, (this.#ends.get(partition) ?? 0) + 1])),
      [this.#producer, this.#consumer],
    );
  }

  /** Stops both clients. Checks that no send has failed, and that the group has read exactly the acknowledged records. */
  async finish(): Promise<void> {
    await this.#stop(this.#producer);
    await this.#untilCommitted(this.#ends, [this.#consumer]);
    await this.#stop(this.#consumer);
    await mustHold('the group reads each acknowledged record', () => {
      assert.deepEqual(this.#failures, []);
      assert.deepEqual(this.#read, this.#acknowledged);
    });
  }

  /** Checks that `values`, which a new reader has got from the beginning of the topic, are the acknowledged ones, once each. */
  assertComplete(values: readonly string[]): Promise<void> {
    return mustHold('each acknowledged record is there once', () =>
      assert.deepEqual(values.toSorted(), [...this.#acknowledged.values()].map(String).sort()),
    );
  }

  async kill(): Promise<void> {
    await Promise.all([this.#producer.kill(), this.#consumer.kill()]);
  }

  async #stop(client: JsonLines): Promise<void> {
    client.signal('SIGTERM');
    await until('a client stops', () => client.ended !== undefined);
  }

  #untilCommitted(wanted: ReadonlyMap<number, number>, running: readonly JsonLines[]): Promise<void> {
    const state = (): string =>
      JSON.stringify({ wanted: [...wanted], written: [...this.#ends], committed: [...this.#committed] });
    return until(state, () => {
      for (const { ended } of running) assert.ifError(ended);
      assert.deepEqual(this.#failures, []);
      return [...wanted].every(([partition, end]) => (this.#committed.get(partition) ?? 0) >= end);
    });
  }

  #receive(event: JsonObject): void {
    switch (event['name']) {
      case 'producer_send_success':
        if (this.#acknowledged.has(placeOf(event))) this.#failures.push({ acknowledgedTwice: event });
        this.#acknowledged.set(placeOf(event), event['value']);
        this.#ends.set(Number(event['partition']), Number(event['offset']) + 1);
        break;
      case 'producer_send_error':
        // On SIGTERM, the tool closes its producer while its main thread may be about to send one more record.
        if (!/after producer has been closed|closed while/.test(String(event['message'])))
          this.#failures.push(event);
        break;
      case 'record_data':
        this.#read.set(placeOf(event), event['value']);
        break;
      case 'offsets_committed':
        if (event['success'] !== true) break;
        for (const { partition, offset } of event['offsets'] as readonly Committed[])
          this.#committed.set(partition, offset);
        break;
      default:
    }
  }
}
