// Converts values that Kafka accepts in its files, or accepted before version 4, to the values of Caudal with the same meaning.

const zooKeeperAuthorizers = [
  'kafka.security.authorizer.AclAuthorizer',
  'kafka.security.auth.SimpleAclAuthorizer',
];

const addressLists = [
  'listeners',
  'advertised.listeners',
  'listener.security.protocol.map',
  'controller.quorum.voters',
];

export function fromKafkaSpelling(key: string, given: string, hostName: string): string {
  if (key === 'authorizer.class.name' && zooKeeperAuthorizers.includes(given.trim()))
    return 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
  if (!addressLists.includes(key)) return given;
  const text = given.replace(/,\s*$/, '');
  if (key === 'advertised.listeners') return text.replaceAll(/:\/\/(?=:\d+\s*(,|$))/g, `://${hostName}`);
  // Java connects to the own machine if an address has no host. That can only work for the only voter.
  return key === 'controller.quorum.voters'
    ? text.replace(/^(\d+@)(?:0\.0\.0\.0)?(:\d+)$/, '$1localhost$2')
    : text;
}

/**
 * Without `listeners`, Kafka before version 3 took its address from four other keys. Returns the settings that they stand for, and the
 * keys that were used.
 */
export function listenersOfOldKeys(
  unknown: ReadonlyMap<string, string>,
  hostName: string,
): { readonly settings: ReadonlyMap<string, string>; readonly used: readonly string[] } {
  const used: string[] = [];
  const take = (key: string, valid: RegExp): string | undefined => {
    const text = unknown.get(key)?.trim() ?? '';
    if (!valid.test(text)) return undefined;
    used.push(key);
    return text;
  };
  const host = take('host.name', /./);
  const port = take('port', /^\d+$/);
  const shownHost = take('advertised.host.name', /./);
  const shownPort = take('advertised.port', /^\d+$/);
  const settings = new Map<string, string>();
  if (host ?? port) settings.set('listeners', `PLAINTEXT://${host ?? ''}:${port ?? 9092}`);
  if (shownHost ?? shownPort)
    settings.set(
      'advertised.listeners',
      `PLAINTEXT://${shownHost ?? host ?? hostName}:${shownPort ?? port ?? 9092}`,
    );
  return { settings, used };
}
