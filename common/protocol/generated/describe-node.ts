// Generated from common/protocol/schema/own/describe-node.schema. Do not edit: change the schema, then `make generate`.
// Tells which node has an address, whether it belongs to a cluster, and which nodes it has met. Nodes without data ask all peers until
// a cluster exists. Kafka does not have this API, and its keys stay far below this one.

import type { Uuid } from '../../base/brand.ts';
import { zeroUuid } from '../../base/uuid.ts';
import type { Api } from '../schema.ts';
import type { Reader, UnknownTag } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface DescribeNodeRequest {
  unknownTags?: UnknownTag[];
}

export function describeNodeRequest(fields: Partial<DescribeNodeRequest> = {}): DescribeNodeRequest {
  return { ...fields };
}

export function readDescribeNodeRequest(reader: Reader, _version: number): DescribeNodeRequest {
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeNodeRequest = {  };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeNodeRequest(writer: Writer, value: DescribeNodeRequest, _version: number): void {
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeNodeResponseNode {
  nodeId: number;
  directoryId: Uuid;
  unknownTags?: UnknownTag[];
}

export function describeNodeResponseNode(fields: Partial<DescribeNodeResponseNode> = {}): DescribeNodeResponseNode {
  return { nodeId: 0, directoryId: zeroUuid, ...fields };
}

export function readDescribeNodeResponseNode(reader: Reader, _version: number): DescribeNodeResponseNode {
  const nodeId: number = reader.int32();
  const directoryId: Uuid = reader.uuid();
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeNodeResponseNode = { nodeId, directoryId };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeNodeResponseNode(writer: Writer, value: DescribeNodeResponseNode, _version: number): void {
  writer.int32(value.nodeId);
  writer.uuid(value.directoryId);
  {
    writer.uvarint((value.unknownTags?.length ?? 0));
    writer.unknownTags(value.unknownTags, 0, Infinity);
  }
}

export interface DescribeNodeResponse {
  errorCode: number;
  nodeId: number;
  directoryId: Uuid;
  /** Null: the data folder is empty. */
  clusterId: string | null;
  /** Every address of its list has answered. */
  hasMetAll: boolean;
  /** Includes the node itself. */
  met: DescribeNodeResponseNode[];
  /** A restore gives it no replicas. */
  isControllerOnly: boolean;
  /** It has caudal.remote.restore, so no node may found an empty cluster. */
  wantsRestore: boolean;
  /** It has data, but stops or knows no leader of the quorum, so an empty node must not join through it. */
  hasNoLeader: boolean;
  /** Only while the data folder is empty; a restore places replicas by it. */
  rack: string | null;
  /** Likewise. */
  machine: string | null;
  /** The restore and the recoveries in its metadata; null: it has none yet, or an older release. */
  lineage: string | null;
  unknownTags?: UnknownTag[];
}

export function describeNodeResponse(fields: Partial<DescribeNodeResponse> = {}): DescribeNodeResponse {
  return { errorCode: 0, nodeId: 0, directoryId: zeroUuid, clusterId: null, hasMetAll: false, met: [], isControllerOnly: false, wantsRestore: false, hasNoLeader: false, rack: null, machine: null, lineage: null, ...fields };
}

export function readDescribeNodeResponse(reader: Reader, version: number): DescribeNodeResponse {
  const errorCode: number = reader.int16();
  const nodeId: number = reader.int32();
  const directoryId: Uuid = reader.uuid();
  const clusterId: string | null = reader.compactStringOrNull();
  const hasMetAll: boolean = reader.bool();
  let met: DescribeNodeResponseNode[] = [];
  {
    const count = reader.compactArrayLength();
    met = reader.list(count, readDescribeNodeResponseNode, version);
  }
  let isControllerOnly: boolean = false;
  let wantsRestore: boolean = false;
  let hasNoLeader: boolean = false;
  let rack: string | null = null;
  let machine: string | null = null;
  let lineage: string | null = null;
  let unknownTags: UnknownTag[] | undefined;
  {
    for (let left = reader.tagCount(); left > 0; left--) {
      const tag = reader.uvarint();
      const size = reader.uvarint();
      if (tag === 0) {
        const outer = reader.beginTag(size);
        isControllerOnly = reader.bool();
        reader.endTag(outer);
        continue;
      }
      if (tag === 1) {
        const outer = reader.beginTag(size);
        wantsRestore = reader.bool();
        reader.endTag(outer);
        continue;
      }
      if (tag === 2) {
        const outer = reader.beginTag(size);
        hasNoLeader = reader.bool();
        reader.endTag(outer);
        continue;
      }
      if (tag === 3) {
        const outer = reader.beginTag(size);
        rack = reader.compactStringOrNull();
        reader.endTag(outer);
        continue;
      }
      if (tag === 4) {
        const outer = reader.beginTag(size);
        machine = reader.compactStringOrNull();
        reader.endTag(outer);
        continue;
      }
      if (tag === 5) {
        const outer = reader.beginTag(size);
        lineage = reader.compactStringOrNull();
        reader.endTag(outer);
        continue;
      }
      unknownTags ??= [];
      unknownTags.push(reader.unknownTag(tag, size));
    }
  }
  const value: DescribeNodeResponse = { errorCode, nodeId, directoryId, clusterId, hasMetAll, met, isControllerOnly, wantsRestore, hasNoLeader, rack, machine, lineage };
  if (unknownTags !== undefined) value.unknownTags = unknownTags;
  return value;
}

export function writeDescribeNodeResponse(writer: Writer, value: DescribeNodeResponse, version: number): void {
  writer.int16(value.errorCode);
  writer.int32(value.nodeId);
  writer.uuid(value.directoryId);
  writer.compactStringOrNull(value.clusterId);
  writer.bool(value.hasMetAll);
  {
    const items = value.met;
    writer.compactArrayLength(items.length);
    writer.list(items, writeDescribeNodeResponseNode, version);
  }
  {
    const has0 = value.isControllerOnly !== false;
    const has1 = value.wantsRestore !== false;
    const has2 = value.hasNoLeader !== false;
    const has3 = value.rack !== null;
    const has4 = value.machine !== null;
    const has5 = value.lineage !== null;
    writer.uvarint((has0 ? 1 : 0) + (has1 ? 1 : 0) + (has2 ? 1 : 0) + (has3 ? 1 : 0) + (has4 ? 1 : 0) + (has5 ? 1 : 0) + (value.unknownTags?.length ?? 0));
    let unknown = 0;
    if (has0) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 0);
      const tagged = writer.beginTag();
      tagged.bool(value.isControllerOnly);
      writer.endTag(0, tagged);
    }
    if (has1) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 1);
      const tagged = writer.beginTag();
      tagged.bool(value.wantsRestore);
      writer.endTag(1, tagged);
    }
    if (has2) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 2);
      const tagged = writer.beginTag();
      tagged.bool(value.hasNoLeader);
      writer.endTag(2, tagged);
    }
    if (has3) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 3);
      const tagged = writer.beginTag();
      tagged.compactStringOrNull(value.rack);
      writer.endTag(3, tagged);
    }
    if (has4) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 4);
      const tagged = writer.beginTag();
      tagged.compactStringOrNull(value.machine);
      writer.endTag(4, tagged);
    }
    if (has5) {
      unknown = writer.unknownTags(value.unknownTags, unknown, 5);
      const tagged = writer.beginTag();
      tagged.compactStringOrNull(value.lineage);
      writer.endTag(5, tagged);
    }
    writer.unknownTags(value.unknownTags, unknown, Infinity);
  }
}

export const describeNodeApi: Api<DescribeNodeRequest, DescribeNodeResponse> = {
  key: 1000,
  name: 'DescribeNode',
  minVersion: 0,
  maxVersion: 0,
  stableVersion: 0,
  flexibleVersion: 0,
  readRequest: readDescribeNodeRequest,
  writeRequest: writeDescribeNodeRequest,
  readResponse: readDescribeNodeResponse,
  writeResponse: writeDescribeNodeResponse,
};
