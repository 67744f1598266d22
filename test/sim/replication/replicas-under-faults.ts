/**
 * Three brokers with replicated partitions under random faults, with writers (acks=all, idempotent) and a reader. The history checks
 * the responses that the clients got: no acknowledged record is lost, moved or changed, and no reader gets a record that is not
 * committed. In the end, all replicas must be in sync and have equal logs.
 */
import assert from 'node:assert/strict';
import type { Prng } from '../../../common/base/prng.ts';
import type { PartitionImage } from '../../../broker/core/metadata/partition-image.ts';
import type { TopicImage } from '../../../broker/core/metadata/topics.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import { latestTimestamp, listOffsets } from '../../../client/offsets.ts';
import { type AuditedTopic, Auditor } from '../../support/history/auditor.ts';
import type { History, Placed } from '../../support/history/history.ts';
import { Violation } from '../../support/violation.ts';
import { uuid } from '../metadata/images.ts';
import { SimWriter } from '../world/sim-writer.ts';
import { CheckedHistory, type RecordEvent } from '../world/checked-history.ts';
import { SimClient } from '../world/sim-client.ts';
import { simEpochMs } from '../world/sim-clock.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import type { SimWorld } from '../world/sim-world.ts';
import { LogInvariants } from './log-invariants.ts';
import { ReplicaServer } from './replica-server.ts';
import { SimMetadata } from './sim-metadata.ts';
import { wholeLog } from '../world/whole-log.ts';

const orders: AuditedTopic = { topic: 'orders', partitions: 3 };
const readPauseMs = 200;
const endsPauseMs = 20;
/** Interval between two checks of the logs. */
const checkMs = 1;
const healingMsMax = 60_000;

export class ReplicasUnderFaults {
  readonly world: SimWorld;
  readonly prng: Prng;
  readonly metadata: SimMetadata;
  readonly servers: readonly ReplicaServer[];
  readonly #history: History;
  readonly #invariants: LogInvariants;
  readonly #auditor: Auditor;
  readonly #reader: SimMachine;
  #writers: SimWriter[] = [];
  isSettling = false;

  constructor(world: SimWorld) {
    this.world = world;
    this.prng = world.prng.fork();
    this.metadata = new SimMetadata(world);
    this.servers = [1, 2, 3].map((id) => new ReplicaServer(world, this.metadata, id));
    this.#reader = world.machine('10.0.0.10');
    this.#invariants = new LogInvariants(this.servers);
    this.#history = new CheckedHistory((event, placed) => this.#checkRecord(event, placed));
    this.#auditor = new Auditor(this.#history, simEpochMs, [orders]);
  }

