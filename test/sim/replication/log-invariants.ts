/**
 * Checks the logs of all replicas while they change:
 * - every running member of ISR and ELR has all committed records on its disk, whatever the leader believes
 * - every running member of the ISR has each record on its disk when its writer gets the acknowledgement
 * - a reader gets only committed records
 * - a leader epoch has one leader: a broker that restarts needs a new epoch
 * - an offset has only one content in one leader epoch
 */
import assert from 'node:assert/strict';
import type { LeaderEpoch, Offset } from '../../../common/base/brand.ts';
import type { PartitionImage } from '../../../broker/core/metadata/partition-image.ts';
import type { Replica } from '../../../broker/host/replication/replica.ts';
import { readTail } from '../../../broker/log/read/log-reader.ts';
import type { PartitionLog } from '../../../broker/log/partition-log.ts';
import { batchCrc } from '../../../common/protocol/record-batch.ts';
import type { ReplicaServer } from './replica-server.ts';

/** The highest high watermark of any leader, with the epoch of the record before it. */
interface Committed {
  readonly end: Offset;
  readonly epoch: LeaderEpoch | undefined;
}

const lastEpoch = (log: PartitionLog, end: number): LeaderEpoch | undefined =>
  log.epochs.epochFor((end - 1) as Offset);

export class LogInvariants {
  readonly #servers: readonly ReplicaServer[];
  readonly #committed = new Map<number, Committed>();
  /** All replicas of each partition that were ever seen, also those of dead processes. */
  readonly #replicas = new Map<number, Set<Replica>>();
  /** By partition and leader epoch. */
  readonly #leaders = new Map<string, Replica>();

  constructor(servers: readonly ReplicaServer[]) {
    this.#servers = servers;
  }

  /** A writer gets the acknowledgement of the record at `offset` now. */
  checkAcknowledged(topic: string, index: number, offset: number, { isr }: PartitionImage): void {
    for (const { id, replicas } of this.#servers) {
      const replica = replicas?.visibleTopicByName(topic)?.replicas[index];
      if (replica === undefined || !isr.includes(id)) continue;
      assert.ok(
        replica.stored.acknowledgeableOffset > offset,
        `offset ${offset} of partition ${index} is acknowledged, but broker ${id} in the ISR does not have it`,
      );
    }
  }

  /** A reader gets the record at `offset` now. */
  checkRead(index: number, offset: number): void {
    // A leader may have died since it advanced its high watermark, before the next check.
    const latest = Array.from(this.#replicas.get(index) ?? [], ({ highWatermark }) => highWatermark);
    const end = Math.max(this.#committed.get(index)?.end ?? 0, ...latest);
    assert.ok(
      offset < end,
      `a reader gets offset ${offset} of partition ${index}, but only ${end} records are committed`,
    );
  }

  check(topic: string, partitions: readonly PartitionImage[]): void {
    for (const [index, image] of partitions.entries()) {
      const replicas = new Map<number, Replica>();
      for (const { id, replicas: hosted } of this.#servers) {
        const replica = hosted?.visibleTopicByName(topic)?.replicas[index];
        if (replica !== undefined && !replica.isRewriting) replicas.set(id, replica);
      }
      const seen = this.#replicas.get(index) ?? new Set();
      this.#replicas.set(index, seen);
      for (const replica of replicas.values()) {
        seen.add(replica);
        this.#checkLeader(index, replica);
        this.#noteCommitted(index, replica);
      }
      this.#checkMembers(index, image, replicas);
      checkContent(index, [...replicas.values()]);
    }
  }

  #checkLeader(index: number, replica: Replica): void {
    if (replica.leader === undefined) return;
    const term = `partition ${index} in leader epoch ${replica.leader.leaderEpoch}`;
    if ((this.#leaders.get(term) ?? replica) !== replica) assert.fail(`two processes lead ${term}`);
    this.#leaders.set(term, replica);
  }

  #noteCommitted(index: number, { leader, highWatermark, stored }: Replica): void {
    if (leader === undefined || highWatermark <= (this.#committed.get(index)?.end ?? 0)) return;
    this.#committed.set(index, { end: highWatermark, epoch: lastEpoch(stored.log, highWatermark) });
  }

  #checkMembers(index: number, image: PartitionImage, replicas: ReadonlyMap<number, Replica>): void {
    const committed = this.#committed.get(index);
    if (committed === undefined) return;
    for (const id of [...image.isr, ...image.eligibleLeaderReplicas]) {
      const stored = replicas.get(id)?.stored;
      if (stored === undefined) continue;
      const { acknowledgeableOffset, log } = stored;
      assert.ok(
        acknowledgeableOffset >= committed.end && lastEpoch(log, committed.end) === committed.epoch,
        `broker ${id} is in the ISR or ELR of partition ${index} and lacks committed records: ` +
          `${committed.end} are committed, it has ${acknowledgeableOffset}`,
      );
    }
  }
}

/** Compares the last batch that two logs have, if it is of the same leader epoch. Batches that are not in memory are left out. */
function checkContent(index: number, replicas: readonly Replica[]): void {
  for (const one of replicas)
    for (const other of replicas) {
      const end = Math.min(one.stored.log.writtenOffset, other.stored.log.writtenOffset);
      if (one === other || end === 0) continue;
      if (lastEpoch(one.stored.log, end) !== lastEpoch(other.stored.log, end)) continue;
      const left = crcOfBatch(one.stored.log, end - 1);
      const right = crcOfBatch(other.stored.log, end - 1);
      if (left === undefined || right === undefined) continue;
      assert.equal(
        left,
        right,
        `offset ${end - 1} of partition ${index} has two contents in one leader epoch`,
      );
    }
}

function crcOfBatch(log: PartitionLog, offset: number): number | undefined {
  const read = readTail(log, { offset, limitOffset: log.writtenOffset, maxBytes: 1, minOneBatch: true });
  for (const chunk of read?.chunks ?? []) chunk.release();
  const part = read?.parts[0];
  return part === undefined ? undefined : batchCrc(part, 0);
}
