/**
 * A session with the official tools. The command lines run in order; each step depends on the previous ones.
 * Steps with `readOnly` only read, so they can be repeated until the metadata is up to date. The broker must start
 * without topics. {node} is replaced by the node id of the broker, {folder} by a directory with the files of the script.
 */
import type { ToolName } from '../../support/programs/official-tools.ts';

export interface Step {
  readonly what: string;
  readonly tool: ToolName;
  readonly args: readonly string[];
  readonly stdin?: string;
  readonly readOnly?: true;
  /** Removes output that always differs, for example measured times. */
  readonly ignore?: readonly RegExp[];
  /** True if the tool prints lines in an arbitrary order: that in which the broker lists topics, or one that changes with each JVM. */
  readonly anyOrder?: boolean;
}

/** Files that steps refer to as {folder}/NAME. */
export const scriptFiles: Readonly<Record<string, string>> = {
  'delete.json': deletion([
    ['lines', 0, 4],
    ['lines', 1, 1],
  ]),
  'delete-all.json': deletion([['keyed', 0, -1]]),
  'delete-beyond.json': deletion([['keyed', 0, 1000]]),
};

function deletion(partitions: readonly (readonly [string, number, number])[]): string {
  return JSON.stringify({
    version: 1,
    partitions: partitions.map(([topic, partition, offset]) => ({ topic, partition, offset })),
  });
}

function words(line: string): string[] {
  return line.split(' ').filter((word) => word !== '');
}

function look(what: string, tool: ToolName, line: string): Step {
  return { what, tool, args: words(line), readOnly: true };
}

function change(what: string, tool: ToolName, line: string, stdin?: string): Step {
  return { what, tool, args: words(line), ...(stdin === undefined ? {} : { stdin }) };
}

function numbered(prefix: string, count: number): string {
  return Array.from({ length: count }, (_, index) => `${prefix} ${index}\n`).join('');
}

const topics: readonly Step[] = [
  look('list no topics', 'topics', '--list'),
  change('create', 'topics', '--create --topic lines --partitions 2 --replication-factor 1'),
  change(
    'create with configuration',
    'topics',
    '--create --topic keyed --partitions 1 --config segment.bytes=2000000 --config cleanup.policy=delete',
  ),
  change('create with defaults', 'topics', '--create --topic by.default'),
  change('create an existing topic', 'topics', '--create --topic lines --partitions 2'),
  change('create unless it exists', 'topics', '--create --if-not-exists --topic lines --partitions 2'),
  change('create with a bad name', 'topics', '--create --topic bad*name --partitions 1'),
  change('create with a name that collides', 'topics', '--create --topic by_default --partitions 1'),
  change('create with an unknown key', 'topics', '--create --topic x --partitions 1 --config no.such.key=1'),
  change('create with a bad value', 'topics', '--create --topic x --partitions 1 --config segment.ms=soon'),
  change(
    'create with too many replicas',
    'topics',
    '--create --topic x --partitions 1 --replication-factor 3',
  ),
  change('create with no partitions', 'topics', '--create --topic x --partitions 0'),
  look('list', 'topics', '--list'),
  look('describe all', 'topics', '--describe'),
  look('describe one', 'topics', '--describe --topic keyed'),
  look('describe a missing topic', 'topics', '--describe --topic no-such-topic'),
  {
    ...look('describe topics with overrides', 'topics', '--describe --topics-with-overrides'),
    // Kafka also lists topics for a value that one of its own features has set for all brokers.
    ignore: [/^Topic: .*\tConfigs: (min\.insync\.replicas=1)?\n/gm],
  },
  look('describe unavailable partitions', 'topics', '--describe --unavailable-partitions'),
  look('describe under-replicated partitions', 'topics', '--describe --under-replicated-partitions'),
  change('add partitions', 'topics', '--alter --topic by.default --partitions 3'),
  change('remove partitions', 'topics', '--alter --topic by.default --partitions 2'),
  change('add partitions to a missing topic', 'topics', '--alter --topic no-such-topic --partitions 2'),
  look('describe the topic with added partitions', 'topics', '--describe --topic by.default'),
  change('delete', 'topics', '--delete --topic by.default'),
  change('delete a missing topic', 'topics', '--delete --topic no-such-topic'),
  look('list the remaining topics', 'topics', '--list'),
];

