/** Reading records: pages, searches, the live tail and downloads. The content of a record is always a string, so no number is rounded. */
import { Type } from 'typebox';

import { closed, epochMs, int64, part, type Schema, schema } from './schema.ts';

const { Optional } = Type;
const text = (description: string): Type.TString => Type.String({ description });
const flag = (description: string): Type.TBoolean => Type.Boolean({ description });
const count = (description: string): Type.TInteger => Type.Integer({ description });
const oneOf = <T extends string>(values: readonly T[], description: string): Type.TUnsafe<T> =>
  Type.Unsafe<T>({ type: 'string', enum: values, description });
const pattern = (description: string): Type.TString =>
  Type.String({ minLength: 1, maxLength: 1024, description });

export const partitionSchema: Type.TInteger = Type.Integer({ minimum: 0, maximum: 2 ** 31 - 1 });
export const offsetSchema: Type.TString = Type.String({ pattern: '^\\d{1,19}$', description: 'An offset.' });
export const pageRecordsMax = 500;

/** A key, a value, or the value of a header. */
export interface RecordContent {
  sizeBytes: number;
  text?: string;
  base64?: string;
  json?: string;
  schema?: { type: string; id?: number; guid?: string; name?: string };
  decodeError?: string;
  isShortened?: boolean;
}

const contentSchema: Schema<RecordContent> = schema(
  Type.Object({
    sizeBytes: count('The whole size.'),
    text: Optional(text('The bytes, if they are text in UTF-8.')),
    base64: Optional(text('The bytes, if they are not text.')),
    json: Optional(text('JSON text, if the schema registry has the schema of the bytes.')),
    schema: Optional(
      Type.Object({
        type: text('AVRO, PROTOBUF or JSON.'),
        id: Optional(Type.Integer()),
        guid: Optional(Type.String()),
        name: Optional(Type.String()),
      }),
    ),
    decodeError: Optional(text('The reason why bytes that name a schema could not be decoded.')),
    isShortened: Optional(flag('True if text, base64 or json has only the start.')),
  }),
);
const content = Type.Unsafe<RecordContent | null>({ ...contentSchema, type: ['object', 'null'] });

export interface TopicRecord {
  partition: number;
  offset: string;
  timestampMs: number;
  exactTimestamp?: string;
  key: RecordContent | null;
  value: RecordContent | null;
  headers: { key: string; value: RecordContent | null }[];
  omittedHeaders?: number;
  transaction?: 'committed' | 'aborted' | 'open';
}

export const recordSchema: Schema<TopicRecord> = schema(
  Type.Object({
    partition: partitionSchema,
    offset: offsetSchema,
    timestampMs: epochMs('The timestamp, or -1.'),
    exactTimestamp: Optional(int64('The timestamp, if it is too large for timestampMs to be exact.')),
    key: content,
    value: content,
    headers: Type.Array(Type.Object({ key: Type.String(), value: content }), {
      description: 'In their order. A key can repeat.',
    }),
    omittedHeaders: Optional(count('Further headers, for which previewBytes left no room.')),
    transaction: Optional(
      oneOf(
        ['committed', 'aborted', 'open'],
        'Only in a transaction. open: this transaction or an earlier one of the partition has not ended.',
      ),
    ),
  }),
);

export interface RecordGap {
  partition: number;
  reason: string;
  fromOffset?: string;
  toOffset?: string;
}

export interface CoveredRange {
  partition: number;
  fromOffset: string;
  toOffset: string;
  remainingOffsets: string;
  unstableOffsets: string;
}

export type ReadDirection = 'forward' | 'backward';
const direction = oneOf<ReadDirection>(['forward', 'backward'], 'forward goes to newer records.');

export interface RecordPage {
  records: TopicRecord[];
  direction: ReadDirection;
  next: string;
  previous: string;
  hasNext: boolean;
  hasPrevious: boolean;
  ranges: CoveredRange[];
  gaps: RecordGap[];
}

const pageFields = {
  records: Type.Array(part(recordSchema)),
  direction,
  next: text('The cursor that continues in this direction. At the end, it finds records that come later.'),
  previous: text('The cursor that reads in the other direction, from where this request began.'),
  hasNext: flag('True if offsets remain in this direction.'),
  hasPrevious: flag('True if there are offsets in the other direction.'),
  ranges: Type.Array(
    Type.Object({
      partition: partitionSchema,
      fromOffset: int64('The lowest offset that was read.'),
      toOffset: int64('The offset after the highest one that was read.'),
      remainingOffsets: int64('Offsets that remain in this direction.'),
      unstableOffsets: int64('Offsets at the end of the partition that wait for an open transaction.'),
    }),
    { description: 'The offsets that this request has covered, except for the gaps.' },
  ),
  gaps: Type.Array(
    Type.Object({
      partition: partitionSchema,
      reason: Type.String(),
      fromOffset: Optional(int64('The first offset. Without it, the gap is the rest of the partition.')),
      toOffset: Optional(int64('The offset after the gap.')),
    }),
    { description: 'The parts that could not be read.' },
  ),
};

