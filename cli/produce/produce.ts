/**
 * `caudal produce`: writes each input line as a record. A typed line is sent immediately; lines from a pipe are sent in large
 * batches. Ctrl-C ends the input. All lines that were read before it are still delivered.
 */
import { open } from 'node:fs/promises';
import type { Readable } from 'node:stream';

import { nodeCrc32c } from '../../common/os/checksum.ts';
import type { CompressionName } from '../../common/port/compression.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import type { RecordHeader } from '../../common/protocol/record.ts';
import { SchemaError } from '../../common/schemas/codec.ts';
import type { SchemaRegistry } from '../../common/schemas/registry.ts';
import type { Cluster } from '../../client/cluster.ts';
import { ConnectionError } from '../../client/errors.ts';
import { homePartitions } from '../../client/home-partition.ts';
import type { Acks } from '../../client/produce-request.ts';
import { Producer } from '../../client/producer.ts';
import { suggestionFor } from '../similar-names.ts';
import { CommandError, printMessage } from '../terminal/failure.ts';
import { interruption } from '../terminal/interruption.ts';
import { bytesText, countText, startProgress } from '../terminal/progress.ts';
import { JsonLineError, jsonRecordReader } from './json-record.ts';
import { LineCutter } from './lines.ts';
import { Partitioner } from './partitioner.ts';
import {
  type EncodingOptions,
  type LineRecord,
  type RecordEncoder,
  recordEncoder,
} from './record-encoder.ts';
import { type LineOptions, recordOf } from './record-maker.ts';
import { LineCleaner, withoutUtf16 } from './windows-text.ts';

export interface ProduceOptions extends EncodingOptions {
  /** Called only if an option names a schema. */
  readonly openRegistry: () => Promise<SchemaRegistry | undefined>;
  /** Undefined: reads stdin. */
  readonly file?: string;
  /** `json`: each line describes a whole record. */
  readonly format: 'value' | 'json';
  readonly key?: string;
  readonly keyDelimiter?: string;
  readonly tombstone: boolean;
  /** Keeps all bytes of text from Windows. */
  readonly raw: boolean;
  readonly header?: readonly RecordHeader[];
  readonly partition?: number;
  /** Each line of JSON names its partition. */
  readonly keepPartition?: boolean;
  readonly compression: CompressionName;
  readonly acks: Acks;
  readonly autoCreate: boolean;
  readonly output: 'text' | 'json';
  /** Milliseconds. */
  readonly timeout: number;
}

export async function runProduce(cluster: Cluster, topic: string, options: ProduceOptions): Promise<void> {
  const { acks, compression: codec, autoCreate, partition, file } = options;
  // Open the file before any request to the cluster. If the file does not exist, the topic must not be created.
  const input = file === undefined ? process.stdin : (await open(file)).createReadStream();
  const isJson = options.format === 'json';
  const encode = isJson ? undefined : await recordEncoder(options.openRegistry, topic, options);
  const compression =
    codec === 'none' && !isJson
      ? undefined
      : (await import('../../common/os/compression.ts')).nodeCompression;
  // A topic that the broker creates would have the default number of partitions.
  const allowAutoTopicCreation = autoCreate && options.keepPartition !== true;
  const isNew = allowAutoTopicCreation && (await isMissing(cluster, topic));
  const producer = await Producer.open(cluster, topic, {
    acks,
    codec,
    codecs: { crc32c: nodeCrc32c, compression },
    // An export may have a record that has fitted into its topic only because it was compressed.
    compressesLargeRecords: isJson,
    deliveryTimeoutMs: options.timeout,
    allowAutoTopicCreation,
  });
  if (isNew)
    printMessage(
      `created the topic ${topic}, which did not exist${await suggestionFor(cluster, 'topic', topic)}`,
    );
  if (partition !== undefined && !producer.partitions.includes(partition)) {
    const last = producer.partitions.length - 1;
    throw new CommandError(`${topic} has no partition ${partition}; it has 0 to ${last}`);
  }
  if (file === undefined && process.stdin.isTTY) {
    process.stderr.write('Type one record per line. Ctrl-D ends the input.\n');
  }
  const homeOf =
    options.keepPartition === true
      ? await homePartitions(cluster, topic, producer.partitions.length)
      : undefined;
  await writeLines(producer, input, options, isJson ? jsonRecordReader(homeOf) : encode);
  if (options.output === 'json') {
    process.stdout.write(`${JSON.stringify({ topic, records: producer.delivered })}\n`);
  }
}

