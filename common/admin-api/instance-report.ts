// The last metrics that one client instance has pushed (KIP-714), as the list of clients shows them.

import type { MonotonicMs, Uuid } from '../base/brand.ts';
import type { ReportedValues } from './reported-values.ts';

/** The principal and the address come from the connection. The client has chosen the other texts, which have a limited length. */
export interface InstanceIdentity {
  readonly instanceId: Uuid;
  readonly principal: string;
  readonly address: string;
  readonly clientId: string;
  readonly softwareName: string;
  readonly softwareVersion: string;
}

/** The summary of the last push of an instance. */
export interface InstanceReport {
  readonly identity: InstanceIdentity;
  readonly receivedAt: MonotonicMs;
  readonly intervalMs: number;
  /** True if the client has said that it closes. */
  readonly isFinal: boolean;
  readonly values: ReportedValues;
}
