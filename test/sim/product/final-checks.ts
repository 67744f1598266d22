/**
 * The end of each run. The cluster must work and obey retention, with a tiered topic also during an outage of the bucket. Then both groups
 * must get all records, a missing object must be reported, each replica must serve the whole history, and nothing may stay that is not needed.
 */
import assert from 'node:assert/strict';
import { bucketDirectoryId } from '../../../broker/core/metadata/feature-records/restore-state.ts';
import {
  isForwardedProducerId,
  unforwardedProducerId,
} from '../../../broker/core/partition/producer-id-ranges.ts';
import { listingLimits } from '../../../broker/features/bucket/rules/listing-limits.ts';
import { isTiered } from '../../../broker/features/tiering/rules/tiering-rules.ts';
import type { Replica } from '../../../broker/host/replication/replica.ts';
import { listKept } from '../../../client/kept/kept-list.ts';
import { isTransactionalBatch } from '../../../common/protocol/record-batch.ts';
import { Violation } from '../../support/violation.ts';
import { simEpochMs } from '../world/sim-clock.ts';
import type { Desk } from './admin/desk.ts';
import { abortHanging } from './admin/elections.ts';
import { untilAllLead } from './admin/restores.ts';
import { deleteBefore } from './admin/topic-changes.ts';
import { resumeRetention } from './admin/paused-retention.ts';
import { retentionBytes, retentionMs } from './admin/topic-lives.ts';
import { delayingFaults } from './bucket-faults.ts';
import { checkBudgets } from './budgets.ts';
import type { Traffic } from './clients/traffic.ts';
import { newestTime, type Read } from './model/checked-reader.ts';
import { checkClientLists } from './model/client-lists.ts';
import { replicaOn } from './model/ledger.ts';
import type { PartitionHistory } from './model/partition-history.ts';
import { hasOffset, lateRequestMs } from './model/watched-bucket.ts';
import { isReset, type WrittenRecord } from './model/written-records.ts';
import { checkLossIsSurvived } from './racks.ts';
import type { Registry } from './registry/registry.ts';
import { alignClocks } from './clocks.ts';
import { attempted, insist, type Fixture } from './fixture.ts';

const readMsMax = 60_000;
/** A segment is rolled after 2 s, retention runs each second, and timestamps are up to 2 s old. */
const retentionSlackMs = 8_000;
/** The time for the deletion of one page of objects. Only runs with small pages fill one. */
const pageDeletionMsMax = 15_000;

/** Deleted segments stay for a running restore point. If it fails, that takes 30 s for each of its four steps, and a minute more. */
const failingPointMsMax = 200_000;

const ledBy = ({ newest }: PartitionHistory) => newest!.leader;

/** A record of format 0 has no timestamp, so it ages from the time of its write. */
const timeOf = ({ content, committedAtMs }: WrittenRecord): number =>
  content.timestamp >= 0 ? content.timestamp : simEpochMs + committedAtMs!;

/** The last offset of each idempotent producer. A reset marker keeps only the producers of forwarded writes, under their real ids. */
function lastOffsetsOf(records: readonly WrittenRecord[]): Map<number, number> {
  let lastOffsets = new Map<number, number>();
  for (const record of records.flat()) {
    const { bytes, header, lastOffset } = record.batch;
    if (isReset(record)) {
      const forwarded = [...lastOffsets].filter(([id]) => isForwardedProducerId(id));
      lastOffsets = new Map(forwarded.map(([id, offset]) => [unforwardedProducerId(id), offset]));
    } else if (!isTransactionalBatch(bytes, 0) && header.producerId >= 0)
      lastOffsets.set(Number(header.producerId), lastOffset);
  }
  return lastOffsets;
}

export class FinalChecks {
  readonly #desk: Desk;
  readonly #fixture: Fixture;
  readonly #traffic: Traffic;
  readonly #registry: Registry | undefined;

