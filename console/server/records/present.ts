/** Records in the form of the API. Bytes become text or base64, and are never parsed. */
import { isUtf8 } from 'node:buffer';
import { StringDecoder } from 'node:string_decoder';

import type { SchemaRegistry } from '../../../common/schemas/registry.ts';
import type { RecordContent, TopicRecord } from '../../api/records.ts';
import { bufferOf, type FoundRecord } from './batches.ts';

export interface Presentation {
  readonly registry: SchemaRegistry | undefined;
  /** The limit for the key, for the value, and for all headers together. */
  readonly previewBytes: number;
}

/** The bytes of a small integer are valid UTF-8 too. So bytes count as text only if they have no control character below 9. */
const isText = (bytes: Buffer): boolean =>
  isUtf8(bytes) && ![0, 1, 2, 3, 4, 5, 6, 7, 8].some((byte) => bytes.includes(byte));

/** Returns the start of a text, without splitting a character. */
const startOfText = (bytes: Buffer, bytesMax: number): string =>
  new StringDecoder().write(bytes.subarray(0, Math.min(bytes.length, bytesMax)));

function contentOf(stored: Uint8Array | null, bytesMax: number): RecordContent | null {
  if (stored === null) return null;
  const bytes = bufferOf(stored);
  return {
    sizeBytes: bytes.length,
    ...(isText(bytes)
      ? { text: startOfText(bytes, bytesMax) }
      : { base64: bytes.toString('base64', 0, Math.min(bytes.length, bytesMax)) }),
    ...(bytes.length > bytesMax ? { isShortened: true } : {}),
  };
}

async function partOf(
  record: FoundRecord,
  part: 'key' | 'value',
  how: Presentation,
): Promise<RecordContent | null> {
  const content = contentOf(record[part], how.previewBytes);
  const decoded = await how.registry?.decode(record[part], {
    topic: record.topic,
    part,
    headers: record.headers,
  });
  if (content === null || decoded === undefined || decoded.kind === 'plain') return content;
  if (decoded.kind === 'failed') return { ...content, decodeError: decoded.reason };
  const json = startOfText(Buffer.from(decoded.json), how.previewBytes);
  const isShortened = json.length < decoded.json.length;
  return { ...content, json, schema: decoded.schema, ...(isShortened ? { isShortened } : {}) };
}

export async function present(record: FoundRecord, how: Presentation): Promise<TopicRecord> {
  const { partition, offset, timestamp, largeTimestamp, transaction } = record;
  const headers: TopicRecord['headers'] = [];
  let room = how.previewBytes;
  for (const { key, value } of record.headers) {
    room -= key.length + 1;
    if (room < 0) break;
    // A stack trace must leave room for the headers after it.
    const bytesMax = Math.min(value?.length ?? 0, Math.ceil(room / 2));
    headers.push({ key, value: contentOf(value, bytesMax) });
    room -= bytesMax;
  }
  const omittedHeaders = record.headers.length - headers.length;
  return {
    partition,
    offset: `${offset}`,
    timestampMs: timestamp,
    ...(largeTimestamp === undefined ? {} : { exactTimestamp: `${largeTimestamp}` }),
    key: await partOf(record, 'key', how),
    value: await partOf(record, 'value', how),
    headers,
    ...(omittedHeaders > 0 ? { omittedHeaders } : {}),
    ...(transaction === undefined ? {} : { transaction }),
  };
}
