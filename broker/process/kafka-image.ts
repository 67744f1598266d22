// Reads the environment of Kafka's container images (apache/kafka, confluentinc/cp-kafka), so that a compose file only needs another image.
// As in Kafka, a variable that is no setting is ignored: these files have variables for the JVM and for other products.

import { resolve } from 'node:path';
import { ConfigError, keyOfVariable, type Setting } from '../config.ts';
import { brokerConfigDefinition } from '../core/metadata/config-tables.ts';
import { readPasswordFile } from '../os/text-file.ts';

export interface KafkaImage {
  readonly settings: readonly Setting[];
  readonly clusterId: string | undefined;
  /** Names of the variables without a meaning here. */
  readonly ignored: readonly string[];
}

const prefix = 'KAFKA_';
const secretsFolder = '/etc/kafka/secrets';

/** Variables that name a file in the folder of secrets. The setting is the path of a store, or the content of a file with a password. */
const secretFiles: Readonly<Record<string, string>> = {
  KAFKA_SSL_KEYSTORE_FILENAME: 'ssl.keystore.location',
  KAFKA_SSL_KEYSTORE_CREDENTIALS: 'ssl.keystore.password',
  KAFKA_SSL_KEY_CREDENTIALS: 'ssl.key.password',
  KAFKA_SSL_TRUSTSTORE_FILENAME: 'ssl.truststore.location',
  KAFKA_SSL_TRUSTSTORE_CREDENTIALS: 'ssl.truststore.password',
};

function passwordIn(path: string, variable: string): string {
  try {
    return readPasswordFile(path);
  } catch (error) {
    throw new ConfigError([`environment ${variable}: ${(error as Error).message}`]);
  }
}

/** Returns the keys and values that a variable stands for. Some may be unknown. */
function pairsOf(variable: string, text: string): (readonly [key: string, text: string])[] {
  // System properties of Java, such as the path of a JAAS file.
  if (variable === 'KAFKA_OPTS')
    return [...text.matchAll(/-D([\w.]+)=(\S*)/g)].map(([, key = '', value = '']) => [key, value]);
  const key = secretFiles[variable];
  if (key === undefined) return [[keyOfVariable(variable.slice(prefix.length)), text]];
  const path = resolve(secretsFolder, text);
  return [[key, key.endsWith('.location') ? path : passwordIn(path, variable)]];
}

/** Throws ConfigError. */
export function readKafkaImage(environment: NodeJS.ProcessEnv): KafkaImage {
  const advertised = environment['KAFKA_ADVERTISED_LISTENERS'];
  const variables = { ...environment };
  if (advertised) variables['KAFKA_LISTENERS'] ||= advertised.replaceAll(/:\/\/[^,]*:/g, '://0.0.0.0:');
  const settings: Setting[] = [];
  const ignored: string[] = [];
  for (const [variable, value] of Object.entries(variables)) {
    if (value === undefined || !variable.startsWith(prefix)) continue;
    const known = pairsOf(variable, value).filter(([key]) => brokerConfigDefinition(key) !== undefined);
    if (known.length === 0) ignored.push(variable);
    settings.push(...known.map(([key, text]) => ({ key, text, source: `environment ${variable}` })));
  }
  return { settings, clusterId: environment['CLUSTER_ID'] || undefined, ignored };
}
