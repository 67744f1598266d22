/**
 * What must hold between the bucket and the replicas after each event:
 *
 * - Intact objects of the right leader epoch have all offsets between the start and the local start of a replica.
 * - No object is deleted that has an offset which the newest leader still serves.
 * - The start passes only records that have expired or were deleted on request, unless an election was unclean.
 */
import type { Replica } from '../../../broker/host/replication/replica.ts';
import { parseObjectKey, type RemoteObject } from '../../../broker/core/remote/object-key.ts';
import type { PartitionLog } from '../../../broker/log/partition-log.ts';
import type { Offset } from '../../../common/base/brand.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { Violation } from '../../support/violation.ts';
import type { SimServer } from '../brokers/sim-server.ts';
import { orders } from '../cluster/faulty-cluster.ts';
import type { SimBucket } from '../world/sim-bucket.ts';
import { WrittenBatches } from './written-batches.ts';

export interface WatchedPartition {
  readonly written: WrittenBatches;
  /** The highest log start that a replica has had. */
  highestStart: number;
  /** Records below it were deleted on request. */
  deletedBelow: number;
  newestEpoch: number;
}

export const replicaOn = ({ serving }: SimServer, partition: number): Replica | undefined =>
  serving?.replicas.topicByName(orders.topic)?.replicas[partition];

/** True if the object has this offset in the history of the log. */
export const hasOffset = (object: RemoteObject, log: PartitionLog, offset: number): boolean =>
  object.baseOffset <= offset &&
  offset < object.endOffset &&
  log.epochs.epochFor(offset as Offset) === object.leaderEpoch;

export function isNeededBy(object: RemoteObject, log: PartitionLog, from: number): boolean {
  const end = Math.min(object.endOffset, log.logEndOffset);
  for (let offset = Math.max(from, object.baseOffset); offset < end; offset++)
    if (hasOffset(object, log, offset)) return true;
  return false;
}

export class ObjectInvariants {
  readonly partitions: readonly WatchedPartition[] = Array.from({ length: orders.partitions }, (_, at) => ({
    written: new WrittenBatches(`${orders.topic}-${at}`),
    highestStart: 0,
    deletedBelow: 0,
    newestEpoch: 0,
  }));
  /** The right content of the objects that a fault has removed or damaged. */
  readonly harmed: Map<string, Uint8Array> = new Map();
  /** Once it is set, any leader may move the start to its local start. */
  mayAbandon = false;
  readonly #servers: readonly SimServer[];
  readonly #bucket: SimBucket;
  readonly #checked = new WeakMap<PartitionLog, { start: number; localStart: number; changes: number }>();
  readonly #crcs = new WeakMap<Uint8Array, number>();
  readonly #deleted: string[] = [];
  #changes = 0;

  constructor(servers: readonly SimServer[], bucket: SimBucket) {
    this.#servers = servers;
    this.#bucket = bucket;
    bucket.onRequest = (operation, key) => {
      if (operation === 'put' || operation === 'delete') this.#changes++;
      if (operation === 'delete' && (this.harmed.delete(key) || bucket.objects.has(key)))
        this.#deleted.push(key);
    };
  }

  /** Includes the harmed ones. */
  objectsOf(
    partition: number,
    keys: readonly string[] = [...this.#bucket.objects.keys(), ...this.harmed.keys()],
  ): RemoteObject[] {
    return keys.flatMap((key) => {
      const prefix = key.slice(0, key.lastIndexOf('/') + 1);
      const isOurs = prefix.endsWith(`/${partition}/`) && prefix.split('/').length === 4;
      return (isOurs ? parseObjectKey(prefix, key) : undefined) ?? [];
    });
  }

  /** The server that leads in the newest epoch. */
  leaderOf(partition: number): SimServer | undefined {
    const { newestEpoch } = this.partitions[partition]!;
    return this.#servers.find((server) => replicaOn(server, partition)?.leader?.leaderEpoch === newestEpoch);
  }

  check(): void {
    if (this.#deleted.length > 0) this.#checkDeleted(this.#deleted.splice(0));
    for (const server of this.#servers) {
      const replicas = server.serving?.replicas.topicByName(orders.topic)?.replicas ?? [];
      for (const replica of replicas) {
        if (replica === undefined || replica.stored.log.closed) continue;
        const watched = this.partitions[replica.partition]!;
        watched.written.note(replica, server.machine.disk);
        this.#checkStart(replica, watched, server.machine.clock.wall());
        this.#checkCovered(replica, watched);
      }
    }
  }

  #checkStart({ stored: { log } }: Replica, watched: WatchedPartition, now: number): void {
    const { written, deletedBelow, highestStart } = watched;
    if (log.logStartOffset <= highestStart) return;
    watched.highestStart = log.logStartOffset;
    if (written.isUnclean || this.mayAbandon) return;
    const { retentionMs, retentionBytes } = log.config;
    const kept = new Set(written.committed.slice(log.logStartOffset));
    const keptBytes = log.size + [...kept].reduce((sum, { bytes }) => sum + bytes.length, 0);
    // The size of a part of an object is an estimate.
    if (retentionBytes >= 0 && keptBytes >= retentionBytes / 2) return;
    for (let offset = Math.max(highestStart, deletedBelow); offset < log.logStartOffset; offset++)
      if (
        retentionMs < 0 ||
        written.committed[offset]!.records.some(({ timestamp }) => now - timestamp < retentionMs)
      )
        throw new Violation(
          `the start of ${log.name} has passed offset ${offset}, which is within retention`,
        );
  }

  #checkCovered({ stored: { log }, leader, partition }: Replica, watched: WatchedPartition): void {
    const { logStartOffset: start, localStartOffset: localStart } = log;
    const last = this.#checked.get(log);
    const isNewLeader = leader !== undefined && leader.leaderEpoch > watched.newestEpoch;
    if (
      !isNewLeader &&
      last?.start === start &&
      last.localStart === localStart &&
      last.changes === this.#changes
    )
      return;
    this.#checked.set(log, { start, localStart, changes: this.#changes });
    if (isNewLeader) watched.newestEpoch = leader.leaderEpoch;
    // Other replicas may not know yet that the start has moved.
    const knowsStart = leader?.leaderEpoch === watched.newestEpoch && !watched.written.isUnclean;
    const from = knowsStart ? start : Math.max(start, watched.highestStart);
    const objects = from < localStart ? this.objectsOf(partition).filter((one) => this.#isIntact(one)) : [];
    for (let offset = from; offset < localStart; offset++)
      if (!objects.some((object) => hasOffset(object, log, offset)))
        throw new Violation(
          `offset ${offset} of ${log.name} is neither on a disk that serves it nor in an intact object`,
        );
  }

  #isIntact({ key, crc }: RemoteObject): boolean {
    const bytes = this.harmed.get(key) ?? this.#bucket.objects.get(key)!;
    if (!this.#crcs.has(bytes)) this.#crcs.set(bytes, crc32c(bytes, 0, bytes.length));
    return this.#crcs.get(bytes) === crc;
  }

  #checkDeleted(keys: string[]): void {
    for (const [partition, { highestStart }] of this.partitions.entries()) {
      const leader = this.leaderOf(partition);
      const log = leader && replicaOn(leader, partition)!.stored.log;
      for (const object of this.objectsOf(partition, keys))
        if (log !== undefined && isNeededBy(object, log, highestStart))
          throw new Violation(`a valid object that ends above the start is deleted: ${object.key}`);
    }
  }
}
