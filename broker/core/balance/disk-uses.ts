// Estimates the disk usage of each broker, from its last report and the moves that were planned since then.

import type { BrokerId } from '../../../common/base/brand.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import type { DescribeLogDirsResponse } from '../../../common/protocol/generated/describe-log-dirs.ts';
import type { Move, PartitionRef } from './balance-requests.ts';

/** A disk has room while at most this part of it is used. */
export const roomyShare = 0.75;
/** Shares that differ by less count as equal. */
const shareTolerance = 0.01;

export class DiskUses {
  readonly #disks = new Map<BrokerId, { totalBytes: number; usedBytes: number }>();
  /** By topic and partition, the size of the largest replica. */
  readonly #sizes = new Map<string, number[]>();

  onReport(id: BrokerId, { results }: DescribeLogDirsResponse): void {
    const disk = { totalBytes: 0, usedBytes: 0 };
    for (const { errorCode: code, totalBytes, usableBytes, topics } of results) {
      if (code !== errorCode.NONE || totalBytes <= 0) continue;
      disk.totalBytes += totalBytes;
      disk.usedBytes += totalBytes - usableBytes;
      this.#disks.set(id, disk);
      for (const { name, partitions } of topics) {
        const sizes = this.#sizes.get(name) ?? [];
        this.#sizes.set(name, sizes);
        for (const { partitionIndex: index, partitionSize } of partitions)
          sizes[index] = Math.max(sizes[index] ?? 0, partitionSize);
      }
    }
  }

  onMove(move: Move, before: readonly BrokerId[]): void {
    for (const [id, disk] of this.#disks)
      disk.usedBytes +=
        (Number(move.replicas.includes(id)) - Number(before.includes(id))) * this.bytesOf(move);
  }

  bytesOf({ topic, partition }: PartitionRef): number {
    return this.#sizes.get(topic)?.[partition] ?? 0;
  }

  /** The used share of a disk, from 0 to 1, if it had `moreBytes`. Undefined without a report. */
  shareOf(id: BrokerId, moreBytes = 0): number | undefined {
    const disk = this.#disks.get(id);
    return disk && (disk.usedBytes + moreBytes) / disk.totalBytes;
  }

  /** True if the replica would leave `to` with little room, and with less than `from`. Also true if only other brokers have reported. */
  wouldCrowd(partition: PartitionRef, from: BrokerId, to: BrokerId): boolean {
    if (this.#disks.size === 0) return false;
    const bytes = this.bytesOf(partition);
    const shareMax = Math.max(roomyShare, (this.shareOf(from, -bytes) ?? 0) + shareTolerance);
    return (this.shareOf(to, bytes) ?? Infinity) > shareMax;
  }
}