  constructor(desk: Desk, traffic: Traffic, registry: Registry | undefined) {
    this.#desk = desk;
    this.#fixture = desk.fixture;
    this.#traffic = traffic;
    this.#registry = registry;
  }

  /** `work` are the faults that have not ended yet. */
  async run(work: readonly Promise<void>[]): Promise<void> {
    const { world, machines, ledger, setup } = this.#fixture;
    await Promise.all(work);
    if (setup.features.has('racks'))
      await checkLossIsSurvived(this.#fixture, () => this.#traffic.acknowledged);
    const hasTieredTopic = ledger.histories.some(({ wasTiered }) => wasTiered);
    if (hasTieredTopic) await this.#checkOutage();
    else await this.#checkWork('after the faults');
    await this.#traffic.finish();
    if (this.#registry !== undefined) await this.#registry.finish();
    await untilAllLead(this.#fixture);
    const skews = machines.map(({ clock }) => clock.skewMs);
    // A topic refuses records that are more than an hour ahead. Dead letters then wait until the clocks are corrected.
    if (Math.max(...skews) - Math.min(...skews) > 3_600_000) alignClocks(this.#fixture);
    await this.#checkGroups();
    // A marker may have the time of a clock that was ahead.
    if (skews.some((skewMs) => skewMs !== 0)) alignClocks(this.#fixture);
    // New leaders find the objects of late requests at once, and not after an hour.
    if (hasTieredTopic || setup.faults.some((name) => delayingFaults.includes(name)))
      await world.sleep(lateRequestMs);
    checkClientLists(this.#fixture);
    checkBudgets(this.#fixture);
    await this.#cutPower();
    await this.#checkMissingObject();
    for (const history of this.#histories) await this.#checkReplicas(history);
    if (this.#registry !== undefined) await this.#registry.checkAfterRestart();
    await this.#checkAtRest();
    this.#traffic.check();
    checkClientLists(this.#fixture);
  }

  /** The partitions of the topics that have producers. */
  get #histories(): PartitionHistory[] {
    const fixture = this.#fixture;
    return fixture.topics
      .filter(({ name }) => fixture.topicNames.includes(name))
      .flatMap(({ id, partitions }) => partitions.map((_, index) => fixture.ledger.of(id, index)));
  }

  #replicasOf(history: PartitionHistory): Replica[] {
    return this.#fixture.servers.flatMap((server) => replicaOn(server, history) ?? []);
  }

  async #cutPower(): Promise<void> {
    const fixture = this.#fixture;
    for (const server of fixture.servers) server.cutPower(0);
    const isQuiet = (history: PartitionHistory): boolean =>
      fixture.ledger.leaderOf(history) !== undefined &&
      this.#replicasOf(history).every(
        ({ highWatermark }) => highWatermark === ledBy(history).stored.log.logEndOffset,
      );
    await fixture.until(
      'all replicas have all records',
      () => fixture.hasAllCopies && this.#histories.every(isQuiet),
    );
    await untilAllLead(fixture);
  }

  async #checkOutage(): Promise<void> {
    const fixture = this.#fixture;
    const { server } = fixture.bucket;
    // A broker that has not downloaded its logs yet cannot start without the bucket.
    const isDownloaded = (): boolean =>
      fixture.topics.length > 0 &&
      fixture.topics.every(({ partitions }) =>
        partitions.every(({ directories }) => !directories.includes(bucketDirectoryId)),
      );
    if (
      fixture.servers.some(({ settings }) => settings.some((one) => one.startsWith('caudal.remote.restore=')))
    )
      await fixture.until('the restore has ended on all brokers', isDownloaded);
    // An unclean leader serves nothing until it has listed the objects.
    await fixture.until('no elected replica waits for the bucket', () =>
      fixture.topics.every(({ partitions }) =>
        partitions.every(({ leader, leaderRecoveryState }) => leader < 0 || leaderRecoveryState === 0),
      ),
    );
    fixture.note('the bucket is down');
    server.refusal = fixture.prng.pick(['denied', 'unavailable']);
    await fixture.until(
      'during an outage, all brokers serve with all replicas in sync',
      () => fixture.hasAllCopies,
    );
    // The next leaders have never listed their objects. An automatic unclean election would wait for the bucket.
    const kills = fixture.ledger.electsUncleanly ? 0 : fixture.prng.between(1, 3);
    for (const one of fixture.prng.shuffle([...fixture.servers]).slice(0, kills)) one.kill(0);
    await this.#checkWork('during an outage');
    server.heal();
  }

  async #checkWork(when: string): Promise<void> {
    const fixture = this.#fixture;
    const { acknowledged } = this.#traffic;
    await fixture.until(`${when}, all brokers serve with all replicas in sync`, () => fixture.hasAllCopies);
    await fixture.until(`${when}, producers go on`, () => this.#traffic.acknowledged > acknowledged);
    // A record that was written while a clock was ahead expires late.
    const { ledger, setup } = fixture;
    if (
      setup.features.has('retention by time') &&
      !(ledger.clocks.spreadMs > 0 && ledger.excuse('unchecked retention'))
    ) {
      // Metadata that was lost may have had the end of a pause.
      await resumeRetention(this.#desk);
      await fixture.world.sleep(retentionMs + retentionSlackMs);
      await fixture.until(
        `${when}, expired records leave the disks`,
        () => this.#histories.every((one) => this.#obeysRetention(one)),
        20_000,
      );
    }
    for (const history of fixture.setup.features.has('retention by size') ? this.#histories : []) {
      const claim = `${when}, ${history.name} obeys retention.bytes`;
      await fixture.until(claim, () => this.#obeysSize(history, 'kept'), 20_000);
      await fixture.until(`${claim} on its disks`, () => this.#obeysSize(history, 'all'), failingPointMsMax);
    }
  }

  /**
   * Retention deletes the oldest segment if the others still have `retention.bytes`. A follower may have smaller
   * segments than its leader, and needs each one with records that the leader's disk has.
   */
  #obeysSize(history: PartitionHistory, counted: 'kept' | 'all'): boolean {
    const replicas = this.#replicasOf(history);
    return replicas.every(({ stored: { log } }) => {
      const { cleanupPolicy } = log.config;
      const segments = log.segments.slice(counted === 'all' ? 0 : log.segmentIndexFor(log.logStartOffset));
      const oldest = segments[0]!;
      const laterBytes = segments.slice(1).reduce((sum, { size }) => sum + size, 0);
      if (!cleanupPolicy.includes('delete') || laterBytes < retentionBytes) return true;
      const led = replicas.find(({ leader }) => leader !== undefined)?.stored.log;
      return led !== undefined && led !== log && oldest.nextOffset > led.localStartOffset;
    });
  }

  /** Compaction joins old records with new ones in one segment, which then expires with the new ones, as in Kafka. */
  #obeysRetention(history: PartitionHistory): boolean {
    const now = this.#fixture.machines[0]!.clock.wall();
    return this.#replicasOf(history).every(({ stored: { log } }) => {
      const oldest = history.records
        .slice(log.localStartOffset)
        .find((one) => one?.batch.isControl === false);
      if (oldest === undefined || now - timeOf(oldest) < retentionMs + retentionSlackMs) return true;
      return oldest.offset < history.compactedEnd && this.#fixture.ledger.excuse('joined segments');
    });
  }

  async #checkGroups(): Promise<void> {
    const { fixture, group, queue } = this.#desk;
    const hasEnded = ({ lastStableOffset, highWatermark }: Replica): boolean =>
      lastStableOffset === highWatermark;
    await insist(fixture, 'see the end of each transaction', async () => {
      if (this.#histories.flatMap((history) => this.#replicasOf(history)).every(hasEnded)) return true;
      await abortHanging(this.#desk);
      return false;
    });
    await group.stop();
    if (fixture.setup.features.has('group'))
      for (const name of fixture.topicNames)
        await insist(fixture, `let the consumer group read ${name}`, () => group.readOn(name));
    await queue?.finish();
  }

  /** Reads up to `end`, or until it gets KAFKA_STORAGE_ERROR. Returns true in the first case. */
  async #read(read: Read, end: number): Promise<boolean> {
    const { world, reader } = this.#fixture;
    const endMs = world.timers.nowMs + readMsMax;
    for (let { offset } = read; ;) {
      const log = replicaOn(read.server, read.history)?.stored.log;
      // A fold may remove the partition.
      if (log === undefined) return true;
      offset = Math.max(offset, log.logStartOffset);
      if (offset >= end) return true;
      assert.ok(world.timers.nowMs < endMs, `a reader stays at offset ${offset} of ${log.name}`);
      const result = await attempted(reader.fetch({ ...read, offset }));
      if (result?.error === 'KAFKA_STORAGE_ERROR') return false;
      if (result?.error === 'NONE') offset = result.next;
      else await world.sleep(100);
    }
  }

  /** The brokers have just started, so they have nothing in memory. */
  async #checkMissingObject(): Promise<void> {
    const { prng, ledger, bucket, world } = this.#fixture;
    // A leader may take a missing object from before a change of the history for a deletion that it has missed.
    const firstOf = (one: PartitionHistory): number =>
      Math.max(
        ledBy(one).stored.log.logStartOffset,
        one.excuses.extentOf('missing object').end,
        one.excuses.extentOf('restored topic').end,
      );
    const tiered = this.#histories.filter((one) => ledBy(one).stored.log.hasRemoteRecords);
    const history = prng.shuffle(tiered).find((one) => firstOf(one) < ledBy(one).stored.log.localStartOffset);
    if (history === undefined) return;
    const server = ledger.leaderOf(history)!;
    const { log } = ledBy(history).stored;
    const offset = prng.chance(0.5)
      ? firstOf(history)
      : prng.between(firstOf(history), log.localStartOffset - 1);
    const record = history.records[offset];
    // A mirror fills its gaps with batches that have no records.
    if (record === undefined) return;
    const objects = bucket
      .objectsOf(history.topicId, history.index)
      .filter((one) => hasOffset(one, record.epoch, offset));
    // Each read needs the trailer, but not each block.
    const repairs = objects.map(({ key, dataBytes }) => bucket.harm(key, dataBytes));
    const isRead = await this.#read({ server, history, offset }, offset + 1);
    const reason = server.serving!.bucketStatus().problem?.reason;
    if (offset >= log.logStartOffset && !log.closed)
      assert.deepEqual(
        [isRead, reason],
        [false, 'damaged'],
        'a missing or damaged object causes no error or no alert',
      );
    for (const repair of repairs) repair();
    // The failure stays for the other fetches that have waited.
    await world.sleep(200);
  }

  async #checkReplicas(history: PartitionHistory): Promise<void> {
    const { servers, reader } = this.#fixture;
    const end = history.records.length;
    for (const server of servers) {
      const replica = replicaOn(server, history);
      if (replica === undefined) continue;
      const { log } = replica.stored;
      if (log.config.cleanupPolicy.includes('compact') && log.hasRemoteRecords)
        throw new Violation(
          `the compacted ${log.name} serves records from the bucket, where tombstones remove nothing`,
        );
      this.#checkProducers(history, replica);
      const isWhole = await this.#read({ server, history, offset: 0, isCommitted: true }, end);
      assert.ok(isWhole, `a replica of ${log.name} cannot read the intact bucket`);
    }
    await attempted(reader.lookUp(history, newestTime));
    await this.#checkOldConsumer(history);
  }

  /** An old consumer must reach the last record, also if markers and empty batches fill whole responses. */
  async #checkOldConsumer(history: PartitionHistory): Promise<void> {
    const { oldReader, ledger, world, prng } = this.#fixture;
    if (oldReader === undefined) return;
    // Only from version 3 on, a response has a first batch that exceeds the limit.
    const read = prng.chance(0.5) ? { version: 3, maxBytes: 1 } : { version: prng.between(0, 3) };
    const isDue = (one: WrittenRecord | undefined): boolean =>
      one?.batch.isControl === false && !one.isReleased && !history.isRemovable(one);
    let endMs = world.timers.nowMs + readMsMax;
    // A fold may remove the partition.
    for (let offset = 0; ledger.leaderOf(history) !== undefined;) {
      offset = Math.max(offset, ledBy(history).stored.log.logStartOffset);
      if (!history.records.slice(offset).some(isDue)) return;
      assert.ok(world.timers.nowMs < endMs, `an old consumer stays at offset ${offset} of ${history.name}`);
      const result = await attempted(oldReader.fetch({ ...read, history, offset }));
      if (result === undefined || result.next === offset) await world.sleep(100);
      else endMs = world.timers.nowMs + readMsMax;
      offset = result?.next ?? offset;
    }
  }

  /** The replica must recognise a retry of the last batch of each idempotent producer outside of transactions. */
  #checkProducers(history: PartitionHistory, { stored: { log } }: Replica): void {
    const { excuses } = history;
    for (const [id, lastOffset] of lastOffsetsOf(history.records.slice(log.logStartOffset))) {
      const known = log.producers.get(id)?.batches.at(-1)?.lastOffset ?? -1;
      // A mirror may copy the last batch only when compaction has emptied it.
      if (known === lastOffset || (known > lastOffset && history.written.blankOffsets.has(known))) continue;
      if (!excuses.covers('forgotten producer', lastOffset) && !excuses.covers('restored topic', lastOffset))
        throw new Violation(`a replica of ${history.name} has forgotten the last batch of producer ${id}`);
    }
  }

