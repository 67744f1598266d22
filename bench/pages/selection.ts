/**
 * The figures that users see in docs/operate/performance.md and in the README, with their descriptions. A `key` names a measure in
 * bench/rows. The descriptions contain no result, so they stay true after a new run.
 */
import type { Leader } from '../figures.ts';

export interface Line {
  readonly key: string;
  readonly text: string;
}

const slowDisk = {
  key: 'sickSlowP50',
  text: 'Median time of a write, from 10 s after its disk became slow (300 ms a flush)',
};
const unreachable = {
  key: 'sickUnreachable',
  text: 'Longest wait of a record, while its followers cannot reach it for 50 s',
};

/** The README shows the best and the worst line of the table `sick-broker`, by their ratio to Kafka's figure. */
export const sickHeadlines: readonly Line[] = [unreachable, slowDisk];

/** Each table fills the block of the same name in docs/operate/performance.md. */
export const tables: Readonly<Record<string, readonly Line[]>> = {
  writes: [
    {
      key: 'perfDefault',
      text: '`kafka-producer-perf-test` on three brokers, default settings (only Caudal syncs to disk)',
    },
    { key: 'perfLarge', text: 'The same with `batch.size=262144` and `linger.ms=20`' },
    { key: 'replicatedBatched', text: 'Batches of 16 KB to three replicas, neither syncs to disk' },
    { key: 'replicatedDurableBatched', text: 'Batches of 16 KB to three replicas, both sync to disk' },
    { key: 'durableBatched', text: 'Batches of 16 KB to one broker, both sync to disk' },
  ],
  'sick-broker': [
    { key: 'sickHealthyP50', text: 'Median time of a write, while all are healthy' },
    slowDisk,
    { key: 'sickStalled', text: 'Longest wait of a record, while its disk stalls for 50 s' },
    unreachable,
    { key: 'sickLink', text: 'Longest wait of a record, while its link to one broker is cut for 50 s' },
    { key: 'sickLost', text: 'Loss after its clock was 30 days ahead for 10 s' },
  ],
  'light-load': [
    {
      key: 'perfLightCpu',
      text: 'CPU time of three brokers for 2,000 records a second during 20 s (only Caudal syncs to disk)',
    },
  ],
  'per-core': [
    {
      key: 'coreReplicatedWrites',
      text: 'Bytes of producers with three replicas, for each core that the three brokers use together (only Caudal syncs to disk)',
    },
    { key: 'coreWrites', text: 'Writes to one broker, for each core (only Caudal syncs to disk)' },
    { key: 'coreReads', text: 'Repeated reads of stored records, for each core' },
  ],
  'per-core-rates': [
    { key: 'coreReplicatedWritesRate', text: 'The rate that the writes to three replicas reached' },
    { key: 'coreWritesRate', text: 'The rate that the writes to one broker reached' },
  ],
  'default-clients': [
    { key: 'Java0MostPerCore', text: 'Java at full speed, for each core' },
    { key: 'Java0PerCore', text: 'Java at 1,000 records a second, scaled to one busy core' },
    { key: 'kafkajs0MostPerCore', text: 'kafkajs at full speed, for each core' },
    { key: 'kafkajs0PerCore', text: 'kafkajs at 1,000 records a second, scaled to one busy core' },
  ],
  tls: [
    { key: 'tlsProduce', text: 'Writes over TLS' },
    { key: 'tlsProduceCpu', text: 'CPU time of the broker for these writes' },
    { key: 'tlsFetch', text: 'Reads over TLS' },
    { key: 'tlsFetchCpu', text: 'CPU time of the broker for these reads' },
  ],
  reads: [
    { key: 'fetchLarge', text: 'One consumer reads stored records, in responses of 8 MB' },
    { key: 'fetchLargeCpu', text: 'CPU time of the broker for these reads' },
    { key: 'firstReadCpu', text: 'CPU time of the broker for the first read of old records' },
    { key: 'fetchShared', text: 'Ten consumers together read the same records, in responses of 8 MB' },
    { key: 'fetchSmall', text: 'One consumer reads in responses of 64 KB' },
  ],
  acknowledgements: [
    { key: 'durableAloneP50', text: 'Median time of one write to one broker, both sync to disk' },
    {
      key: 'asItComesP50',
      text: 'Median time of one write to one broker, default settings (only Caudal syncs to disk)',
    },
    {
      key: 'replicatedDurableAloneP50',
      text: 'Median time of one write to three replicas, both sync to disk',
    },
    { key: 'replicatedDurableAloneP99', text: 'The 99th percentile of those writes to three replicas' },
  ],
  neighbours: [
    { key: 'unsyncedReplayP99', text: 'Slowest writes beside four readers, neither syncs to disk' },
    { key: 'besideReplayP99', text: 'Slowest writes beside four readers of old records' },
    { key: 'besideReplayRate', text: 'The rate of those four readers together' },
    { key: 'besideCompactionP99', text: 'Slowest writes beside a compaction' },
    { key: 'besideCompactionQuiet', text: 'Slowest writes to the same broker, without the compaction' },
  ],
  'own-neighbours': [
    { key: 'besideBucketP99', text: 'Slowest writes beside a replay from the bucket' },
    { key: 'besideMirrorP99', text: 'Slowest writes beside the first copy of a mirror' },
    { key: 'besideValidationP99', text: 'Slowest writes beside producers whose contents are validated' },
  ],
  failures: [
    { key: 'leaderKilled', text: "Pause of writes after `kill -9` of the leader's process" },
    { key: 'rollingGap', text: 'Longest pause of writes during a rolling restart' },
  ],
  'catching-up': [
    { key: 'rollingInSync', text: 'Time from the start of a restarted broker until it is in sync' },
    { key: 'idleCatchUpSpeed', text: 'An empty follower copies 1 GB, and no producer writes' },
    { key: 'catchUpSpeed', text: 'The same as a planned move, while producers write at full speed' },
    { key: 'quarterCatchUpSpeed', text: 'The same while producers write at a quarter of their full rate' },
    { key: 'quarterCatchUpP99', text: 'The slowest writes of those producers during the copy' },
    { key: 'quarterCatchUpQuiet', text: 'Their slowest writes without the copy' },
    {
      key: 'erasedInSync',
      text: 'Time from the start of an erased broker until it has 1 GB, beside busy producers',
    },
    { key: 'erasedUrgentInSync', text: 'The same below `min.insync.replicas`' },
  ],
  footprint: [
    { key: 'clusterIdleRss', text: "Memory of three idle brokers together (Kafka's heap: 1 GB each)" },
    { key: 'start', text: 'Time from the start of a broker to its first write' },
  ],
  'more-brokers': [
    { key: 'threeBrokersSteadyCpu', text: 'Three brokers, small batches at a steady rate' },
    { key: 'sixBrokersSteadyCpu', text: 'Six brokers, the same load' },
    { key: 'threeBrokersFullCpu', text: 'Three brokers, batches of 16 KB at full speed' },
    { key: 'sixBrokersFullCpu', text: 'Six brokers, the same load' },
  ],
  partitions: [
    { key: 'manyRss', text: 'Memory of the three brokers together' },
    { key: 'manyGap', text: 'Pause of writes after `kill -9` of one broker' },
  ],
  bucket: [
    { key: 'bucketReplay', text: 'One consumer reads from the bucket, whose requests take 50 ms' },
    { key: 'replacedLarge', text: 'A broker with an empty disk gets in sync, with 20 GB in the bucket' },
    { key: 'restoreSeconds', text: 'Restore of 1,000 small partitions after the loss of all disks' },
  ],
  queues: [{ key: 'shareAccepted', text: 'Eight Java workers accept records of 100 bytes, three replicas' }],
  'mirror-copy': [
    { key: 'mirrorCopyRate', text: 'The first copy of 1 GB (only Caudal syncs to disk)' },
    { key: 'mirrorCopyCpu', text: 'CPU time of that copy, with the broker that gets it' },
    { key: 'mirrorLagP99', text: 'The 99th percentile of the lag at 5 MB/s' },
  ],
  'mirror-move': [
    { key: 'promotePause', text: 'Longest pause of forwarded writes during `promote`, with 100 groups' },
    { key: 'promotePauseManyGroups', text: 'The same with 10,000 groups' },
    { key: 'mirrorStop', text: 'Time from `stop` until 1,000 partitions have taken a write' },
    { key: 'mirrorMemorySmall', text: 'Peak memory of a broker that copies 0.3 GB' },
    { key: 'mirrorMemoryLarge', text: 'The same with 3 GB' },
  ],
  registry: [
    { key: 'registrations', text: 'Registrations of new versions' },
    { key: 'lookupsById', text: 'Lookups of a schema by its id' },
  ],
  'registry-start': [
    { key: 'registryStart', text: 'Start of a broker whose registry has 100,000 versions' },
    { key: 'registryMemory', text: 'Memory of that broker' },
  ],
  validation: [
    { key: 'checkedProduce', text: 'Writes with the check of ids' },
    { key: 'checkedProduceShare', text: 'That rate, as a share of the rate without a check' },
    {
      key: 'besideValidationRate',
      text: 'Writes with the check of contents, for Avro records with 95 fields',
    },
  ],
};

