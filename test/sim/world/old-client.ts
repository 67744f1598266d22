/**
 * The requests of a client from before Kafka 0.11. Each is sent once. The client writes and reads uncompressed message sets with code of
 * its own, so that a bug in the product's conversion cannot hide itself.
 */
import { crc32 } from 'node:zlib';
import type { Connection } from '../../../client/connection.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { fetchApi } from '../../../common/protocol/generated/fetch.ts';
import { listOffsetsApi } from '../../../common/protocol/generated/list-offsets.ts';
import { offsetCommitApi } from '../../../common/protocol/generated/offset-commit.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import { wholeRecordBytes } from '../../../common/protocol/writer.ts';
import { Violation } from '../../support/violation.ts';
import { fetchOf, listOffsetsOf, offsetCommitOf, produceOf } from '../../support/wire/requests.ts';

export interface OldMessage {
  readonly key: string | null;
  readonly value: string | null;
  /** Format 0 has no timestamp. A reader then gets -1. */
  readonly timestamp: number;
}

export interface FetchedMessage extends OldMessage {
  readonly offset: number;
}

export interface OldTarget {
  readonly connection: Connection;
  readonly topic: string;
  readonly partition: number;
}

/** Version 2 of Produce and of Fetch brought format 1. */
export const formatOf = (version: number): number => (version >= 2 ? 1 : 0);

/** Our own client never chooses an old version by itself. */
const ask = <Q, R>({ connection }: OldTarget, api: Api<Q, R>, version: number, request: Q): Promise<R> =>
  connection.request({ ...api, minVersion: version }, request, { versionMax: version });

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value | 0);
  return bytes;
}

function int64(value: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(BigInt(value));
  return bytes;
}

const sized = (text: string | null): Buffer[] =>
  text === null ? [int32(-1)] : [int32(Buffer.byteLength(text)), Buffer.from(text)];

function encodeMessage({ key, value, timestamp }: OldMessage, offset: number, format: number): Buffer {
  const time = format === 0 ? [] : [int64(timestamp)];
  const body = Buffer.concat([Buffer.of(format, 0), ...time, ...sized(key), ...sized(value)]);
  return Buffer.concat([int64(offset), int32(body.length + 4), int32(crc32(body)), body]);
}

/** The byte limit of a fetch may cut the last message, which is then ignored. */
function decodeMessages(bytes: Buffer, format: number): FetchedMessage[] {
  const messages: FetchedMessage[] = [];
  let at = 0;
  const text = (): string | null => {
    const length = bytes.readInt32BE(at);
    at += 4 + Math.max(0, length);
    return length < 0 ? null : bytes.toString('utf8', at - length, at);
  };
  while (at + 12 <= bytes.length) {
    const offset = Number(bytes.readBigInt64BE(at));
    const end = at + 12 + bytes.readInt32BE(at + 8);
    if (end > bytes.length) break;
    if (bytes[at + 16] !== format)
      throw new Violation(`an old consumer gets format ${bytes[at + 16]} in place of ${format}`);
    if (crc32(bytes.subarray(at + 16, end)) !== bytes.readUInt32BE(at + 12))
      throw new Violation(`an old consumer gets a wrong checksum at offset ${offset}`);
    const timestamp = format === 0 ? -1 : Number(bytes.readBigInt64BE(at + 18));
    at += format === 0 ? 18 : 26;
    messages.push({ offset, timestamp, key: text(), value: text() });
    if (at !== end) throw new Violation(`an old consumer gets a wrong size at offset ${offset}`);
  }
  return messages;
}

/** Produce 0 to 2, with `acks=all`. Like each function below, it returns the name of the error code, and rejects with KafkaClientError. */
export async function oldProduce(
  target: OldTarget,
  version: number,
  messages: readonly OldMessage[],
): Promise<{ readonly error: string; readonly baseOffset: number }> {
  const records = Buffer.concat(messages.map((one, at) => encodeMessage(one, at, formatOf(version))));
  const request = produceOf(target.topic, records, { partition: target.partition, timeoutMs: 4_000 });
  const { responses } = await ask(target, produceApi, version, request);
  const { errorCode, baseOffset } = responses[0]!.partitionResponses[0]!;
  return { error: errorName(errorCode), baseOffset };
}

/** Fetch 0 to 3. */
export async function oldFetch(
  target: OldTarget,
  version: number,
  offset: number,
  partitionMaxBytes = 100_000,
): Promise<{ readonly error: string; readonly messages: readonly FetchedMessage[] }> {
  const request = fetchOf(target.topic, {
    partition: target.partition,
    offset,
    partitionMaxBytes,
    maxWaitMs: 500,
  });
  const { errorCode, records } = (await ask(target, fetchApi, version, request)).responses[0]!.partitions[0]!;
  const messages = decodeMessages(Buffer.from(wholeRecordBytes(records)), formatOf(version));
  return { error: errorName(errorCode), messages };
}

/** ListOffsets 0, which returns a list. */
export async function oldOffsets(
  target: OldTarget,
  timestamp: number,
): Promise<{ readonly error: string; readonly offsets: readonly number[] }> {
  const request = listOffsetsOf(target.topic, timestamp, [target.partition]);
  const { errorCode, oldStyleOffsets } = (await ask(target, listOffsetsApi, 0, request)).topics[0]!
    .partitions[0]!;
  return { error: errorName(errorCode), offsets: oldStyleOffsets ?? [] };
}

/** OffsetCommit 0 or 1, of a consumer that is no member of its group. */
export async function oldCommit(
  target: OldTarget,
  version: number,
  groupId: string,
  committedOffset: number,
): Promise<string> {
  const request = offsetCommitOf({
    groupId,
    topic: target.topic,
    offsets: { [target.partition]: committedOffset },
  });
  const response = await ask(target, offsetCommitApi, version, request);
  return errorName(response.topics[0]!.partitions[0]!.errorCode);
}
