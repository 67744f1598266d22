// Stores the ballot of this node: its epoch, and whom it voted for. A node that forgot its vote could vote twice in one epoch, and
// two leaders would be elected. So a damaged file is an error, and not an empty ballot.

import { leaderEpoch, type Uuid } from '../../../common/base/brand.ts';
import type { Ballot } from '../../core/raft/raft-node.ts';
import { readTextIfAny, replaceFile } from '../../log/files/atomic-file.ts';
import { type Disk, isNoSpace, isOutOfFiles } from '../../../common/port/disk.ts';
import { sleep, type Timers } from '../../../common/port/timers.ts';
import { MetadataLogError } from '../metadata-log/metadata-log-error.ts';

const fileName = 'ballot';
const retryMs = 500;

/** What a node can do when its disk is full. */
export interface FullDisk {
  readonly timers: Timers;
  /** Returns false if there is no reserve left. */
  readonly releaseReserve: () => boolean;
  readonly isStopped: () => boolean;
}

export class BallotFile {
  readonly #disk: Disk;
  readonly #path: string;

  /** `folder` is that of the metadata log. */
  constructor(disk: Disk, folder: string) {
    this.#disk = disk;
    this.#path = `${folder}/${fileName}`;
  }

  /** Returns epoch 0 without a vote if there is no file. Throws MetadataLogError and DiskError. */
  read(): Ballot {
    const text = readTextIfAny(this.#disk, this.#path);
    if (text === undefined) return { epoch: leaderEpoch(0), votedFor: undefined };
    const match = /^epoch=(\d+)\n(?:votedFor=(\d+) ([\w-]{22})\n)?$/.exec(text);
    if (match === null) throw new MetadataLogError('corrupt', `${this.#path} is damaged`);
    const [, epoch, id, directoryId] = match;
    const votedFor = id === undefined ? undefined : { id: Number(id), directoryId: directoryId as Uuid };
    return { epoch: leaderEpoch(Number(epoch)), votedFor };
  }

  /**
   * Like `write`, but waits while the disk is full: the node must not act on the ballot before. The ballot may use the reserve of the
   * metadata log, because a full cluster needs a leader to delete topics. Resolves with false if the node stops first.
   * It also waits for a free descriptor.
   */
  async writeWithRoom(ballot: Ballot, { timers, releaseReserve, isStopped }: FullDisk): Promise<boolean> {
    for (;;) {
      const stall = this.#disk.untilResponsive?.();
      if (stall !== undefined) await stall;
      let isFull: boolean;
      try {
        await this.write(ballot);
        return true;
      } catch (error) {
        isFull = isNoSpace(error);
        if (!isFull && !isOutOfFiles(error)) throw error;
      }
      if (isStopped()) return false;
      if (!isFull || !releaseReserve()) await sleep(timers, retryMs);
    }
  }

  /** Resolves when the ballot is durable. Rejects with DiskError. */
  write({ epoch, votedFor }: Ballot): Promise<void> {
    const vote = votedFor === undefined ? '' : `votedFor=${votedFor.id} ${votedFor.directoryId}\n`;
    return replaceFile(this.#disk, this.#path, `epoch=${epoch}\n${vote}`);
  }
}
