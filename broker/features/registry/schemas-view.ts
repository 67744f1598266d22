// One view of the registry: the state after the committed records of `_schemas`, from the start of the log to `nextOffset`.
//
// Compaction removes a tombstone some time after the value that it deletes. A view that has read the value, but not the tombstone, would
// keep the value for ever. So a view accepts missing offsets only from the version of the log with which it began.

import type { Offset, TopicId } from '../../../common/base/brand.ts';
import { type Compression, compressionCodec, DecompressionError } from '../../../common/port/compression.ts';
import type { Logger } from '../../../common/port/logger.ts';
import type { Timers } from '../../../common/port/timers.ts';
import type { FetchSchemasResponse } from '../../../common/protocol/generated/fetch-schemas.ts';
import { ProtocolError } from '../../../common/protocol/protocol-error.ts';
import { batchBaseOffset, batchCodec, batchRecordsCount } from '../../../common/protocol/record-batch.ts';
import { RecordCursor } from '../../../common/protocol/record-cursor.ts';
import { batchPayload } from '../../../common/protocol/record.ts';
import { RegistryState } from './rules/registry-state.ts';

export interface ViewPorts {
  readonly compression: Compression;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** Maximum size of a batch after decompression, in bytes. */
const openedBytesMax = 128 << 20;
/** A view lets other work run after this many bytes of records. That is a few milliseconds. */
const bytesPerTurn = 256 << 10;
const loggedSkipsMax = 10;

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

export class SchemasView {
  readonly state: RegistryState = new RegistryState();
  /** Undefined for the empty view of a topic that does not exist. */
  readonly topicId: TopicId | undefined;
  nextOffset = 0;
  /** The leader epoch of the record before `nextOffset`. */
  lastEpoch = -1;
  /** The epoch of the last leader that has found this view to be a part of its log. */
  confirmedEpoch = -1;
  /** Records and whole batches that cannot be decoded. */
  skipped = 0;
  readonly #ports: ViewPorts;
  readonly #records = new RecordCursor();
  #firstLogVersion: string | undefined;
  #bytesOfTurn = 0;

  constructor(ports: ViewPorts, topicId: TopicId | undefined) {
    this.#ports = ports;
    this.topicId = topicId;
  }

  /** True if the page may lack a tombstone that this view needs. */
  mayMissTombstone({ batches, nextOffset, logVersion }: FetchSchemasResponse): boolean {
    if (this.nextOffset === 0 || logVersion === this.#firstLogVersion) return false;
    const count = batches.reduce((sum, { bytes }) => sum + batchRecordsCount(bytes, 0), 0);
    return count < nextOffset - this.nextOffset;
  }

  /** Applies the page that begins at `nextOffset`. Only one call may run at a time. */
  async take(page: FetchSchemasResponse): Promise<void> {
    if (this.nextOffset === 0) this.#firstLogVersion = page.logVersion;
    for (const { bytes } of page.batches) {
      try {
        await this.#takeBatch(bytes);
      } catch (error) {
        if (!(error instanceof ProtocolError) && !(error instanceof DecompressionError)) throw error;
        // The batch has a valid checksum, so a producer has sent it like this. No registry has ever read its records.
        this.#skip(batchBaseOffset(bytes, 0), error.message);
      }
    }
    this.nextOffset = page.nextOffset;
    this.lastEpoch = page.lastEpoch;
  }

  #skip(offset: number, reason: string): void {
    if (this.skipped++ < loggedSkipsMax)
      this.#ports.logger.warn('the schema registry skips a record of its topic', { offset, reason });
  }

  async #takeBatch(batch: Uint8Array): Promise<void> {
    const { compression, timers } = this.#ports;
    const codec = batchCodec(batch, 0);
    const stored = batchPayload(batch, 0, batch.length);
    const isPlain = codec === compressionCodec.none;
    const payload = isPlain ? stored : await compression.decompress(codec, stored, openedBytesMax);
    const records = this.#records.open(batch, 0, payload);
    const baseOffset = batchBaseOffset(batch, 0);
    let hasMore = true;
    while (hasMore) {
      if (this.#bytesOfTurn >= bytesPerTurn) {
        await timers.budget.nextSlice();
        this.#bytesOfTurn = 0;
      }
      // The registry writes plain batches, and no request may see a part of a decision. Only compressed batches can be much larger.
      hasMore = this.#apply(records, baseOffset, isPlain ? Infinity : bytesPerTurn);
    }
  }

  /** Returns false at the end of the batch. */
  #apply(records: RecordCursor, baseOffset: number, bytesMax: number): boolean {
    while (this.#bytesOfTurn < bytesMax) {
      if (!records.next()) return false;
      const { bytes, keyStart, keyEnd, valueStart, valueEnd } = records;
      this.#bytesOfTurn += records.end - records.start;
      const offset = (baseOffset + records.offsetDelta) as Offset;
      if (keyStart < 0 || offset < this.nextOffset) continue;
      const key = decoder.decode(bytes.subarray(keyStart, keyEnd));
      const value = valueStart < 0 ? null : decoder.decode(bytes.subarray(valueStart, valueEnd));
      if (this.state.apply({ key, value }, offset) === 'damaged')
        this.#skip(offset, 'the record is not in the format of a schema registry');
    }
    return true;
  }
}
