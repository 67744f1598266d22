// Builds the mechanisms of a SASL listener from its settings, once at the start. A setting that would let nobody or everybody in
// ends the start.

import { misreadAsIso } from '../../../common/base/text/text-decoding.ts';
import type { BrokerConfig } from '../../core/config/config-tables.ts';
import { effectiveBrokerConfig, noConfigLayers } from '../../core/config/effective-config.ts';
import type { KeyedRecords } from '../../core/metadata/keyed-records.ts';
import { loginLimits } from '../../limits.ts';
import { ReceiveBudget } from '../../../common/peer/receive-budget.ts';
import { idleOptions, jaasOptions, tlsOptionsIn } from '../../../common/peer/sasl/jaas.ts';
import {
  mechanismNamed,
  type SaslMechanism,
  SaslSettingsError,
  settingsOfMechanism,
} from '../../../common/peer/sasl/mechanisms.ts';
import { saltPassword, type ScramPassword } from '../../../common/peer/sasl/scram.ts';
import { TokenError, type TokenRules } from '../../../common/port/tokens.ts';
import type { BrokerPorts } from '../../ports.ts';
import {
  scramCredential,
  type ScramMechanism,
  scramMechanisms,
} from '../../../common/protocol/scram-credential.ts';
import { AuditLog } from '../access/audit-log.ts';
import type { SaslListener } from '../connection/sasl-session.ts';
import type { Exchange } from './exchange.ts';
import { oauthbearerExchange } from './oauthbearer.ts';
import { plainExchange } from './plain.ts';
import { scramExchange } from './scram.ts';
import { ScramUsers } from './scram-users.ts';
import { ConnectionSession, type OfferedMechanism } from './session.ts';

export interface SaslListenerOptions {
  readonly ports: Pick<BrokerPorts, 'clock' | 'timers' | 'cryptography' | 'logger'>;
  readonly name: string;
  /** The settings of this listener, without its prefix. */
  readonly settings: ReadonlyMap<string, string>;
  /** The metadata with the SCRAM credentials. */
  readonly records: () => KeyedRecords;
  /** Undefined while a new node has no cluster. */
  readonly clusterId: () => string | undefined;
  /**
   * True for the listener of a controller. The nodes need it to get the metadata, so SCRAM also accepts the login in its own JAAS
   * line.
   */
  readonly precedesMetadata: boolean;
}

const lengthFieldBytes = 4;

export const configOf = (settings: ReadonlyMap<string, string>): BrokerConfig =>
  effectiveBrokerConfig({ ...noConfigLayers, static: settings });

/** Rejects with SaslSettingsError. */
export async function offeredMechanisms(options: SaslListenerOptions): Promise<readonly OfferedMechanism[]> {
  const config = configOf(options.settings);
  const mechanisms: OfferedMechanism[] = [];
  try {
    for (const name of usableMechanisms(options, config)) mechanisms.push(await offer(options, name));
    if (mechanisms.length === 0) throw new SaslSettingsError('sasl.enabled.mechanisms is empty');
  } catch (error) {
    if (!(error instanceof SaslSettingsError || error instanceof TokenError)) throw error;
    throw new SaslSettingsError(`listener ${options.name}: ${error.message}`);
  }
  return mechanisms;
}

/** Rejects with SaslSettingsError. */
export async function saslListener(options: SaslListenerOptions): Promise<SaslListener> {
  const config = configOf(options.settings);
  const mechanisms = await offeredMechanisms(options);
  const frameBytesMax = config.saslServerMaxReceiveSize - lengthFieldBytes;
  const rules = {
    ...options.ports,
    mechanisms,
    audit: new AuditLog(options.ports),
    frameBytesMax,
    failureDelayMs: config.connectionFailedAuthenticationDelayMs,
  };
  return {
    bounds: {
      frameBytesMin: 0,
      frameBytesMax,
      budget: new ReceiveBudget(loginLimits.loginBudgetBytes, loginLimits.loginGrantedBytes),
    },
    open: (connection, services) => new ConnectionSession(rules, connection, services),
  };
}

/**
 * Without a key set, Kafka accepts tokens that have no signature, and compose files rely on that to start. Caudal cannot check such tokens,
 * so the listener offers only its other mechanisms. If it has no others, OAUTHBEARER stays in the list, and ends the start.
 */
function usableMechanisms(options: SaslListenerOptions, config: BrokerConfig): readonly SaslMechanism[] {
  const enabled = config.saslEnabledMechanisms.map((name) => mechanismNamed('sasl.enabled.mechanisms', name));
  const others = enabled.filter((name) => name !== 'OAUTHBEARER');
  if (others.length === 0 || others.length === enabled.length) return enabled;
  if (configOf(settingsOfMechanism(options.settings, 'OAUTHBEARER')).saslOauthbearerJwksEndpointUrl)
    return enabled;
  options.ports.logger.warn('OAUTHBEARER is off, because tokens cannot be checked without a key set', {
    listener: options.name,
    missing: 'sasl.oauthbearer.jwks.endpoint.url',
  });
  return others;
}