export const pageSchema: Schema<RecordPage> = schema(Type.Object(pageFields));

export type ScanEnd = 'complete' | 'limit' | 'gaps';

export interface ScanLine extends RecordPage {
  scannedRecords: number;
  scannedBytes: number;
  undecoded: number;
  end?: ScanEnd;
}

export const scanLineSchema: Schema<ScanLine> = schema(
  Type.Object({
    ...pageFields,
    scannedRecords: count('Records in the batches that were searched so far.'),
    scannedBytes: count('The stored size of these batches.'),
    undecoded: count('Keys and values that name a schema, but could only be searched as bytes.'),
    end: Optional(
      oneOf<ScanEnd>(
        ['complete', 'limit', 'gaps'],
        'Only in the last line. complete: all was searched. limit: next continues. gaps: all but the gaps was searched.',
      ),
    ),
  }),
);

export interface RecordSelection {
  partitions?: string;
  offset?: string;
  timeMs?: number;
  direction?: ReadDirection;
  cursor?: string;
  aborted?: boolean;
}

const selection = {
  partitions: Optional(
    Type.String({ pattern: '^\\d{1,9}(,\\d{1,9})*$', description: 'Such as 0,2. The default is all.' }),
  ),
  offset: Optional(Type.String({ ...offsetSchema, description: 'Start at this offset, including it.' })),
  timeMs: Optional(
    Type.Integer({
      minimum: 0,
      maximum: Number.MAX_SAFE_INTEGER,
      description: 'Start just before the first record with this timestamp or a later one.',
    }),
  ),
  direction: Optional(
    oneOf<ReadDirection>(
      ['forward', 'backward'],
      'With offset or timeMs, the default is forward. Without them, it is backward from the newest record, and forward starts at the oldest.',
    ),
  ),
  cursor: Optional(text('From an earlier response. It replaces partitions, offset, timeMs and direction.')),
  aborted: Optional(flag('Also return the records of aborted and open transactions.')),
};

export interface RecordFilter {
  text?: string;
  key?: string;
  header?: string;
  headerValue?: string;
  field?: string;
  fieldValue?: string;
  regex?: boolean;
}

const filter = {
  text: Optional(pattern('The key, the value or a header contains this. Case matters.')),
  key: Optional(pattern('The key is this.')),
  header: Optional(pattern('The record has a header with this name.')),
  headerValue: Optional(pattern('That header has this value.')),
  field: Optional(pattern('The value is JSON with this field, such as order.items.0.sku. * is any member.')),
  fieldValue: Optional(pattern('That field has this value. Numbers are compared as they were written.')),
  regex: Optional(
    flag('text, key, headerValue and fieldValue are regular expressions (RE2) that match a part.'),
  ),
};

const previewBytes = Optional(
  Type.Integer({
    minimum: 16,
    maximum: 1024 * 1024,
    description: 'Shorten keys, values and headers to this.',
  }),
);
const limit = Optional(Type.Integer({ minimum: 1, description: 'End after this many records.' }));

export type PageQuery = RecordSelection & { limit?: number; previewBytes?: number };

export const pageQuerySchema: Schema<PageQuery> = schema(
  Type.Object(
    {
      ...selection,
      limit: Optional(
        Type.Integer({ minimum: 1, maximum: pageRecordsMax, description: 'The default is 50.' }),
      ),
      previewBytes,
    },
    closed,
  ),
);

export type SearchQuery = PageQuery & RecordFilter;

export const searchQuerySchema: Schema<SearchQuery> = schema(
  Type.Object({ ...selection, ...filter, limit, previewBytes }, closed),
);

export type ExportQuery = RecordSelection & RecordFilter & { limit?: number; format?: 'ndjson' | 'csv' };

export const exportQuerySchema: Schema<ExportQuery> = schema(
  Type.Object(
    { ...selection, ...filter, limit, format: Optional(oneOf(['ndjson', 'csv'], 'The default is ndjson.')) },
    closed,
  ),
);

export interface PreviewQuery {
  previewBytes?: number;
}

export const previewQuerySchema: Schema<PreviewQuery> = schema(Type.Object({ previewBytes }, closed));