  async #checkAtRest(): Promise<void> {
    const fixture = this.#fixture;
    const { prng, bucket, ledger } = fixture;
    for (const history of this.#histories.filter(
      (one) => bucket.objectsOf(one.topicId, one.index).length > 0,
    ))
      await deleteBefore(this.#desk, history, prng.between(0, history.records.length));
    const hasOnlyNewRecords = ({ topic, stored: { log } }: Replica): boolean => {
      const { config } = fixture.brokers[0]!.replicas.visibleTopicByName(topic)!;
      return log.size === 0 || !isTiered(topic, config) || config.localRetentionMs !== 500;
    };
    await fixture.until('at rest, the disks have no old records', () =>
      this.#histories.flatMap((history) => this.#replicasOf(history)).every(hasOnlyNewRecords),
    );
    // The user knows of each object below the start, because the list of kept records has it.
    const isEachKnown = async (): Promise<boolean> => {
      if (this.#histories.some((one) => ledger.leaderOf(one) === undefined)) return false;
      const passed = this.#histories.flatMap((history) =>
        bucket
          .objectsOf(history.topicId, history.index)
          .filter(({ endOffset }) => endOffset <= ledBy(history).stored.log.logStartOffset)
          .filter(({ leaderEpoch, endOffset }) => history.records[endOffset - 1]?.epoch === leaderEpoch),
      );
      if (passed.length === 0) return true;
      await fixture.world.sleep(2_000);
      const { entries } = await listKept(this.#desk.cluster);
      return passed.every(({ topicId, index, baseOffset, endOffset }) =>
        entries.some(
          (one) =>
            one.place === 'bucket' &&
            one.topicId === topicId &&
            one.partition === index &&
            one.startOffset < endOffset &&
            baseOffset < one.endOffset,
        ),
      );
    };
    const counts = this.#histories.map(({ topicId, index }) => bucket.objectsOf(topicId, index).length);
    const deletionMs = Math.floor(Math.max(0, ...counts) / listingLimits.pageKeys) * pageDeletionMsMax;
    await insist(
      fixture,
      'see that at rest, each object is within retention or kept',
      isEachKnown,
      deletionMs,
    );
  }
}
