/**
 * All batches that the replicas of one partition have written. They are copied from the disks after each event, so the checks can compare
 * what comes from the bucket with them.
 */
import type { Replica } from '../../../broker/host/replication/replica.ts';
import type { PartitionLog } from '../../../broker/log/partition-log.ts';
import { type FetchedBatch, splitBatches } from '../../../client/batch-decoder.ts';
import type { Offset } from '../../../common/base/brand.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import {
  batchBaseOffset,
  batchBytes,
  batchLeaderEpoch,
  isTransactionalBatch,
} from '../../../common/protocol/record-batch.ts';
import { batchPayload, decodeRecords, type KafkaRecord } from '../../../common/protocol/record.ts';
import { markerIn } from '../../../common/protocol/transaction-marker.ts';
import { Violation } from '../../support/violation.ts';
import type { SimDisk } from '../world/sim-disk.ts';

export interface WrittenBatch extends FetchedBatch {
  readonly records: readonly KafkaRecord[];
}

export class WrittenBatches {
  readonly name: string;
  /** By offset. After an unclean election, an offset may have had several. */
  readonly committed: WrittenBatch[] = [];
  /** An election may have lost committed records. */
  isUnclean = false;
  /** By leader epoch and offset. */
  readonly #all = new Map<number, WrittenBatch[]>();
  readonly #seen = new WeakMap<PartitionLog, { truncations: number; written: number; committed: number }>();

  constructor(name: string) {
    this.name = name;
  }

  at(epoch: number | undefined, offset: number): WrittenBatch | undefined {
    return this.#all.get(epoch ?? -1)?.[offset];
  }

  /** The batch that the epoch history of this log names. */
  in(log: PartitionLog, offset: number): WrittenBatch {
    const batch = this.at(log.epochs.epochFor(offset as Offset), offset);
    if (batch === undefined) throw new Violation(`offset ${offset} of ${this.name} has a wrong leader epoch`);
    return batch;
  }

  note({ stored: { log }, highWatermark, leader }: Replica, disk: SimDisk): void {
    const { truncations, writtenOffset } = log;
    let seen = this.#seen.get(log);
    if (seen?.truncations !== truncations)
      this.#seen.set(log, (seen = { truncations, written: 0, committed: 0 }));
    this.isUnclean ||= leader?.isUnclean === true;
    if (seen.written < writtenOffset)
      for (const { nextOffset, size, logPath } of log.segments)
        if (nextOffset > seen.written && size > 0) this.#add(disk.readFile(logPath).subarray(0, size));
    seen.written = writtenOffset;
    const end = Math.min(highWatermark, writtenOffset);
    for (let offset = Math.max(seen.committed, log.logStartOffset); offset < end; offset++) {
      const batch = this.in(log, offset);
      if ((this.committed[offset] ?? batch) !== batch && !this.isUnclean)
        throw new Violation(`offset ${offset} of ${this.name} is committed with two contents`);
      this.committed[offset] = batch;
    }
    seen.committed = end;
  }

  #add(segment: Uint8Array): void {
    for (let at = 0; at < segment.length; at += batchBytes(segment, at)) {
      const epoch = batchLeaderEpoch(segment, at);
      if (this.at(epoch, batchBaseOffset(segment, at)) !== undefined) continue;
      const bytes = segment.slice(at, at + batchBytes(segment, at));
      const batch = splitBatches(bytes, this.name, crc32c)[0]!;
      const written = {
        ...batch,
        records: [...decodeRecords(batch.header, batchPayload(bytes, 0, bytes.length))],
      };
      const ofEpoch = this.#all.get(epoch) ?? [];
      for (const { offset } of written.records) ofEpoch[offset] = written;
      this.#all.set(epoch, ofEpoch);
    }
  }

  /** The log has all committed records. It must recognise a retry of the last batch of each producer outside of transactions. */
  checkProducers(log: PartitionLog): void {
    const batches = this.committed
      .slice(log.logStartOffset)
      .filter(({ bytes }) => !isTransactionalBatch(bytes, 0));
    for (const [id, lastOffset] of new Map(
      batches.map((one) => [Number(one.header.producerId), one.lastOffset]),
    ))
      if (log.producers.get(id)?.batches.at(-1)?.lastOffset !== lastOffset)
        throw new Violation(`a replica of ${this.name} has forgotten the last batch of producer ${id}`);
  }

  /** How the transaction of this committed batch has ended. */
  outcomeOf({ header, lastOffset }: FetchedBatch): string | undefined {
    const marker = this.committed.find(
      (one, offset) => offset > lastOffset && one?.isControl && one.header.producerId === header.producerId,
    );
    return marker && markerIn(marker.bytes, 0)?.kind;
  }
}
