/** The command-line tools of Apache Kafka that `caudal kafka-tool` provides. The container image has a script for each name. */
export const kafkaToolNames = [
  'kafka-topics',
  'kafka-console-producer',
  'kafka-console-consumer',
  'kafka-consumer-groups',
  'kafka-configs',
  'kafka-broker-api-versions',
  'kafka-cluster',
] as const;

export type KafkaToolName = (typeof kafkaToolNames)[number];

/** `text` may end with `.sh`. */
export const kafkaToolNamed = (text: string): KafkaToolName | undefined =>
  kafkaToolNames.find((name) => text === name || text === `${name}.sh`);

/** Tools of Apache Kafka that Caudal lacks, with the commands that do their work. In the image, their names print that. */
export const missingKafkaTools: Readonly<Record<string, string>> = {
  'kafka-acls': '`caudal acl`',
  'kafka-delete-records': '`caudal topic delete-records`',
  'kafka-features': '`caudal feature`',
  'kafka-leader-election': '`caudal topic elect-leader`',
  'kafka-metadata-quorum': '`caudal cluster status`',
  'kafka-share-groups': '`caudal group`',
  'kafka-transactions': '`caudal transaction`',
};

/** Returns the refusal of a missing tool. Undefined for any other word. */
export function missingToolText(text: string): string | undefined {
  const name = text.replace(/\.sh$/, '');
  return Object.hasOwn(missingKafkaTools, name)
    ? `Caudal does not have ${name}; use ${missingKafkaTools[name]}`
    : undefined;
}
