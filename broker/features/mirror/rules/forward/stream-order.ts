// Keeps the order of the forwarded writes of one producer to one partition. They form a *stream*, which has one of three states:
//
//   idle     No write is in flight. The next one may use any connection, for example that to a new leader.
//   sending  Writes are in flight, all on one connection. The next one may follow on that connection, if it `mayOverlap`.
//   failing  A write has failed, and later ones are still in flight. Nothing is sent until all are answered.

import { assert } from '../../../../../common/base/assert.ts';
import { errorCode } from '../../../../../common/protocol/error-codes.ts';
import { isSequenceError, notStored, type SourceResult, type WriteFailure } from './write-failures.ts';

/** The answer for the writes behind a failed one, also for those that are still queued. */
export const behindFailed: WriteFailure = notStored('an earlier write of this producer has failed');

/** A `Line` stands for one connection. */
export class StreamOrder<Line> {
  #state: 'idle' | 'sending' | 'failing' = 'idle';
  #inFlight = 0;
  #lastLine: Line | undefined;

  get isIdle(): boolean {
    return this.#state === 'idle';
  }

  maySend(line: Line, write: { mayOverlap(): boolean }): boolean {
    return this.isIdle || (this.#state === 'sending' && this.#lastLine === line && write.mayOverlap());
  }

  onSent(line: Line): void {
    assert(this.#state !== 'failing', 'no write is sent behind a failed one');
    assert(this.isIdle || this.#lastLine === line, 'the writes of a stream in flight use one connection');
    this.#state = 'sending';
    this.#inFlight++;
    this.#lastLine = line;
  }

  /** Takes the source cluster's result of a write, and returns the result for its producer. */
  onResult(result: SourceResult): SourceResult {
    assert(this.#inFlight > 0, 'only a write in flight gets a result');
    // The gap in the sequence is that of the failed write. The producer must retry both, and keep its sequence.
    const isBehindFailed = this.#state === 'failing' && isSequenceError(result.errorCode);
    this.#inFlight--;
    if (this.#inFlight === 0) this.#state = 'idle';
    else if (result.errorCode !== errorCode.NONE) this.#state = 'failing';
    return isBehindFailed ? behindFailed : result;
  }
}
