// Composes the authentication and the TLS of the admin port from the settings of the start. A dynamic configuration cannot change them.

import type { AdminCaller, AdminRole, AdminSecurity, SecureConnection } from '../admin/callers.ts';
import { TokenFile } from '../admin/token-file.ts';
import { principalText, userPrincipal } from '../../common/base/principal.ts';
import { ConfigError, type LoadedConfig } from '../config.ts';
import { noConfigLayers } from '../core/config/effective-config.ts';
import { listenerSettings } from '../core/config/listener-settings.ts';
import { systemClock } from '../../common/os/clock.ts';
import type { Handshake } from '../http/serve-on.ts';
import type { Logger } from '../../common/port/logger.ts';
import { AuditLog } from '../server/access/audit-log.ts';

const listener = 'ADMIN';

function rolesOf({ config }: LoadedConfig): ReadonlyMap<string, AdminRole> {
  const entries = (principals: string, role: AdminRole): (readonly [string, AdminRole])[] =>
    principals.split(';').flatMap((text) => (text.trim() === '' ? [] : [[text.trim(), role] as const]));
  return new Map([
    ...entries(config.adminReaders, 'reader'),
    ...entries(config.adminAdministrators, 'administrator'),
  ]);
}

/** Rejects with TlsError. */
async function handshakeOf(
  loaded: LoadedConfig,
  roles: ReadonlyMap<string, AdminRole>,
  logger: Logger,
): Promise<Handshake<SecureConnection>> {
  const { tlsHandshake } = await import('../http/tls-handshake.ts');
  // Probes have no certificate. So one is never required, and it is only requested if it can have a role.
  const settings = new Map(listenerSettings({ ...noConfigLayers, static: loaded.static }, listener));
  settings.set('ssl.client.auth', roles.size === 0 ? 'none' : 'requested');
  const callerOf = (user: string): AdminCaller => {
    const principal = userPrincipal(user);
    return { principal, role: roles.get(principalText(principal)) };
  };
  return tlsHandshake({
    tls: { side: 'server', listener, settings: () => settings, logger },
    identify: (user) => ({ caller: user === undefined ? undefined : callerOf(user) }),
    onFailure: (fields) => logger.debug('admin connection failed', fields),
  });
}

/** Rejects with ConfigError and TlsError. */
export async function adminSecurity(loaded: LoadedConfig, logger: Logger): Promise<AdminSecurity> {
  const { adminTokenFile, adminSslEnable } = loaded.config;
  const tokens = adminTokenFile === '' ? undefined : new TokenFile(adminTokenFile, logger);
  if (tokens?.problem !== undefined) throw new ConfigError([`admin.token.file: ${tokens.problem}`]);
  const roles = rolesOf(loaded);
  if (roles.size > 0 && !adminSslEnable)
    throw new ConfigError([
      'admin.administrators and admin.readers name certificates, so they need admin.ssl.enable=true',
    ]);
  return {
    authenticates: tokens !== undefined || roles.size > 0,
    callerOf: (token) => tokens?.callerOf(token),
    handshake: adminSslEnable ? await handshakeOf(loaded, roles, logger) : undefined,
    audit: new AuditLog({ logger, clock: systemClock }),
  };
}
