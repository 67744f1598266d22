/**
 * One topic goes through all phases of a fold, with undo and growth, while producers write and brokers fail. The seed selects the way, and
 * whether the topic is compacted.
 */
import assert from 'node:assert/strict';
import { endOf, closedPartitionsOf } from '../../../broker/core/metadata/feature-records/fold.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import { Violation } from '../../support/violation.ts';
import { type Actors, play } from '../scenario/scenario.ts';
import { causeFaults } from './fold-faults.ts';
import { FoldingTopic } from './folding-topic.ts';
import { LogFollower } from './log-follower.ts';
import { QueueingProducer } from './queueing-producer.ts';
import { quickCleanup } from './stories.ts';

export interface FoldRun {
  readonly records: number;
  /** The phase in which each fault began. */
  readonly faultPhases: readonly string[];
}

const partitions = 6;
const compaction = { 'cleanup.policy': 'compact', 'delete.retention.ms': 0, 'max.compaction.lag.ms': 2_000 };
const tiering = { 'remote.storage.enable': 'true', 'local.retention.ms': 500, 'file.delete.delay.ms': 500 };
const bucketFaults = {
  throttled: 0.05,
  cutBody: 0.05,
  lostResponse: 0.02,
  flippedDownload: 0.05,
  shortPage: 0.3,
};

class FoldUnderFaults {
  readonly #actors: Actors;
  readonly #topic: FoldingTopic;
  readonly #isCompacted: boolean;
  readonly producers: QueueingProducer[] = [];

  constructor(actors: Actors, topic: FoldingTopic, isCompacted: boolean) {
    this.#actors = actors;
    this.#topic = topic;
    this.#isCompacted = isCompacted;
  }

  startProducers(): void {
    const { cluster } = this.#actors;
    for (const transactions of [undefined, undefined, 'old', 'new'] as const) {
      const number = this.producers.length + 1;
      this.producers.push(
        new QueueingProducer({ cluster, number, transactions, writesTombstones: this.#isCompacted }),
      );
    }
  }

  async stopProducers(): Promise<void> {
    await Promise.all(this.producers.map((producer) => producer.stop()));
  }

  /** Repeats a request until the metadata shows its effect. */
  async #insist(ask: () => Promise<string>, hasEffect: () => boolean): Promise<void> {
    while (!hasEffect()) {
      await ask().catch((error: unknown) => {
        if (!(error instanceof KafkaClientError)) throw error;
      });
      await this.#actors.cluster.world.sleep(hasEffect() ? 0 : 300);
    }
  }

  #pause(): Promise<void> {
    const { world } = this.#actors.cluster;
    return world.sleep(world.prng.between(2_000, 6_000));
  }

  #until(phase: string): Promise<void> {
    return this.#actors.cluster.until(() => this.#topic.fold?.phase === phase);
  }

  async #fold(): Promise<number> {
    const topic = this.#topic;
    const count = this.#actors.cluster.world.prng.between(1, 3);
    const last = topic.fold?.id;
    await this.#insist(
      () => topic.askFold(count),
      () => topic.fold?.id !== last,
    );
    return count;
  }

  async compacted(): Promise<void> {
    await this.#pause();
    await this.#fold();
    await this.#until('gone');
    await this.#pause();
  }

  async undoneAndRemoved(follower: LogFollower): Promise<void> {
    const { cluster } = this.#actors;
    const { prng } = cluster.world;
    const topic = this.#topic;
    const isUndone = (): boolean => ['undo', 'done'].includes(topic.fold!.phase);
    await this.#pause();
    await this.#fold();
    // The phase `fold` may have ended before the response to the request.
    await (prng.chance(0.3) ? cluster.until(() => topic.fold!.phase !== 'prepare') : this.#pause());
    await this.#insist(() => topic.askFold(partitions), isUndone);
    await this.#until('done');
    const count = await this.#fold();
    await this.#until('drain');
    await this.#pause();
    await cluster.until(() =>
      closedPartitionsOf(topic.fold!).every((one) => follower.positions[one]! >= endOf(topic.fold!, one)),
    );
    await this.#insist(
      () => topic.askFold(count, 0),
      () => topic.fold!.drainUntilMs === 0,
    );
    await this.#until('gone');
    await this.#pause();
    if (prng.chance(0.5)) {
      await this.stopProducers();
      await this.#actors.cluster.world.sleep(1_000);
      this.startProducers();
      await this.#until('done');
    }
    await this.#insist(
      () => topic.askGrowth(partitions),
      () => isUndone() && cluster.partitions().length === partitions,
    );
    await this.#pause();
  }
}

