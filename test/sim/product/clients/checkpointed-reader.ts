/**
 * A reader that keeps its own position, as Spark and Flink do. It has no group, ignores leader epochs, and never goes back. No record that
 * is written after it has passed an offset may get that offset. It follows a topic that is restored under its name, and a failover.
 */
import { isMirrored } from '../../../../broker/core/metadata/feature-records/topic-mirror.ts';
import { topicRestoreOf } from '../../../../broker/core/metadata/feature-records/topic-restores.ts';
import { writableCount } from '../../../../broker/core/metadata/feature-records/fold.ts';
import type { TopicImage } from '../../../../broker/core/metadata/topics.ts';
import { Violation } from '../../../support/violation.ts';
import { attempted, type Fixture } from '../fixture.ts';
import type { PartitionHistory } from '../model/partition-history.ts';
import { isSameRecord, type WrittenRecord } from '../model/written-records.ts';
import { repairs } from '../setup.ts';

/** Only `offset` decides what the reader asks for. The check needs the rest. */
interface Checkpoint {
  readonly offset: number;
  /** The partition in which it has last advanced, and the highest leader epoch that it has met there. */
  readonly history: PartitionHistory;
  readonly epoch: number;
  /** The offset after the last gap that it has crossed. */
  readonly gapEnd: number;
}

const pauseMs = 300;
/** Compaction and retention leave no hole of this size. */
const gapOffsetsMin = 10_000;

/** True if a leader had written the record before the one from which the reader has its position. An election can commit it later. */
const isOlder = (record: WrittenRecord, { history, epoch }: Checkpoint): boolean =>
  history.written.allAt(record.offset).some((one) => one.epoch <= epoch && isSameRecord(one, record));

export class CheckpointedReader {
  readonly #fixture: Fixture;
  readonly #checkpoints = new Map<PartitionHistory, Checkpoint>();
  /** By mirrored partition, the position in its source. */
  readonly #moving = new Map<PartitionHistory, Checkpoint>();
  /** The reader of the cluster that this one mirrors. */
  #source: CheckpointedReader | undefined;

  constructor(fixture: Fixture) {
    this.#fixture = fixture;
  }

  start(source?: CheckpointedReader): void {
    const { setup, world, topicNames } = this.#fixture;
    if (!setup.features.has('offset gaps')) return;
    this.#source = source;
    const readOn = async (): Promise<void> => {
      for (;;) {
        for (const name of topicNames) await this.#readTopic(name);
        await world.sleep(pauseMs);
      }
    };
    world.watch(readOn());
  }

  /** Checks the records that were committed since the last read. */
  check(): void {
    for (const history of this.#checkpoints.keys()) this.#check(history);
  }

  async #readTopic(name: string): Promise<void> {
    const { ledger } = this.#fixture;
    const topic = this.#fixture.topicNamed(name);
    if (topic === undefined) return;
    for (const history of ledger.partitionsOf(topic.id)) {
      // A failback copies other records to the offsets after its cut, and a fold may begin a partition again.
      if (isMirrored(topic) || history.index >= writableCount(topic)) this.#checkpoints.delete(history);
      else await this.#read(history, topic);
      if (isMirrored(topic)) this.#noteFailover(history, topic);
    }
  }

  /** The job moves with the position that it has when the failover is decided. */
  #noteFailover(history: PartitionHistory, { mirror }: TopicImage): void {
    const source = this.#source;
    if (source === undefined) return;
    const original = source.#checkpoints.get(source.#fixture.ledger.of(mirror!.sourceTopicId, history.index));
    if (original !== undefined) this.#moving.set(history, original);
  }

  #inherited(history: PartitionHistory, topic: TopicImage): Checkpoint | undefined {
    const { brokers, ledger } = this.#fixture;
    const moving = this.#moving.get(history);
    this.#moving.delete(history);
    if (topic.mirror?.phase === 'stopped') return moving;
    const { plan, order } = (brokers[0] && topicRestoreOf(brokers[0].metadata.image(), topic.name)) ?? {};
    if (plan?.topicId !== topic.id || order?.source !== topic.name) return undefined;
    const original = ledger.of(plan.sourceTopicId, history.index);
    const checkpoint = this.#checkpoints.get(original);
    this.#checkpoints.delete(original);
    return checkpoint;
  }

  async #read(history: PartitionHistory, topic: TopicImage): Promise<void> {
    const { ledger, reader } = this.#fixture;
    const first = this.#checkpoints.get(history) ?? this.#inherited(history, topic);
    this.#checkpoints.set(history, first ?? { offset: 0, history, epoch: -1, gapEnd: 0 });
    this.#check(history);
    const server = ledger.leaderOf(history);
    const before = this.#checkpoints.get(history);
    if (server?.serving === undefined || before === undefined) return;
    const { leader } = history.newest!;
    const offset = Math.max(before.offset, leader.stored.log.logStartOffset);
    if (offset >= leader.highWatermark) return;
    const isInGap = history.written.blankOffsets.has(offset) && history.written.allAt(offset - 1).length > 0;
    const { next = offset, records = [] } =
      (await attempted(reader.fetch({ server, history, offset }))) ?? {};
    if (next === offset) return;
    this.#check(history);
    if (isInGap && offset > (history.newest?.leader.gaps?.spans.at(-1)?.from ?? Infinity))
      this.#fixture.count('reader resumes inside an offset gap');
    const hasCrossed = next - offset - records.length >= gapOffsetsMin / 2;
    const epoch = Math.max(leader.leaderEpoch, records.at(-1)?.epoch ?? -1);
    this.#checkpoints.set(history, {
      offset: next,
      history,
      epoch,
      gapEnd: hasCrossed ? next : before.gapEnd,
    });
  }

  #check(history: PartitionHistory): void {
    const checkpoint = this.#checkpoints.get(history);
    const isSkipped = (record: WrittenRecord): boolean =>
      !record.batch.isControl && !isOlder(record, checkpoint!);
    const skipped = checkpoint && history.records.slice(0, checkpoint.offset).flat().find(isSkipped);
    if (skipped === undefined) return;
    if (!this.#isExcused(history, checkpoint!, skipped))
      throw new Violation(
        `a reader with its own position skips offset ${skipped.offset} of ${history.name}: it continues at ${checkpoint!.offset}`,
      );
    this.#checkpoints.delete(history);
  }

  #isExcused(history: PartitionHistory, checkpoint: Checkpoint, skipped: WrittenRecord): boolean {
    const { ledger, setup } = this.#fixture;
    const { losses = [], gaps, hasFollowers } = history.newest?.leader ?? {};
    // `caudal repair` shortens the only replica without an election.
    if (hasFollowers === false && setup.actions.some((name) => repairs.includes(name)))
      return ledger.excuse('loss without a gap');
    // A restore point or a mirror that is older than a gap cannot know of it. An election always does.
    const isCopy =
      checkpoint.history !== history ||
      losses.some(({ offset, leaderEpoch }) => offset >= 0 && leaderEpoch > checkpoint.epoch);
    const gap = gaps?.spans.findLast(({ end }) => end <= skipped.offset);
    return isCopy && gap !== undefined && gap.from < checkpoint.gapEnd && ledger.excuse('forgotten gap');
  }
}
