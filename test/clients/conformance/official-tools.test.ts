/**
 * Runs the official tools on the broker under test. Exit codes and output must be the recorded ones of Apache Kafka, except for ids,
 * addresses, directories, sizes and times. broker-api-versions has its own test, since the two brokers serve different APIs.
 */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { startCaudal } from '../../support/caudal.ts';
import { KafkaAnswers } from '../../support/kafka-answers.ts';
import { OfficialTools, type ToolOutput } from '../../support/programs/official-tools.ts';
import { type Peer, startPeer } from '../../support/peer.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { skipWithoutJava } from './fixture.ts';
import { type Step, script, scriptFiles } from './tool-script.ts';

/** Settings whose defaults differ from those of Kafka on purpose. Both brokers get the values of Caudal. */
const settings = {
  'log.retention.hours': '336',
  'offsets.retention.minutes': '40320',
  'broker.heartbeat.interval.ms': '500',
  'broker.session.timeout.ms': '4000',
};

interface Side {
  readonly peer: Peer;
  readonly node: string;
}

const skip = await skipWithoutJava();
const answers = new KafkaAnswers(new URL('official-tools.answers.txt', import.meta.url));

describe('official tools', { skip }, () => {
  let tools: OfficialTools;
  let folder: string;
  let subject: Side;

  before(async () => {
    tools = await OfficialTools.start();
    folder = await temporaryFolder('tools');
    for (const [name, content] of Object.entries(scriptFiles)) {
      await writeFile(join(folder, name), content);
    }
    subject = await side(await startPeer({ settings }));
  });
  after(async () => {
    await tools.close();
    await subject?.peer.remove();
    await removeFolder(folder);
  });

  async function side(peer: Peer): Promise<Side> {
    const output = await tools.run('broker-api-versions', ['--bootstrap-server', peer.bootstrap]);
    const node = /\(id: (\d+)/.exec(output.stdout)?.[1];
    assert.ok(node !== undefined, output.stdout + output.stderr);
    return { peer, node };
  }

  async function run(step: Step): Promise<string> {
    const { peer, node } = subject;
    const filled = step.args.map((arg) => arg.replace('{node}', node).replace('{folder}', folder));
    const output = await tools.run(step.tool, ['--bootstrap-server', peer.bootstrap, ...filled], step.stdin);
    return withSortedConfigs(normal(output, subject, step));
  }

  for (const step of script) {
    const title = `${step.tool}: ${step.what}`;
    // A consumer that waits for a number of records has no reason to print other ones the next time.
    const maySettle = step.readOnly === true && !step.args.includes('--max-messages');
    test(title, () =>
      maySettle ? answers.untilSame(title, () => run(step)) : answers.assertSame(title, () => run(step)),
    );
  }

  test('configs: broker keys that both support have the same value', async () => {
    const every = ['--describe', '--all', '--entity-type', 'brokers', '--entity-name', subject.node];
    const output = await tools.run('configs', ['--bootstrap-server', subject.peer.bootstrap, ...every]);
    assert.equal(output.exit, 0, output.stderr);
    const lines = brokerLines(output.stdout);
    const actual = valuesOf(lines);
    const expected = valuesOf(await answers.recorded('configs: all keys of the broker', () => lines));
    for (const name of keysThatToolsRead) {
      assert.ok(actual.has(name), `${name} is not described`);
    }
    const differing = [...actual].filter(
      ([name, value]) =>
        expected.has(name) && !keysWithEffectiveValue.has(name) && expected.get(name) !== value,
    );
    assert.deepEqual(
      differing.map(([name, value]) => `${name}: ${value}, not ${expected.get(name)}`),
      [],
    );
  });

  test('configs: a new level of the root logger decides which lines the running broker writes', async (context) => {
    const broker = await startCaudal();
    context.after(() => broker.remove());
    const { node } = await side(broker);
    const configs = async (...args: string[]): Promise<string> => {
      const output = await tools.run('configs', ['--bootstrap-server', broker.bootstrap, ...args]);
      assert.equal(output.exit, 0, output.stderr);
      return output.stdout;
    };
    assert.match(await configs('--describe', '--broker-logger', node), /root=INFO/);
    for (const level of ['ERROR', 'WARN']) {
      await configs('--alter', '--broker-logger', node, '--add-config', `root=${level}`);
      assert.match(await configs('--describe', '--broker-logger', node), new RegExp(`root=${level}`));
      // The broker warns of an unknown key.
      await configs('--alter', '--broker', node, '--add-config', `set.at.${level}=1`);
    }
    await broker.stop();
    assert.deepEqual((await readFile(broker.logFile, 'utf8')).match(/set\.at\.\w+/g), ['set.at.WARN']);
  });

  test('reassign-partitions: a plan with the present log folder succeeds, and one with another folder fails', async () => {
    const { peer, node } = subject;
    const server = ['--bootstrap-server', peer.bootstrap];
    await tools.run('topics', [...server, '--create', '--topic', 'placed']);
    const execute = async (logDir: string): Promise<string> => {
      const file = join(folder, 'plan.json');
      const partitions = [{ topic: 'placed', partition: 0, replicas: [Number(node)], log_dirs: [logDir] }];
      await writeFile(file, JSON.stringify({ version: 1, partitions }));
      const args = [...server, '--execute', '--reassignment-json-file', file];
      const { stdout, stderr } = await tools.run('reassign-partitions', args);
      return stdout + stderr;
    };
    assert.match(await execute(peer.dataFolder), /Successfully started moving log directory/);
    assert.match(await execute('/other'), /log directory is not found/);
  });

  test('broker-api-versions: each served API is served up to the latest version', async () => {
    const output = await tools.run('broker-api-versions', ['--bootstrap-server', subject.peer.bootstrap]);
    assert.equal(output.exit, 0, output.stderr);
    const found = output.stdout.matchAll(/^\s*(\w+)\(\d+\): (?:\d+ to )?(\d+) \[usable: \d+/gm);
    const lines = Array.from(found, ([, name, latest]) => `${name}=${latest}`).join('\n');
    const actual = valuesOf(lines);
    const expected = valuesOf(
      await answers.recorded('broker-api-versions: the latest versions', () => lines),
    );
    for (const name of apisServed) {
      assert.ok(actual.has(name), `${name} is not served`);
    }
    // Kafka lists these two only if it has a plugin for telemetry.
    for (const name of ['GetTelemetrySubscriptions', 'PushTelemetry']) expected.set(name, '0');
    for (const [name, latest] of actual) assert.equal(latest, expected.get(name), name);
  });
});

/** APIs that the broker serves to clients. */
const apisServed = [
  'Produce',
  'Fetch',
  'ListOffsets',
  'Metadata',
  'ApiVersions',
  'CreateTopics',
  'DeleteTopics',
  'DeleteRecords',
  'InitProducerId',
  'OffsetForLeaderEpoch',
  'DescribeConfigs',
  'AlterConfigs',
  'DescribeLogDirs',
  'AlterReplicaLogDirs',
  'CreatePartitions',
  'IncrementalAlterConfigs',
  'DescribeCluster',
  'DescribeProducers',
  'DescribeTopicPartitions',
  'ListConfigResources',
  'FindCoordinator',
  'JoinGroup',
  'SyncGroup',
  'Heartbeat',
  'LeaveGroup',
  'OffsetCommit',
  'OffsetFetch',
  'OffsetDelete',
  'DescribeGroups',
  'ListGroups',
  'DeleteGroups',
  'CreateDelegationToken',
  'RenewDelegationToken',
  'ExpireDelegationToken',
  'DescribeDelegationToken',
];

/** Some tools fail to start without these keys. */
const keysThatToolsRead = [
  'auto.create.topics.enable',
  'message.max.bytes',
  'default.replication.factor',
  'num.partitions',
  'log.retention.ms',
  'log.retention.hours',
  'log.segment.bytes',
];

/** Keys that may differ: those that identify a broker or its role, those that the test peer sets, and our own limit. */
const keysOfOneBroker: ReadonlySet<string> = new Set([
  'advertised.listeners',
  'broker.id',
  'controller.listener.names',
  'controller.quorum.bootstrap.servers',
  'controller.quorum.voters',
  'group.initial.rebalance.delay.ms',
  'listener.security.protocol.map',
  'listeners',
  'log.dir',
  'log.dirs',
  'max.decompressed.message.bytes',
  'metadata.log.dir',
  'node.id',
  'offsets.topic.num.partitions',
  'offsets.topic.replication.factor',
  'process.roles',
  'share.coordinator.state.topic.min.isr',
  'share.coordinator.state.topic.replication.factor',
  'transaction.state.log.min.isr',
  'transaction.state.log.num.partitions',
  'transaction.state.log.replication.factor',
]);

/** Kafka shows null for these keys unless they are set. Caudal shows the effective value, which comes from a related key. */
const keysWithEffectiveValue: ReadonlySet<string> = new Set([
  'log.flush.interval.ms',
  'log.retention.ms',
  'log.roll.jitter.ms',
  'log.roll.ms',
]);

/** Returns a line `name=value` for each key in the output of kafka-configs, except for the keys that may differ. */
function brokerLines(output: string): string {
  return output
    .matchAll(/^\s+([\w.]+)=(.*?) sensitive=/gm)
    .filter(([, name = '']) => !keysOfOneBroker.has(name))
    .map(([, name, value]) => `${name}=${value}`)
    .toArray()
    .join('\n');
}

function valuesOf(lines: string): Map<string, string> {
  return new Map(lines.matchAll(/^(.+?)=(.*)$/gm).map(([, name = '', value = '']) => [name, value]));
}

/** Replaces ids, addresses, directories, sizes, times and known differences, so that the outputs can be compared. */
function normal(output: ToolOutput, { peer, node }: Side, { ignore = [], anyOrder = false }: Step): string {
  let text = `exit ${output.exit}\n${output.stdout}\n--\n${output.stderr}`;
  for (const pattern of ignore) {
    text = text.replace(pattern, '');
  }
  const lines = text
    .replaceAll(peer.bootstrap, '<address>')
    .replaceAll(`--entity-name ${node} `, '--entity-name <node> ')
    .replaceAll(/TopicId: \S+/g, 'TopicId: <id>')
    .replaceAll(new RegExp(`\\b(Leader|Replicas|Isr): ${node}\\b`, 'g'), '$1: <node>')
    .replaceAll(new RegExp(`\\b(broker|brokers|node)( |":|: ?)${node}\\b`, 'gi'), '$1$2<node>')
    .replaceAll(/"(logDir|size|totalBytes|usableBytes)":("[^"]*"|-?\d+)/g, '"$1":<any>')
    .replaceAll(/^\[?\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3}\]?/gm, '<time>')
    .split('\n')
    .filter((line) => !isKnownDifference(line))
    .map(withoutKnownDifferences);
  return (anyOrder ? lines.toSorted() : lines).join('\n');
}

/**
 * Differences that are expected. Only Caudal has `caudal.*` and `confluent.*` settings, flush.mode, message.downconversion.enable
 * and a limit for decompressed batches. A feature of Kafka sets min.insync.replicas for all brokers. Lines that start with `at` are stack
 * traces of the tool.
 */
function isKnownDifference(line: string): boolean {
  return /^\s+(caudal\.|confluent\.|(flush\.mode|message\.downconversion\.enable|min\.insync\.replicas|max\.decompressed\.message\.bytes)=|at )/.test(
    line,
  );
}

function withoutKnownDifferences(line: string): string {
  return (
    line
      .replace(/Configs: min\.insync\.replicas=1,?/, 'Configs: ')
      .replace(/,min\.insync\.replicas=1\b/, '')
      // The default of Kafka is 168.
      .replace(
        /DEFAULT_CONFIG:log\.retention\.hours=(168|336)/,
        'DEFAULT_CONFIG:log.retention.hours=<default>',
      )
      // Kafka does not show the throttle rate unless it is set.
      .replace(/, DEFAULT_CONFIG:leader\.replication\.throttled\.rate=\d+/, '')
      // Caudal has no cordoned log directories.
      .replace(/ or some brokers have all their log directories cordoned/, '')
      .replace(': The target replication factor', ': the target replication factor')
  );
}

/** kafka-topics prints them in the order of a hash table, which depends on the number of settings that the broker has. */
function withSortedConfigs(text: string): string {
  return text.replace(/(?<=\tConfigs: ).+/g, (configs) =>
    configs
      .split(/,(?=[\w.]+=)/)
      .toSorted()
      .join(','),
  );
}
