/**
 * The committed records of one partition. The history grows with the high watermarks of the leaders. It gets shorter only when a new leader
 * lacks records, and that is a violation unless a command has named the loss beforehand and no object in the bucket has them.
 *
 *   leader epoch 3    a b c d e        records
 *   leader epoch 4    a b c            the administrator has elected a stale replica: d and e are lost
 *                     a b c f g        records; a leader of epoch 3 that still runs goes on in the first list
 */
import { lastLossEpoch } from '../../../../broker/core/metadata/partition-image.ts';
import type { PartitionLeader } from '../../../../broker/host/replication/partition-leader.ts';
import type { HostedTopic } from '../../../../broker/host/replication/hosting/hosted-topics.ts';
import type { PartitionLog } from '../../../../broker/log/partition-log.ts';
import type { TopicId } from '../../../../common/base/brand.ts';
import { Violation } from '../../../support/violation.ts';
import type { SimMachine } from '../../world/sim-machine.ts';
import { type ExcusedRange, RangeExcuses, type UseExcuse } from './excuses.ts';
import {
  type Fate,
  isReset,
  isSameRecord,
  isShown,
  isTransactional,
  outcomeOf,
  storedOffsets,
  type WrittenRecord,
  WrittenRecords,
} from './written-records.ts';

export interface HistoryWatcher {
  readonly excuse: UseExcuse;
  /** Topics have `unclean.leader.election.enable`, which names the loss of each unclean election. */
  readonly electsUncleanly: boolean;
  nowMs(): number;
  /** True if an intact object has the record, and was there at `sinceMs` already. */
  isInBucket(history: PartitionHistory, record: WrittenRecord, sinceMs?: number): boolean;
  onCommitted(record: WrittenRecord, history: PartitionHistory, term: Term): void;
  /** True if a fault has ever removed or damaged an object with the record. */
  wasHarmed(history: PartitionHistory, record: WrittenRecord): boolean;
  /** The start of a leader's log has passed these records. Some may be released already. */
  onStartMoved(history: PartitionHistory, passed: readonly WrittenRecord[], term: Term): void;
  /** The log of the new leader has records from before its election up to `keptEnd`. */
  onLoss(history: PartitionHistory, formerEnd: number, keptEnd: number): void;
}

/** One leader epoch, and how far the model has followed it. */
export interface Term {
  readonly leader: PartitionLeader;
  readonly machine: SimMachine;
  /** The topic as the broker of this leader knows it. */
  readonly topic: HostedTopic;
  readonly records: WrittenRecord[];
  written: number;
  start: number;
  /** The local start before the present event. */
  localStart: number;
}

/** An unclean election. It may send groups back to records that the log still has. */
export interface GroupReturn {
  readonly leaderEpoch: number;
  /** A command has named the loss from here on, and the elected replica does not know these records as committed. */
  readonly offset: number;
  /** The first record of the transactions that are open at `offset`, or else `offset`. */
  readonly reopenedOffset: number;
}

