/** `kafka-console-consumer`. As in Kafka, a timeout and an error of the cluster end it with exit code 0. */
import { randomBytes } from 'node:crypto';

import { uuidFromBytes } from '../../common/base/uuid.ts';
import type { Cluster } from '../../client/cluster.ts';
import { ClientClosedError, KafkaClientError } from '../../client/errors.ts';
import { GroupMembership } from '../../client/groups/group-membership.ts';
import { UsageError } from '../terminal/failure.ts';
import { interruption } from '../terminal/interruption.ts';
import { Output } from '../terminal/output.ts';
import {
  connectionFlags,
  isTrue,
  toolCluster,
  type ToolSettings,
  toolSettings,
  untilActive,
} from './connection.ts';
import { type Flags, integerOf } from './flags.ts';
import { exceptionText } from './java-errors.ts';
import { type MessageFormat, messageFormat } from './message-format.ts';
import { Subscription, type SubscriptionOptions } from './subscription.ts';
import { type KafkaTool, printErrorLine } from './tool.ts';
import { topicPattern } from './topic-pattern.ts';

/** Time for the last commit and for leaving the group. */
const closeTimeoutMs = 30_000;

const consumerFlags = {
  ...connectionFlags,
  topic: 'NAME',
  include: 'PATTERN',
  group: 'ID',
  'from-beginning': '',
  partition: 'NUMBER',
  offset: 'earliest|latest|NUMBER',
  'max-messages': 'COUNT',
  'timeout-ms': 'MS',
  'isolation-level': 'read_committed|read_uncommitted',
  'command-property': 'KEY=VALUE',
  formatter: 'org.apache.kafka.tools.consumer.DefaultMessageFormatter',
  'formatter-property': 'KEY=VALUE',
  'formatter-config': 'FILE',
  'key-deserializer': 'CLASS',
  'value-deserializer': 'CLASS',
} as const;

type ConsumerFlags = Flags<keyof typeof consumerFlags>;
type ReadingOptions = Omit<SubscriptionOptions, 'onRecord' | 'flush'>;

function settingsOf(flags: ConsumerFlags): ToolSettings {
  const settings = new Map([
    ['client.id', 'console-consumer'],
    ['enable.auto.commit', 'true'],
    ['allow.auto.create.topics', 'true'],
    ...toolSettings(flags, flags.pairs('command-property')),
  ]);
  for (const [flag, name, value] of [
    ['group', 'group.id', flags.text('group')],
    ['from-beginning', 'auto.offset.reset', 'earliest'],
  ] as const) {
    if (!flags.has(flag)) continue;
    if ((settings.get(name) ?? value) !== value) throw new UsageError(`--${flag} conflicts with ${name}`);
    settings.set(name, value!);
  }
  if (flags.has('isolation-level')) settings.set('isolation.level', flags.required('isolation-level'));
  return settings;
}

/** The first choice is the default. */
function choiceSetting<Choice extends string>(
  settings: ToolSettings,
  name: string,
  choices: readonly Choice[],
): Choice {
  const text = settings.get(name)?.trim().toLowerCase() ?? choices[0];
  const choice = choices.find((one) => one === text);
  if (choice === undefined) throw new UsageError(`${name} must be one of ${choices.join(', ')}`);
  return choice;
}

function offsetOf(flags: ConsumerFlags): SubscriptionOptions['offset'] {
  if (!flags.has('partition')) return undefined;
  const text = flags.text('offset')?.toLowerCase() ?? (flags.has('from-beginning') ? 'earliest' : 'latest');
  if (text === 'earliest' || text === 'latest') return text;
  if (text.startsWith('-')) throw new UsageError('--offset must be earliest, latest, or 0 or more');
  return integerOf('--offset', text);
}

