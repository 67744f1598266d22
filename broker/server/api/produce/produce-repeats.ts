// Joins small Produce requests that were received together and differ only in their batch. A producer without batching sends such requests.
// They are handled as one request that names its partition several times, so they share decoding, access checks and waiting.
//
//   | key, version | correlation id | client id, acks, timeout, topic, partition | length | batch | empty tags (from version 9) |
//
// Everything before the length must be equal, except the correlation id.

import { int32At } from '../../../../common/base/big-endian.ts';
import type { Frame } from '../../../../common/peer/frame-assembler.ts';
import {
  produceApi,
  type ProduceRequest,
  type ProduceResponse,
} from '../../../../common/protocol/generated/produce.ts';
import {
  attribute,
  batchAttributes,
  batchHeaderBytes,
  batchMagic,
  currentMagic,
} from '../../../../common/protocol/record-batch.ts';
import { type JoinedRequests, type RepeatBounds, type Repeats, isOldVersion } from '../../route.ts';

/** Joining larger requests would save little: their bytes cost more than their handling. */
const frameBytesMax = 4_096;
const frameLengthBytes = 4;
const correlationIdAt = 4;
const clientIdAt = 8;
/** Partition, topic and request each end with their number of tagged fields. */
const emptyTagsBytes = 3;
/** In a message set of versions 0-2. */
const messageAttributesAt = 17;

function isEqual(bytes: Uint8Array, one: number, other: number, length: number): boolean {
  for (let at = 0; at < length; at++) if (bytes[one + at] !== bytes[other + at]) return false;
  return true;
}

/** Returns the batch if `[at, end)` holds only its length, the batch itself, and empty tags. */
function batchIn(bytes: Uint8Array, at: number, end: number, isFlexible: boolean): Uint8Array | undefined {
  if (end - at < 4) return undefined;
  if (!isFlexible) return int32At(bytes, at) === end - at - 4 ? bytes.subarray(at + 4, end) : undefined;
  // The length plus 1, as a varint. Two bytes are enough for a small frame.
  const isShort = bytes[at]! < 128;
  const length = (isShort ? bytes[at]! : bytes[at]! - 128 + 128 * bytes[at + 1]!) - 1;
  const start = at + (isShort ? 1 : 2);
  const hasNoTags = (bytes[end - 3]! | bytes[end - 2]! | bytes[end - 1]!) === 0;
  return hasNoTags && length >= 0 && start + length + emptyTagsBytes === end
    ? bytes.subarray(start, start + length)
    : undefined;
}

/** A request has one limit for recompressed bytes, and one access check for transactions. Joined requests must not share these. */
function isPlain(batch: Uint8Array, version: number): boolean {
  if (isOldVersion(produceApi, version) && batchMagic(batch, 0) < currentMagic)
    return ((batch[messageAttributesAt] ?? 0) & attribute.codecMask) === 0;
  return (
    batch.length >= batchHeaderBytes &&
    (batchAttributes(batch, 0) & (attribute.codecMask | attribute.transactional)) === 0
  );
}

function join(
  request: ProduceRequest,
  version: number,
  frame: Frame,
  bounds: RepeatBounds,
): JoinedRequests | undefined {
  const { transactionalId, acks, topicData } = request;
  // A transaction needs a verification for each request. With acks=0, an error closes the connection before the next request.
  if (transactionalId !== null || acks === 0 || topicData.length !== 1) return undefined;
  const { partitionData } = topicData[0]!;
  if (partitionData.length !== 1 || frame.end - frame.start > frameBytesMax) return undefined;
  const { index, records: first } = partitionData[0]!;
  if (!(first instanceof Uint8Array) || !isPlain(first, version)) return undefined;

  const { bytes } = frame;
  const isFlexible = version >= produceApi.flexibleVersion;
  const lengthBytes = !isFlexible ? 4 : first.length + 1 < 128 ? 1 : 2;
  const prefixBytes = first.byteOffset - bytes.byteOffset - lengthBytes - frame.start;
  if (batchIn(bytes, frame.start + prefixBytes, frame.end, isFlexible)?.length !== first.length)
    return undefined;

  const correlationIds: number[] = [];
  let { end } = frame;
  while (correlationIds.length < bounds.countMax && end + frameLengthBytes <= bounds.receivedEnd) {
    const start = end + frameLengthBytes;
    const length = int32At(bytes, end);
    const isWhole = length > prefixBytes && start + length <= bounds.receivedEnd;
    if (!isWhole || length > Math.min(frameBytesMax, bounds.frameBytesMax)) break;
    if (!isEqual(bytes, frame.start, start, correlationIdAt)) break;
    if (!isEqual(bytes, frame.start + clientIdAt, start + clientIdAt, prefixBytes - clientIdAt)) break;
    const records = batchIn(bytes, start + prefixBytes, start + length, isFlexible);
    if (records === undefined || !isPlain(records, version)) break;
    partitionData.push({ index, records });
    correlationIds.push(int32At(bytes, start + correlationIdAt));
    end = start + length;
  }
  return correlationIds.length === 0
    ? undefined
    : { correlationIds, end, bytes: end - frame.end - frameLengthBytes * correlationIds.length };
}

function partOf({ responses, throttleTimeMs, nodeEndpoints }: ProduceResponse, at: number): ProduceResponse {
  const { name, topicId, partitionResponses } = responses[0]!;
  const own = partitionResponses[at]!;
  return {
    responses: [{ name, topicId, partitionResponses: [own] }],
    throttleTimeMs,
    nodeEndpoints: own.currentLeader.leaderId < 0 ? [] : nodeEndpoints,
  };
}

export const produceRepeats: Repeats<ProduceRequest, ProduceResponse> = { join, partOf };
