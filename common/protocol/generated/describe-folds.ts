// Generated from common/protocol/schema/own/describe-folds.schema. Do not edit: change the schema, then `make generate`.
// Returns the last fold of each topic. Kafka does not have this API.

import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface DescribeFoldsRequest {
  topics: string[];
  unknownTags?: UnknownTag[];
}

export function describeFoldsRequest(fields: Partial<DescribeFoldsRequest> = {}): DescribeFoldsRequest {
  return { topics: [], ...fields };
}

export function readDescribeFoldsRequest(reader: Reader, _version: number): DescribeFoldsRequest {
  let topics: string[] = [];
  {
    const count = reader.compactArrayLength();
    topics = reader.compactStrings(count);
  }
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeFoldsRequest = { topics };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeFoldsRequest(writer: Writer, value: DescribeFoldsRequest, _version: number): void {
  {
    const items = value.topics;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.compactString(item);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeFoldsResponseTopic {
  name: string;
  errorCode: number;
  /** A TopicFold record; null: the topic has never folded. */
  fold: Uint8Array | null;
  /** The setting caudal.ordering.barrier, from the same metadata as the fold. */
  barrier: string;
  /** The setting caudal.ordering.outcome. */
  barrierOutcome: string;
  /** The last moment at which one of its partitions may have lost committed records; -1: never. */
  lossAtMs: number;
  unknownTags?: UnknownTag[];
}

export function describeFoldsResponseTopic(fields: Partial<DescribeFoldsResponseTopic> = {}): DescribeFoldsResponseTopic {
  return { name: '', errorCode: 0, fold: null, barrier: '', barrierOutcome: '', lossAtMs: -1, ...fields };
}

export function readDescribeFoldsResponseTopic(reader: Reader, _version: number): DescribeFoldsResponseTopic {
  const name: string = reader.compactString();
  const errorCode: number = reader.int16();
  const fold: Uint8Array | null = reader.compactBlobOrNull();
  let barrier: string = '';
  let barrierOutcome: string = '';
  let lossAtMs: number = -1;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        barrier = reader.compactString();
        reader.endTag(outer);
        continue;
      }
      if (tag === 1) {
        const outer = reader.beginTag(size);
        barrierOutcome = reader.compactString();
        reader.endTag(outer);
        continue;
      }
      if (tag === 2) {
        const outer = reader.beginTag(size);
        lossAtMs = reader.int64();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeFoldsResponseTopic = { name, errorCode, fold, barrier, barrierOutcome, lossAtMs };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeFoldsResponseTopic(writer: Writer, value: DescribeFoldsResponseTopic, _version: number): void {
  writer.compactString(value.name);
  writer.int16(value.errorCode);
  writer.compactBlobOrNull(value.fold);
  {
    const has0 = value.barrier !== '';
    const has1 = value.barrierOutcome !== '';
    const has2 = value.lossAtMs !== -1;
    writer.uvarint((has0 ? 1 : 0) + (has1 ? 1 : 0) + (has2 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.compactString(value.barrier);
      writer.endTag(0, tagged);
    }
    if (has1) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 1);
      const tagged = writer.beginTag();
      tagged.compactString(value.barrierOutcome);
      writer.endTag(1, tagged);
    }
    if (has2) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 2);
      const tagged = writer.beginTag();
      tagged.int64(value.lossAtMs);
      writer.endTag(2, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface DescribeFoldsResponse {
  topics: DescribeFoldsResponseTopic[];
  unknownTags?: UnknownTag[];
}

export function describeFoldsResponse(fields: Partial<DescribeFoldsResponse> = {}): DescribeFoldsResponse {
  return { topics: [], ...fields };
}

export function readDescribeFoldsResponse(reader: Reader, version: number): DescribeFoldsResponse {
  let topics: DescribeFoldsResponseTopic[] = [];
  {
    const count = reader.compactArrayLength();
    topics = reader.list(count, readDescribeFoldsResponseTopic, version);
  }
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeFoldsResponse = { topics };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeFoldsResponse(writer: Writer, value: DescribeFoldsResponse, version: number): void {
  {
    const items = value.topics;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeFoldsResponseTopic, version);
  }
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const describeFoldsApi: Api<DescribeFoldsRequest, DescribeFoldsResponse> = {
  key: 1021,
  name: 'DescribeFolds',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readDescribeFoldsRequest,
  writeRequest: writeDescribeFoldsRequest,
  readResponse: readDescribeFoldsResponse,
  writeResponse: writeDescribeFoldsResponse,
};
