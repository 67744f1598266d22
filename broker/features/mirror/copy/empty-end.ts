// Finds out if a compacted source partition has no records from an offset up to its end. Compaction in Kafka can leave such a log.
//
// An empty response proves nothing: a quota, a full response or a slow bucket causes it too. So the evidence is stronger, and it must be
// found several times: a fetch of this partition alone is empty and not throttled, and a lookup by time finds no later record.

import { recordBytesLength } from '../../../../common/protocol/writer.ts';
import type { SourcePlace } from '../rules/copy/source-session.ts';
import type { SourceQuestions } from './source-questions.ts';

const findingsNeeded = 3;
const lookupsMax = 16;

export class EmptyEnd {
  readonly from: number;
  readonly end: number;
  /** No record below `from` is known to be as new as this timestamp. */
  #timestamp: number;
  #findings = 0;

  /** `copiedTime` is the timestamp of the last copied record, or -1. */
  constructor(from: number, end: number, copiedTime: number) {
    this.from = from;
    this.end = end;
    this.#timestamp = Math.min(Math.max(0, copiedTime + 1), Number.MAX_SAFE_INTEGER);
  }

  get isProven(): boolean {
    return this.#findings >= findingsNeeded;
  }

  /** Looks for the evidence once. Rejects with a KafkaClientError. */
  async examine(questions: SourceQuestions, place: SourcePlace): Promise<void> {
    const answer = await questions.fetchAlone(place, this.from);
    const isEmpty =
      answer?.highWatermark === this.end &&
      (answer.records === null || recordBytesLength(answer.records) === 0);
    this.#findings = isEmpty && (await this.#hasNoLaterRecord(questions, place)) ? this.#findings + 1 : 0;
  }

  async #hasNoLaterRecord(questions: SourceQuestions, place: SourcePlace): Promise<boolean> {
    for (let lookup = 0; lookup < lookupsMax; lookup++) {
      const { offset, timestamp } = await questions.offsetAt(place, this.#timestamp);
      if (offset < 0 || offset >= this.end) return true;
      if (offset >= this.from) return false;
      // Timestamps need not rise with the offsets.
      this.#timestamp = Math.min(Math.max(this.#timestamp, Number(timestamp)) + 1, Number.MAX_SAFE_INTEGER);
    }
    return false;
  }
}