export class PartitionHistory {
  readonly topicId: TopicId;
  readonly index: number;
  readonly written: WrittenRecords = new WrittenRecords();
  /** All names that the partition has had, such as `orders-0`. */
  readonly names: Set<string> = new Set();
  readonly returns: GroupReturn[] = [];
  readonly excuses: RangeExcuses = new RangeExcuses((excuse) => this.#watcher.excuse(excuse));
  /** The leader epochs in which the administrator has turned tiering off. */
  readonly givingEpochs: Set<number> = new Set();
  name = '';
  /** By offset. Offsets that were deleted before a restore may have no entry. */
  records: WrittenRecord[] = [];
  /** A recovery plans to copy the partition again, and has seen this end. The mirror may copy more until the cut, which uses it up. */
  recopiedFrom: number = Infinity;
  /** An election or a restore has changed the history. `excuses` has the offsets that may have suffered. */
  hasChanged = false;
  /** Compaction may have removed the records below this offset. It grows while a broker has that policy. */
  compactedEnd = 0;
  wasCompacted = false;
  wasTiered = false;
  /** The topic has had `remote.log.copy.disable`. */
  wasUncopied = false;
  /** The highest offset that a confirmed DeleteRecords has named. */
  confirmedStart = 0;
  /** The start of the log after the last restore. */
  restoredStart = 0;
  /** The leader in the highest epoch. */
  newest: Term | undefined;
  /** The history of the lost cluster, until the partition has its first leader after a restore. */
  beforeRestore: readonly WrittenRecord[] | undefined;
  readonly #watcher: HistoryWatcher;
  readonly #terms = new WeakMap<PartitionLeader, Term>();
  /** By leader epoch, the simulated time at which the first broker has learned of it. */
  readonly #electedAtMs = new Map<number, number>();
  /** Compaction had removed these before a loss, which may have taken the later records of their keys. */
  readonly #compacted = new Set<WrittenRecord>();
  /** Each loss and each unclean election begins a new list of records. Oldest first. */
  #branches = [{ firstEpoch: -1, records: this.records }];

  constructor(topicId: TopicId, index: number, watcher: HistoryWatcher) {
    this.topicId = topicId;
    this.index = index;
    this.#watcher = watcher;
  }

  /** Call it when a broker has new metadata. */
  noteTopic({ name, config, image }: HostedTopic): void {
    const epoch = image.partitions[this.index]?.leaderEpoch ?? -1;
    if (!this.#electedAtMs.has(epoch)) this.#electedAtMs.set(epoch, this.#watcher.nowMs());
    this.name = `${name}-${this.index}`;
    this.names.add(this.name);
    this.wasCompacted ||= config.cleanupPolicy.includes('compact');
    this.wasTiered ||= config.remoteStorageEnable;
    this.wasUncopied ||= config.remoteLogCopyDisable;
  }

  /** Call it after each event of the leader's broker. */
  follow(leader: PartitionLeader, machine: SimMachine, topic: HostedTopic): void {
    const { log } = leader.stored;
    const known = this.newest?.leader === leader ? this.newest : this.#terms.get(leader);
    const term = known ?? this.#begin(leader, machine, topic);
    if (term.written < log.writtenOffset) this.written.copy(log, machine.disk, term.written);
    term.written = log.writtenOffset;
    const end = Math.min(leader.highWatermark, log.writtenOffset);
    if (term.records.length < end) this.#commit(term, end);
    if (term.start < log.logStartOffset) this.#moveStart(term, log.logStartOffset);
    term.localStart = log.localStartOffset;
  }

  /** A command has said that the records from this offset on will be lost. The next loss uses that up. */
  nameLoss(from: number): void {
    this.excuses.revoke('named loss');
    this.excuses.grant('named loss', { from, end: Infinity });
  }

  /** A mirror has copied a record of `source`. */
  inherit(source: PartitionHistory): void {
    this.hasChanged ||= source.hasChanged;
    this.wasCompacted ||= source.wasCompacted;
    this.compactedEnd = Math.max(this.compactedEnd, source.compactedEnd);
    this.excuses.inherit(source.excuses, ['lost marker', 'forgotten producer', 'restored topic']);
  }

  /** True if the transaction of the record was open at a change of the history. Another marker may then end it. */
  mayHaveLostMarker({ offset, batch }: WrittenRecord): boolean {
    const own = this.records.filter((one) => one.batch.header.producerId === batch.header.producerId);
    const markers = own.filter((one) => one.batch.isControl).map((one) => one.offset);
    const begun = markers.findLast((one) => one < offset) ?? -1;
    const first = Math.min(offset, own.find((one) => one.offset > begun)?.offset ?? offset);
    const last = markers.find((one) => one > offset) ?? Infinity;
    return this.excuses.covers('lost marker', first, last) || this.excuses.covers('restored topic', first);
  }

  /** All disks are lost. The restored log must have `promised`, and may have more. */
  expectRestore(promised: readonly WrittenRecord[]): void {
    this.beforeRestore ??= this.records;
    this.#keepOutcomes();
    for (const record of this.records)
      if (record !== undefined && promised[record.offset] !== record) this.#lose(record);
    this.records = promised.slice();
    this.#branches = [{ firstEpoch: -1, records: this.records }];
    this.#electedAtMs.clear();
    this.givingEpochs.clear();
    this.excuses.revoke('named loss');
    this.newest = undefined;
    this.hasChanged = true;
  }

  /** True if compaction may have removed the record. */
  isRemovable(record: WrittenRecord): boolean {
    if (record.offset >= this.compactedEnd || isReset(record)) return false;
    if (this.#compacted.has(record)) return true;
    const { records } = this;
    if (record.value === null || !isShown(record, records)) return true;
    return records.some(
      (later) => later?.key === record.key && later.offset > record.offset && isShown(later, records),
    );
  }

  /** True if a consumer with read_committed could get the record, in this history or in a former one. */
  wasShown(record: WrittenRecord): boolean {
    if (record.committedAtMs === undefined) return false;
    if (!isTransactional(record)) return !record.batch.isControl;
    const { records } = this;
    return (
      record.formerOutcomes.has('commit') || (records[record.offset] === record && isShown(record, records))
    );
  }

  /** True if the start or compaction may have removed the record. A loss may since have taken the reason for that. */
  mayLack(record: WrittenRecord): boolean {
    if (record.isReleased || (this.records[record.offset] === record && this.isRemovable(record)))
      return true;
    if (record.offset >= this.compactedEnd || !this.hasChanged || isReset(record)) return false;
    if (record.value === null || record.batch.isControl || record.formerOutcomes.has('abort')) return true;
    return this.written
      .all()
      .some((later) => later.key === record.key && later.offset > record.offset && this.wasShown(later));
  }

  /** The log need not have these records any more. */
  release(records: readonly WrittenRecord[], fate?: Fate): void {
    for (const record of records.flat()) {
      // A record can outlive its last disk, because its upload may still arrive.
      const hasSurvived = record.fate === 'fault' && !record.isReleased && fate === 'retention';
      record.isReleased = true;
      record.leftAtMs = Math.min(record.leftAtMs, this.#watcher.nowMs());
      if (record.fate === undefined || fate === 'deletion' || hasSurvived) record.fate = fate;
    }
  }

  /** The records of the history that the log lacks, although it should still have them. */
  missingIn(log: PartitionLog): WrittenRecord[] {
    return this.records
      .slice(log.logStartOffset)
      .filter((record) => this.written.in(log, record.offset) !== record && !this.isRemovable(record));
  }

  #keepOutcomes(): void {
    const rests = new Map<unknown, WrittenRecord[]>();
    for (const record of this.records.flat().reverse()) {
      const { producerId } = record.batch.header;
      if (record.batch.isControl) rests.set(producerId, [record]);
      if (!isTransactional(record)) continue;
      const outcome = outcomeOf(record, this.records);
      const rest = rests.get(producerId) ?? [];
      record.formerOutcomes.add(outcome);
      if (outcome === 'commit') record.formerRest = rest;
      rests.set(producerId, [record, ...rest]);
    }
  }

  #lose(record: WrittenRecord): void {
    record.isLost = true;
    record.lostAtMs = this.#watcher.nowMs();
    record.leftAtMs = Math.min(record.leftAtMs, record.lostAtMs);
    if (this.#watcher.wasHarmed(this, record)) record.fate ??= 'fault';
  }

  #begin(leader: PartitionLeader, machine: SimMachine, topic: HostedTopic): Term {
    const { leaderEpoch } = leader;
    const { log } = leader.stored;
    this.written.copy(log, machine.disk, 0);
    const isNewest = leaderEpoch > (this.newest?.leader.leaderEpoch ?? -1);
    if (isNewest) {
      this.#releaseRecopied(topic);
      this.#adopt(leader, machine, topic);
    }
    this.hasChanged ||= leader.isUnclean;
    // A mirror makes the log follow another cluster, which may have the records.
    const isSameHistory = isNewest && !this.hasChanged && topic.image.mirror === undefined;
    if (isSameHistory && log.logStartOffset < this.confirmedStart)
      throw new Violation(`a clean election brings back the deleted records of ${this.name}`);
    const { records } = this.#branches.findLast(({ firstEpoch }) => firstEpoch <= leaderEpoch)!;
    const term = { leader, machine, topic, records, written: log.writtenOffset, start: 0, localStart: 0 };
    this.#terms.set(leader, term);
    if (isNewest) this.newest = term;
    return term;
  }

  /** The records get no fate, so the account still asks for them. */
  #releaseRecopied({ image }: HostedTopic): void {
    const cut = image.mirror?.partitions[this.index]?.cuts.at(-1);
    if (cut === undefined || cut.leaderEpoch <= (this.newest?.leader.leaderEpoch ?? Infinity)) return;
    this.release(this.records.slice(this.recopiedFrom));
    this.recopiedFrom = Infinity;
  }

  #noteReturn(leaderEpoch: number, offset: number): void {
    const before = this.records.slice(0, offset);
    const open = before.flat().find((one) => isTransactional(one) && outcomeOf(one, before) === undefined);
    this.returns.push({ leaderEpoch, offset, reopenedOffset: open?.offset ?? offset });
  }

