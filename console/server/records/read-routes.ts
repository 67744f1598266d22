/** The routes that read records. They join no group and commit nothing. */
import { Type } from 'typebox';

import * as api from '../../api/records.ts';
import { schema } from '../../api/schema.ts';
import { HttpError } from '../http/errors.ts';
import type { Call, Routes } from '../http/routes.ts';
import * as limits from '../limits.ts';
import { recordRegistryOf } from '../schemas/access.ts';
import type { FoundRecord } from './batches.ts';
import { startOf } from './cursor.ts';
import { exportChunks } from './export.ts';
import { ExportResults } from './export-results.ts';
import { readPage, readRecord } from './page.ts';
import { present, presentAll, type Presentation, presentationOf } from './present.ts';
import { scanLines } from './search.ts';
import type { ScanPlan } from './topic-scan.ts';

type TopicCall = Call<{ topic: string }, api.RecordSelection, unknown>;

const topic = Type.String({ maxLength: 249 });
const place = { topic, partition: api.partitionSchema, offset: api.offsetSchema };
const reading = { writes: false, params: schema(Type.Object({ topic })) } as const;
const listLimits = `Contents are shortened to ${limits.previewBytesDefault} bytes by default. At most ${limits.readPartitionsMax} partitions are read. A batch above ${limits.batchBytesMax} bytes after decompression is a gap.`;

async function planOf({ cluster, params, query, signal }: TopicCall, isLive = false): Promise<ScanPlan> {
  const route = await cluster.route(params.topic);
  const start = startOf(route, query, isLive);
  if (isLive && start.isBackward) throw new HttpError(400, 'A live tail only reads forward.');
  return { cluster, route, start, withAborted: query.aborted === true, isLive, signal };
}

/** Long reads get their own connections, because a broker answers the requests of one connection in order. */
async function* alone<T>(
  call: TopicCall,
  plan: ScanPlan,
  read: (plan: ScanPlan) => AsyncIterable<T>,
): AsyncGenerator<T> {
  const cluster = call.identity.newCluster();
  if (call.signal.aborted) cluster.close();
  call.signal.addEventListener('abort', () => cluster.close());
  try {
    yield* read({ ...plan, cluster });
  } finally {
    cluster.close();
  }
}

const presentationFor = async (
  { identity, query }: Call<unknown, api.PreviewQuery, unknown>,
  previewBytesDefault = limits.previewBytesDefault,
): Promise<Presentation> => presentationOf(query, await recordRegistryOf(identity), previewBytesDefault);

function listRoutes(routes: Routes): void {
  const lines = (isLive: boolean) =>
    async function* (call: Call<{ topic: string }, api.SearchQuery, unknown>): AsyncGenerator<api.ScanLine> {
      const how = await presentationFor(call);
      yield* alone(call, await planOf(call, isLive), (plan) => scanLines(plan, call.query, how));
    };
  const streaming = { ...reading, query: api.searchQuerySchema, line: api.scanLineSchema };
  routes.json('GET /topics/:topic/records', {
    ...reading,
    operationId: 'listRecords',
    summary: 'Read a page of records',
    description: `Partitions are merged by timestamp, and each keeps the order of its offsets. A page ends early at ${limits.pageBytesMax} stored bytes. ${listLimits}`,
    query: api.pageQuerySchema,
    response: api.pageSchema,
    handle: async (call) => {
      const page = await readPage(await planOf(call), call.query.limit ?? 50);
      const how = await presentationFor(call);
      const records: api.TopicRecord[] = [];
      for await (const record of presentAll(page.records, how)) records.push(record);
      return { ...page, records };
    },
  });
  routes.stream('GET /topics/:topic/records/search', {
    ...streaming,
    operationId: 'searchRecords',
    summary: 'Search records',
    description: `Reads to the end that the topic had at the start. Each line has new matches and the progress. Only the matches of one partition are in order. A regular expression may have ${limits.regexLengthMax} characters and ${limits.regexRepeatsMax} repetitions. ${listLimits}`,
    handle: lines(false),
  });
  routes.stream('GET /topics/:topic/records/tail', {
    ...streaming,
    operationId: 'tailRecords',
    summary: 'Follow new records',
    description: `Like a search, but it goes forward, starts at the end by default, and waits for records. It sends at most ${limits.liveRecordsPerSecond} records a second, and skips none. ${listLimits}`,
    handle: lines(true),
  });
}

function exportRoutes(routes: Routes): void {
  const results = new ExportResults(routes.logger);
  routes.download('GET /topics/:topic/records/export', {
    ...reading,
    operationId: 'exportRecords',
    summary: 'Download whole records as NDJSON or CSV',
    description: `A CSV cell that starts like a formula or with an apostrophe gets an apostrophe in front. So does such text after a semicolon, a tab or a line end inside a cell. A plain number gets none. A gap fails the download. With a receipt, getExportResult tells whether the limit has left records out.`,
    query: api.exportQuerySchema,
    contentTypes: ['application/x-ndjson', 'text/csv'],
    handle: async (call) => {
      const { query } = call;
      const write = async function* (result: api.ExportResult): AsyncGenerator<string> {
        const how = { ...(await presentationFor(call, Infinity)), marked: undefined };
        yield* alone(call, await planOf(call), (plan) => exportChunks(plan, query, how, result));
      };
      return {
        fileName: `${call.params.topic}.${call.query.format ?? 'ndjson'}`,
        contentType: call.query.format === 'csv' ? 'text/csv; charset=utf-8' : 'application/x-ndjson',
        chunks: results.track(call, query.receipt, write),
      };
    },
  });
  routes.json('GET /export-results/:receipt', {
    operationId: 'getExportResult',
    summary: 'Tell how a download of records has ended',
    description: `The console keeps the results of the last ${limits.exportResultsMax} downloads of each user in memory.`,
    writes: false,
    params: schema(Type.Object({ receipt: api.receiptSchema })),
    response: api.exportResultSchema,
    handle: async ({ identity, params }) => results.get(identity, params.receipt),
  });
}

async function recordAt({
  cluster,
  params,
  signal,
}: Call<{ topic: string; partition: number; offset: string }, unknown, unknown>): Promise<FoundRecord> {
  return readRecord({ cluster, route: await cluster.route(params.topic), signal }, params);
}

export function recordRoutes(routes: Routes): void {
  listRoutes(routes);
  exportRoutes(routes);
  routes.json('GET /topics/:topic/partitions/:partition/records/:offset', {
    ...reading,
    operationId: 'getRecord',
    summary: 'Read one record',
    description:
      'It is whole, unless previewBytes is given. It can belong to an aborted or open transaction.',
    params: schema(Type.Object(place)),
    query: api.previewQuerySchema,
    response: api.recordSchema,
    handle: async (call) => present(await recordAt(call), await presentationFor(call, Infinity)),
  });
  for (const [part, operationId] of [
    ['key', 'getRecordKey'],
    ['value', 'getRecordValue'],
  ] as const)
    routes.download(`GET /topics/:topic/partitions/:partition/records/:offset/${part}`, {
      ...reading,
      operationId,
      summary: `Download the bytes of a ${part}`,
      description: `A null ${part} gives 404.`,
      params: schema(Type.Object(place)),
      contentTypes: ['application/octet-stream'],
      handle: async (call) => {
        const { [part]: bytes, partition, offset } = await recordAt(call);
        if (bytes === null) throw new HttpError(404, `The ${part} of this record is null.`);
        const fileName = `${call.params.topic}-${partition}-${offset}-${part}.bin`;
        return { fileName, contentType: 'application/octet-stream', chunks: [bytes] };
      },
    });
}
