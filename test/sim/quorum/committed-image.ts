/**
 * The metadata image of a simulated node: it applies committed records, loads the snapshots that replace the log, and writes snapshots
 * of its own.
 */
import { offset, offsetAdd, type Offset } from '../../../common/base/brand.ts';
import { MetadataDelta } from '../../../broker/core/metadata/delta.ts';
import { emptyImage, type MetadataImage } from '../../../broker/core/metadata/image.ts';
import { metadataRecordsIn } from '../../../broker/host/metadata-log/metadata-batch.ts';
import {
  readSnapshot,
  type SnapshotId,
  snapshotName,
  type SnapshotTools,
} from '../../../broker/host/metadata-log/metadata-snapshot.ts';
import type { QuorumNode } from '../../../broker/host/raft/quorum-node.ts';
import type { RaftLog } from '../../../broker/host/metadata-log/raft-log.ts';
import { batchBytes, batchLastOffset } from '../../../common/protocol/record-batch.ts';

export class CommittedImage {
  image: MetadataImage = emptyImage;
  readonly #tools: SnapshotTools;
  readonly #snapshotBytes: number;
  #next: Offset = offset(0);
  #isReading = false;

  constructor(tools: SnapshotTools, start: SnapshotId | undefined, snapshotBytes: number) {
    this.#tools = tools;
    this.#snapshotBytes = snapshotBytes;
    if (start !== undefined) this.#load(start);
  }

  #load(snapshot: SnapshotId): void {
    const delta = new MetadataDelta(emptyImage);
    const at = offsetAdd(snapshot.endOffset, -1);
    for (const record of readSnapshot(this.#tools, snapshotName(snapshot))) delta.apply(record, at);
    this.image = delta.toImage();
    this.#next = snapshot.endOffset;
  }

  /** Applies the records that are committed by now. */
  async advance(node: QuorumNode, log: RaftLog): Promise<void> {
    if (this.#isReading) return;
    this.#isReading = true;
    try {
      while (this.#next < (node.raft.highWatermark ?? 0)) {
        if (this.#next < log.position.startOffset) this.#load(log.snapshot!);
        const from = this.#next;
        this.#apply(await log.read(from, 1 << 16), node.raft.highWatermark ?? offset(0));
        if (this.#next === from) continue;
        if (log.bytesSinceSnapshot >= this.#snapshotBytes) void node.snapshot(this.image, this.#next);
      }
    } finally {
      this.#isReading = false;
    }
  }

  #apply(bytes: Uint8Array, committed: Offset): void {
    const delta = new MetadataDelta(this.image);
    for (let start = 0; start < bytes.length; start += batchBytes(bytes, start)) {
      const end = offset(batchLastOffset(bytes, start) + 1);
      if (end > committed) break;
      for (const { record, offset: at } of metadataRecordsIn(bytes, start)) delta.apply(record, at);
      this.#next = end;
    }
    this.image = delta.toImage();
  }
}
