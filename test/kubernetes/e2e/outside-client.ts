/** A client outside of Kubernetes, through which tests check brokers and topics like a user. */
import kafkajs from 'kafkajs';
import { untilPasses } from '../../support/until.ts';

const { ConfigResourceTypes, Kafka, logLevel } = kafkajs;

/** The balancer may move a leader at any time. Other admin clients ask again after these errors, but that of kafkajs does not. */
const movedLeaderErrors: ReadonlySet<string> = new Set([
  'NOT_LEADER_FOR_PARTITION',
  'LEADER_NOT_AVAILABLE',
  'OFFSET_NOT_AVAILABLE',
  'NOT_COORDINATOR_FOR_GROUP',
  'GROUP_LOAD_IN_PROGRESS',
]);

const hasLeaderMoved = (error: unknown): boolean =>
  error instanceof Error && 'type' in error && movedLeaderErrors.has(String(error.type));

export class OutsideClient {
  readonly #kafka: kafkajs.Kafka;

  constructor(bootstrapServers: string) {
    this.#kafka = new Kafka({ brokers: bootstrapServers.split(','), logLevel: logLevel.NOTHING });
  }

  /** Writes `count` records, to the partitions in turn. */
  async produce(topic: string, count: number, partitions: number): Promise<void> {
    const producer = this.#kafka.producer();
    await producer.connect();
    const messages = Array.from({ length: count }, (_, index) => ({
      value: `outside ${index}`,
      partition: index % partitions,
    }));
    // The retry of one call for several leaders can drop or repeat records.
    const byPartition = Map.groupBy(messages, ({ partition }) => partition);
    await Promise.all(byPartition.values().map((own) => producer.send({ topic, messages: own })));
    await producer.disconnect();
  }

  createTopic(topic: string): Promise<boolean> {
    return this.#ask((admin) => admin.createTopics({ topics: [{ topic, numPartitions: 1 }] }));
  }

  topics(): Promise<string[]> {
    return this.#ask((admin) => admin.listTopics());
  }

  /** Number of partitions. Rejects with the message of the broker if the topic does not exist. */
  partitionsOf(topic: string): Promise<number | undefined> {
    return this.#ask(async (admin) => {
      const { topics } = await admin.fetchTopicMetadata({ topics: [topic] });
      return topics[0]?.partitions.length;
    });
  }

  /** Number of records between the first and the last offset of all partitions. */
  recordsOf(topic: string): Promise<number> {
    return this.#askLeaders(async (admin) => {
      const offsets = await admin.fetchTopicOffsets(topic);
      return offsets.reduce((sum, { high, low }) => sum + Number(high) - Number(low), 0);
    });
  }

  /** Number of partitions in which the group has committed at least one record. */
  partitionsReadBy(groupId: string, topic: string): Promise<number> {
    return this.#askLeaders(async (admin) => {
      const [found] = await admin.fetchOffsets({ groupId, topics: [topic] });
      return found?.partitions.filter(({ offset }) => Number(offset) > 0).length ?? 0;
    });
  }

  configOf(topic: string, name: string): Promise<string | undefined> {
    return this.#configOf({ type: ConfigResourceTypes.TOPIC, name: topic }, name);
  }

  settingOf(broker: number, name: string): Promise<string | undefined> {
    return this.#configOf({ type: ConfigResourceTypes.BROKER, name: String(broker) }, name);
  }

  #configOf(
    of: Pick<kafkajs.ResourceConfigQuery, 'type' | 'name'>,
    config: string,
  ): Promise<string | undefined> {
    return this.#ask(async (admin) => {
      const asked = { ...of, configNames: [config] };
      const { resources } = await admin.describeConfigs({ resources: [asked], includeSynonyms: false });
      return resources[0]?.configEntries[0]?.configValue;
    });
  }

  async #askLeaders(question: (admin: kafkajs.Admin) => Promise<number>): Promise<number> {
    let answer = 0;
    const ask = async (): Promise<void> => {
      answer = await this.#ask(question);
    };
    await untilPasses(ask, { pauseMs: 200, isRetried: hasLeaderMoved });
    return answer;
  }

  async #ask<T>(question: (admin: kafkajs.Admin) => Promise<T>): Promise<T> {
    const admin = this.#kafka.admin();
    await admin.connect();
    try {
      return await question(admin);
    } finally {
      await admin.disconnect();
    }
  }
}
