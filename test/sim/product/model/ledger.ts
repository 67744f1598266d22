/**
 * The model of one cluster: the committed records of all its partitions. It looks at a broker after each of its events. The administrator
 * tells it which deletions and losses a command has named. Any other loss is a violation.
 */
import { firstLeaderEpochOf } from '../../../../broker/core/metadata/feature-records/fold.ts';
import type { MetadataImage } from '../../../../broker/core/metadata/image.ts';
import { isRestoring } from '../../../../broker/core/metadata/feature-records/topic-restores.ts';
import { storedTopics } from '../../../../broker/core/metadata/topics.ts';
import type { HostedTopic } from '../../../../broker/host/replication/hosting/hosted-topics.ts';
import type { Replica } from '../../../../broker/host/replication/replica.ts';
import { isWritable } from '../../../../broker/core/metadata/feature-records/topic-mirror.ts';
import type { TopicId } from '../../../../common/base/brand.ts';
import { Violation } from '../../../support/violation.ts';
import type { SimServer } from '../../world/sim-server.ts';
import { simEpochMs } from '../../world/sim-clock.ts';
import type { SimWorld } from '../../world/sim-world.ts';
import { ClockErrors } from './clock-errors.ts';
import type { UseExcuse } from './excuses.ts';
import { checkStart, debtOf, expiredAmong, isBeyondRetention } from './log-start.ts';
import { type HistoryWatcher, PartitionHistory, type Term } from './partition-history.ts';
import { checkSavedKeys } from './saved-keys.ts';
import type { WatchedBucket } from './watched-bucket.ts';
import type { WrittenRecord } from './written-records.ts';

/** One partition on one broker. */
interface Place {
  readonly server: SimServer;
  readonly topic: HostedTopic;
  readonly history: PartitionHistory;
  readonly isCompacted: boolean;
  /** Objects were found for all offsets below this one that the replica has dropped. */
  coveredEnd: number;
}

export const replicaOn = (
  { serving }: SimServer,
  { topicId, index }: PartitionHistory,
): Replica | undefined => serving?.replicas.storedTopic(topicId)?.replicas[index];

/** The manual lets a cut begin this long before the time of its point. */
export const cutMsMax = 1_000;

export class Ledger implements HistoryWatcher {
  /** The administrator has deleted these topics for good, or a full disk may purge them. */
  readonly purgedTopics: Set<TopicId> = new Set();
  /** The administrator has deleted these topics, and may undelete them. */
  readonly deletedTopics: Set<TopicId> = new Set();
  /** A mirror has replaced these topics. They may be gone, but nobody has given up their records. */
  readonly replacedTopics: Set<TopicId> = new Set();
  /** A request that turns tiering off may reach these topics now. It gives up the records that their leaders lack on their disks. */
  readonly abandoningTopics: Set<TopicId> = new Set();
  readonly clocks: ClockErrors = new ClockErrors();
  readonly excuse: UseExcuse;
  electsUncleanly = false;
  /** A second cluster runs on this bucket. It applies retention at its own moments, whatever the start of a log here. */
  sharesBucket = false;
  /** A mirror cannot tell that from a restore. */
  tookBucketBack = false;
  /** The bucket must keep a lost record for this time. */
  lostKeptMs: number = Infinity;
  /** A broker has new metadata, or has ended. */
  readonly metadataListeners: (() => void)[] = [];
  readonly startListeners: ((history: PartitionHistory, start: number, passed: number) => void)[] = [];
  readonly lossListeners: ((history: PartitionHistory, formerEnd: number, keptEnd: number) => void)[] = [];
  readonly commitListeners: ((record: WrittenRecord, history: PartitionHistory, term: Term) => void)[] = [];
  /** Returns the records that only local retention lets the start of a log pass. The model of a mirror checks the others. */
  underLocalRetention: (
    passed: readonly WrittenRecord[],
    history: PartitionHistory,
    term: Term,
  ) => readonly WrittenRecord[] = (passed) => passed;
  /** True if the source of a mirror has compacted this forwarded value, and the copy has a later value of its key. */
  isReplaced: (value: string) => boolean = () => false;
  readonly #world: SimWorld;
  readonly #servers: readonly SimServer[];
  readonly #bucket: WatchedBucket;
  readonly #histories = new Map<string, PartitionHistory>();
  readonly #committedValues = new Set<string | null>();
  /** By the time of a restore point, the records that it must bring back. */
  readonly #promises = new Map<number, ReadonlyMap<PartitionHistory, readonly WrittenRecord[]>>();
  /** The time at which a restored topic has got its name. Infinity while it is hidden. */
  readonly #namedAtMs = new Map<TopicId, number>();
  /** The topics that the last restored point may lack, because their own restore was still running. */
  #unnamedAtPoint = new Set<TopicId>();
  readonly #turns: number[] = [];
  readonly #images: (MetadataImage | undefined)[] = [];
  /** They are looked up only when metadata changes, since a run has millions of events. */
  readonly #places: Place[][] = [];

