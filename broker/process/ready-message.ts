// Text that a broker process prints to stdout when it is ready: one line with its addresses, and commands that a new user can try.
// Scripts wait for the word `ready` and read the addresses after it.

export interface Addresses {
  /** Each as `host:port`. Empty for a separate controller. */
  readonly kafka: readonly string[];
  readonly admin: string | undefined;
  /** The URL of the schema registry. */
  readonly registry: string | undefined;
  readonly dataDirectory: string;
}

export function readyLine({ kafka, admin, registry, dataDirectory }: Addresses): string {
  const serves = [
    ...(kafka.length === 0 ? [] : [`kafka=${kafka.join(',')}`]),
    ...(admin === undefined ? [] : [`admin=${admin}`]),
    ...(registry === undefined ? [] : [`registry=${registry}`]),
  ];
  return `caudal ready ${serves.join(' ')} data=${dataDirectory}\n`;
}

/** Testcontainers and scripts for Kafka's images wait for one of these lines. The start scripts of our image ask for them. */
export const kafkaStartLines = (nodeId: number): string =>
  `[BrokerLifecycleManager id=${nodeId}] Transitioning from RECOVERY to RUNNING\n` +
  `[KafkaServer id=${nodeId}] started (kafka.server.KafkaServer)\n` +
  `[KafkaRaftServer nodeId=${nodeId}] Kafka Server started\n`;

export function quickstart({ kafka: [kafka], admin }: Addresses): string {
  const lines = [
    `  echo hello | bin/caudal produce greetings --bootstrap-server ${kafka}`,
    `  bin/caudal consume greetings --from start --exit --bootstrap-server ${kafka}`,
  ];
  if (admin !== undefined) lines.push(`  curl -s http://${admin}/metrics`);
  return `Try, in another terminal:\n${lines.join('\n')}\n`;
}
