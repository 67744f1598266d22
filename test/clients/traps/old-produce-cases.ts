/** Message sets for Produce 0-2, each with the answer of Caudal. Apache Kafka 3.9.1 gives the same answer, unless `onKafka` has another. */
import { nodeCompression } from '../../../common/os/compression.ts';
import { type CompressionCodec, compressionCodec } from '../../../common/port/compression.ts';
import { withOldLz4Checksum } from '../../../common/protocol/old-formats/old-lz4.ts';
import { batchOf, packedBatchOf, record, withFlippedBit } from '../../support/wire/batch.ts';
import {
  gzipWrapper,
  messageSet,
  oldEntry,
  type OldMessage,
  sealEntry,
} from '../../support/wire/message-sets.ts';

/** The name of an error, or the number of records that are stored. */
export type Outcome = string | number;

export interface OldProduceCase {
  readonly what: string;
  readonly set: Uint8Array;
  readonly outcome: Outcome;
  readonly onKafka?: Outcome;
  readonly version?: number;
  readonly configs?: Readonly<Record<string, string>>;
}

const { snappy, lz4, zstd } = compressionCodec;
const now = Date.now();
const message = (fields: Partial<OldMessage> = {}): Buffer =>
  oldEntry({ magic: 1, timestamp: now, key: 'k', value: 'v', ...fields });
const one = message();
const two = (magic: number): Buffer =>
  messageSet({ magic, timestamp: now, key: 'k', value: 'v' }, { magic, offset: 1, timestamp: now, key: 'k' });
const joined = (...parts: readonly Uint8Array[]): Buffer => Buffer.concat(parts);
const withByte = (at: number, byte: number): Buffer => Buffer.from(one).fill(byte, at, at + 1);
const damaged = withFlippedBit(new Uint8Array(one), one.length - 1);
const gzipped = (content: Uint8Array, fields: Partial<OldMessage> = {}): Buffer =>
  gzipWrapper({ magic: 1, timestamp: now, ...fields }, content);
const wrapped = async (
  magic: number,
  codec: CompressionCodec,
  change = (bytes: Uint8Array) => bytes,
): Promise<Buffer> =>
  oldEntry({ magic, attributes: codec, value: change(await nodeCompression.compress(codec, two(magic))) });
/** The first block of the stream format follows a header of 16 bytes and its length. */
const rawSnappy = (stream: Uint8Array): Uint8Array => stream.subarray(20);

const invalid = 'INVALID_RECORD';
const corrupt = 'CORRUPT_MESSAGE';
const badTime = 'INVALID_TIMESTAMP';
const tooLarge = 'MESSAGE_TOO_LARGE';
/** Kafka answers so after an exception that it does not expect. */
const unknown = 'UNKNOWN_SERVER_ERROR';

const accepted: readonly OldProduceCase[] = [
  { what: 'format 0 in version 0', set: two(0), version: 0, outcome: 2 },
  { what: 'format 1 in version 1', set: two(1), version: 1, outcome: 2 },
  { what: 'format 0 in version 2', set: two(0), outcome: 2 },
  { what: 'format 2 in version 2', set: batchOf([record('a'), record('b')]), outcome: 2 },
  { what: 'no messages', set: new Uint8Array(0), outcome: 0 },
  { what: 'any offsets', set: joined(message({ offset: 9 }), message({ offset: -1 })), outcome: 2 },
  { what: 'gzip in format 0', set: gzipped(two(0), { magic: 0 }), outcome: 2 },
  { what: 'gzip with equal inner offsets', set: gzipped(joined(one, one)), outcome: 2 },
  { what: 'snappy in blocks', set: await wrapped(1, snappy), outcome: 2 },
  { what: 'raw snappy', set: await wrapped(0, snappy, rawSnappy), outcome: 2 },
  { what: 'LZ4 in format 1', set: await wrapped(1, lz4), outcome: 2 },
  { what: 'LZ4 in format 0', set: await wrapped(0, lz4), outcome: 2 },
  {
    what: 'LZ4 with the old checksum in format 0',
    set: await wrapped(0, lz4, withOldLz4Checksum),
    outcome: 2,
  },
];