  constructor(world: SimWorld, servers: readonly SimServer[], bucket: WatchedBucket, excuse: UseExcuse) {
    this.excuse = excuse;
    this.#world = world;
    this.#servers = servers;
    this.#bucket = bucket;
    bucket.onPoint = ({ timeMs, isCut }) => {
      checkSavedKeys(bucket, (topicId, index) => this.of(topicId, index));
      this.#promise(timeMs, isCut === true);
    };
    bucket.onDeletion = (topicId, index, epoch, offset) =>
      this.#checkDeletion(this.of(topicId, index), epoch, offset);
  }

  get histories(): PartitionHistory[] {
    return [...this.#histories.values()];
  }

  of(topicId: TopicId, index: number): PartitionHistory {
    const key = `${topicId}/${index}`;
    const history = this.#histories.get(key) ?? new PartitionHistory(topicId, index, this);
    this.#histories.set(key, history);
    return history;
  }

  partitionsOf(topicId: TopicId): PartitionHistory[] {
    return this.histories.filter((history) => history.topicId === topicId);
  }

  isPurged(topicId: TopicId): boolean {
    return this.purgedTopics.has(topicId);
  }

  #mayBeGone(topicId: TopicId): boolean {
    return this.purgedTopics.has(topicId) || this.replacedTopics.has(topicId);
  }

  /** The simulated time at which a broker has read this time, not long ago. */
  trueTimeOf(wallMs: number): number {
    return this.clocks.trueTimeOf(wallMs, this.nowMs());
  }

  /** The latest time by which records may expire. */
  get expiryMs(): number {
    return simEpochMs + this.nowMs() + this.clocks.aheadMs;
  }

  /** The server that leads in the newest epoch. */
  leaderOf(history: PartitionHistory): SimServer | undefined {
    const leader = history.newest?.leader;
    return leader && this.#servers.find((server) => replicaOn(server, history)?.leader === leader);
  }

