/**
 * The one model of the simulation: the committed records of all partitions. It looks at a broker after each of its events. The administrator
 * tells it which deletions and losses a command has named. Any other loss is a violation.
 */
import type { MetadataImage } from '../../../../broker/core/metadata/image.ts';
import { isRestoring } from '../../../../broker/core/metadata/topic-restores.ts';
import { storedTopics } from '../../../../broker/core/metadata/topics.ts';
import type { HostedTopic } from '../../../../broker/host/replication/replica-manager.ts';
import type { Replica } from '../../../../broker/host/replication/replica.ts';
import type { TopicId } from '../../../../common/base/brand.ts';
import { Violation } from '../../../support/violation.ts';
import type { SimServer } from '../../world/sim-server.ts';
import { simEpochMs } from '../../world/sim-clock.ts';
import type { SimWorld } from '../../world/sim-world.ts';
import { checkStart } from './log-start.ts';
import { type HistoryWatcher, PartitionHistory, type Term } from './partition-history.ts';
import type { WatchedBucket } from './watched-bucket.ts';
import type { WrittenRecord } from './written-records.ts';

/** One partition on one broker. */
interface Place {
  readonly server: SimServer;
  readonly topic: HostedTopic;
  readonly history: PartitionHistory;
  /** Objects were found for all offsets below this one that the replica has dropped. */
  coveredEnd: number;
}

export const replicaOn = (
  { serving }: SimServer,
  { topicId, index }: PartitionHistory,
): Replica | undefined => serving?.replicas.storedTopic(topicId)?.replicas[index];

export class Ledger implements HistoryWatcher {
  /** The administrator has deleted these topics for good, or a full disk may purge them. */
  readonly purgedTopics: Set<TopicId> = new Set();
  /** These topics have had `remote.log.delete.on.disable`, which gives up the records that only the bucket has. */
  readonly abandoningTopics: Set<TopicId> = new Set();
  /** Topics have `unclean.leader.election.enable`, which names any loss by an election. */
  electsUncleanly = false;
  /** The bucket must keep a lost record for this time. */
  lostKeptMs: number = Infinity;
  /** A broker has new metadata, or has ended. */
  readonly metadataListeners: (() => void)[] = [];
  readonly startListeners: ((history: PartitionHistory, start: number, passed: number) => void)[] = [];
  readonly lossListeners: ((history: PartitionHistory, formerEnd: number) => void)[] = [];
  readonly commitListeners: ((record: WrittenRecord, history: PartitionHistory, term: Term) => void)[] = [];
  /** Returns the records that the start of a log may pass only for the usual reasons. The model of a mirror checks the others. */
  underLocalRetention: (
    passed: readonly WrittenRecord[],
    history: PartitionHistory,
    term: Term,
  ) => readonly WrittenRecord[] = (passed) => passed;
  readonly #world: SimWorld;
  readonly #servers: readonly SimServer[];
  readonly #bucket: WatchedBucket;
  readonly #histories = new Map<string, PartitionHistory>();
  readonly #committedValues = new Set<string | null>();
  /** By the time of a restore point, the records that it must bring back. */
  readonly #promises = new Map<number, ReadonlyMap<PartitionHistory, readonly WrittenRecord[]>>();
  readonly #turns: number[] = [];
  readonly #images: (MetadataImage | undefined)[] = [];
  /** They are looked up only when metadata changes, since a run has millions of events. */
  readonly #places: Place[][] = [];

