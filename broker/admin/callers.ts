// The callers of the admin endpoint, and how the endpoint recognizes them.

import type { Principal } from '../../common/base/principal.ts';
import type { Audit } from '../../common/port/audit.ts';
import type { Handshake } from '../http/serve-on.ts';

/** A reader may only send GET and HEAD requests. */
export type AdminRole = 'reader' | 'administrator';

export interface AdminCaller {
  readonly principal: Principal;
  /** Undefined for a known caller without any rights. */
  readonly role: AdminRole | undefined;
}

export interface SecureConnection {
  /** Undefined without a client certificate. */
  readonly caller: AdminCaller | undefined;
}

export interface AdminSecurity {
  /** False if neither tokens nor principals are configured. Then only loopback addresses have a role. */
  readonly authenticates: boolean;
  /** Returns undefined for an unknown token. */
  callerOf(token: string): AdminCaller | undefined;
  /** Undefined without TLS. */
  readonly handshake: Handshake<SecureConnection> | undefined;
  readonly audit: Audit;
}

/** Neither authentication nor TLS nor an audit log. */
export const loopbackOnly: AdminSecurity = {
  authenticates: false,
  callerOf: () => undefined,
  handshake: undefined,
  audit: { denied: () => undefined, changed: () => undefined },
};