  /** A producer has got the acknowledgement of this value. */
  checkAcknowledged(value: string): void {
    if (!this.#committedValues.has(value) && !this.isReplaced(value))
      throw new Violation(`${value} is acknowledged, but was never committed`);
  }

  /** Call it after each event. */
  check(): void {
    for (let at = 0; at < this.#servers.length; at++) {
      const server = this.#servers[at]!;
      const { turns } = server.machine;
      if (turns === this.#turns[at]) continue;
      this.#turns[at] = turns;
      const { address, clock } = server.machine;
      if (clock.skewMs !== 0) this.clocks.note(address, clock.skewMs);
      const image = server.acting?.metadata.image();
      if (image !== this.#images[at]) {
        this.#images[at] = image;
        this.#places[at] = image === undefined ? [] : this.#placesOn(server, image);
        for (const listener of this.metadataListeners) listener();
      }
      if (image !== undefined) for (const place of this.#places[at]!) this.#checkPlace(place);
    }
  }

  /** The records of the partition that the restore point of this time must have. */
  promised(timeMs: number, history: PartitionHistory): readonly WrittenRecord[] {
    const promise = this.#promises.get(timeMs);
    if (promise === undefined)
      throw new Violation(`a restore reaches up to ${timeMs}, but no point has that time`);
    return promise.get(history) ?? [];
  }

  /** All disks are lost, and a node has said that it restores the point of this time. */
  onRestore(timeMs: number): void {
    const pointAtMs = this.trueTimeOf(timeMs) - cutMsMax;
    this.#unnamedAtPoint = new Set(
      this.#namedAtMs.keys().filter((id) => this.#namedAtMs.get(id)! > pointAtMs),
    );
    for (const history of this.#histories.values()) {
      // The point may bring a purged topic back, but need not have its records.
      if (this.#mayBeGone(history.topicId))
        history.release(history.written.all(), this.isPurged(history.topicId) ? 'purged' : undefined);
      history.expectRestore(this.promised(timeMs, history));
    }
    this.purgedTopics.clear();
    this.replacedTopics.clear();
  }

  /** Call it when all partitions have a leader. A partition that is in no metadata must have had no record to keep. */
  checkNoneIsGone(existing: ReadonlySet<PartitionHistory>): void {
    for (const history of this.#histories.values()) {
      if (existing.has(history) || this.#mayBeGone(history.topicId)) continue;
      // The topic was still being restored, so it is newer than the point. The account still asks for its records.
      if (this.#unnamedAtPoint.has(history.topicId)) history.expectRestore([]);
      const needed = history.records.find(
        (record) => record?.batch.isControl === false && !record.isReleased && !record.isLost,
      );
      if (needed !== undefined)
        throw new Violation(`${history.name} is gone, with its offset ${needed.offset}`);
    }
  }

  nowMs(): number {
    return this.#world.timers.nowMs;
  }

  isInBucket({ topicId, index }: PartitionHistory, record: WrittenRecord, sinceMs?: number): boolean {
    return this.#bucket.hasRecord(topicId, index, record, sinceMs);
  }

  wasHarmed({ topicId, index }: PartitionHistory, { epoch, offset }: WrittenRecord): boolean {
    return this.#bucket.wasHarmed(topicId, index, epoch, offset);
  }

  onCommitted(record: WrittenRecord, history: PartitionHistory, term: Term): void {
    this.#committedValues.add(record.value);
    for (const listener of this.commitListeners) listener(record, history, term);
  }

  onStartMoved(history: PartitionHistory, passed: readonly WrittenRecord[], term: Term): void {
    const { fold } = term.leader.topicImage;
    const isClosed = fold !== undefined && history.index >= fold.to;
    const target = isClosed ? this.of(history.topicId, history.index % fold.to) : undefined;
    const move = { history, term, target, wallMs: this.expiryMs };
    const unannounced = passed.filter(({ isReleased }) => !isReleased);
    const { excuses } = history;
    history.release(
      passed.filter((one) => excuses.covers('tiering off', one.offset) && this.isInBucket(history, one)),
      'deletion',
    );
    // An election or a restore cannot wait for an object that a fault has taken.
    history.release(
      passed.filter((one) => this.wasHarmed(history, one) && excuses.covers('missing object', one.offset)),
      'fault',
    );
    const local = this.underLocalRetention(
      passed.filter(({ isReleased }) => !isReleased),
      history,
      term,
    );
    const isOwn = isWritable(term.topic.image, history.index);
    const expired = expiredAmong(move, passed);
    const onTime = { ...move, wallMs: simEpochMs + this.nowMs() };
    if (move.wallMs > onTime.wallMs && expiredAmong(onTime, passed).length < expired.length)
      this.excuse('clocks ahead');
    history.release(expired, isOwn ? 'retention' : 'expired');
    if (!isOwn) for (const record of unannounced) record.debt ??= debtOf(move, record, this.clocks.aheadMs);
    checkStart(
      move,
      local.filter(({ isReleased }) => !isReleased),
    );
    for (const listener of this.startListeners) listener(history, term.start, unannounced.length);
  }

  onLoss(history: PartitionHistory, formerEnd: number, keptEnd: number): void {
    for (const listener of this.lossListeners) listener(history, formerEnd, keptEnd);
  }

  #checkPlace(place: Place): void {
    const { server, topic, history } = place;
    const replica = topic.replicas[history.index];
    this.#noteGivenUp(place, replica);
    if (replica === undefined || replica.stored.log.closed) return;
    if (place.isCompacted)
      history.compactedEnd = Math.max(history.compactedEnd, replica.stored.log.logEndOffset);
    if (replica.leader !== undefined) history.follow(replica.leader, server.machine, topic);
    if (place.coveredEnd !== replica.stored.log.localStartOffset) this.#checkCovered(place, replica);
  }

  /** A leader may drop further segments until it learns that tiering is off. */
  #noteGivenUp({ topic, history }: Place, replica: Replica | undefined): void {
    const { givingEpochs } = history;
    const isAsked = this.abandoningTopics.has(topic.id);
    const state = isAsked ? topic.image.partitions[history.index] : undefined;
    if (state !== undefined) givingEpochs.add(state.leaderEpoch);
    const leader = givingEpochs.size === 0 ? undefined : replica?.leader;
    if (leader === undefined || (topic.config.remoteStorageEnable && !isAsked)) return;
    if (givingEpochs.has(leader.leaderEpoch))
      history.excuses.grant('tiering off', { from: 0, end: leader.stored.log.localStartOffset });
  }

  #placesOn(server: SimServer, image: MetadataImage): Place[] {
    return [...storedTopics(image.topics)].flatMap(({ id, name, partitions }) => {
      // A restore empties this topic, and the checks of transactions need only the markers.
      if (name === '__transaction_state') return [];
      const topic = server.acting!.replicas.storedTopic(id)!;
      // A restore that fails removes its hidden topic.
      if (isRestoring(topic.image)) this.purgedTopics.add(id);
      this.#noteName(topic);
      for (const history of this.partitionsOf(id)) this.#noteEmptying(history, topic);
      const histories = partitions.map((_, index) => this.of(id, index));
      for (const history of histories) history.noteTopic(topic);
      const isCompacted = topic.config.cleanupPolicy.includes('compact');
      return histories.map((history) => ({ server, topic, history, isCompacted, coveredEnd: 0 }));
    });
  }

  #noteName({ id, image }: HostedTopic): void {
    const namedAtMs = this.#namedAtMs.get(id);
    if (isRestoring(image)) this.#namedAtMs.set(id, namedAtMs ?? Infinity);
    else if (namedAtMs === Infinity) this.#namedAtMs.set(id, this.nowMs());
  }

  /** A mirror that follows a fold empties a partition by a decision, and not by its start. The same rules hold for that. */
  #noteEmptying(history: PartitionHistory, { image }: HostedTopic): void {
    const firstEpoch = firstLeaderEpochOf(image, history.index);
    if (firstEpoch === 0 || history.newest === undefined) return;
    const passed = history.records.filter(({ epoch, isReleased }) => epoch < firstEpoch && !isReleased);
    if (passed.length > 0) this.onStartMoved(history, passed, history.newest);
    history.release(passed);
  }

