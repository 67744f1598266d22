// Serves the snapshots of the leader in portions (FetchSnapshot, KIP-630).

import type { MonotonicMs } from '../../../common/base/brand.ts';
import type { RaftNode } from '../../core/raft/raft-node.ts';
import type { Clock } from '../../../common/port/clock.ts';
import { errorCode, type ErrorCode } from '../../../common/protocol/error-codes.ts';
import { snapshotName, type SnapshotTools } from '../metadata-log/metadata-snapshot.ts';
import type { SnapshotPortion, SnapshotRequest } from './snapshot-wire.ts';

/** A replaced snapshot is kept if somebody has read it within this time. */
const readMs = 10_000;
const noBytes = new Uint8Array(0);

export class SnapshotReads {
  readonly #raft: RaftNode;
  readonly #tools: SnapshotTools;
  readonly #clock: Clock;
  /** Time of the last read, by file name. */
  readonly #reads = new Map<string, MonotonicMs>();

  constructor(raft: RaftNode, tools: SnapshotTools, clock: Clock) {
    this.#raft = raft;
    this.#tools = tools;
    this.#clock = clock;
  }

  isRead(name: string): boolean {
    const at = this.#reads.get(name);
    if (at !== undefined && this.#clock.monotonic() - at < readMs) return true;
    this.#reads.delete(name);
    return false;
  }

  /** Rejects with DiskError. */
  async read(request: SnapshotRequest): Promise<SnapshotPortion> {
    const { epoch, leaderId, leadership } = this.#raft;
    const answer = (code: ErrorCode, size = 0, bytes = noBytes): SnapshotPortion => ({
      code,
      leader: { epoch, leaderId },
      size,
      bytes,
    });
    if (request.epoch < epoch) return answer(errorCode.FENCED_LEADER_EPOCH);
    if (request.epoch > epoch) return answer(errorCode.UNKNOWN_LEADER_EPOCH);
    if (leadership === undefined) return answer(errorCode.NOT_LEADER_OR_FOLLOWER);
    const now = this.#clock.monotonic();
    // Without it, a follower that copies a large snapshot would count as silent.
    leadership.fetchedSnapshot(request.replica, now);
    const { disk, folder } = this.#tools;
    const name = snapshotName(request.snapshot);
    if (!disk.exists(`${folder}/${name}`)) return answer(errorCode.SNAPSHOT_NOT_FOUND);
    this.#reads.set(name, now);
    const file = disk.open(`${folder}/${name}`, 'read');
    try {
      const size = file.size();
      if (request.position < 0 || request.position >= size) return answer(errorCode.POSITION_OUT_OF_RANGE);
      const bytes = new Uint8Array(Math.min(request.maxBytes, size - request.position));
      await file.read(bytes, request.position);
      return answer(errorCode.NONE, size, bytes);
    } finally {
      file.close();
    }
  }
}