  get #machines(): SimMachine[] {
    return this.servers.map(({ machine }) => machine);
  }

  get #topic(): TopicImage | undefined {
    return this.metadata.image.topics.visibleByName.get(orders.topic);
  }

  get partitions(): readonly PartitionImage[] {
    return this.#topic?.partitions ?? [];
  }

  /** Creates the topic, and starts the clients. */
  async begin(): Promise<void> {
    await this.until('all brokers are registered', () => {
      const { brokers } = this.metadata.image;
      return brokers.size === this.servers.length && [...brokers.values()].every(({ fenced }) => !fenced);
    });
    const configs = [{ name: 'min.insync.replicas', value: String(this.prng.between(1, 2)) }];
    const name = orders.topic;
    const numbers = { numPartitions: orders.partitions, replicationFactor: this.servers.length };
    const topic = { name, topicId: uuid(this.prng), ...numbers, assignments: [], configs };
    const [created] = this.metadata.decide('createTopics', { topics: [topic], validateOnly: false });
    assert.equal(created?.errorCode, 0, created?.errorMessage ?? '');
    const pauseMsMax = this.prng.pick([20, 100, 500]);
    this.#writers = [11, 12].map(
      (host, index) =>
        new SimWriter({
          ...orders,
          name: `writer-${index}`,
          machine: this.world.machine(`10.0.0.${host}`),
          broker: this.#machines,
          history: this.#history,
          baseTimestamp: simEpochMs,
          prng: this.prng.fork(),
          pauseMsMax,
        }),
    );
    for (const { done } of this.#writers) this.world.watch(done);
    this.#checkLogsAgain();
    this.world.watch(this.#seeEnds(new SimClient(this.#reader, this.#machines)));
    this.world.watch(this.#readForever());
  }

  #checkLogsAgain(): void {
    try {
      this.#invariants.check(orders.topic, this.partitions);
    } catch (error) {
      return this.world.fail(error);
    }
    this.world.timers.after(checkMs, () => this.#checkLogsAgain());
  }

  #checkRecord(event: RecordEvent, { partition, offset }: Placed): void {
    const index = Number(partition.slice(orders.topic.length + 1));
    try {
      if (event === 'read') this.#invariants.checkRead(index, offset);
      else this.#invariants.checkAcknowledged(orders.topic, index, offset, this.partitions[index]!);
    } catch (error) {
      this.world.fail(error);
    }
  }

  async until(what: string, isTrue: () => boolean, timeoutMs: number = healingMsMax): Promise<void> {
    const endMs = this.world.timers.nowMs + timeoutMs;
    while (!isTrue()) {
      if (this.world.timers.nowMs > endMs) throw new Violation(`not within ${timeoutMs} ms: ${what}`);
      await this.world.sleep(20);
    }
  }

  /** Call it after the last fault. Returns the number of acknowledged records. */
  async settle(): Promise<number> {
    this.isSettling = true;
    for (const server of this.servers) {
      server.controllerFault = undefined;
      server.machine.resume();
    }
    this.world.network.heal();
    for (const writer of this.#writers) await writer.finish();
    const replicas = this.servers.length;
    await this.until('all replicas are in sync', () =>
      this.partitions.every(({ isr }) => isr.length === replicas),
    );
    this.#history.expectWholeLog('last reader');
    await this.#auditor.read(new SimClient(this.#reader, this.#machines).cluster, 'last reader');
    assert.deepEqual(this.#history.check(), []);
    await this.#checkLogs();
    return this.#history.acknowledgements;
  }

  /** All replicas have the same bytes, and know that they are committed. */
  async #checkLogs(): Promise<void> {
    for (const index of this.partitions.keys()) {
      const replicas = this.servers.map(
        ({ replicas: hosted }) => hosted!.visibleTopicByName(orders.topic)!.replicas[index]!,
      );
      await this.until('all replicas know the high watermark', () =>
        replicas.every(({ highWatermark, stored }) => highWatermark === stored.log.logEndOffset),
      );
      const logs = await Promise.all(replicas.map(({ stored }) => wholeLog(stored.log)));
      for (const log of logs) assert.ok(log.equals(logs[0]!), `the replicas of partition ${index} differ`);
    }
  }

  /** The ends of the partitions, as consumers see them, never decrease. */
  async #seeEnds({ cluster }: SimClient): Promise<never> {
    const { topic } = orders;
    const query = { topic, partitions: [...this.partitions.keys()], timestamp: latestTimestamp };
    for (;;) {
      for (const [partition, end] of await listOffsets(cluster, query))
        this.#history.sawHighWatermark('observer', `${topic}-${partition}`, end);
      await this.world.sleep(endsPauseMs);
    }
  }

  /** When a consumer fails, a new one continues after the last polled record. */
  async #readForever(): Promise<never> {
    const client = new SimClient(this.#reader, this.#machines);
    const { topic, partitions } = orders;
    for (;;) {
      try {
        const consumer = await client.consumer(topic);
        const ranges = Array.from({ length: partitions }, (_, partition) => ({
          partition,
          start: this.#history.lastPolled('reader', `${topic}-${partition}`) + 1,
        }));
        for await (const batch of consumer.batches(ranges)) await this.#auditor.take('reader', topic, batch);
      } catch (error) {
        if (!(error instanceof KafkaClientError && error.retriable)) throw error;
      }
      await this.world.sleep(readPauseMs);
    }
  }
}