/** False if the connection fails. The producer then tries again, and reports the error. */
async function isMissing(cluster: Cluster, topic: string): Promise<boolean> {
  try {
    return (await cluster.metadata([topic])).topics[0]?.errorCode === errorCode.UNKNOWN_TOPIC_OR_PARTITION;
  } catch (error) {
    if (error instanceof ConnectionError && error.retriable) return false;
    throw error;
  }
}

function formOf(options: ProduceOptions): LineOptions {
  const { key, keyDelimiter, tombstone, header } = options;
  const encoder = new TextEncoder();
  return {
    key: key === undefined ? null : encoder.encode(key),
    delimiter: keyDelimiter === undefined ? undefined : encoder.encode(keyDelimiter),
    tombstone,
    headers: header ?? [],
  };
}

async function writeLines(
  producer: Producer,
  input: Readable,
  options: ProduceOptions,
  encode: RecordEncoder | undefined,
): Promise<void> {
  const form = formOf(options);
  const cutter = new LineCutter();
  const cleaner = options.raw ? undefined : new LineCleaner();
  const partitioner = new Partitioner(producer.partitions, Math.floor(Math.random() * 2 ** 31));
  const progress = startProgress({ sharesTerminal: input === process.stdin && process.stdin.isTTY });
  const stop = interruption();
  let readBytes = 0;
  const sendAll = async (lines: Iterable<Uint8Array>, isLast = false): Promise<void> => {
    for (const read of lines) {
      const line = cleaner?.clean(read) ?? read;
      // An empty file from Windows has a byte order mark, but no line.
      if (isLast && line.length === 0) continue;
      const plain = recordOf(line, form, Date.now());
      const record: LineRecord | undefined = encode === undefined ? plain : encode(plain, line);
      if (record === undefined) continue;
      const partition =
        options.partition ?? record.partition ?? partitioner.partitionOf(record.key, line.length);
      const space = producer.send(partition, record);
      if (space !== undefined) await space;
    }
  };
  try {
    // After an error, stop immediately instead of waiting for the next line.
    const ended = AbortSignal.any([stop.signal, producer.failed]);
    const chunks = stoppable(input, ended);
    for await (const chunk of options.raw ? chunks : withoutUtf16(chunks, ended)) {
      readBytes += chunk.length;
      await sendAll(cutter.push(chunk));
      progress.update(() => `${countText(producer.delivered)} records, ${bytesText(readBytes)} read`);
    }
    await sendAll(cutter.end(), true);
    await producer.flush();
  } catch (error) {
    // The lines before an invalid one are delivered, so that the user can continue at that line.
    if (error instanceof SchemaError || error instanceof JsonLineError) await producer.flush();
    throw error;
  } finally {
    progress.end();
    stop.release();
  }
}

/** Yields chunks of `input` until it ends or the signal is aborted. */
export async function* stoppable(input: Readable, signal: AbortSignal): AsyncGenerator<Uint8Array> {
  const end = (): void => void input.destroy();
  signal.addEventListener('abort', end, { once: true });
  try {
    for await (const chunk of input) yield chunk as Uint8Array;
  } catch (error) {
    // The signal destroys the input, which causes this error.
    if (!signal.aborted) throw error;
  } finally {
    signal.removeEventListener('abort', end);
  }
}
