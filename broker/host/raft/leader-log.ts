// The metadata log as the controller writes it, during one leadership of the quorum.

import { assert } from '../../../common/base/assert.ts';
import { offset, type Offset } from '../../../common/base/brand.ts';
import type { MetadataRecord } from '../../core/metadata/metadata-record.ts';
import type { Leadership } from '../../core/raft/leadership.ts';
import type { Crc32c } from '../../../common/port/checksum.ts';
import type { Clock } from '../../../common/port/clock.ts';
import type { Timers } from '../../../common/port/timers.ts';
import type { CommitLog } from '../metadata-log/commit-log.ts';
import { encodeMetadataRecords, metadataBatchOf } from '../metadata-log/metadata-batch.ts';
import { MetadataLogError } from '../metadata-log/metadata-log-error.ts';
import type { QuorumNode } from './quorum-node.ts';
import type { RaftLog } from '../metadata-log/raft-log.ts';

export interface LeaderLogOptions {
  readonly node: QuorumNode;
  readonly log: RaftLog;
  readonly leadership: Leadership;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly crc32c: Crc32c;
  /** All records below `end` are committed. The controller publishes them next. */
  readonly onCommitted: (end: Offset) => void;
  /** The image has all records that are committed. */
  readonly onPublished: () => void;
}

export class LeaderLog implements CommitLog {
  readonly #options: LeaderLogOptions;

  constructor(options: LeaderLogOptions) {
    this.#options = options;
  }

  get endOffset(): Offset {
    return this.#options.log.endOffset;
  }

  /** Rejects with MetadataLogError. */
  async append(records: readonly MetadataRecord[], at: Offset): Promise<void> {
    const { node, leadership, crc32c, timers, onCommitted } = this.#options;
    const encoded = await encodeMetadataRecords(records, timers);
    if (node.raft.leadership !== leadership)
      throw new MetadataLogError('not-leader', 'another node is the active controller');
    let isTaken = false;
    try {
      await node.append((place) => {
        // A change of the voters may have come first.
        isTaken = place.baseOffset !== at;
        return isTaken ? undefined : metadataBatchOf(encoded, place, crc32c);
      });
    } catch (error) {
      if (isTaken) throw new MetadataLogError('offset-taken', `offset ${at} was taken`, error);
      throw error;
    }
    // A former leader applies the committed records from its log. They must not be published twice.
    if (node.raft.leadership !== leadership)
      throw new MetadataLogError('leadership-lost', 'another node leads now');
    assert((node.raft.highWatermark ?? 0) >= at + records.length, 'only committed metadata is published');
    onCommitted(offset(at + records.length));
  }

  async maybeSnapshot(): Promise<void> {
    this.#options.onPublished();
  }

  /** The owner of the log closes it. */
  async close(): Promise<void> {}
}
