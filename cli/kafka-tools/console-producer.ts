/**
 * `kafka-console-producer`. Like the official tool, it connects at the first line of input. Unlike it, it ends with exit code 1 at the
 * first record that cannot be delivered.
 */
import { nodeCrc32c } from '../../common/os/checksum.ts';
import { compressionCodec, type CompressionName } from '../../common/port/compression.ts';
import type { Cluster } from '../../client/cluster.ts';
import { Producer, type ProducerOptions } from '../../client/producer.ts';
import { LineCutter } from '../produce/lines.ts';
import { Partitioner } from '../produce/partitioner.ts';
import { stoppable } from '../produce/produce.ts';
import { LineCleaner, withoutUtf16 } from '../produce/windows-text.ts';
import { UsageError } from '../terminal/failure.ts';
import { interruption } from '../terminal/interruption.ts';
import {
  connectionFlags,
  integerSetting,
  rejectSettings,
  toolCluster,
  type ToolSettings,
  toolSettings,
  untilActive,
} from './connection.ts';
import type { Flags } from './flags.ts';
import { LineParser } from './line-parser.ts';
import type { KafkaTool } from './tool.ts';

const producerFlags = {
  ...connectionFlags,
  topic: 'NAME',
  'command-property': 'KEY=VALUE',
  'reader-property': 'KEY=VALUE',
  'reader-config': 'FILE',
  'compression-codec': '[none|gzip|snappy|lz4|zstd]',
  'request-required-acks': 'all|1|0',
  'request-timeout-ms': 'MS',
  'max-block-ms': 'MS',
  sync: '',
  // The following flags tune the Java producer, and have no effect here.
  'batch-size': 'BYTES',
  timeout: 'MS',
  'message-send-max-retries': 'COUNT',
  'retry-backoff-ms': 'MS',
  'metadata-expiry-ms': 'MS',
  'max-memory-bytes': 'BYTES',
  'max-partition-memory-bytes': 'BYTES',
  'socket-buffer-size': 'BYTES',
} as const;

type ProducerFlags = Flags<keyof typeof producerFlags>;

function settingsOf(flags: ProducerFlags): ToolSettings {
  const overrides = flags.pairs('command-property');
  for (const [flag, name] of [
    ['request-required-acks', 'acks'],
    ['request-timeout-ms', 'request.timeout.ms'],
    ['max-block-ms', 'max.block.ms'],
  ] as const)
    if (flags.has(flag)) overrides.set(name, flags.required(flag));
  if (flags.has('compression-codec'))
    overrides.set('compression.type', flags.text('compression-codec') || 'gzip');
  const settings = new Map([['client.id', 'console-producer'], ...toolSettings(flags, overrides)]);
  rejectSettings(settings, ['partitioner.class', 'transactional.id']);
  return settings;
}

async function optionsOf(settings: ToolSettings): Promise<ProducerOptions> {
  const acksText = settings.get('acks')?.trim().replace(/^all$/, '-1') ?? '-1';
  const acks = ([-1, 0, 1] as const).find((one) => String(one) === acksText);
  if (acks === undefined) throw new UsageError('acks must be all, -1, 0 or 1');
  const codec = (settings.get('compression.type')?.trim() ?? 'none') as CompressionName;
  if (!Object.hasOwn(compressionCodec, codec))
    throw new UsageError(`compression.type must be one of ${Object.keys(compressionCodec).join(', ')}`);
  const compression =
    codec === 'none' ? undefined : (await import('../../common/os/compression.ts')).nodeCompression;
  return {
    acks,
    codec,
    codecs: { crc32c: nodeCrc32c, compression },
    deliveryTimeoutMs: integerSetting(settings, 'delivery.timeout.ms', 120_000),
    allowAutoTopicCreation: true,
  };
}

async function* inputLines(signal: AbortSignal): AsyncGenerator<Uint8Array> {
  const cutter = new LineCutter();
  const cleaner = new LineCleaner();
  const prompt = (): unknown => process.stdin.isTTY && process.stdout.isTTY && process.stdout.write('>');
  prompt();
  for await (const chunk of withoutUtf16(stoppable(process.stdin, signal), signal))
    for (const line of cutter.push(chunk)) {
      yield cleaner.clean(line);
      prompt();
    }
  for (const line of cutter.end()) yield cleaner.clean(line);
}

async function writeLines(open: () => Promise<Producer>, parser: LineParser, isSync: boolean): Promise<void> {
  const stop = interruption();
  const failed = new AbortController();
  let producer: Producer | undefined;
  let partitioner: Partitioner | undefined;
  try {
    for await (const line of inputLines(AbortSignal.any([stop.signal, failed.signal]))) {
      const record = parser.recordOf(line, Date.now());
      if (producer === undefined) {
        producer = await open();
        producer.failed.addEventListener('abort', () => failed.abort());
      }
      partitioner ??= new Partitioner(producer.partitions, Math.floor(Math.random() * 2 ** 31));
      await producer.send(partitioner.partitionOf(record.key, line.length), record);
      if (isSync) await producer.flush();
    }
  } finally {
    // The lines before an invalid one are delivered too.
    await producer?.flush().finally(() => stop.release());
  }
}

/** Another container may still be creating the topic, so a missing one is retried too. */
async function openProducer(cluster: Cluster, topic: string, options: ProducerOptions): Promise<Producer> {
  await untilActive(cluster);
  return cluster.retry(() => Producer.open(cluster, topic, options));
}

export const tool: KafkaTool = {
  summary: 'writes each line of its input as a record',
  flags: producerFlags,
  aliases: {
    'broker-list': 'bootstrap-server',
    'producer.config': 'command-config',
    'producer-property': 'command-property',
    property: 'reader-property',
  },
  missing: ['line-reader'],
  async run(flags: ProducerFlags) {
    const topic = flags.required('topic');
    const parser = new LineParser(flags.properties('reader-config', 'reader-property'));
    const settings = settingsOf(flags);
    const options = await optionsOf(settings);
    const cluster = await toolCluster(settings, integerSetting(settings, 'max.block.ms', 60_000));
    try {
      await writeLines(() => openProducer(cluster, topic, options), parser, flags.has('sync'));
      return 0;
    } finally {
      cluster.close();
    }
  },
};
