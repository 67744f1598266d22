// Validates the settings of a mirror before they are stored. No message contains the value of a secret.

import { parseSecurityProtocol, usesSasl, usesTls } from '../../../../common/base/security-protocol.ts';
import { jaasOptions } from '../../../../common/peer/sasl/jaas.ts';
import {
  mechanismNamed,
  SaslSettingsError,
  settingsOfMechanism,
} from '../../../../common/peer/sasl/mechanisms.ts';
import { iamProfileOf, usesIam } from '../../../../common/peer/sasl/msk-iam.ts';
import { sourceFileSetting } from '../../../../common/protocol/mirror/source-connection.ts';
import { stringBytesMax } from '../../../../common/protocol/reader.ts';
import type { BrokerConfig } from '../../../core/config/config-tables.ts';
import { parseConfigValue } from '../../../core/config/config-value.ts';
import { nearestName } from '../../../../common/base/text/nearest-name.ts';
import type { ConfigValues } from '../../../core/metadata/configs.ts';
import { parseAclRules } from './acl-rules.ts';
import { iamHostProblem, iamTrustProblem } from './iam-hosts.ts';
import { mirrorSettingDefinitions } from '../../../core/config/tables/mirror-settings-table.ts';
import { sourceEndpoint } from './mirror-settings.ts';
import { listItems, NameList } from './name-selection.ts';
import { invalid, type Parsed, valid } from './parsed.ts';
import { sourceFileProblem } from './source-file.ts';

export interface MirrorSettingsLimits {
  /** `org.apache.kafka.sasl.oauthbearer.allowed.urls` of the broker. */
  readonly allowedUrls: readonly string[];
  /** `caudal.mirror.aws.allowed.hosts` of the broker. */
  readonly iamHosts: readonly string[];
}

export const settingsLimitsOf = (config: BrokerConfig): MirrorSettingsLimits => ({
  allowedUrls: config.orgApacheKafkaSaslOauthbearerAllowedUrls,
  iamHosts: config.caudalMirrorAwsAllowedHosts,
});

const nameLists = ['topics.include', 'topics.exclude', 'groups.include', 'groups.exclude'];
const tokenUrlSetting = 'sasl.oauthbearer.token.endpoint.url';

const noFiles =
  'a mirror reads no stores of the brokers. Give the PEM text in ssl.truststore.certificates, ssl.keystore.certificate.chain and ssl.keystore.key';

function unknownNameProblem(name: string): string {
  if (name.endsWith('.location')) return `${name} is not allowed: ${noFiles}.`;
  // A line of a properties file that lacks its backslash turns a password into a name.
  if (!/^[a-z]+(\.[a-z0-9]+)+$/.test(name) || name.length > 100)
    return 'A setting of the mirror has an invalid name.';
  const nearest = nearestName(name, mirrorSettingDefinitions.keys());
  return `Unknown mirror config name: ${name}${nearest === undefined ? '' : `. Did you mean ${nearest}?`}`;
}

function valueProblem(name: string, text: string): string | undefined {
  const definition = mirrorSettingDefinitions.get(name);
  if (definition === undefined) return unknownNameProblem(name);
  if (new TextEncoder().encode(text).length > stringBytesMax)
    return `The value of ${name} is longer than ${stringBytesMax} bytes.`;
  const parsed = parseConfigValue(definition, text);
  if ('problem' in parsed) return parsed.problem;
  let selection: Parsed<unknown> = valid(text);
  if (nameLists.includes(name)) selection = NameList.parse(listItems(text));
  if (name.startsWith('acls.')) selection = parseAclRules(text);
  if (
    name === 'topic.properties.exclude' &&
    !text.split(',').every((item) => /^[\w.-]*\*?$/.test(item.trim()))
  )
    selection = invalid(
      'each item must be a name such as retention.ms, or the start of names such as segment.*',
    );
  return selection.kind === 'invalid' ? `Invalid value for ${name}: ${selection.problem}.` : undefined;
}

