// Selects the batches of a connection whose records are checked although no rule requires it. A faulty client library is faulty
// from its first batch on. So the first batches of each codec are checked, then a sample. After one wrong batch, all are checked.

import { type CompressionCodec, compressionCodec } from '../../../../common/port/compression.ts';
import { batchCodec, batchLeaderEpoch, batchProducerId } from '../../../../common/protocol/record-batch.ts';

/** Number of first batches per codec that are checked. */
const firstBatches = 16;
/** After that, one in this many is checked: decompression costs several times as much as the append. */
const sampleEvery = 128;
/** The class `Conn` of kafka-go uses this version of Produce. */
const kafkaGoVersion = 7;

export class BatchSampling {
  readonly #seen = new Uint32Array(compressionCodec.zstd + 1);
  readonly #produceVersion: number;
  #wasWrong = false;

  constructor(produceVersion = -1) {
    this.#produceVersion = produceVersion;
  }

  /**
   * True if the class `Conn` of kafka-go may have compressed this batch. Its header has the time of the last record, and not the newest one.
   * That is right for most batches, so no sample would find it.
   */
  mayHideNewestTime(batch: Uint8Array): boolean {
    if (this.#produceVersion !== kafkaGoVersion || batchCodec(batch, 0) === compressionCodec.none)
      return false;
    return batchLeaderEpoch(batch, 0) === -1 && batchProducerId(batch, 0) < 0;
  }

  /** Counts a batch. Returns true if its records must be checked. */
  takes(codec: CompressionCodec): boolean {
    const seen = this.#seen[codec]!++;
    return this.#wasWrong || seen < firstBatches || seen % sampleEvery === 0;
  }

  /** The records of a batch did not match its header. */
  onWrong(): void {
    this.#wasWrong = true;
  }
}
