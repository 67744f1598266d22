// Adds the summaries of pushed metrics (KIP-714) to one page of DescribeClients. They have only numbers, so they reveal no hidden name.

import type { DescribeClientsResponseReport } from '../../../common/protocol/generated/describe-clients.ts';
import type { Clock } from '../../../common/port/clock.ts';
import { clientListLimits as limits } from '../../limits.ts';
import { clientKeyOf } from './client-table.ts';
import { keptName, type KnownClient } from './known-client.ts';
import type { InstanceReport } from '../../../common/admin-api/instance-report.ts';

/** A push may be late: it waits behind the other requests of its connection, and a client may pause. */
const lateMsMax = 30_000;

export class PageReports {
  readonly #byClient: ReadonlyMap<string, readonly InstanceReport[]>;
  readonly #now: number;
  readonly #wall: number;

  /** The most recent report is first. */
  constructor(reports: readonly InstanceReport[], clock: Clock) {
    this.#byClient = Map.groupBy(reports, ({ identity }) =>
      clientKeyOf(keptName(identity.clientId), keptName(identity.principal)),
    );
    this.#now = clock.monotonic();
    this.#wall = clock.wall();
  }

  /** `isCut` is true if the limit has left out a current report. */
  of({ clientId, user }: KnownClient): { reports: DescribeClientsResponseReport[]; isCut: boolean } {
    const all = this.#byClient.get(clientKeyOf(clientId, user)) ?? [];
    const current = all.filter((report) => this.#isCurrent(report));
    const kept = [...current, ...all.filter((report) => !this.#isCurrent(report))].slice(
      0,
      limits.instancesMax,
    );
    return { reports: kept.map((report) => this.#describe(report)), isCut: current.length > kept.length };
  }

  #isCurrent({ isFinal, receivedAt, intervalMs }: InstanceReport): boolean {
    return !isFinal && this.#now - receivedAt <= 2 * intervalMs + lateMsMax;
  }

  #describe(report: InstanceReport): DescribeClientsResponseReport {
    const { instanceId, address, softwareName, softwareVersion } = report.identity;
    return {
      instanceId,
      address,
      softwareName,
      softwareVersion,
      receivedMs: Math.round(this.#wall - (this.#now - report.receivedAt)),
      intervalMs: report.intervalMs,
      isFinal: report.isFinal,
      isCurrent: this.#isCurrent(report),
      values: Object.entries(report.values).map(([name, value]) => ({ name, value })),
    };
  }
}
