// Generated from common/protocol/schema/own/describe-scrub.schema. Do not edit: change the schema, then `make generate`.
// Asks a broker when its scrubber has checked the stored batches, and which damage it has. Kafka does not have this API.

import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface DescribeScrubRequest {
  unknownTags?: UnknownTag[];
}

export function describeScrubRequest(fields: Partial<DescribeScrubRequest> = {}): DescribeScrubRequest {
  return { ...fields };
}

export function readDescribeScrubRequest(reader: Reader, _version: number): DescribeScrubRequest {
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeScrubRequest = {  };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeScrubRequest(writer: Writer, value: DescribeScrubRequest, _version: number): void {
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeScrubResponse {
  errorCode: number;
  /** -1: no round has ended with intact batches. */
  oldestCheckAgeMs: number;
  /** Since the start of the broker. */
  repairedRanges: number;
  /** The first 100, as TOPIC-PARTITION. */
  quarantinedPartitions: string[];
  /** Logs of moved partitions that wait until the replica that stays is read back. */
  leavingLogs: number;
  unknownTags?: UnknownTag[];
}

export function describeScrubResponse(fields: Partial<DescribeScrubResponse> = {}): DescribeScrubResponse {
  return { errorCode: 0, oldestCheckAgeMs: -1, repairedRanges: 0, quarantinedPartitions: [], leavingLogs: 0, ...fields };
}

export function readDescribeScrubResponse(reader: Reader, _version: number): DescribeScrubResponse {
  const errorCode: number = reader.int16();
  const oldestCheckAgeMs: number = reader.int64();
  const repairedRanges: number = reader.int64();
  let quarantinedPartitions: string[] = [];
  {
    const count = reader.compactArrayLength();
    quarantinedPartitions = reader.compactStrings(count);
  }
  const leavingLogs: number = reader.int32();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeScrubResponse = { errorCode, oldestCheckAgeMs, repairedRanges, quarantinedPartitions, leavingLogs };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeScrubResponse(writer: Writer, value: DescribeScrubResponse, _version: number): void {
  writer.int16(value.errorCode);
  writer.int64(value.oldestCheckAgeMs);
  writer.int64(value.repairedRanges);
  {
    const items = value.quarantinedPartitions;
    writer.compactArrayLength(items.length);
    for (const item of items) writer.compactString(item);
  }
  writer.int32(value.leavingLogs);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export const describeScrubApi: Api<DescribeScrubRequest, DescribeScrubResponse> = {
  key: 1142,
  name: 'DescribeScrub',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readDescribeScrubRequest,
  writeRequest: writeDescribeScrubRequest,
  readResponse: readDescribeScrubResponse,
  writeResponse: writeDescribeScrubResponse,
};
