/**
 * Finds the schema registry of a Caudal broker, and derives its settings from those of the Kafka client.
 *
 * Invariant: a password goes to the registry only if that reveals no more than the Kafka connection does.
 */
import { isLoopback } from '../common/base/address-range.ts';
import { parseSecurityProtocol, type SecuritySettings, usesSasl } from '../common/base/security-protocol.ts';
import { jaasOptions } from '../common/peer/sasl/jaas.ts';
import { mechanismNamed, settingsOfMechanism } from '../common/peer/sasl/mechanisms.ts';
import { errorCode } from '../common/protocol/error-codes.ts';
import { describeRegistryApi } from '../common/protocol/generated/describe-registry.ts';
import type { Cluster } from './cluster.ts';
import { ApiError } from './errors.ts';

export interface FoundRegistry {
  readonly url: string;
  /** The settings for a client of the registry, by Confluent's names. They include `schema.registry.url`. */
  readonly settings: SecuritySettings;
}

/** The address of a broker as `host:port`, and the URL that it has given. */
export interface RegistryAnswer {
  readonly broker: string;
  readonly url: string;
  readonly needsLogin: boolean;
}

const isLocal = (address: string): boolean =>
  isLoopback(address.replace(/:\d+$/, '').replaceAll(/^\[|\]$/g, ''));

/** Returns `USER:PASSWORD`, if the Kafka login has a password that the registry may get. */
function userInfoFor({ broker, url }: RegistryAnswer, kafka: SecuritySettings): string | undefined {
  const protocol = parseSecurityProtocol(kafka.get('security.protocol') ?? '') ?? 'PLAINTEXT';
  if (!usesSasl(protocol)) return undefined;
  const mechanism = mechanismNamed('sasl.mechanism', kafka.get('sasl.mechanism'));
  if (mechanism === 'OAUTHBEARER') return undefined;
  const [, scheme, authority = ''] = /^(https?):\/\/([^/?#@\\]+)(?:\/|$)/.exec(url) ?? [];
  // Without TLS, anybody on the network could have replaced the URL, also with an https URL of their own.
  const isSafe = protocol === 'SASL_SSL' ? scheme === 'https' : mechanism === 'PLAIN';
  if (!isSafe && !(isLocal(broker) && isLocal(authority))) return undefined;
  const options = jaasOptions(settingsOfMechanism(kafka, mechanism), mechanism);
  return `${options.get('username')}:${options.get('password')}`;
}

/** `kafka` has the settings with which the client has connected to the broker. */
export function registrySettingsOf(answer: RegistryAnswer, kafka: SecuritySettings): SecuritySettings {
  const settings = new Map([['schema.registry.url', answer.url]]);
  for (const [name, text] of kafka)
    if (name.startsWith('ssl.')) settings.set(`schema.registry.${name}`, text);
  const userInfo = answer.needsLogin ? userInfoFor(answer, kafka) : undefined;
  if (userInfo !== undefined) settings.set('basic.auth.user.info', userInfo);
  return settings;
}

/** Returns undefined, without a request, for Apache Kafka and for a broker whose registry is off. Rejects with a KafkaClientError. */
export function findRegistry(
  cluster: Pick<Cluster, 'any' | 'retry'>,
  kafka: SecuritySettings = new Map(),
): Promise<FoundRegistry | undefined> {
  return cluster.retry(async () => {
    const connection = await cluster.any();
    if (!connection.serves(describeRegistryApi)) return undefined;
    const response = await connection.request(describeRegistryApi, {});
    if (response.errorCode !== errorCode.NONE) throw new ApiError(response.errorCode, connection.address);
    return {
      url: response.url,
      settings: registrySettingsOf({ ...response, broker: connection.address }, kafka),
    };
  });
}