  /** True if the disk has a record whose object a fault has taken. The bucket then cannot replace that log. */
  #hasHarmedRecord(log: PartitionLog): boolean {
    return this.records
      .slice(log.localStartOffset, log.logEndOffset)
      .some((one) => this.written.in(log, one.offset) === one && this.#watcher.wasHarmed(this, one));
  }

  #noteCompacted(log: PartitionLog, { disk }: SimMachine, end: number): void {
    const stored = storedOffsets(log, disk);
    for (const record of this.records.slice(log.localStartOffset, end).flat())
      if (!stored.has(record.offset) && this.isRemovable(record)) this.#compacted.add(record);
  }

  /** True if the cluster says that it may have lost records since the last leader. */
  #admitsLoss({ isUnclean }: PartitionLeader, { image }: HostedTopic): boolean {
    const knownEpoch = this.newest?.leader.leaderEpoch ?? Infinity;
    return isUnclean || lastLossEpoch(image.partitions[this.index]) > knownEpoch;
  }

  /** `from` is the end of the former history in the new log, and `end` that of the log. */
  #excuseChange({ from, end }: ExcusedRange, log: PartitionLog, isRestore: boolean): void {
    this.excuses.grant('lost marker', { from, end });
    this.excuses.grant('missing object', { from: 0, end });
    // A log that continues after its objects has no state of producers. Nor can it read a compacted batch again.
    const forgottenEnd = isRestore || this.wasCompacted ? end : log.localStartOffset;
    this.excuses.grant('forgotten producer', { from: 0, end: forgottenEnd });
  }

  /** Fails unless each of the missing records may be lost. */
  #checkLoss(leader: PartitionLeader, topic: HostedTopic, missing: readonly WrittenRecord[]): void {
    const { log } = leader.stored;
    const isRestore = this.beforeRestore !== undefined;
    const admitsLoss = this.#admitsLoss(leader, topic);
    if (admitsLoss && this.#watcher.electsUncleanly && !topic.name.startsWith('__'))
      this.excuses.grant('automatic loss', { from: 0, end: this.records.length });
    const lacksObject = (one: WrittenRecord): boolean =>
      (admitsLoss || isRestore) &&
      this.#watcher.wasHarmed(this, one) &&
      this.#watcher.excuse('missing object');
    const isInNewEpoch = (one: WrittenRecord): boolean =>
      isRestore && isSameRecord(this.written.in(log, one.offset), one);
    const needed = missing.filter(
      (one) => !one.isReleased && !one.isLost && !isInNewEpoch(one) && !lacksObject(one),
    );
    const unnamed = needed.find(
      ({ offset }) =>
        !this.excuses.covers('named loss', offset) && !this.excuses.covers('automatic loss', offset),
    );
    if (unnamed !== undefined)
      throw new Violation(
        `${isRestore ? 'a restore' : 'an election'} loses offset ${unnamed.offset} of ${this.name}, and no command has named that`,
      );
    // An upload may arrive after the election. The account then asks for its records among the kept ones.
    const electedAtMs = this.#electedAtMs.get(leader.leaderEpoch);
    const saved = needed.find((record) => this.#watcher.isInBucket(this, record, electedAtMs));
    if (saved !== undefined && !isRestore && !this.#hasHarmedRecord(log))
      throw new Violation(
        `an election loses offset ${saved.offset} of ${this.name}, although the bucket has it`,
      );
  }

  /** Makes the log of a new leader the history. */
  #adopt(leader: PartitionLeader, machine: SimMachine, topic: HostedTopic): void {
    const { leaderEpoch, isUnclean, highWatermark } = leader;
    const { log } = leader.stored;
    const missing = this.missingIn(log);
    this.#checkLoss(leader, topic, missing);
    const namedFrom = Math.min(
      this.excuses.extentOf('named loss').from,
      this.excuses.extentOf('automatic loss').from,
    );
    this.excuses.revoke('automatic loss');
    const isRestore = this.beforeRestore !== undefined;
    if (isRestore) this.restoredStart = log.logStartOffset;
    this.beforeRestore = undefined;
    const formerEnd = this.records.length;
    // The leader may have appended an offset gap already.
    const keptEnd =
      log.epochs.starts.find(({ epoch }) => epoch === leaderEpoch)?.startOffset ?? log.logEndOffset;
    const end = Math.min(missing[0]?.offset ?? formerEnd, keptEnd);
    const hasLoss = end < formerEnd;
    if (isUnclean) this.#noteReturn(leaderEpoch, Math.min(end, Math.max(namedFrom, highWatermark)));
    if (hasLoss || isUnclean || isRestore)
      this.#excuseChange({ from: end, end: log.logEndOffset }, log, isRestore);
    if (hasLoss) this.#keepOutcomes();
    if (hasLoss && this.wasCompacted) this.#noteCompacted(log, machine, end);
    for (const record of this.records.slice(end)) if (record !== undefined) this.#lose(record);
    // The former leader needs no other replica to commit more, also if this election has lost nothing so far.
    if (hasLoss || isUnclean) {
      this.records = this.records.slice(0, end);
      this.#branches.push({ firstEpoch: leaderEpoch, records: this.records });
    }
    if (hasLoss) {
      this.excuses.revoke('named loss');
      this.hasChanged = true;
      this.#watcher.onLoss(this, formerEnd, keptEnd);
    }
    for (const record of this.records) if (record !== undefined) record.isLost = false;
  }

  #commit(term: Term, end: number): void {
    const { leader, records } = term;
    const { log } = leader.stored;
    for (let offset = Math.max(records.length, log.logStartOffset); offset < end; offset++) {
      const record = this.written.in(log, offset);
      // A replica that has copied a compacted log does not know the epochs of its gaps.
      if (record === undefined && (this.wasCompacted || this.written.blankOffsets.has(offset))) continue;
      if (record === undefined)
        throw new Violation(`offset ${offset} of ${this.name} has a wrong leader epoch`);
      record.committedAtMs ??= this.#watcher.nowMs();
      if (records === this.records) record.isLost = false;
      else if (!this.#isInNewestLog(record)) this.#lose(record);
      // A former leader has taken this marker, so its transaction stays open in the present log.
      if (records !== this.records && record.batch.isControl)
        this.excuses.grant('lost marker', { from: this.records.length, end: this.records.length });
      records[offset] = record;
      this.#watcher.onCommitted(record, this, term);
    }
    records.length = end;
  }

  #isInNewestLog(record: WrittenRecord): boolean {
    const log = this.newest?.leader.stored.log;
    return log !== undefined && this.written.in(log, record.offset) === record;
  }

  #moveStart(term: Term, start: number): void {
    const passed = term.records.slice(term.start, start).flat();
    term.start = start;
    this.#watcher.onStartMoved(this, passed, term);
    this.release(passed);
  }
}