const configs: readonly Step[] = [
  change(
    'alter a topic',
    'configs',
    '--alter --entity-type topics --entity-name keyed --add-config max.message.bytes=2000000,segment.ms=600000',
  ),
  look('describe a topic', 'configs', '--describe --entity-type topics --entity-name keyed'),
  change(
    'set a list, delete a key',
    'configs',
    '--alter --entity-type topics --entity-name keyed --add-config cleanup.policy=[compact,delete] --delete-config segment.ms',
  ),
  look('describe it again', 'configs', '--describe --entity-type topics --entity-name keyed'),
  change(
    'remove one of two policies',
    'configs',
    '--alter --entity-type topics --entity-name keyed --delete-config cleanup.policy',
  ),
  { ...look('describe all topics', 'configs', '--describe --entity-type topics'), anyOrder: true },
  look(
    'describe every key of a topic',
    'configs',
    '--describe --all --entity-type topics --entity-name lines',
  ),
  change(
    'set an unknown key',
    'configs',
    '--alter --entity-type topics --entity-name keyed --add-config no.such.key=1',
  ),
  change(
    'set a bad value',
    'configs',
    '--alter --entity-type topics --entity-name keyed --add-config segment.ms=soon',
  ),
  change(
    'delete a key that is not set',
    'configs',
    '--alter --entity-type topics --entity-name keyed --delete-config retention.bytes',
  ),
  change(
    'alter a topic that is missing',
    'configs',
    '--alter --entity-type topics --entity-name no-such-topic --add-config segment.ms=600000',
  ),
  change(
    'alter a broker',
    'configs',
    '--alter --entity-type brokers --entity-name {node} --add-config log.retention.ms=7200000',
  ),
  look('describe a broker', 'configs', '--describe --entity-type brokers --entity-name {node}'),
  change(
    'alter all brokers',
    'configs',
    '--alter --entity-type brokers --entity-default --add-config message.max.bytes=3000000',
  ),
  look('describe all brokers', 'configs', '--describe --entity-type brokers --entity-default'),
  look(
    'describe a topic that inherits the broker value',
    'configs',
    '--describe --all --entity-type topics --entity-name lines',
  ),
  change(
    'reset all brokers to the default',
    'configs',
    '--alter --entity-type brokers --entity-default --delete-config message.max.bytes',
  ),
  change(
    'reset a broker to the default',
    'configs',
    '--alter --entity-type brokers --entity-name {node} --delete-config log.retention.ms',
  ),
  change(
    'alter a key that needs a restart',
    'configs',
    '--alter --entity-type brokers --entity-name {node} --add-config log.dirs=/elsewhere',
  ),
  change('store an unknown key of a broker', 'configs', '--alter --broker {node} --add-config no.such.key=1'),
  look('describe the unknown key', 'configs', '--describe --broker {node}'),
  change('delete the unknown key', 'configs', '--alter --broker {node} --delete-config no.such.key'),
];

const keyReader = '--reader-property parse.key=true --reader-property key.separator=:';
const everything = [
  'print.key=true',
  'print.offset=true',
  'print.partition=true',
  'print.headers=true',
  'null.literal=NULL',
]
  .map((property) => `--formatter-property ${property}`)
  .join(' ');