const malformed: readonly OldProduceCase[] = [
  { what: 'format 1 in version 3', set: two(1), version: 3, outcome: invalid },
  { what: 'a wrong checksum', set: joined(one, damaged), outcome: corrupt },
  { what: 'a wrong checksum inside a wrapper', set: gzipped(damaged), outcome: corrupt },
  { what: 'a size of 13', set: withByte(11, 13), outcome: corrupt },
  { what: 'a negative size', set: withByte(8, 255), outcome: corrupt },
  { what: 'a size beyond the set', set: withByte(10, 1), outcome: corrupt, onKafka: 0 },
  { what: 'a truncated last message', set: joined(one, one.subarray(0, 30)), outcome: corrupt, onKafka: 1 },
  { what: 'a key beyond its message', set: sealEntry(withByte(29, 99)), outcome: invalid, onKafka: unknown },
  { what: 'bytes after the value', set: sealEntry(joined(one, Buffer.of(0))), outcome: invalid, onKafka: 1 },
  { what: 'format 3', set: sealEntry(withByte(16, 3)), outcome: corrupt },
  { what: 'mixed formats', set: joined(two(0), one), outcome: invalid },
  { what: 'a batch after a message', set: joined(one, batchOf([record('a')])), outcome: invalid },
  { what: 'two wrappers', set: joined(gzipped(one), gzipped(one)), outcome: invalid },
  { what: 'a message before a wrapper', set: joined(one, gzipped(one)), outcome: invalid },
  { what: 'a message after a wrapper', set: joined(gzipped(one), one), outcome: invalid },
  { what: 'a wrapper in a wrapper', set: gzipped(gzipped(one)), outcome: invalid },
  { what: 'format 0 in a wrapper of format 1', set: gzipped(two(0)), outcome: invalid },
  { what: 'an empty wrapper', set: gzipped(new Uint8Array(0)), outcome: invalid },
  { what: 'a wrapper without a value', set: message({ attributes: 1, value: null }), outcome: invalid },
  {
    what: 'a truncated message in a wrapper',
    set: gzipped(joined(one, one.subarray(0, 30))),
    outcome: invalid,
    onKafka: 1,
  },
  {
    what: 'a wrapper whose offset is below its last one',
    set: gzipped(message({ offset: 5 }), { offset: 1 }),
    outcome: invalid,
  },
  { what: 'a wrapper that is no gzip', set: message({ attributes: 1 }), outcome: invalid, onKafka: unknown },
  {
    what: 'LZ4 with the old checksum in format 1',
    set: await wrapped(1, lz4, withOldLz4Checksum),
    outcome: invalid,
    onKafka: unknown,
  },
  { what: 'zstd in format 1', set: await wrapped(1, zstd), outcome: invalid },
  {
    what: 'zstd in format 2',
    set: await packedBatchOf([record('a')], zstd),
    outcome: 'UNSUPPORTED_COMPRESSION_TYPE',
    onKafka: 1,
  },
  { what: 'codec 5', set: message({ attributes: 5 }), outcome: invalid, onKafka: unknown },
  { what: 'the timestamp -2', set: message({ timestamp: -2 }), outcome: badTime, onKafka: unknown },
];

const compacted = { 'cleanup.policy': 'compact' };
const small = { 'max.message.bytes': '200' };
const appendTime = { 'message.timestamp.type': 'LogAppendTime' };
const anHour = { 'message.timestamp.before.max.ms': '3600000', 'message.timestamp.after.max.ms': '3600000' };
const around = (middle: Buffer): Buffer => joined(one, middle, one);
const hundredBytes = message({ value: 'x'.repeat(100) });

const underRules: readonly OldProduceCase[] = [
  { what: 'keys for compaction', configs: compacted, set: gzipped(two(1)), outcome: 2 },
  {
    what: 'no key for compaction',
    configs: compacted,
    set: around(message({ key: null })),
    outcome: invalid,
  },
  {
    what: 'no key in a wrapper for compaction',
    configs: compacted,
    set: gzipped(around(message({ key: null }))),
    outcome: invalid,
  },
  { what: 'a large message', configs: small, set: message({ value: 'x'.repeat(200) }), outcome: tooLarge },
  {
    what: 'messages that are too large together',
    configs: small,
    set: joined(hundredBytes, hundredBytes),
    outcome: tooLarge,
  },
  {
    what: 'messages that fit as a batch',
    configs: small,
    set: joined(...Array<Buffer>(10).fill(one)),
    outcome: 10,
  },
  {
    what: 'messages that fit when compressed',
    configs: small,
    set: gzipped(joined(hundredBytes, hundredBytes)),
    outcome: 2,
  },
  { what: 'no timestamps despite bounds', configs: anHour, set: gzipped(two(0), { magic: 0 }), outcome: 2 },
  {
    what: 'an old timestamp',
    configs: anHour,
    set: gzipped(around(message({ timestamp: 5 }))),
    outcome: badTime,
  },
  {
    what: 'a future timestamp',
    configs: anHour,
    set: around(message({ timestamp: 2 * now })),
    outcome: badTime,
  },
  {
    what: 'an old timestamp for LogAppendTime',
    configs: { ...anHour, ...appendTime },
    set: message({ timestamp: 5 }),
    outcome: 1,
  },
  { what: 'the type LogAppendTime for CreateTime', set: message({ attributes: 8 }), outcome: 1 },
  {
    what: 'the type LogAppendTime without a timestamp',
    set: message({ attributes: 8, timestamp: -1 }),
    outcome: badTime,
  },
  {
    what: 'the type LogAppendTime for LogAppendTime',
    configs: appendTime,
    set: message({ attributes: 8 }),
    outcome: badTime,
  },
  { what: 'messages for a zstd topic', configs: { 'compression.type': 'zstd' }, set: two(1), outcome: 2 },
];

export const oldProduceCases: readonly OldProduceCase[] = [...accepted, ...malformed, ...underRules];
