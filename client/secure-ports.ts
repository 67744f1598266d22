/** Applies the security settings of Kafka's `client.properties` to the ports of a client. All other settings of the file are ignored. */
import {
  parseSecurityProtocol,
  securityProtocols,
  type SecuritySettings,
} from '../common/base/security-protocol.ts';
import { SaslSettingsError } from '../common/peer/sasl/mechanisms.ts';
import { secureNetwork, type SecurityPorts } from '../common/peer/secure-network.ts';
import { TlsError } from '../common/port/network.ts';
import { SettingsError } from './errors.ts';

/** Rejects with SettingsError. */
export async function securePorts(ports: SecurityPorts, settings: SecuritySettings): Promise<SecurityPorts> {
  const protocol = parseSecurityProtocol(settings.get('security.protocol') ?? 'PLAINTEXT');
  if (protocol === undefined)
    throw new SettingsError(`security.protocol must be one of ${securityProtocols.join(', ')}`);
  try {
    return {
      ...ports,
      network: await secureNetwork(ports, { role: 'client', protocol, settings: () => settings }),
    };
  } catch (error) {
    throw error instanceof TlsError || error instanceof SaslSettingsError
      ? new SettingsError(error.message)
      : error;
  }
}
