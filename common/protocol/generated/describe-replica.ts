// Generated from common/protocol/schema/own/describe-replica.schema. Do not edit: change the schema, then `make generate`.
// Asks a broker how far its replica of a partition reaches. The partition needs no leader. Kafka does not have this API.

import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface DescribeReplicaRequest {
  topic: string;
  partition: number;
  /** Asks for gapOffsets, which needs a few reads. */
  plansGap: boolean;
  unknownTags?: UnknownTag[];
}

export function describeReplicaRequest(fields: Partial<DescribeReplicaRequest> = {}): DescribeReplicaRequest {
  return { topic: '', partition: 0, plansGap: false, ...fields };
}

export function readDescribeReplicaRequest(reader: Reader, _version: number): DescribeReplicaRequest {
  const topic: string = reader.compactString();
  const partition: number = reader.int32();
  let plansGap: boolean = false;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        plansGap = reader.bool();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeReplicaRequest = { topic, partition, plansGap };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeReplicaRequest(writer: Writer, value: DescribeReplicaRequest, _version: number): void {
  writer.compactString(value.topic);
  writer.int32(value.partition);
  {
    const has0 = value.plansGap !== false;
    writer.uvarint((has0 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.bool(value.plansGap);
      writer.endTag(0, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export interface DescribeReplicaResponse {
  errorCode: number;
  /** Of the last record; -1: there is none. */
  leaderEpoch: number;
  /** Counts the records in the bucket too. */
  endOffset: number;
  /** On the disk. */
  sizeBytes: number;
  /** Began with a loss at an unknown offset, and the replica has not agreed with a leader since; -1: none. */
  uncheckedLossEpoch: number;
  /** A leader that the replica has missed may have committed other records from here on; -1: none. */
  unprovenOffset: number;
  /** Begins the oldest transaction that is open at unprovenOffset, or else at endOffset; -1: none. */
  reopenedOffset: number;
  /** The estimated size of the offset gap after an unclean election of this replica. */
  gapOffsets: number;
  unknownTags?: UnknownTag[];
}

export function describeReplicaResponse(fields: Partial<DescribeReplicaResponse> = {}): DescribeReplicaResponse {
  return { errorCode: 0, leaderEpoch: -1, endOffset: 0, sizeBytes: 0, uncheckedLossEpoch: -1, unprovenOffset: -1, reopenedOffset: -1, gapOffsets: 0, ...fields };
}

export function readDescribeReplicaResponse(reader: Reader, _version: number): DescribeReplicaResponse {
  const errorCode: number = reader.int16();
  const leaderEpoch: number = reader.int32();
  const endOffset: number = reader.int64();
  const sizeBytes: number = reader.int64();
  let uncheckedLossEpoch: number = -1;
  let unprovenOffset: number = -1;
  let reopenedOffset: number = -1;
  let gapOffsets: number = 0;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        uncheckedLossEpoch = reader.int32();
        reader.endTag(outer);
        continue;
      }
      if (tag === 1) {
        const outer = reader.beginTag(size);
        unprovenOffset = reader.int64();
        reader.endTag(outer);
        continue;
      }
      if (tag === 2) {
        const outer = reader.beginTag(size);
        reopenedOffset = reader.int64();
        reader.endTag(outer);
        continue;
      }
      if (tag === 3) {
        const outer = reader.beginTag(size);
        gapOffsets = reader.int64();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeReplicaResponse = { errorCode, leaderEpoch, endOffset, sizeBytes, uncheckedLossEpoch, unprovenOffset, reopenedOffset, gapOffsets };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeReplicaResponse(writer: Writer, value: DescribeReplicaResponse, _version: number): void {
  writer.int16(value.errorCode);
  writer.int32(value.leaderEpoch);
  writer.int64(value.endOffset);
  writer.int64(value.sizeBytes);
  {
    const has0 = value.uncheckedLossEpoch !== -1;
    const has1 = value.unprovenOffset !== -1;
    const has2 = value.reopenedOffset !== -1;
    const has3 = value.gapOffsets !== 0;
    writer.uvarint((has0 ? 1 : 0) + (has1 ? 1 : 0) + (has2 ? 1 : 0) + (has3 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.int32(value.uncheckedLossEpoch);
      writer.endTag(0, tagged);
    }
    if (has1) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 1);
      const tagged = writer.beginTag();
      tagged.int64(value.unprovenOffset);
      writer.endTag(1, tagged);
    }
    if (has2) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 2);
      const tagged = writer.beginTag();
      tagged.int64(value.reopenedOffset);
      writer.endTag(2, tagged);
    }
    if (has3) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 3);
      const tagged = writer.beginTag();
      tagged.int64(value.gapOffsets);
      writer.endTag(3, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export const describeReplicaApi: Api<DescribeReplicaRequest, DescribeReplicaResponse> = {
  key: 1031,
  name: 'DescribeReplica',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readDescribeReplicaRequest,
  writeRequest: writeDescribeReplicaRequest,
  readResponse: readDescribeReplicaResponse,
  writeResponse: writeDescribeReplicaResponse,
};