export interface Headline extends Line {
  /** A timeout decides Kafka's figure, so it needs no full warm-up. */
  readonly isTimeout?: boolean;
  /** The goal is to match Kafka, so the line needs no clear lead. */
  readonly mayBeLevel?: boolean;
}

/** The table of the README. Only the failover has three brokers: on two cores, their JVMs can gain even after a full warm-up. */
export const headlines: readonly Headline[] = [
  { key: 'writeCpu', text: 'CPU time for writes in batches of 16 KB (only Caudal syncs to disk)' },
  {
    key: 'fetchLargeCpu',
    text: 'CPU time for repeated reads, in responses of 8 MB, without TLS',
    mayBeLevel: true,
  },
  { key: 'writeRss', text: "Memory after the writes (Kafka's heap: 1 GB)" },
  { key: 'durableAloneP50', text: 'Median time of one write, both sync to disk' },
  { key: 'asItComesP50', text: 'Median time of one write, default settings (only Caudal syncs to disk)' },
  {
    key: 'leaderKilled',
    text: "Pause of writes after `kill -9` of the leader's process, three brokers",
    isTimeout: true,
  },
];

export interface KafkaLead extends Line {
  /** The cause, and what a user can do. */
  readonly reason: string;
}

/** The list "Where Kafka is faster". It must have one figure of each row in which the other product leads, and no other. */
export const kafkaLeads: readonly KafkaLead[] = [
  {
    key: 'fetchShared',
    text: 'Large reads of stored records by ten consumers',
    reason:
      'Caudal sends from one thread, and Kafka from several. Caudal also checks that the pages are still in memory.',
  },
  {
    key: 'coreReads',
    text: 'Reads for each core',
    reason:
      'Both use `sendfile`. Caudal also reads a few headers, and checks that the pages are still in memory.',
  },
  {
    key: 'perfLarge',
    text: '`kafka-producer-perf-test` with batches of 256 KB',
    reason:
      'Only Caudal waits for the disk, which all three replicas share. [Writing once](production.md#write-large-batches-once) was off, as by default.',
  },
  {
    key: 'perfLightCpu',
    text: 'The CPU time of three brokers under a light load',
    reason: 'Only Caudal syncs to disk, and few records share each sync.',
  },
  {
    key: 'coreWritesRate',
    text: 'The rate of writes to one broker on one core, with default settings',
    reason:
      'Caudal leaves half of its core idle, most likely because it waits for the disk. It needs less CPU time for each byte, as [the table for one core](#how-much-does-one-core-move) shows.',
  },
  {
    key: 'writeRate',
    text: 'The rate of writes in batches of 16 KB, with default settings',
    reason: 'Only Caudal waits for the disk, to which it writes batches of this size twice.',
  },
  {
    key: 'asItComesP50',
    text: 'One write at a time, with default settings',
    reason:
      'Caudal waits for the disk, and Kafka does not. The topic setting `flush.mode=replicated` removes the wait, and with it the protection against a power cut.',
  },
  {
    key: 'sickSlowP50',
    text: 'Writes beside one slow disk',
    reason:
      'Kafka waits for no disk, so it notices nothing. Caudal is also much slower for the seconds until the demotion.',
  },
  {
    key: 'catchUpSpeed',
    text: 'A planned move of a replica, beside busy producers',
    reason:
      'Caudal lets producers go first. A partition that lacks a replica [gets more time](cluster.md#how-fast-a-replica-catches-up).',
  },
  {
    key: 'quarterCatchUpSpeed',
    text: 'The same beside producers at a quarter of their rate',
    reason: 'The producers of Caudal write more there, and are delayed far less.',
  },
  {
    key: 'unsyncedReplayP99',
    text: 'The slowest writes beside readers of old records, when neither syncs to disk',
    reason:
      'One event loop serves readers and producers, and shares two cores with the readers and the thread that sends.',
  },
  {
    key: 'besideCompactionP99',
    text: 'The slowest writes beside a compaction',
    reason: 'Only Caudal waits for the disk, which the compaction uses too.',
  },
  {
    key: 'commitsP99',
    text: 'The slowest offset commits at full load, when neither syncs to disk',
    reason: 'The cause is not profiled.',
  },
  {
    key: 'compactionGzip',
    text: 'Compaction of small gzip batches',
    reason:
      'Each batch has a fixed cost for its buffers and for three calls of gzip. Larger batches share that cost among more records.',
  },
  {
    key: 'aloneP99',
    text: 'The slowest single writes, when neither syncs to disk',
    reason: 'The difference is some tens of microseconds. Its cause is not profiled.',
  },
  {
    key: 'assign10',
    text: 'The first assignment of a group with ten members',
    reason: 'One event loop accepts all connections. Members that arrive late start another rebalance.',
  },
  {
    key: 'rssGroups',
    text: 'Additional memory for 10,000 group members',
    reason: "Node frees garbage late, while most of Kafka's heap is in memory from its start.",
  },
  {
    key: 'oldProducerBatched',
    text: 'Batched writes of clients of Kafka 0.10, on Kafka 3.9.1',
    reason: 'Caudal converts the old format in one thread, and checks each message in JavaScript.',
  },
  {
    key: 'oldConsumer',
    text: 'Reads of such old clients',
    reason: 'Caudal reads, converts and sends each response one step after the other.',
  },
  {
    key: 'besideOldClientsP99',
    text: 'The slowest writes beside such old clients',
    reason: 'Only Caudal waits for the disk, and its conversions fill both cores.',
  },
  {
    key: 'mirrorLagP99',
    text: 'The longest lags of MirrorMaker 2, compared with a mirror',
    reason: 'The difference is smaller than that between two runs.',
  },
];

