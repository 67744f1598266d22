// Selects the batches of a connection whose records are checked although no rule requires it. A faulty client library is faulty
// from its first batch on. So the first batches of each codec are checked, then a sample. After one wrong batch, all are checked.

import { type CompressionCodec, compressionCodec } from '../../../../common/port/compression.ts';

/** Number of first batches per codec that are checked. */
const firstBatches = 16;
/** After that, one in this many is checked: decompression costs several times as much as the append. */
const sampleEvery = 128;

export class BatchSampling {
  readonly #seen = new Uint32Array(compressionCodec.zstd + 1);
  #wasWrong = false;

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
