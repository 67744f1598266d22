/**
 * A consumer group that reads all topics. It begins each step at its committed offset, as a consumer does after a restart. It must have read
 * each record below that offset, unless the administrator has reset it.
 * In a run with old clients, half of its steps fetch and commit as a consumer from before Kafka 0.11 does.
 */
import type { Cluster } from '../../../../client/cluster.ts';
import { atCoordinator } from '../../../../client/groups/coordinator.ts';
import { Prng } from '../../../../common/base/prng.ts';
import {
  offsetCommitApi,
  offsetCommitRequest,
  offsetCommitRequestPartition,
  offsetCommitRequestTopic,
} from '../../../../common/protocol/generated/offset-commit.ts';
import { positionsOf } from '../../scenario/group-positions.ts';
import { Violation } from '../../../support/violation.ts';
import { oldCommit } from '../../world/old-client.ts';
import type { OldReader } from '../model/old-reader.ts';
import type { PartitionHistory } from '../model/partition-history.ts';
import { isShown, type WrittenRecord } from '../model/written-records.ts';
import { attempted, requestLifeMs, type Fixture } from '../fixture.ts';

export const readersId = 'readers';

export class ReadingGroup {
  readonly #fixture: Fixture;
  readonly #cluster: Cluster;
  /** The records that the group has read, or that a reset has skipped. */
  readonly #done = new Set<WrittenRecord>();
  /** Chooses the steps of the old consumer, and their versions. */
  readonly #oldChoices: Prng;
  #running: { isStopping: boolean; readonly ended: Promise<void> } | undefined;

  constructor(fixture: Fixture) {
    this.#fixture = fixture;
    this.#cluster = fixture.newClient();
    this.#oldChoices = new Prng(~fixture.prng.seed);
    // The commit of an old consumer has no leader epoch, so nobody can tell that it is from before an automatic election.
    fixture.ledger.lossListeners.push((history, formerEnd, keptEnd) => {
      if (!fixture.ledger.electsUncleanly || fixture.oldReader === undefined) return;
      const from = Math.min(history.records.length, history.returns.at(-1)?.reopenedOffset ?? Infinity);
      // After an offset gap, it can only skip records that the elected log has had before.
      const end = fixture.setup.features.has('offset gaps') ? Math.min(keptEnd, formerEnd) : formerEnd;
      history.excuses.grant('old commit', { from, end });
    });
  }

