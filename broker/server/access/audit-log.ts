// Writes audit events to the log of the broker, as lines with the field `audit`. Any client can cause denials. So they have a limit of
// their own, and cannot displace the lines about changes.

import { auditLimits as limits } from '../../limits.ts';
import type { Audit, AuditEvent } from '../../../common/port/audit.ts';
import type { Clock } from '../../../common/port/clock.ts';
import type { LogFields, Logger } from '../../../common/port/logger.ts';
import { LogLimiter } from '../log-limiter.ts';

export class AuditLog implements Audit {
  readonly #denials: LogLimiter;
  readonly #changes: LogLimiter;

  constructor({ logger, clock }: { readonly logger: Logger; readonly clock: Clock }) {
    const shared = { logger, clock, periodMs: limits.periodMs };
    this.#denials = new LogLimiter({ ...shared, linesPerPeriod: limits.denialsPerPeriod });
    this.#changes = new LogLimiter({ ...shared, linesPerPeriod: limits.changesPerPeriod });
  }

  denied(event: AuditEvent): void {
    this.#denials.warn('access denied', () => ({ audit: 'denied', ...shortened(event) }));
  }

  changed(event: AuditEvent): void {
    this.#changes.info('administrative change', () => ({ audit: 'changed', ...shortened(event) }));
  }
}

const shortened = (event: AuditEvent): LogFields =>
  Object.fromEntries(
    Object.entries(event).map(([name, text]: [string, string | undefined]) => [
      name,
      text?.slice(0, limits.fieldLengthMax),
    ]),
  );
