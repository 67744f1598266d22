/** A broker for a stream processor that reads numbered records from `orders` and `payments`, and writes to `output` in transactions. */
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { clusterAt } from '../../support/history/chaos-cluster.ts';
import { patienceMs } from '../../support/patience.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { committedValues } from '../../support/wire/committed-values.ts';
import { BrokerFixture } from '../../support/brokers/peer-fixture.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { Jvm, type Program } from './jvm.ts';

export const numbered = (name: string, from: number, to: number): string[] =>
  Array.from({ length: to - from }, (_, at) => `${name}-${from + at}`);

export class Pipeline {
  readonly broker: BrokerFixture;
  readonly folder: string;
  #processor: Jvm | undefined;

  private constructor(broker: BrokerFixture, folder: string) {
    this.broker = broker;
    this.folder = folder;
  }

  static async start(context: TestContext): Promise<Pipeline> {
    const broker = await BrokerFixture.start({ 'group.initial.rebalance.delay.ms': '0' });
    const pipeline = new Pipeline(broker, await temporaryFolder('pipeline'));
    context.after(async () => {
      await pipeline.#processor?.kill();
      await broker.remove();
      await removeFolder(pipeline.folder);
    });
    for (const topic of ['orders', 'payments', 'output']) await broker.client.createTopic(topic);
    return pipeline;
  }

  async startProcessor(program: Omit<Program, 'logFile'>): Promise<Jvm> {
    this.#processor = await Jvm.start({ ...program, logFile: join(this.folder, 'log') });
    return this.#processor;
  }

  async write(topic: string, values: readonly string[]): Promise<void> {
    const records = values.map((value) => record(value));
    await this.broker.client.append(topic, batchOf(records));
  }

  /**
   * Writes further records, from the number `from` on, until the output has an open transaction. Then kills the processor and the broker,
   * and starts the broker again. Returns the number of the next record.
   */
  async killInTransaction(name: 'order' | 'payment', from: number): Promise<number> {
    let next = from;
    await this.#processor!.until(
      async () => {
        await this.write(`${name}s`, [`${name}-${next++}`]);
        return this.broker.client.fetchPartition('output', { offset: 0, maxWaitMs: 0 });
      },
      ({ lastStableOffset, highWatermark }) => lastStableOffset < highWatermark,
    );
    await this.#processor!.kill();
    await this.broker.restart('kill');
    return next;
  }

  /** Waits until this value is committed, and returns all committed values. */
  outputUpTo(last: string): Promise<string[]> {
    const cluster = clusterAt(this.broker.peer.bootstrap, patienceMs);
    return this.#processor!.untilRecords(
      () => committedValues(cluster, 'output', 0),
      (found) => found.includes(last),
    ).finally(() => cluster.close());
  }
}
