// Counts the batches that have failed their validation, by topic and client. The metrics, the admin endpoint and the log show them.
//
// Clients choose their ids. So the number of entries and of log lines is limited, and an id is short and has no control characters.

import { boundedLabel } from '../../../common/base/text/bounded-text.ts';
import type { ValidationFinding, ValidationSender } from '../../../common/admin-api/validation-report.ts';
import type { Clock } from '../../../common/port/clock.ts';
import type { Logger } from '../../../common/port/logger.ts';
import { validationLimits } from '../../limits.ts';
import type { SchemaFault } from './rules/batch-scan.ts';

export interface FailedBatch {
  readonly topic: string;
  readonly clientId: string | null;
  readonly sender: ValidationSender;
  readonly fault: SchemaFault;
}

interface FindingEntry {
  readonly finding: ValidationFinding;
  readonly seenMs: number;
  readonly loggedMs: number;
}

const otherClients = '(other)';
const textLengthMax = 100;
const sendersMax = 5;
/** In this time, the log gets one line for an entry, and `linesPerPeriod` for all of them. */
const logPeriodMs = 60_000;
const linesPerPeriod = 20;

const plainText = (text: string): string => boundedLabel(text, textLengthMax);

export class FindingList {
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** The most recent entry is last. */
  readonly #entries = new Map<string, FindingEntry>();
  #periodStartMs = -Infinity;
  #linesInPeriod = 0;

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  /** The most recent finding is first. */
  findings(): ValidationFinding[] {
    this.#expire();
    return Array.from(this.#entries.values(), ({ finding }) => finding).reverse();
  }

  add({ topic, clientId: sentId, sender: sent, fault }: FailedBatch): void {
    this.#expire();
    const { action, cause: reason, message } = fault;
    const keyOf = (id: string): string => `${topic} ${action} ${reason} ${id}`;
    const ownId = plainText(sentId ?? '');
    const hasRoom = this.#entries.size < validationLimits.findingsMax || this.#entries.has(keyOf(ownId));
    const clientId = hasRoom ? ownId : otherClients;
    const before = this.#entries.get(keyOf(clientId));
    const sender = { principal: plainText(sent.principal), address: sent.address };
    const others = (before?.finding.senders ?? []).filter(
      ({ principal, address }) => principal !== sender.principal || address !== sender.address,
    );
    const lastTime = this.#clock.wall();
    const finding: ValidationFinding = {
      topic,
      clientId,
      action,
      reason,
      batches: (before?.finding.batches ?? 0) + 1,
      firstTime: before?.finding.firstTime ?? lastTime,
      lastTime,
      message,
      senders: [sender, ...others].slice(0, sendersMax),
    };
    const seenMs = this.#clock.monotonic();
    let loggedMs = before?.loggedMs ?? -Infinity;
    if (seenMs - loggedMs >= logPeriodMs && this.#takeLine(seenMs)) {
      loggedMs = seenMs;
      this.#log({ ...finding, clientId: ownId });
    }
    this.#entries.delete(keyOf(clientId));
    this.#entries.set(keyOf(clientId), { finding, seenMs, loggedMs });
  }

  #takeLine(nowMs: number): boolean {
    if (nowMs - this.#periodStartMs >= logPeriodMs) {
      this.#periodStartMs = nowMs;
      this.#linesInPeriod = 0;
    }
    return this.#linesInPeriod++ < linesPerPeriod;
  }

  #log({ topic, clientId, action, reason, batches, message, senders }: ValidationFinding): void {
    // The message about a content may quote the record, which does not belong in a log.
    const details = reason === 'content' ? {} : { problem: message };
    const fields = { topic, clientId, ...senders[0], action, reason, batches, ...details };
    this.#logger.warn('a batch has failed the schema validation of its topic', fields);
  }

  #expire(): void {
    const oldestMs = this.#clock.monotonic() - validationLimits.findingIdleMs;
    for (const [key, { seenMs }] of this.#entries) {
      if (seenMs >= oldestMs) return;
      this.#entries.delete(key);
    }
  }
}