const records: readonly Step[] = [
  change('produce lines', 'console-producer', '--topic keyed', numbered('line', 100)),
  change(
    'produce keys and headers',
    'console-producer',
    `--topic keyed --compression-codec zstd ${keyReader} --reader-property parse.headers=true --reader-property null.marker=NULL`,
    'h1:v1,h2:v2\tk1:v1\nh1:v1\tk2:NULL\nh1:v1\tNULL:v3\n',
  ),
  change('produce with acks=1', 'console-producer', '--topic keyed --request-required-acks 1', 'one\ntwo\n'),
  change('produce with acks=0', 'console-producer', '--topic keyed --request-required-acks 0', 'zero\n'),
  change(
    'produce without idempotence',
    'console-producer',
    '--topic keyed --command-property enable.idempotence=false --compression-codec lz4',
    'plain\n',
  ),
  look(
    'consume from the beginning',
    'console-consumer',
    '--topic keyed --partition 0 --offset earliest --max-messages 107',
  ),
  look(
    'consume from an offset and print all fields',
    'console-consumer',
    `--topic keyed --partition 0 --offset 98 --max-messages 9 ${everything}`,
  ),
  look(
    'consume from the end until the timeout',
    'console-consumer',
    '--topic keyed --partition 0 --offset latest --timeout-ms 800',
  ),
  change('produce over two partitions', 'console-producer', `--topic lines ${keyReader}`, keyedLines(40)),
  look(
    'consume partition 0',
    'console-consumer',
    `--topic lines --partition 0 --offset earliest --timeout-ms 800`,
  ),
  look(
    'consume partition 1',
    'console-consumer',
    `--topic lines --partition 1 --offset earliest --timeout-ms 800`,
  ),
  {
    what: 'measure a producer',
    tool: 'producer-perf-test',
    args: words(
      '--topic perf --num-records 5000 --record-size 200 --throughput -1 --command-property acks=all',
    ),
    ignore: [/, .*$/gm],
  },
  {
    what: 'measure a producer that compresses',
    tool: 'producer-perf-test',
    args: words(
      '--topic perf --num-records 5000 --record-size 200 --throughput -1 --command-property acks=1',
    ).concat('compression.type=snappy'),
    ignore: [/, .*$/gm],
  },
];

function keyedLines(count: number): string {
  return Array.from({ length: count }, (_, index) => `key${index}:value ${index}\n`).join('');
}

/** Topic definitions as users write them for Kafka. Some of the settings have no effect in Caudal. */
const copied: readonly Step[] = [
  change(
    'create a topic with a codec and other Kafka settings',
    'topics',
    '--create --topic copied --partitions 1 --config compression.type=lz4 --config compression.lz4.level=12 --config preallocate=true --config segment.jitter.ms=1000 --config local.retention.ms=1000 --config remote.copy.lag.bytes=5',
  ),
  change(
    'throttle replicas, as reassignments do',
    'configs',
    '--alter --entity-type topics --entity-name copied --add-config leader.replication.throttled.replicas=*,follower.replication.throttled.replicas=[0:{node}]',
  ),
  look('describe the copied topic', 'configs', '--describe --entity-type topics --entity-name copied'),
  ...['none', 'gzip', 'snappy', 'lz4', 'zstd'].map((codec) =>
    change(
      `produce with ${codec} to a topic with lz4`,
      'console-producer',
      `--topic copied --compression-codec ${codec}`,
      numbered(codec, 20),
    ),
  ),
  look(
    'consume recompressed batches',
    'console-consumer',
    '--topic copied --partition 0 --offset earliest --max-messages 100',
  ),
  change(
    'set threads and throttles of a broker',
    'configs',
    '--alter --entity-type brokers --entity-name {node} --add-config num.io.threads=9,leader.replication.throttled.rate=100000000',
  ),
  look('describe threads and throttles', 'configs', '--describe --entity-type brokers --entity-name {node}'),
  change(
    'reset threads and throttles',
    'configs',
    '--alter --entity-type brokers --entity-name {node} --delete-config num.io.threads,leader.replication.throttled.rate',
  ),
  change('delete the copied topic', 'topics', '--delete --topic copied'),
];