  constructor(world: SimWorld, servers: readonly SimServer[], bucket: WatchedBucket) {
    this.#world = world;
    this.#servers = servers;
    this.#bucket = bucket;
    bucket.onPoint = ({ timeMs }) => this.#promise(timeMs);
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

  /** The server that leads in the newest epoch. */
  leaderOf(history: PartitionHistory): SimServer | undefined {
    const leader = history.newest?.leader;
    return leader && this.#servers.find((server) => replicaOn(server, history)?.leader === leader);
  }

  /** A producer has got the acknowledgement of this value. */
  checkAcknowledged(value: string): void {
    if (!this.#committedValues.has(value))
      throw new Violation(`${value} is acknowledged, but was never committed`);
  }

  /** Call it after each event. */
  check(): void {
    for (let at = 0; at < this.#servers.length; at++) {
      const server = this.#servers[at]!;
      const { turns } = server.machine;
      if (turns === this.#turns[at]) continue;
      this.#turns[at] = turns;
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
    for (const history of this.#histories.values()) {
      // The point may bring a purged topic back, but need not have its records.
      if (this.purgedTopics.has(history.topicId))
        for (const record of history.written.all()) record.isReleased = true;
      history.expectRestore(this.promised(timeMs, history));
      history.namedLossFrom = Infinity;
    }
    this.purgedTopics.clear();
  }

  /** Call it when all partitions have a leader. A partition that is in no metadata must have had no record to keep. */
  checkNoneIsGone(existing: ReadonlySet<PartitionHistory>): void {
    for (const history of this.#histories.values()) {
      if (existing.has(history) || this.purgedTopics.has(history.topicId)) continue;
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

  isInBucket({ topicId, index }: PartitionHistory, { epoch, offset }: WrittenRecord): boolean {
    return this.#bucket.hasRecord(topicId, index, epoch, offset);
  }

  onCommitted(record: WrittenRecord, history: PartitionHistory, term: Term): void {
    this.#committedValues.add(record.value);
    for (const listener of this.commitListeners) listener(record, history, term);
  }

  onStartMoved(history: PartitionHistory, passed: readonly WrittenRecord[], term: Term): void {
    const { fold } = term.leader;
    const isClosed = fold !== undefined && history.index >= fold.to;
    const target = isClosed ? this.of(history.topicId, history.index % fold.to) : undefined;
    const mayAbandon = this.abandoningTopics.has(history.topicId);
    const needed = mayAbandon ? passed.filter((record) => !this.isInBucket(history, record)) : passed;
    checkStart({ history, term, target }, this.underLocalRetention(needed, history, term));
    for (const listener of this.startListeners) listener(history, term.start, passed.length);
  }

  onLoss(history: PartitionHistory, formerEnd: number): void {
    for (const listener of this.lossListeners) listener(history, formerEnd);
  }

  #checkPlace(place: Place): void {
    const { server, topic, history } = place;
    const replica = topic.replicas[history.index];
    if (replica === undefined || replica.stored.log.closed) return;
    if (this.electsUncleanly && !topic.name.startsWith('__')) history.namedLossFrom = 0;
    if (replica.leader !== undefined) history.follow(replica.leader, server.machine, topic);
    if (place.coveredEnd !== replica.stored.log.localStartOffset) this.#checkCovered(place, replica);
  }

  #placesOn(server: SimServer, image: MetadataImage): Place[] {
    return [...storedTopics(image.topics)].flatMap(({ id, name, partitions }) => {
      // A restore empties this topic, and the checks of transactions need only the markers.
      if (name === '__transaction_state') return [];
      const topic = server.acting!.replicas.storedTopic(id)!;
      // A restore that fails removes its hidden topic.
      if (isRestoring(topic.image)) this.purgedTopics.add(id);
      const histories = partitions.map((_, index) => this.of(id, index));
      for (const history of histories) history.noteTopic(topic);
      return histories.map((history) => ({ server, topic, history, coveredEnd: 0 }));
    });
  }

  /** The plan of a restore has the time of its point, and promises the same. */
  #promise(timeMs: number): void {
    if (this.#promises.has(timeMs)) return;
    const promised = ({ records }: PartitionHistory): WrittenRecord[] => {
      const end = records.findIndex(
        (record) => record !== undefined && simEpochMs + record.committedAtMs! >= timeMs,
      );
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
      if (record === undefined || record.isReleased || this.purgedTopics.has(history.topicId)) continue;
      if (!this.isInBucket(history, record))
        throw new Violation(
          `offset ${offset} of ${log.name} is neither on a disk that serves it nor in an intact object`,
        );
    }
  }

  /** The last object with this record is deleted. */
  #checkDeletion(history: PartitionHistory, epoch: number, offset: number): void {
    const record = history.written.at(epoch, offset);
    if (record === undefined || record.isReleased || this.purgedTopics.has(history.topicId)) return;
    if (record.isLost && this.nowMs() - record.lostAtMs >= this.lostKeptMs) {
      record.isReleased = true;
      return;
    }
    const place = `offset ${offset} of ${history.name}`;
    throw new Violation(
      record.isLost
        ? `the last copy of the lost ${place} is deleted from the bucket`
        : `a valid object that ends above the start is deleted: it has ${place}`,
    );
  }
}
