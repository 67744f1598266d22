/**
 * The official command-line tools of Apache Kafka 4.4, run one after another in a single JVM (kafka/ToolRunner.java). A tool has
 * the name of its shell script without the prefix `kafka-`. `run` returns its output and its exit code.
 */
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compileJava, kafkaJvm } from './java.ts';
import { JsonLines } from '../json-lines.ts';
import { patienceMs } from '../patience.ts';

const here = dirname(fileURLToPath(import.meta.url));

const tools = {
  topics: 'org.apache.kafka.tools.TopicCommand',
  configs: 'org.apache.kafka.tools.ConfigCommand',
  'console-producer': 'org.apache.kafka.tools.ConsoleProducer',
  'console-consumer': 'org.apache.kafka.tools.consumer.ConsoleConsumer',
  'consumer-groups': 'org.apache.kafka.tools.consumer.group.ConsumerGroupCommand',
  'console-share-consumer': 'org.apache.kafka.tools.consumer.ConsoleShareConsumer',
  'share-groups': 'org.apache.kafka.tools.consumer.group.ShareGroupCommand',
  'share-consumer-perf-test': 'org.apache.kafka.tools.ShareConsumerPerformance',
  'verifiable-share-consumer': 'org.apache.kafka.tools.VerifiableShareConsumer',
  'producer-perf-test': 'org.apache.kafka.tools.ProducerPerformance',
  'consumer-perf-test': 'org.apache.kafka.tools.ConsumerPerformance',
  'verifiable-producer': 'org.apache.kafka.tools.VerifiableProducer',
  'verifiable-consumer': 'org.apache.kafka.tools.VerifiableConsumer',
  transactions: 'org.apache.kafka.tools.TransactionsCommand',
  'dump-log': 'org.apache.kafka.tools.DumpLogSegments',
  'get-offsets': 'org.apache.kafka.tools.GetOffsetShell',
  'delete-records': 'org.apache.kafka.tools.DeleteRecordsCommand',
  'leader-election': 'org.apache.kafka.tools.LeaderElectionCommand',
  'reassign-partitions': 'org.apache.kafka.tools.reassign.ReassignPartitionsCommand',
  'metadata-quorum': 'org.apache.kafka.tools.MetadataQuorumCommand',
  'broker-api-versions': 'org.apache.kafka.tools.BrokerApiVersionsCommand',
  'log-dirs': 'org.apache.kafka.tools.LogDirsCommand',
  groups: 'org.apache.kafka.tools.GroupsCommand',
  cluster: 'org.apache.kafka.tools.ClusterTool',
  features: 'org.apache.kafka.tools.FeatureCommand',
  acls: 'org.apache.kafka.tools.AclCommand',
  'client-metrics': 'org.apache.kafka.tools.ClientMetricsCommand',
} as const;

export type ToolName = keyof typeof tools;

export interface ToolOutput {
  readonly exit: number;
  readonly stdout: string;
  readonly stderr: string;
}

export class OfficialTools {
  readonly #lines: JsonLines;

  private constructor(lines: JsonLines) {
    this.#lines = lines;
  }

  static async start(jvmFlags: readonly string[] = []): Promise<OfficialTools> {
    const classPath = await compileJava('tools', [join(here, 'kafka/ToolRunner.java')]);
    return new OfficialTools(
      new JsonLines('java', [...kafkaJvm(), ...jvmFlags, '-cp', classPath, 'ToolRunner']),
    );
  }

  /** Runs one tool until it exits. Concurrent calls run one after another. */
  async run(tool: ToolName, args: readonly string[], stdin = ''): Promise<ToolOutput> {
    return (await this.#lines.ask({ main: tools[tool], args, stdin }, patienceMs)) as unknown as ToolOutput;
  }

  close(): Promise<void> {
    return this.#lines.close();
  }
}
