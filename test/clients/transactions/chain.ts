/**
 * Programs that copy records in transactions, each one from the topic that the program before it writes. The first topic gets numbers.
 * The last one must have each of them exactly once, and in order.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { nodeCrc32c } from '../../../common/os/checksum.ts';
import { createTopics } from '../../../client/admin/admin.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { Producer } from '../../../client/producer.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import type { Tool } from '../../support/toolchain.ts';
import { mustHold } from '../../support/violation.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { committedValues } from '../../support/wire/committed-values.ts';
import { Processor, processorKinds } from './processor.ts';

/** Not librdkafka: its producer may wait forever for a broker that has failed (https://github.com/confluentinc/librdkafka/issues/5511). */
const links = ['java', 'franz-go', 'java'].map(
  (wanted) => processorKinds.find(({ name }) => name === wanted)!,
);
const topics = ['chain-0', 'chain-1', 'chain-2', 'chain-3'];
const partitions = 3;
const keys = 12;

export const chainTools: readonly Tool[] = links.flatMap(({ tools }) => tools);

export class Chain {
  readonly #client: Cluster;
  readonly #processors: readonly Processor[];
  /** The number of records, after the last one was written. */
  readonly #written: Promise<number>;
  #isWriting = true;

  private constructor(client: Cluster, processors: readonly Processor[], writePauseMs: number) {
    this.#client = client;
    this.#processors = processors;
    this.#written = this.#write(writePauseMs);
    // `verify` rejects with the error.
    this.#written.catch(() => undefined);
  }

  /** Creates the topics with three replicas, and starts the programs. `writePauseMs` is the pause after each number. */
  static async start(bootstrap: string, writePauseMs: number): Promise<Chain> {
    const client = ownClient(bootstrap, { retryTimeoutMs: patienceMs });
    const created = await createTopics(
      client,
      topics.map((name) => ({ name, partitions, replicationFactor: 3, configs: new Map() })),
    );
    assert.deepEqual(
      created.map(({ error }) => error),
      topics.map(() => undefined),
    );
    const processors = await Promise.all(
      links.map((kind, at) => {
        const [source, target] = topics.slice(at) as [string, string];
        return Processor.start(kind, [bootstrap, `link-${at}`, source, target]);
      }),
    );
    return new Chain(client, processors, writePauseMs);
  }

  /** Each number has a key, and each key its partition. */
  async #write(writePauseMs: number): Promise<number> {
    const producer = await Producer.open(this.#client, topics[0]!, {
      acks: -1,
      codec: 'none',
      codecs: { crc32c: nodeCrc32c, compression: undefined },
      deliveryTimeoutMs: patienceMs,
    });
    let number = 0;
    while (this.#isWriting) {
      const key = number % keys;
      const record = { key: Buffer.from(`${key}`), value: Buffer.from(`${number}`), headers: [] };
      await producer.send(key % partitions, { ...record, timestamp: Date.now() });
      number++;
      await sleep(writePauseMs);
    }
    await producer.flush();
    return number;
  }

  /** Waits until every program has committed a transaction since this call. */
  async goesOn(): Promise<void> {
    const before = this.#processors.map(({ processed }) => processed);
    await eventually(
      async () => this.#processors,
      (processors) => processors.every(({ processed }, at) => processed > before[at]!),
      // Each program waits for the one before it.
      links.length * patienceMs,
    );
  }

  /** Writes no more numbers, and checks the last topic. Returns the number of records. */
  async verify(): Promise<number> {
    this.#isWriting = false;
    const count = await this.#written;
    const numbers = Array.from({ length: count }, (_, number) => number);
    for (let partition = 0; partition < partitions; partition++) {
      const expected = numbers.filter((number) => (number % keys) % partitions === partition);
      await mustHold('each record is copied once', async () => {
        const copied = await eventually(
          () => committedValues(this.#client, topics.at(-1)!, partition),
          (values) => values.length >= expected.length,
        );
        assert.deepEqual(
          copied,
          expected.map((number) => `${'done:'.repeat(links.length)}${number}`),
        );
      });
    }
    return count;
  }

  async stop(): Promise<void> {
    this.#isWriting = false;
    await Promise.all(this.#processors.map((processor) => processor.stop()));
    this.#client.close();
  }
}