const offsets: readonly Step[] = [
  look('latest offsets', 'get-offsets', '--topic keyed'),
  look('latest offsets by name', 'get-offsets', '--topic-partitions lines:0-2 --time latest'),
  look('earliest offsets', 'get-offsets', '--topic lines --time earliest'),
  {
    what: 'offset of the maximum timestamp',
    tool: 'get-offsets',
    args: words('--topic perf --partitions 0 --time max-timestamp'),
    readOnly: true,
    ignore: [/(?<=perf:0:)\d+/],
  },
  look('offsets by time, before all records', 'get-offsets', '--topic keyed --time 1'),
  look('offsets by time, after all records', 'get-offsets', '--topic keyed --time 32503680000000'),
  look('earliest local offsets', 'get-offsets', '--topic lines --time earliest-local'),
  look('latest tiered offsets', 'get-offsets', '--topic lines --time latest-tiered'),
  look('offsets of a missing topic', 'get-offsets', '--topic no-such-topic'),
  {
    ...change('delete records', 'delete-records', '--offset-json-file {folder}/delete.json'),
    anyOrder: true,
  },
  change('delete all records', 'delete-records', '--offset-json-file {folder}/delete-all.json'),
  change('delete beyond the end', 'delete-records', '--offset-json-file {folder}/delete-beyond.json'),
  look('earliest offsets after the deletions', 'get-offsets', '--time earliest --exclude-internal-topics'),
  look('latest offsets after the deletions', 'get-offsets', '--time latest --exclude-internal-topics'),
  look('log directories', 'log-dirs', '--describe --topic-list lines,keyed'),
];

/** Neither broker has an authorizer. */
const rules: readonly Step[] = [
  look('list ACLs', 'acls', '--list'),
  change('add an ACL', 'acls', '--add --allow-principal User:ada --operation Read --topic lines'),
  change('remove an ACL', 'acls', '--remove --force --operation Read --topic lines'),
];

const quota = (what: string, line: string): Step => change(what, 'configs', `--alter ${line}`);
const quotasOf = (what: string, line: string): Step => ({
  ...look(what, 'configs', `--describe ${line}`),
  anyOrder: true,
});

/** Each entity has one quota, since the tool prints several in no fixed order. */
const quotas: readonly Step[] = [
  quota('set a quota of a user', '--user ada --add-config producer_byte_rate=1024'),
  quota('set a quota of a user and a client', '--user ada --client till --add-config request_percentage=1.5'),
  quota('set a default quota of users', '--user-defaults --add-config controller_mutation_rate=1000'),
  quota('set a quota of a client', '--client till --add-config consumer_byte_rate=2048'),
  quota('set a quota of an address', '--ip 10.1.2.3 --add-config connection_creation_rate=5'),
  quota('set a quota of 0', '--user ada --add-config producer_byte_rate=0'),
  quota('set a fraction of a byte', '--user ada --add-config producer_byte_rate=1.5'),
  quotasOf('describe the quotas of users', '--entity-type users'),
  quotasOf(
    'describe the quotas of the clients of a user',
    '--entity-type users --entity-name ada --entity-type clients',
  ),
  quotasOf('describe the default quota of users', '--user-defaults'),
  quotasOf('describe the quotas of clients', '--entity-type clients'),
  quotasOf('describe the quotas of addresses', '--entity-type ips'),
  quota('remove a quota', '--client till --delete-config consumer_byte_rate'),
  quotasOf('describe the removed quota', '--client till'),
];

/** perf has one partition, so that its offsets are the same on both brokers. */
const perf = change(
  'create a topic for the performance test',
  'topics',
  '--create --topic perf --partitions 1',
);

export const script: readonly Step[] = [
  ...topics,
  perf,
  ...configs,
  ...records,
  ...copied,
  ...offsets,
  ...rules,
  ...quotas,
];