/** Each committed record exists once, in its partition or in a target of it. The records of a source keep their order in each log. */
function assertExactlyOnce(producers: readonly QueueingProducer[], follower: LogFollower): void {
  const places = new Map<string | null, { readonly partition: number; readonly offset: number }>();
  for (const [partition, records] of follower.records.entries())
    for (const { value, offset } of records) {
      assert.ok(!places.has(value), `record ${value} exists twice`);
      places.set(value, { partition, offset });
    }
  for (const { written } of producers) {
    const lastOffsets = new Map<string, number>();
    for (const { value, partition: source, isAborted } of written) {
      const place = places.get(value);
      assert.equal(
        place === undefined,
        isAborted,
        `record ${value} is ${isAborted ? 'aborted, but visible' : 'lost'}`,
      );
      if (place === undefined) continue;
      const { partition, offset } = place;
      assert.ok(
        [1, 2, 3, partitions].some((count) => source % count === partition),
        `record ${value} is in ${partition}`,
      );
      assert.ok(
        offset > (lastOffsets.get(`${source}/${partition}`) ?? -1),
        `record ${value} is out of order`,
      );
      lastOffsets.set(`${source}/${partition}`, offset);
    }
  }
}

/** The targets alone have the last committed value of each key. */
async function assertLastValues(producers: readonly QueueingProducer[], topic: FoldingTopic): Promise<void> {
  const tableOf = (records: readonly { readonly key: string; readonly value: string | null }[]) =>
    new Map(
      [...new Map(records.map(({ key, value }) => [key, value]))].filter(([, value]) => value !== null),
    );
  const logs = await Promise.all(
    Array.from({ length: topic.fold!.to }, (_, target) => topic.records(target)),
  );
  const committed = producers.flatMap(({ written }) => written.filter(({ isAborted }) => !isAborted));
  assert.deepEqual(tableOf(logs.flat()), tableOf(committed));
}

/** The reader is so slow that it gets most records from the bucket. */
export const runTiered = (seed: number): Promise<FoldRun> => run(seed, true);

export async function run(seed: number, isTiered = false): Promise<FoldRun> {
  const isCompacted = !isTiered && seed % 3 === 0;
  const configs = isTiered ? tiering : isCompacted ? compaction : {};
  const timeline: string[] = [];
  const faultPhases: string[] = [];
  let records = 0;
  const story = async (actors: Actors): Promise<void> => {
    const { cluster } = actors;
    const replicas = Array.from({ length: partitions }, (_, at) =>
      [0, 1, 2].map((next) => ((at + (at >> 2) + next) % 3) + 1),
    );
    const topic = await FoldingTopic.create(actors, replicas, configs);
    const { bucket } = cluster.world;
    if (bucket) Object.assign(bucket.faults, bucketFaults);
    const fold = new FoldUnderFaults(actors, topic, isCompacted);
    const follower = new LogFollower(cluster, topic, partitions, isTiered ? 4_000 : undefined);
    let goesOn = true;
    fold.startProducers();
    const faults = causeFaults(
      actors,
      topic,
      () => goesOn,
      (name, phase) => {
        faultPhases.push(phase);
        timeline.push(`${(cluster.nowMs / 1_000).toFixed(3)} s ${name} in the phase ${phase}`);
      },
    );
    cluster.world.watch(faults);
    await (isCompacted ? fold.compacted() : fold.undoneAndRemoved(follower));
    goesOn = false;
    await Promise.all([faults, fold.stopProducers()]);
    await cluster.world.sleep(3_000);
    await follower.untilAtEnd();
    records = fold.producers.reduce((sum, { written }) => sum + written.length, 0);
    if (isCompacted) await assertLastValues(fold.producers, topic);
    else assertExactlyOnce(fold.producers, follower);
    if (isTiered) assert.ok(cluster.log(topic.leaderOf(0)).hasRemoteRecords, 'records have left the disks');
    if (isCompacted || isTiered) await topic.delete();
  };
  await play(seed, story, quickCleanup, isTiered).catch((error: unknown) => {
    const command = `CAUDAL_SEED=${seed} node --test --test-name-pattern='${isTiered ? 'tiered' : 'local'}' test/sim/fold/fold.test.ts`;
    throw new Violation(`${String(error)}\n  ${timeline.join('\n  ')}\nRepeat the run: ${command}`, {
      cause: error,
    });
  });
  return { records, faultPhases };
}