/** Sentences written by hand that depend on which product leads. */
export const citedLeads: readonly { key: string; leader: Leader; page: string }[] = [
  { key: 'clusterIdleRss', leader: 'ours', page: 'README.md ("little memory")' },
  { key: 'coreWritesRate', leader: 'theirs', page: 'README.md ("either can lead")' },
  { key: 'perfDefault', leader: 'ours', page: 'README.md ("either can lead")' },
  { key: 'oldConsumer', leader: 'theirs', page: 'docs/develop/clients.md ("faster")' },
];

export interface Chart {
  readonly title: string;
  /** All figures of a chart have the same unit. */
  readonly bars: readonly Line[];
}

/** Each chart is the file docs/images/NAME.svg, and fills the block of the same name in docs/operate/performance.md. */
export const charts: Readonly<Record<string, Chart>> = {
  'performance-writes': {
    title: 'Writes to three replicas, in batches of 16 KB (longer is better)',
    bars: [
      { key: 'replicatedBatched', text: 'Neither syncs to disk' },
      { key: 'replicatedDurableBatched', text: 'Both sync to disk' },
    ],
  },
  'performance-pauses': {
    title: 'Longest pause of writes (shorter is better)',
    bars: [
      { key: 'rollingGap', text: 'Rolling restart' },
      { key: 'leaderKilled', text: "kill -9 of the leader's process" },
      { key: 'manyGap', text: "kill -9 of a broker's process, 10,000 partitions" },
    ],
  },
};
