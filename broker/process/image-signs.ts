// Tells whether this process runs in the place of one of Kafka's container images. Only then is the code that reads them loaded.

import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** Variables that only the environment of a broker has. That of a client may have others that begin with KAFKA_. */
const brokerVariable =
  /^(KAFKA_(CFG_.+|(ADVERTISED_)?LISTENERS|LISTENER_SECURITY_PROTOCOL_MAP|PROCESS_ROLES|ZOOKEEPER_CONNECT|AUTHORIZER_CLASS_NAME|ENABLE_KRAFT|KRAFT_CLUSTER_ID|CLIENT_(USERS|PASSWORDS)(_FILE)?|TLS_(.+_)?CLIENT_AUTH)|ALLOW_PLAINTEXT_LISTENER|CAUDAL_KAFKA_START_LINES)$/;

/** Kubernetes sets these variables for each Service whose name begins with `kafka`. */
export const isServiceVariable = (name: string, text: string): boolean =>
  /_SERVICE_(HOST|PORT)(_|$)|_PORT_\d+_(TCP|UDP|SCTP)(_|$)/.test(name) || /^(tcp|udp|sctp):\/\//.test(text);

/** The folders in which users of bitnami/kafka mount their files. `root` is for tests. */
export const bitnamiFolders = (environment: NodeJS.ProcessEnv, root: string): string[] => [
  environment['KAFKA_MOUNTED_CONF_DIR'] || join(root, 'bitnami/kafka/config'),
  join(root, 'opt/bitnami/kafka/config'),
  join(root, 'opt/bitnami/kafka/conf'),
];

export interface MountedFiles {
  /** The variables override the `server.properties` of apache/kafka. */
  readonly apache: string | undefined;
  /** The `server.properties` of bitnami/kafka overrides the variables. */
  readonly bitnami: string | undefined;
}

export function mountedFiles(environment: NodeJS.ProcessEnv, root: string): MountedFiles {
  const fileIn = (folders: readonly string[]): string | undefined =>
    folders.map((folder) => join(folder, 'server.properties')).find((path) => existsSync(path));
  return {
    apache: fileIn([join(root, 'mnt/shared/config')]),
    bitnami: fileIn(bitnamiFolders(environment, root)),
  };
}

export const replacesKafkaImage = (environment: NodeJS.ProcessEnv, root = '/'): boolean =>
  Object.entries(environment).some(
    ([name, text]) => text && brokerVariable.test(name) && !isServiceVariable(name, text),
  ) || Object.values(mountedFiles(environment, root)).some((path) => path !== undefined);