  start(): void {
    const { world, setup } = this.#fixture;
    if (this.#running !== undefined || !setup.features.has('group')) return;
    const prng = this.#fixture.prng.fork();
    const work = async (): Promise<void> => {
      await world.sleep(prng.below(prng.chance(0.5) ? 100 : 8_000));
      while (!running.isStopping) {
        await attempted(this.readOn(prng.pick(this.#fixture.topicNames), () => running.isStopping));
        await world.sleep(prng.below(2_000));
      }
    };
    const running = { isStopping: false, ended: work() };
    this.#running = running;
    world.watch(running.ended);
  }

  async stop(): Promise<void> {
    if (this.#running === undefined) return;
    this.#running.isStopping = true;
    await this.#running.ended;
    this.#running = undefined;
  }

  /** A reset skips these records. */
  onReset(records: readonly WrittenRecord[]): void {
    for (const record of records) this.#done.add(record);
  }

  /** True if the group has read the record, or may skip it. */
  hasPassed(history: PartitionHistory, record: WrittenRecord): boolean {
    return this.#done.has(record) || history.excuses.covers('old commit', record.offset);
  }

  /** Reads once from each partition of the topic, and commits. Returns true if all of them were at their end. Rejects with KafkaClientError. */
  async readOn(name: string, isStopping: () => boolean = () => false): Promise<boolean> {
    const fixture = this.#fixture;
    const topic = fixture.topicNamed(name);
    const branches = new Map(fixture.ledger.histories.map((history) => [history, history.records]));
    const committed = await positionsOf(this.#cluster, readersId, name, topic?.partitions.length ?? 1);
    if (topic === undefined || fixture.topicNamed(name)?.id !== topic.id) return false;
    let isAtEnd = true;
    for (let index = 0; index < topic.partitions.length && !isStopping(); index++) {
      const history = fixture.ledger.of(topic.id, index);
      const offset = Math.max(0, committed[index]!);
      // A consumer notices a loss by the leader epoch, and asks for its offset again.
      if (branches.get(history) !== history.records) return false;
      this.#checkNoSkip(history, offset);
      if (!(await this.#step(history, offset))) isAtEnd = false;
    }
    return isAtEnd;
  }

  #checkNoSkip(history: PartitionHistory, committed: number): void {
    const skipped = history.records
      .slice(0, committed)
      .find(
        (one) =>
          one &&
          !this.#done.has(one) &&
          isShown(one, history.records) &&
          !one.isReleased &&
          !history.isRemovable(one) &&
          !history.excuses.covers('old commit', one.offset),
      );
    if (skipped !== undefined)
      throw new Violation(
        `the consumer group skips offset ${skipped.offset} of ${history.name}: it continues at ${committed}`,
      );
  }

  /** Returns true if there was nothing to read. */
  async #step(history: PartitionHistory, committed: number): Promise<boolean> {
    const server = this.#fixture.ledger.leaderOf(history);
    if (server === undefined) return false;
    const { stored, lastStableOffset } = history.newest!.leader;
    const { logStartOffset, logEndOffset } = stored.log;
    // As with `auto.offset.reset=earliest`.
    const offset = committed < logStartOffset || committed > logEndOffset ? logStartOffset : committed;
    if (offset >= lastStableOffset) return true;
    const { oldReader } = this.#fixture;
    if (oldReader !== undefined && this.#oldChoices.chance(0.5)) {
      await this.#stepAsOld(oldReader, history, offset);
      return false;
    }
    const branch = history.records;
    const { next, records, hidden } = await this.#fixture.reader.fetch({
      server,
      history,
      offset,
      isCommitted: true,
    });
    for (const record of records) if (!hidden.includes(record)) this.#done.add(record);
    const epoch = records.at(-1)?.epoch ?? -1;
    if (next === offset || branch !== history.records) return false;
    // A commit that arrives after a loss can pass a transaction that is open again, as that of a running consumer without a group does.
    const passed = history.records
      .slice(0, next)
      .filter((one) => one && !this.#done.has(one) && !isShown(one, history.records));
    for (const record of passed) this.#done.add(record);
    const isConfirmed = await this.#commit(history, next, epoch);
    if (isConfirmed && branch === history.records) for (const record of passed) this.#done.delete(record);
    return false;
  }

  async #stepAsOld(reader: OldReader, history: PartitionHistory, offset: number): Promise<void> {
    const { topic } = history.newest!.leader;
    const { next, records } = await reader.fetch({
      history,
      offset,
      version: this.#oldChoices.between(0, 3),
    });
    for (const record of records) this.#done.add(record);
    if (next === offset) return;
    const connection = await atCoordinator(this.#cluster, readersId, async (found) => found.connection);
    const target = { connection, topic, partition: history.index };
    const error = await attempted(oldCommit(target, this.#oldChoices.between(0, 1), readersId, next));
    if (error === 'NONE') this.#fixture.count('old commit');
    // The commit has only the name of the topic. The administrator must not give that name to another topic while it may still arrive.
    if (error === undefined) await this.#fixture.world.sleep(requestLifeMs(this.#fixture));
  }

  /** It names the topic by its id, so that a late commit never reaches another topic with the same name. */
  async #commit(
    { topicId, index: partitionIndex }: PartitionHistory,
    committedOffset: number,
    committedLeaderEpoch: number,
  ): Promise<boolean> {
    const partitions = [
      offsetCommitRequestPartition({ partitionIndex, committedOffset, committedLeaderEpoch }),
    ];
    const request = offsetCommitRequest({
      groupId: readersId,
      topics: [offsetCommitRequestTopic({ topicId, partitions })],
    });
    const { topics } = await atCoordinator(this.#cluster, readersId, ({ connection }) =>
      connection.request(offsetCommitApi, request),
    );
    const isConfirmed = topics[0]!.partitions[0]!.errorCode === 0;
    if (isConfirmed) this.#fixture.count('commit of the consumer group');
    return isConfirmed;
  }
}
