// Checks the records of a produced batch. Their number and sizes must match the header, offsets must have no gap, and timestamps
// must be within bounds. In a compacted topic each record needs a key. An error names the invalid records (KIP-467).
//
// The records are scanned without decoding them in full. The scan also finds the newest timestamp, since the one in the header may
// be wrong.

import { type Long, longSum } from '../../../common/base/long.ts';
import { ProtocolError } from '../../../common/protocol/protocol-error.ts';
import { exactBaseTimestamp } from '../../../common/protocol/record-batch.ts';
import { RecordCursor } from '../../../common/protocol/record-cursor.ts';
import type { BatchRefusal, RecordFault } from './batch-validation.ts';

/** Maximum number of records that an error names. The others are only counted. */
const namedMax = 100;

export interface RecordRules {
  /** Name of the partition, for error messages. */
  readonly place: string;
  readonly needsKeys: boolean;
  /** Bounds of the record timestamps, milliseconds since the epoch. A record without a timestamp is always valid. */
  readonly oldest: number;
  readonly newest: number;
}

/** Result of the check of one batch. */
export interface CheckedRecords {
  readonly refusal: BatchRefusal | undefined;
  /** The newest timestamp of a record; -1 when no record has one. */
  readonly newestTimestamp: Long;
}

export class RecordCheck {
  readonly #cursor = new RecordCursor();
  readonly #rules: RecordRules;
  readonly #baseTimestamp: Long;
  readonly #keylessRecords: RecordFault[] = [];
  readonly #untimelyRecords: RecordFault[] = [];
  #index = 0;
  #keyless = 0;
  #newestTimestamp: Long = -1;
  #refusal: BatchRefusal | undefined;

  /** `payload` is the decompressed payload of the batch at the start of `batch`. */
  constructor(batch: Uint8Array, payload: Uint8Array, rules: RecordRules) {
    this.#cursor.open(batch, 0, payload);
    this.#baseTimestamp = exactBaseTimestamp(batch, 0);
    this.#rules = rules;
  }

  /** Checks the next `count` records. Returns true when the check is complete. */
  step(count: number): boolean {
    const cursor = this.#cursor;
    try {
      for (let left = count; left > 0; left--, this.#index++) {
        if (!cursor.next()) return true;
        cursor.checkHeaders();
        if (cursor.keyStart < 0 && this.#rules.needsKeys) this.#noteKeyless();
        this.#noteTime(longSum(this.#baseTimestamp, cursor.timestampDelta));
      }
      return false;
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#refusal = { fault: 'invalid-record', message: `record ${this.#index}: ${error.message}` };
      return true;
    }
  }

  #noteKeyless(): void {
    this.#keyless++;
    const message = `a record without a key for the compacted partition ${this.#rules.place}`;
    if (this.#keylessRecords.length < namedMax) this.#keylessRecords.push({ index: this.#index, message });
  }

  #noteTime(timestamp: Long): void {
    if (timestamp > this.#newestTimestamp) this.#newestTimestamp = timestamp;
    const { oldest, newest } = this.#rules;
    if (timestamp === -1 || (timestamp >= oldest && timestamp <= newest)) return;
    const message = `record ${this.#index} has the timestamp ${timestamp}, which is not between ${oldest} and ${newest}`;
    const records = this.#untimelyRecords;
    this.#refusal ??= { fault: 'invalid-timestamp', message, records };
    if (records.length < namedMax) records.push({ index: this.#index, message });
  }

  /** Returns the result. Call it only after `step` has returned true. */
  verdict(): CheckedRecords {
    return { refusal: this.#refusal ?? this.#keylessRefusal(), newestTimestamp: this.#newestTimestamp };
  }

  #keylessRefusal(): BatchRefusal | undefined {
    if (this.#keyless === 0) return undefined;
    const message = `${this.#keyless} records without a key; ${this.#rules.place} is compacted`;
    return { fault: 'invalid-record', message, records: this.#keylessRecords };
  }
}

/** Checks an uncompressed batch synchronously. */
export function checkRecords(batch: Uint8Array, payload: Uint8Array, rules: RecordRules): CheckedRecords {
  const check = new RecordCheck(batch, payload, rules);
  check.step(Number.POSITIVE_INFINITY);
  return check.verdict();
}
