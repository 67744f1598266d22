/** `kafka-topics`. Except for --create, --topic is a regular expression. */
import { errorCode } from '../../common/protocol/error-codes.ts';
import { createPartitions, createTopics, deleteTopics, type TopicResult } from '../../client/admin/admin.ts';
import type { Cluster } from '../../client/cluster.ts';
import { listTopics, type TopicListing } from '../../client/admin/topics.ts';
import { CommandError, UsageError } from '../terminal/failure.ts';
import { connectionFlags, toolSettings, withBrokers } from './connection.ts';
import { type Flags, integerOf } from './flags.ts';
import { javaMessage } from './java-errors.ts';
import { type KafkaTool, printLine } from './tool.ts';
import { type PartitionFilter, partitionFilters, printTopics } from './topic-description.ts';
import { topicPattern } from './topic-pattern.ts';

const topicFlags = {
  ...connectionFlags,
  list: '',
  describe: '',
  create: '',
  alter: '',
  delete: '',
  topic: 'NAME',
  'topic-id': 'ID',
  partitions: 'COUNT',
  'replication-factor': 'COUNT',
  'replica-assignment': 'ID:ID,ID:ID,...',
  config: 'KEY=VALUE',
  'if-exists': '',
  'if-not-exists': '',
  'exclude-internal': '',
  'topics-with-overrides': '',
  'under-replicated-partitions': '',
  'unavailable-partitions': '',
  'under-min-isr-partitions': '',
  'at-min-isr-partitions': '',
} as const;

type TopicFlags = Flags<keyof typeof topicFlags>;
type TopicAction = (cluster: Cluster) => Promise<void>;

const filterNames = Object.keys(partitionFilters) as PartitionFilter[];

function rejectFailed(results: readonly TopicResult[]): void {
  for (const { error } of results) if (error !== undefined) throw error;
}

function assignmentsOf(flags: TopicFlags): number[][] | undefined {
  return (flags.text('replica-assignment') || undefined)
    ?.split(',')
    .map((ids) => ids.split(':').map((id) => integerOf('--replica-assignment', id.trim())));
}

function countOf(flags: TopicFlags, name: 'partitions' | 'replication-factor', max: number): number {
  const count = flags.integer(name);
  if (count === undefined || (count >= 1 && count <= max)) return count ?? -1;
  throw new CommandError(
    name === 'partitions' && count < 1
      ? 'The partitions must be greater than 0'
      : `The ${name.replace('-', ' ')} must be between 1 and ${max} inclusive`,
  );
}

function create(flags: TopicFlags): TopicAction {
  const name = flags.required('topic');
  flags.choice(['replica-assignment', 'partitions']);
  flags.choice(['replica-assignment', 'replication-factor']);
  const configs = new Map([...flags.pairs('config')].map(([key, value]) => [key.trim(), value.trim()]));
  const assignments = assignmentsOf(flags);
  return async (cluster) => {
    if (/[._]/.test(name))
      printLine(
        "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') could collide. To avoid issues it is best to use either, but not both.",
      );
    const replicationFactor = countOf(flags, 'replication-factor', 2 ** 15 - 1);
    const partitions = countOf(flags, 'partitions', 2 ** 31 - 1);
    const [result] = await createTopics(cluster, [
      { name, partitions, replicationFactor, configs, assignments },
    ]);
    if (result?.error === undefined) printLine(`Created topic ${name}.`);
    else if (result.error.code !== errorCode.TOPIC_ALREADY_EXISTS || !flags.has('if-not-exists'))
      throw result.error;
  };
}

async function chosenTopics(cluster: Cluster, flags: TopicFlags): Promise<TopicListing[]> {
  const text = flags.text('topic');
  const id = flags.text('topic-id');
  const pattern = text === undefined ? /^/ : topicPattern(text);
  const topics = (await listTopics(cluster))
    .filter(({ name, topicId }) => (id === undefined ? pattern.test(name) : topicId === id))
    .filter(({ isInternal }) => !isInternal || !flags.has('exclude-internal'));
  if (topics.length > 0 || flags.has('list') || flags.has('if-exists') || !(id ?? text)) return topics;
  throw new CommandError(
    `${id === undefined ? `Topic '${text}'` : `TopicId '${id}'`} does not exist as expected`,
  );
}

const chosenNames = async (cluster: Cluster, flags: TopicFlags): Promise<string[]> =>
  (await chosenTopics(cluster, flags)).map(({ name }) => name);

function alter(flags: TopicFlags): TopicAction {
  flags.required('topic');
  flags.required('partitions');
  const all = assignmentsOf(flags);
  return async (cluster) => {
    const count = countOf(flags, 'partitions', 2 ** 31 - 1);
    for (const { name, partitions } of await chosenTopics(cluster, flags)) {
      const assignments = all?.slice(partitions);
      rejectFailed(await createPartitions(cluster, new Map([[name, count]]), { assignments }));
    }
  };
}

const actions = {
  list: (flags) => async (cluster) => {
    const names = await chosenNames(cluster, flags);
    for (const name of names.length > 0 ? names : ['']) printLine(name);
  },
  describe: (flags) => async (cluster) =>
    printTopics(cluster, await chosenNames(cluster, flags), {
      filters: filterNames.filter((name) => flags.has(name)),
      onlyOverrides: flags.has('topics-with-overrides'),
    }),
  create,
  alter,
  delete: (flags) => {
    flags.required('topic');
    return async (cluster) => {
      const names = await chosenNames(cluster, flags);
      if (names.length > 0) rejectFailed(await deleteTopics(cluster, names));
    };
  },
} as const satisfies Record<string, (flags: TopicFlags) => TopicAction>;

export const tool: KafkaTool = {
  summary: 'lists, describes, creates, alters and deletes topics',
  flags: topicFlags,
  missing: ['delete-config', 'partition-size-limit-per-response'],
  async run(flags: TopicFlags) {
    const name = flags.action(['list', 'describe', 'create', 'alter', 'delete']);
    if (name === 'alter' && flags.has('config'))
      throw new UsageError(
        '--alter cannot be used with --config: kafka-configs changes the settings of a topic',
      );
    flags.onlyWith(['create'], ['config', 'replication-factor', 'if-not-exists']);
    flags.onlyWith(['create', 'alter'], ['partitions', 'replica-assignment']);
    flags.onlyWith(['describe'], [...filterNames, 'topics-with-overrides', 'topic-id']);
    flags.onlyWith(['alter', 'delete', 'describe'], ['if-exists']);
    flags.onlyWith(['list', 'describe'], ['exclude-internal']);
    const action = actions[name](flags);
    const settings = toolSettings(flags);
    try {
      await withBrokers(settings, (cluster) => cluster.retry(() => action(cluster)));
      return 0;
    } catch (error) {
      printLine(`Error while executing topic command : ${javaMessage(error)}`);
      throw error;
    }
  },
};