function readingOptions(flags: ConsumerFlags, settings: ToolSettings, cluster: Cluster): ReadingOptions {
  flags.onlyWith(['topic'], ['partition']);
  flags.onlyWith(['partition'], ['offset']);
  flags.choice(['from-beginning', 'offset']);
  const groupId = settings.get('group.id');
  if (groupId !== undefined && flags.has('partition'))
    throw new UsageError('Options group and partition cannot be specified together.');
  return {
    topics:
      flags.choice(['topic', 'include']) === 'include'
        ? topicPattern(flags.required('include'))
        : flags.required('topic'),
    allowAutoTopicCreation: isTrue(settings, 'allow.auto.create.topics'),
    readCommitted:
      choiceSetting(settings, 'isolation.level', ['read_uncommitted', 'read_committed']) === 'read_committed',
    reset: choiceSetting(settings, 'auto.offset.reset', ['latest', 'earliest', 'none']),
    partition: flags.integer('partition'),
    offset: offsetOf(flags),
    member:
      groupId === undefined
        ? undefined
        : new GroupMembership(cluster, groupId, uuidFromBytes(randomBytes(16))),
    commits: isTrue(settings, 'enable.auto.commit'),
  };
}

function formatOf(flags: ConsumerFlags): MessageFormat {
  const formatter = flags.text('formatter');
  if (formatter?.endsWith('.DefaultMessageFormatter') === false)
    throw new UsageError(`Caudal has no ${formatter}; its only formatter is ${consumerFlags.formatter}`);
  const properties = flags.properties('formatter-config', 'formatter-property');
  for (const part of ['key', 'value'] as const)
    if (flags.has(`${part}-deserializer`))
      properties.set(`${part}.deserializer`, flags.required(`${part}-deserializer`));
  return messageFormat(properties, process.stdout.isTTY);
}

async function consume(cluster: Cluster, flags: ConsumerFlags, reading: ReadingOptions): Promise<void> {
  const format = formatOf(flags);
  const max = flags.integer('max-messages') ?? -1;
  const timeoutMs = flags.integer('timeout-ms') ?? -1;
  const output = new Output(process.stdout);
  const signals = interruption();
  const done = new AbortController();
  const stop = AbortSignal.any([signals.signal, done.signal]);
  const onTimeout = (): void => {
    printErrorLine(`org.apache.kafka.common.errors.TimeoutException: no record within ${timeoutMs} ms`);
    done.abort();
  };
  const timer = timeoutMs < 0 ? undefined : setTimeout(onTimeout, Math.min(timeoutMs, 2 ** 31 - 1));
  let count = 0;
  let hasWorkAtEnd = false;
  // Closing the client ends all its retries.
  stop.addEventListener('abort', () => {
    clearTimeout(timer);
    setTimeout(() => cluster.close(), hasWorkAtEnd ? closeTimeoutMs : 0).unref();
  });
  const onRecord: SubscriptionOptions['onRecord'] = (record, consumed) => {
    const written = output.write(format(record, consumed));
    timer?.refresh();
    if (++count === max) done.abort();
    return written;
  };
  try {
    if (max === 0) return;
    await untilActive(cluster);
    hasWorkAtEnd = reading.member !== undefined;
    await new Subscription(cluster, { ...reading, onRecord, flush: () => output.flush() }).run(stop);
  } catch (error) {
    if (!(error instanceof KafkaClientError)) throw error;
    if (!(error instanceof ClientClosedError)) printErrorLine(exceptionText(error));
    else if (hasWorkAtEnd)
      printErrorLine('The coordinator does not answer, so the last offsets are not committed.');
  } finally {
    clearTimeout(timer);
    signals.release();
    await output.flush();
    printErrorLine(`Processed a total of ${count} messages`);
  }
}

export const tool: KafkaTool = {
  summary: 'prints the records of topics',
  flags: consumerFlags,
  aliases: {
    whitelist: 'include',
    'consumer.config': 'command-config',
    'consumer-property': 'command-property',
    property: 'formatter-property',
  },
  missing: ['skip-message-on-error', 'enable-systest-events'],
  async run(flags: ConsumerFlags) {
    const settings = settingsOf(flags);
    const cluster = await toolCluster(settings, Infinity);
    try {
      await consume(cluster, flags, readingOptions(flags, settings, cluster));
      return 0;
    } finally {
      cluster.close();
    }
  },
};
