// Produce (key 0), versions 0-2. ApiVersions lists them although they are not supported, because librdkafka before 2.8 disables
// features without them (KAFKA-18659). A client that sends one gets UNSUPPORTED_VERSION in the format of its version, and keeps its
// connection. With acks=0 there is no response, so the connection is closed.
//
//   request   acks timeoutMs [topic [partition records]]
//   response  [topic [partition errorCode baseOffset logAppendTimeMs(2+)]] throttleTimeMs(1+)

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { Reader } from '../../../../common/protocol/reader.ts';
import type { Api } from '../../../../common/protocol/schema.ts';
import type { Writer } from '../../../../common/protocol/writer.ts';
import { route, type AnyRoute } from '../../route.ts';

export interface LegacyTopic {
  readonly name: string;
  readonly partitions: readonly number[];
}

export interface LegacyProduceRequest {
  readonly acks: number;
  readonly topics: readonly LegacyTopic[];
}

/** One error code for all partitions. */
export interface LegacyProduceResponse {
  readonly errorCode: number;
  readonly topics: readonly LegacyTopic[];
}

function readTopics(reader: Reader, readPartition: (reader: Reader) => number): LegacyTopic[] {
  const topics: LegacyTopic[] = [];
  for (let left = reader.arrayLength(); left > 0; left--) {
    const name = reader.string();
    const partitions: number[] = [];
    for (let more = reader.arrayLength(); more > 0; more--) partitions.push(readPartition(reader));
    topics.push({ name, partitions });
  }
  return topics;
}

function writeTopics(
  writer: Writer,
  topics: readonly LegacyTopic[],
  writePartition: (index: number) => void,
): void {
  writer.arrayLength(topics.length);
  for (const topic of topics) {
    writer.string(topic.name);
    writer.arrayLength(topic.partitions.length);
    for (const index of topic.partitions) writePartition(index);
  }
}

export const legacyProduceApi: Api<LegacyProduceRequest, LegacyProduceResponse> = {
  key: 0,
  name: 'Produce',
  minVersion: 0,
  maxVersion: 2,
  stableVersion: 2,
  flexibleVersion: Number.POSITIVE_INFINITY,

  readRequest(reader) {
    const acks = reader.int16();
    reader.int32();
    const topics = readTopics(reader, (from) => {
      const index = from.int32();
      from.blobOrNull();
      return index;
    });
    return { acks, topics };
  },

  /** Writes no records. Only tests use it. */
  writeRequest(writer, value) {
    writer.int16(value.acks);
    writer.int32(0);
    writeTopics(writer, value.topics, (index) => {
      writer.int32(index);
      writer.blobOrNull(null);
    });
  },

  readResponse(reader, version) {
    let code = 0;
    const topics = readTopics(reader, (from) => {
      const index = from.int32();
      code = from.int16();
      from.int64();
      if (version >= 2) from.int64();
      return index;
    });
    if (version >= 1) reader.int32();
    return { errorCode: code, topics };
  },

  writeResponse(writer, value, version) {
    writeTopics(writer, value.topics, (index) => {
      writer.int32(index);
      writer.int16(value.errorCode);
      writer.int64(-1);
      if (version >= 2) writer.int64(-1);
    });
    if (version >= 1) writer.int32(0);
  },
};

export function legacyProduceRoute(): AnyRoute {
  return route(legacyProduceApi, {
    // Every client gets the same refusal.
    guard: 'open',
    quota: { kind: 'produce' },
    isWrite: true,
    handle({ acks, topics }, context) {
      if (acks !== 0) return { errorCode: errorCode.UNSUPPORTED_VERSION, topics };
      context.closeConnection(`Produce request with acks=0 in the unsupported version ${context.apiVersion}`);
      return undefined;
    },
    failure: (request, code) =>
      request.acks === 0 ? undefined : { errorCode: code, topics: request.topics },
  });
}
