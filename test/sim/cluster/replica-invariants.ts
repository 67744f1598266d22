/**
 * Checks the replicas of one topic while they change. The topic must have no unclean election.
 *
 * - Each member of the ISR or the ELR has all committed records on its disk, also if its leader does not know yet that it is a member.
 * - An offset has only one content in one leader epoch.
 */
import assert from 'node:assert/strict';
import type { Broker } from '../../../broker/broker.ts';
import type { PartitionImage } from '../../../broker/core/metadata/partition-image.ts';
import type { Replica } from '../../../broker/host/replication/replica.ts';
import type { PartitionLog } from '../../../broker/log/partition-log.ts';
import { readTail } from '../../../broker/log/read/log-reader.ts';
import type { LeaderEpoch, Offset } from '../../../common/base/brand.ts';
import { batchCrc } from '../../../common/protocol/record-batch.ts';
import { Violation } from '../../support/violation.ts';

/** The highest high watermark of any leader. */
interface Committed {
  readonly end: Offset;
  /** Of the record before `end`. */
  readonly leaderEpoch: LeaderEpoch | undefined;
  /** The newest one that the leader knew. An older ISR may have members that have left it since. */
  readonly partitionEpoch: number;
}

/** A replica, and its partition as its own broker knows it. */
interface Copy {
  readonly brokerId: number;
  readonly replica: Replica;
  readonly image: PartitionImage;
}

const lastEpoch = (log: PartitionLog, end: number): LeaderEpoch | undefined =>
  log.epochs.epochFor((end - 1) as Offset);

export class ReplicaInvariants {
  readonly #topic: string;
  readonly #committed = new Map<number, Committed>();

  constructor(topic: string) {
    this.#topic = topic;
  }

  check(brokers: readonly Broker[]): void {
    const copies = brokers.flatMap((broker) => this.#copiesOn(broker));
    for (const { replica } of copies) this.#noteCommitted(replica);
    for (const [at, copy] of copies.entries()) {
      this.#checkMember(copy);
      for (const { replica } of copies.slice(0, at))
        if (replica.partition === copy.replica.partition)
          checkContent(replica.stored.log, copy.replica.stored.log);
    }
  }

  #copiesOn({ replicas, storage }: Broker): Copy[] {
    const topic = replicas.visibleTopicByName(this.#topic);
    const brokerId = storage.identity.nodeId;
    return (topic?.image.partitions ?? []).flatMap((image, index) => {
      const replica = topic!.replicas[index];
      return replica === undefined || replica.isRewriting ? [] : [{ brokerId, replica, image }];
    });
  }

  #noteCommitted({ partition, leader, highWatermark: end, stored: { log } }: Replica): void {
    if (leader === undefined || end <= (this.#committed.get(partition)?.end ?? 0)) return;
    const { partitionEpoch } = leader.isr;
    this.#committed.set(partition, { end, leaderEpoch: lastEpoch(log, end), partitionEpoch });
  }

  #checkMember({ brokerId, replica, image }: Copy): void {
    const committed = this.#committed.get(replica.partition);
    if (committed === undefined || image.partitionEpoch < committed.partitionEpoch) return;
    if (![...image.isr, ...image.eligibleLeaderReplicas].some((id) => id === brokerId)) return;
    const { acknowledgeableOffset, log } = replica.stored;
    const epoch = lastEpoch(log, committed.end);
    if (acknowledgeableOffset < committed.end || epoch !== committed.leaderEpoch)
      throw new Violation(
        `broker ${brokerId} is in the ISR or ELR of ${log.name}, and lacks committed records: ` +
          `${committed.end} are committed up to epoch ${committed.leaderEpoch}, it has ${acknowledgeableOffset} with epoch ${epoch} there`,
      );
  }
}

/** Compares the last batch that two logs have, if it is of the same leader epoch. Batches that are not in memory are left out. */
function checkContent(one: PartitionLog, other: PartitionLog): void {
  const end = Math.min(one.writtenOffset, other.writtenOffset);
  if (end === 0 || lastEpoch(one, end) !== lastEpoch(other, end)) return;
  const left = crcOfBatch(one, end - 1);
  const right = crcOfBatch(other, end - 1);
  if (left === undefined || right === undefined) return;
  assert.equal(left, right, `offset ${end - 1} of ${one.name} has two contents in one leader epoch`);
}

function crcOfBatch(log: PartitionLog, offset: number): number | undefined {
  const read = readTail(log, { offset, limitOffset: log.writtenOffset, maxBytes: 1, minOneBatch: true });
  for (const chunk of read?.chunks ?? []) chunk.release();
  const part = read?.parts[0];
  return part === undefined ? undefined : batchCrc(part, 0);
}