  /** The plan of a restore has the time of its point, and promises the same. */
  #promise(timeMs: number, isCut: boolean): void {
    if (this.#promises.has(timeMs)) return;
    const trueMs = this.trueTimeOf(timeMs) - (isCut ? cutMsMax : 0);
    const promised = ({ records }: PartitionHistory): WrittenRecord[] => {
      const end = records.findIndex((record) => record !== undefined && record.committedAtMs! >= trueMs);
      return records.slice(0, end < 0 ? undefined : end);
    };
    this.#promises.set(timeMs, new Map(this.histories.map((history) => [history, promised(history)])));
  }

  /** A replica drops a record from its disk only if an intact object has it. */
  #checkCovered(place: Place, { stored: { log } }: Replica): void {
    const { history, coveredEnd } = place;
    place.coveredEnd = log.localStartOffset;
    for (let offset = Math.max(coveredEnd, log.logStartOffset); offset < log.localStartOffset; offset++) {
      const record = history.written.in(log, offset);
      if (record === undefined || record.isReleased || this.#mayBeGone(history.topicId)) continue;
      if (!this.isInBucket(history, record))
        throw new Violation(
          `offset ${offset} of ${log.name} is neither on a disk that serves it nor in an intact object`,
        );
    }
  }

  /** The last object with this record is deleted. */
  #checkDeletion(history: PartitionHistory, epoch: number, offset: number): void {
    const record = history.written.at(epoch, offset);
    if (record === undefined || record.isReleased || this.#mayBeGone(history.topicId)) return;
    const keptMs = this.nowMs() - record.lostAtMs + this.clocks.spreadMs;
    if (
      record.isLost &&
      (record.fate !== undefined || (keptMs >= this.lostKeptMs && this.excuse('short period')))
    ) {
      record.isReleased = true;
      return;
    }
    const term = history.newest;
    const isShared = this.sharesBucket && !record.isLost && term !== undefined;
    if (isShared && isBeyondRetention(record, term, this.expiryMs) && this.excuse('second cluster'))
      return history.release([record], isWritable(term.topic.image, history.index) ? 'retention' : 'expired');
    const place = `offset ${offset} of ${history.name}`;
    throw new Violation(
      record.isLost
        ? `the last copy of the lost ${place} is deleted from the bucket`
        : `a valid object that ends above the start is deleted: it has ${place}`,
    );
  }
}
