/** The rows of the release check. A file of the extended suite belongs to the first subject that has it. */

export const parts = [
  'processes',
  'clients',
  'tools',
  'kubernetes',
  'simulations',
  'mutants',
  'hours',
] as const;
export type Part = (typeof parts)[number];

export interface Subject {
  readonly part: Part;
  readonly name: string;
  /** The foreign programs, with their versions. Empty if only Caudal runs. */
  readonly programs: string;
  readonly globs: readonly string[];
}

const subject = (part: Part, name: string, programs: string, ...globs: string[]): Subject => ({
  part,
  name,
  programs,
  globs,
});

const kafka = 'Apache Kafka 4.4.0';
const oldKafka = 'Apache Kafka 2.0.1, 2.8.2, 3.9.1 and 4.4.0';
const threeClients = 'Java client 4.4.0, confluent-kafka 2.16.2, franz-go 1.22.6';
const kubernetes = 'Kubernetes 1.34.4';
const clients = 'test/clients';
const tools = `${clients}/ecosystem`;

export const subjects: readonly Subject[] = [
  subject(
    'hours',
    'An hour of load with 8 TB on each of three brokers',
    'franz-go 1.22.6, kcat',
    `${clients}/aged/**`,
  ),
  subject(
    'hours',
    'An hour of slow disks and links without a false alarm',
    'confluent-kafka 2.16.2',
    `${clients}/sickness/nothing-sick.*`,
  ),
  subject(
    'hours',
    'Ten minutes of corrupt bytes in all replicas',
    'kafkajs 2.2.4, kcat',
    `${clients}/damage/**`,
  ),

  subject(
    'mutants',
    'Mutants: storage and repairs',
    '',
    'test/sim/{storage,crash,repairs,unopened,file-ranges,cold-reads}/**/mutants.*',
  ),
  subject(
    'mutants',
    'Mutants: replication and the controller',
    '',
    'test/sim/{cluster,controller,raft,quorum,formation,sickness,overload}/**/mutants.*',
  ),
  subject(
    'mutants',
    'Mutants: the operator, the balancer and the autoscaler',
    '',
    'test/sim/{operator,balance,autoscale}/**/mutants.*',
  ),
  subject('mutants', 'Mutants: the whole product, and its other features', '', 'test/sim/**/mutants.*'),

  subject(
    'simulations',
    'Simulations with more seeds and longer runs',
    '',
    'test/sim/**',
    'common/**',
    'bench/**',
  ),

  subject('tools', 'Flink', 'Flink 2.2.1, with the connector 5.0.0', `${tools}/flink/**`),
  subject('tools', 'Spark Structured Streaming', 'Spark 4.3.0', `${tools}/spark/**`),
  subject(
    'tools',
    'Large compressed batches',
    'Debezium 3.8.0, MirrorMaker and Kafka Streams 4.4.0',
    `${tools}/large-batches/**`,
  ),
  subject('tools', 'Kafka Streams', 'Kafka Streams 4.4.0', `${tools}/streams*`),
  subject(
    'tools',
    'Kafka Connect, and its migration',
    'Kafka Connect 4.4.0, Debezium 3.8.0',
    `${tools}/**`,
    `${clients}/examples/connect.*`,
    `${clients}/mirror/connect-move.*`,
  ),
  subject(
    'tools',
    'Topics as code',
    'OpenTofu 1.11.5, with the provider 0.13.1',
    `${clients}/admin/terraform.*`,
  ),
  subject('tools', 'Single sign-on', 'Keycloak 26.7.3', `${clients}/console/keycloak.*`),
  subject(
    'tools',
    'Schemas of another registry, and Avro in Java',
    'Apicurio Registry 3.3.3',
    `${clients}/schemas/**`,
  ),
  subject(
    'tools',
    'The image, with Compose and Testcontainers',
    'Docker Compose 5.5.1',
    `${clients}/image/**`,
  ),

  subject('clients', 'Migration from Kafka, and failovers', oldKafka, `${clients}/{mirror,cli}/**`),
  subject(
    'clients',
    'A mixed cluster with a broker of Kafka',
    kafka,
    `${clients}/cluster/kafka-broker.*`,
    `${clients}/share/mixed-cluster.*`,
  ),
  subject(
    'clients',
    'Kafka still gives the recorded answers',
    'Apache Kafka 3.9.1 and 4.4.0',
    'test/**/{*answers,*-comparison,official-tools,old-fetch}.long.*',
  ),
  subject(
    'clients',
    'The failure of whole racks',
    'confluent-kafka 2.16.2, @platformatic/kafka 2.20.0',
    `${clients}/cluster/racks.*`,
  ),
  subject('clients', 'The integration tests of franz-go', 'franz-go 1.22.6', `${clients}/cluster/franz-go.*`),
  subject(
    'clients',
    'Real clients while brokers fail',
    threeClients,
    `${clients}/{cluster,chaos,sickness,transactions}/**`,
  ),
  subject(
    'clients',
    'Upgrades and rollbacks',
    'Each earlier release of Caudal',
    `${clients}/releases/**`,
    `${clients}/share/upgrade.*`,
    'test/process/releases/**',
  ),
  subject('clients', 'Share groups', threeClients, `${clients}/share/**`),
  subject('clients', 'Old clients', 'Java clients from 0.8.2.2 on, sarama 1.38.1', `${clients}/old/**`),
  subject('clients', 'Tiered storage and restores', 'SeaweedFS 4.18', `${clients}/remote/**`),
  subject(
    'clients',
    'Misbehaving clients under memory limits',
    "Java client 4.4.0, Debian's QEMU",
    `${clients}/accidents/**`,
  ),
  subject('clients', 'The disk, locks and codecs on ARM', "Debian's QEMU", `${clients}/arm/**`),
  subject(
    'clients',
    'Each client with each feature, the console and the examples',
    'The [current clients](../develop/clients.md)',
    `${clients}/**`,
  ),

  subject(
    'processes',
    'Installation',
    'npm, pnpm 12.31.0, Yarn 1.22.22 and 4.19.0',
    'test/process/package/**',
  ),
  subject('processes', 'Kills, power losses, memory limits and invalid requests', '', 'test/process/**'),

  subject(
    'kubernetes',
    'The upgrade of the chart from 0.4.0',
    kubernetes,
    'test/kubernetes/e2e/long/chart-upgrade.*',
  ),
  subject(
    'kubernetes',
    'Skaffold, and the first step of the workflows',
    'Skaffold 2.24.0',
    'test/kubernetes/{helm,workflows}/**',
  ),
  subject(
    'kubernetes',
    'The operator: faults, security, scaling and backups',
    `${kubernetes}, Traefik 3.7.1`,
    'test/kubernetes/**',
  ),
];
