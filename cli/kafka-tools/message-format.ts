/** The output of `kafka-console-consumer` for a record, by the properties of Kafka's DefaultMessageFormatter. */
import { printableLines } from '../../common/base/printable.ts';
import type { KafkaRecord } from '../../common/protocol/record.ts';
import { attribute } from '../../common/protocol/record-batch.ts';
import type { ConsumedBatch } from '../../client/consumer.ts';
import { CommandError, UsageError } from '../terminal/failure.ts';
import { isTrue, type ToolSettings } from './connection.ts';
import { javaDouble } from './java-double.ts';

export type MessageFormat = (record: KafkaRecord, consumed: ConsumedBatch) => Uint8Array;
type MessagePart = string | Uint8Array;

const numberTypes = new Map<string, readonly [size: number, read: (bytes: Buffer) => string]>([
  ['Short', [2, (bytes) => String(bytes.readInt16BE())]],
  ['Integer', [4, (bytes) => String(bytes.readInt32BE())]],
  ['Long', [8, (bytes) => String(bytes.readBigInt64BE())]],
  ['Double', [8, (bytes) => javaDouble(bytes.readDoubleBE())]],
]);

function deserializerOf(className: string | undefined): (bytes: Uint8Array) => MessagePart {
  if (className === undefined) return (bytes) => bytes;
  const type = /^org\.apache\.kafka\.common\.serialization\.(\w+)Deserializer$/.exec(className.trim())?.[1];
  if (type === 'String') return (bytes) => Buffer.from(bytes).toString();
  const [size, read] = numberTypes.get(type ?? '') ?? [];
  if (read === undefined)
    throw new UsageError(
      `Caudal has no ${className}; it has Kafka's deserializers for String, ${[...numberTypes.keys()].join(', ')}`,
    );
  return (bytes) => {
    if (bytes.length === size) return read(Buffer.from(bytes));
    throw new CommandError(`Size of data received by ${type}Deserializer is not ${size}`);
  };
}

const joined = (parts: readonly MessagePart[], separator: string): Buffer =>
  Buffer.concat(
    parts
      .flatMap((part, at) => (at === 0 ? [part] : [separator, part]))
      .map((part) => (typeof part === 'string' ? Buffer.from(part) : part)),
  );

/** With `escapes`, the control characters of a record are escaped, because a terminal would obey them. */
export function messageFormat(properties: ToolSettings, escapes: boolean): MessageFormat {
  const shown = (part: MessagePart): MessagePart =>
    escapes ? printableLines(Buffer.from(part).toString()) : part;
  const decoder = (name: string): ((bytes: Uint8Array | null) => MessagePart) => {
    const deserialize = deserializerOf(properties.get(`${name}.deserializer`));
    return (bytes) =>
      bytes === null ? (properties.get('null.literal') ?? 'null') : shown(deserialize(bytes));
  };
  const keyOf = decoder('key');
  const valueOf = decoder('value');
  const headerOf = decoder('headers');
  const columns: Record<string, (record: KafkaRecord, consumed: ConsumedBatch) => MessagePart> = {
    timestamp: ({ timestamp, largeTimestamp }, { batch }) =>
      `${(batch.header.attributes & attribute.logAppendTime) === 0 ? 'CreateTime' : 'LogAppendTime'}:${largeTimestamp ?? timestamp}`,
    partition: (_, { partition }) => `Partition:${partition}`,
    offset: ({ offset }) => `Offset:${offset}`,
    // The official tool has no value for these two either.
    delivery: () => 'Delivery:NOT_PRESENT',
    epoch: () => 'Epoch:NOT_PRESENT',
    headers: ({ headers }) =>
      headers.length === 0
        ? 'NO_HEADERS'
        : joined(
            headers.map(({ key, value }) => joined([shown(key), headerOf(value)], ':')),
            properties.get('headers.separator') ?? ',',
          ),
    key: ({ key }) => keyOf(key),
    value: ({ value }) => valueOf(value),
  };
  const all = new Map([['print.value', 'true'], ...properties]);
  const chosen = Object.entries(columns).filter(([name]) => isTrue(all, `print.${name}`));
  const separator = properties.get('key.separator') ?? '\t';
  const end = Buffer.from(chosen.length === 0 ? '' : (properties.get('line.separator') ?? '\n'));
  return (record, consumed) =>
    Buffer.concat([
      joined(
        chosen.map(([, column]) => column(record, consumed)),
        separator,
      ),
      end,
    ]);
}
