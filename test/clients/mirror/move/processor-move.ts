/** A broker of Kafka 3.9.1 and one of Caudal with a mirror, for a program that copies the topic `orders` to `output` in transactions. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { createTopics } from '../../../../client/admin/admin.ts';
import type { Cluster } from '../../../../client/cluster.ts';
import { latestTimestamp, listOffsets } from '../../../../client/offsets.ts';
import { Producer } from '../../../../client/producer.ts';
import { crc32c } from '../../../../common/base/hash/crc32c.ts';
import { committedValues } from '../../../support/wire/committed-values.ts';
import { caudalCommand, startCaudal } from '../../../support/caudal.ts';
import { ownClient } from '../../../support/own-client.ts';
import { patienceMs } from '../../../support/patience.ts';
import { mustRun, removeFolder, temporaryFolder } from '../../../support/process.ts';
import { startOldKafka } from '../../../support/programs/old-kafka.ts';
import { Jvm, type Program } from '../../ecosystem/jvm.ts';
import { numbered } from '../../ecosystem/pipeline.ts';
import { cleanupAfter, type DeferredCleanup } from './cleanup.ts';

export interface ProcessorSide {
  readonly bootstrap: string;
  readonly client: Cluster;
}

export class ProcessorMove {
  readonly source: ProcessorSide;
  readonly caudal: ProcessorSide;
  readonly folder: string;
  readonly #later: DeferredCleanup;
  #orderCount = 0;

  private constructor(source: ProcessorSide, caudal: ProcessorSide, folder: string, later: DeferredCleanup) {
    this.source = source;
    this.caudal = caudal;
    this.folder = folder;
    this.#later = later;
  }

  static async start(context: TestContext): Promise<ProcessorMove> {
    const later = cleanupAfter(context);
    const sideOf = (broker: { readonly bootstrap: string; remove(): Promise<void> }): ProcessorSide => {
      const client = ownClient(broker.bootstrap, {
        requestTimeoutMs: patienceMs,
        retryTimeoutMs: patienceMs,
      });
      later(() => broker.remove());
      later(() => client.close());
      return { bootstrap: broker.bootstrap, client };
    };
    const folder = await temporaryFolder('processor-move');
    later(() => removeFolder(folder));
    const move = new ProcessorMove(
      sideOf(await startOldKafka({ version: '3.9.1' })),
      sideOf(await startCaudal()),
      folder,
      later,
    );
    const topics = ['orders', 'output'].map((name) => ({
      name,
      partitions: 1,
      replicationFactor: 1,
      configs: new Map<string, string>(),
    }));
    for (const { error } of await createTopics(move.source.client, topics)) assert.ifError(error);
    await move.#command(
      'mirror',
      'create',
      'old',
      '--source',
      move.source.bootstrap,
      '--config',
      'caudal.promote.quiet.ms=3000',
    );
    return move;
  }

  async startProcessor(program: Omit<Program, 'logFile'>): Promise<Jvm> {
    const processor = await Jvm.start({ ...program, logFile: join(this.folder, 'log') });
    this.#later(() => processor.kill());
    return processor;
  }

  async write({ client }: ProcessorSide, count: number): Promise<void> {
    const codecs = { crc32c, compression: undefined };
    const producer = await client.retry(() =>
      Producer.open(client, 'orders', { acks: -1, codec: 'none', codecs, deliveryTimeoutMs: patienceMs }),
    );
    for (const order of numbered('order', this.#orderCount, this.#orderCount + count))
      await producer.send(0, { key: null, value: Buffer.from(order), headers: [], timestamp: Date.now() });
    await producer.flush();
    this.#orderCount += count;
  }

  /** Writes orders until `work` has ended. */
  async underLoad(side: ProcessorSide, work: () => Promise<unknown>): Promise<void> {
    const ended = new AbortController();
    const write = async (): Promise<void> => {
      while (!ended.signal.aborted) {
        await this.write(side, 5);
        await sleep(100);
      }
    };
    await Promise.all([write(), work().finally(() => ended.abort())]);
  }

  output({ client }: ProcessorSide): Promise<string[]> {
    return committedValues(client, 'output', 0);
  }

  /** Waits until the output has as many committed records as there are orders now, and at least one. Returns its values. */
  untilCopied(side: ProcessorSide, processor: Jvm): Promise<string[]> {
    const count = Math.max(1, this.#orderCount);
    return processor.untilRecords(
      () => this.output(side),
      (values) => values.length >= count,
    );
  }

  async hasOpenTransaction({ client }: ProcessorSide): Promise<boolean> {
    const query = { topic: 'output', partitions: [0], timestamp: latestTimestamp };
    const end = await listOffsets(client, query);
    const stable = await listOffsets(client, { ...query, readCommitted: true });
    return stable.get(0)! < end.get(0)!;
  }

  /** The comparison must find the clusters equal. */
  async promoteAndCompare(): Promise<void> {
    await this.#command('mirror', 'promote', 'old', '--wait', '4m', '--yes');
    await this.#command('compare', this.source.bootstrap, this.caudal.bootstrap, '--all');
  }

  /** The output in Caudal must get each order of both clusters once, and in order. */
  async assertCopiedOnce(processor: Jvm): Promise<void> {
    assert.deepEqual(await this.untilCopied(this.caudal, processor), numbered('order', 0, this.#orderCount));
  }

  async #command(...args: string[]): Promise<void> {
    const env = { CAUDAL_BOOTSTRAP_SERVERS: this.caudal.bootstrap };
    await mustRun(caudalCommand, args, { env, timeoutMs: 3 * patienceMs });
  }
}
