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