async function offer(options: SaslListenerOptions, name: SaslMechanism): Promise<OfferedMechanism> {
  const settings = settingsOfMechanism(options.settings, name);
  const config = configOf(settings);
  const jaas = jaasOptions(settings, name);
  const idle = idleOptions(jaas, name);
  if (idle.length > 0)
    options.ports.logger.warn('JAAS options have no effect', {
      listener: options.name,
      mechanism: name,
      options: idle,
    });
  let begin: () => Exchange;
  if (name === 'PLAIN') begin = plain(options, jaas);
  else if (name === 'OAUTHBEARER') begin = await oauthbearer(options, config, jaas);
  else begin = await scram(options, scramMechanisms[name], jaas);
  return { name, sessionMsMax: config.connectionsMaxReauthMs, begin };
}

function plain({ ports, name }: SaslListenerOptions, jaas: ReadonlyMap<string, string>): () => Exchange {
  const prefix = 'user_';
  const passwords = new Map<string, string>();
  for (const [key, value] of jaas) if (key.startsWith(prefix)) passwords.set(key.slice(prefix.length), value);
  if (passwords.size === 0)
    throw new SaslSettingsError(
      `PLAIN has no user: set listener.name.${name.toLowerCase()}.plain.sasl.jaas.config with user_NAME="PASSWORD"`,
    );
  const exchange = plainExchange(ports.cryptography, passwords);
  return () => exchange;
}

async function scram(
  { ports: { cryptography }, records, clusterId, precedesMetadata }: SaslListenerOptions,
  mechanism: ScramMechanism,
  jaas: ReadonlyMap<string, string>,
): Promise<() => Exchange> {
  const name = jaas.get('username');
  const password = jaas.get('password');
  const credentialOf = async (user: ScramPassword) =>
    scramCredential(cryptography, mechanism, await saltPassword(cryptography, mechanism, user));
  const hasOwn = precedesMetadata && name !== undefined && password !== undefined;
  const own = hasOwn ? await credentialOf({ name, password }) : undefined;
  const misreadOwn =
    hasOwn && own !== undefined && misreadAsIso(password) !== password
      ? await credentialOf({ name, password: misreadAsIso(password), salt: own.salt })
      : undefined;
  const users = new ScramUsers({ cryptography, mechanism, records, clusterId, own, misreadOwn });
  return () => scramExchange({ cryptography, mechanism, users });
}

async function oauthbearer(
  { ports }: SaslListenerOptions,
  config: BrokerConfig,
  jaas: ReadonlyMap<string, string>,
): Promise<() => Exchange> {
  const verify = await (await ports.cryptography.tokens()).verifier({
    ...tokenRules(config),
    tls: tlsOptionsIn(jaas),
    onKeysError: ({ message }) => ports.logger.warn('keys for tokens were not loaded', { reason: message }),
  });
  const groupsClaim = config.caudalOauthbearerGroupsClaim?.trim() || undefined;
  return () => oauthbearerExchange(verify, groupsClaim);
}

function tokenRules(config: BrokerConfig): Omit<TokenRules, 'onKeysError'> {
  const keysUrl = config.saslOauthbearerJwksEndpointUrl ?? '';
  const issuer = config.saslOauthbearerExpectedIssuer || undefined;
  const audiences = config.saslOauthbearerExpectedAudience;
  const demand = (isMet: boolean, what: string): void => {
    if (!isMet) throw new SaslSettingsError(`OAUTHBEARER needs ${what}`);
  };
  demand(
    /^(file:|https?:\/\/[^/@]+(\/|$))/.test(keysUrl),
    'sasl.oauthbearer.jwks.endpoint.url: a file, http or https URL without a password; tokens without a signature are not supported',
  );
  demand(
    keysUrl.startsWith('file:') || config.orgApacheKafkaSaslOauthbearerAllowedUrls.includes(keysUrl),
    `${keysUrl} in org.apache.kafka.sasl.oauthbearer.allowed.urls`,
  );
  demand(
    issuer !== undefined || config.saslOauthbearerAllowUnverifiedIssuer,
    'sasl.oauthbearer.expected.issuer, or sasl.oauthbearer.allow.unverified.issuer=true',
  );
  demand(
    audiences.length > 0 || config.saslOauthbearerAllowUnverifiedAudience,
    'sasl.oauthbearer.expected.audience, or sasl.oauthbearer.allow.unverified.audience=true',
  );
  return {
    keysUrl,
    keysRefreshMs: config.saslOauthbearerJwksEndpointRefreshMs,
    issuer,
    audiences,
    clockSkewSeconds: config.saslOauthbearerClockSkewSeconds,
    subjectClaim: config.saslOauthbearerSubClaimName,
  };
}