function bootstrapProblem(values: ConfigValues): string | undefined {
  const addresses = listItems(values.get('bootstrap.servers') ?? '');
  if (addresses.length === 0) return 'A mirror needs bootstrap.servers, the address of its source cluster.';
  // The message leaves out the address, because a wrong one may have the form user:password@host.
  return addresses.every((address) => sourceEndpoint(address) !== undefined)
    ? undefined
    : 'Each address in bootstrap.servers must have the form host:port, such as kafka:9092 or [::1]:9092.';
}

/** Throws SaslSettingsError. */
function iamProblem(values: ConfigValues, iamHosts: readonly string[]): string | undefined {
  iamProfileOf(values);
  const hosts = listItems(values.get('bootstrap.servers') ?? '').flatMap(
    (address) => sourceEndpoint(address)?.host ?? [],
  );
  return (
    iamTrustProblem(values) ??
    hosts.map((host) => iamHostProblem(host, iamHosts)).find((problem) => problem !== undefined)
  );
}

/** Throws SaslSettingsError. */
function loginProblem(
  values: ConfigValues,
  { allowedUrls, iamHosts }: MirrorSettingsLimits,
): string | undefined {
  if (usesIam(values)) return iamProblem(values, iamHosts);
  const mechanism = mechanismNamed('sasl.mechanism', values.get('sasl.mechanism'));
  const options = jaasOptions(settingsOfMechanism(values, mechanism), mechanism);
  if (options.keys().some((name) => name.endsWith('.location')))
    return `sasl.jaas.config must have no option that ends in .location: ${noFiles}.`;
  if (mechanism !== 'OAUTHBEARER') {
    const isComplete = options.has('username') && options.has('password');
    return isComplete ? undefined : `With ${mechanism}, sasl.jaas.config needs username and password.`;
  }
  const url = values.get(tokenUrlSetting)?.trim() ?? '';
  if (!/^https?:\/\//.test(url) || url.includes('@'))
    return `OAUTHBEARER needs ${tokenUrlSetting}: an http or https URL without a password.`;
  return allowedUrls.includes(url)
    ? undefined
    : `The URL in ${tokenUrlSetting} must be in org.apache.kafka.sasl.oauthbearer.allowed.urls of the brokers.`;
}

/** Each broker checks this again before it connects, because the brokers can have different allow lists. */
export function sourceSecurityProblem(
  values: ConfigValues,
  limits: MirrorSettingsLimits,
): string | undefined {
  if (values.has(sourceFileSetting)) return sourceFileProblem(values);
  const file = values.keys().find((name) => name.endsWith('.location'));
  if (file !== undefined) return unknownNameProblem(file);
  const protocol = parseSecurityProtocol(values.get('security.protocol') ?? 'PLAINTEXT') ?? 'PLAINTEXT';
  // A forgotten security.protocol would send the password or the records without the protection that the other settings promise.
  const needsTls = ['ssl.truststore.certificates', 'ssl.keystore.key'].find((name) => values.has(name));
  if (needsTls !== undefined && !usesTls(protocol))
    return `${needsTls} needs security.protocol SSL or SASL_SSL.`;
  if (!usesSasl(protocol)) {
    const login = ['sasl.jaas.config', 'sasl.password'].find((name) => values.has(name));
    return login && `${login} needs security.protocol SASL_SSL or SASL_PLAINTEXT.`;
  }
  try {
    return loginProblem(values, limits);
  } catch (error) {
    if (error instanceof SaslSettingsError) return error.message;
    throw error;
  }
}

/** `values` are all settings that the mirror would have. Returns the message for INVALID_CONFIG. */
export function mirrorSettingsProblem(
  values: ConfigValues,
  limits: MirrorSettingsLimits,
): string | undefined {
  for (const [name, text] of values) {
    const problem = valueProblem(name, text);
    if (problem !== undefined) return problem;
  }
  return bootstrapProblem(values) ?? sourceSecurityProblem(values, limits);
}
