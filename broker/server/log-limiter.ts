// Rate limit for log lines that any client can trigger. Lines above the limit are counted; the next line reports their number.

import type { Clock } from '../../common/port/clock.ts';
import type { LogFields, Logger } from '../../common/port/logger.ts';

export interface LogLimiterOptions {
  readonly logger: Logger;
  readonly clock: Clock;
  readonly linesPerPeriod: number;
  readonly periodMs: number;
}

/** A function is called only if the line is written. */
type LazyFields = LogFields | (() => LogFields);

export class LogLimiter {
  readonly #options: LogLimiterOptions;
  #periodStart = Number.NEGATIVE_INFINITY;
  #lines = 0;
  #suppressed = 0;

  constructor(options: LogLimiterOptions) {
    this.#options = options;
  }

  info(message: string, fields: LazyFields): void {
    const allowed = this.#admit(fields);
    if (allowed !== undefined) this.#options.logger.info(message, allowed);
  }

  warn(message: string, fields: LazyFields): void {
    const allowed = this.#admit(fields);
    if (allowed !== undefined) this.#options.logger.warn(message, allowed);
  }

  error(message: string, fields: LogFields): void {
    const allowed = this.#admit(fields);
    if (allowed !== undefined) this.#options.logger.error(message, allowed);
  }

  /** Returns the fields to log, or undefined if the line is suppressed. */
  #admit(given: LazyFields): LogFields | undefined {
    const now = this.#options.clock.monotonic();
    if (now - this.#periodStart >= this.#options.periodMs) {
      this.#periodStart = now;
      this.#lines = 0;
    }
    if (this.#lines >= this.#options.linesPerPeriod) {
      this.#suppressed++;
      return undefined;
    }
    this.#lines++;
    const fields = typeof given === 'function' ? given() : given;
    if (this.#suppressed === 0) return fields;
    const suppressedLines = this.#suppressed;
    this.#suppressed = 0;
    return { ...fields, suppressedLines };
  }
}
