/** Whole records as NDJSON or CSV, in the order of the pages. A gap fails the download, so that a part never looks like the whole. */
import type { SchemaRegistry } from '../../../common/schemas/registry.ts';
import { type ExportQuery, pageRecordsMax, type RecordContent, type TopicRecord } from '../../api/records.ts';
import { HttpError } from '../http/errors.ts';
import { csvCell } from './csv.ts';
import { startOf } from './cursor.ts';
import { compileFilter } from './filter.ts';
import { readPage } from './page.ts';
import { present } from './present.ts';
import type { ScanPlan } from './topic-scan.ts';

const columns = 'partition,offset,timestamp,key,keyEncoding,value,valueEncoding,headers,transaction\r\n';

function contentCells(content: RecordContent | null): string {
  if (content === null) return ',null';
  const encoding = (['json', 'text', 'base64'] as const).find((name) => content[name] !== undefined)!;
  return `${csvCell(content[encoding]!)},${encoding}`;
}

function csvLine(record: TopicRecord): string {
  const { partition, offset, timestampMs, key, value, headers, transaction = '' } = record;
  const time = record.exactTimestamp ?? (new Date(timestampMs).toJSON() as string | null) ?? timestampMs;
  const cells = [contentCells(key), contentCells(value), csvCell(JSON.stringify(headers))];
  return `${[partition, offset, time, ...cells, transaction].join()}\r\n`;
}

export async function* exportChunks(
  plan: ScanPlan,
  query: ExportQuery,
  registry: SchemaRegistry | undefined,
): AsyncGenerator<string> {
  const filter = compileFilter(query, registry);
  /** The ends of the first page, so that a download ends although records still arrive. */
  let ends: ReadonlyMap<number, bigint> | undefined;
  let start = plan.start;
  let left = query.limit ?? Infinity;
  while (left > 0) {
    const page = await readPage({ ...plan, start }, Math.min(left, pageRecordsMax), filter);
    const [gap] = page.gaps;
    if (gap) throw new HttpError(503, `Partition ${gap.partition} cannot be read whole. ${gap.reason}`);
    if (ends === undefined && query.format === 'csv') yield columns;
    ends ??= new Map(
      page.ranges.map((one) => [one.partition, BigInt(one.toOffset) + BigInt(one.remainingOffsets)]),
    );
    for (const found of page.records) {
      const record = await present(found, { registry, previewBytes: Infinity });
      yield query.format === 'csv' ? csvLine(record) : `${JSON.stringify(record)}\n`;
    }
    const isAtEnd = page.ranges.every((one) => BigInt(one.toOffset) >= (ends!.get(one.partition) ?? 0n));
    if (!page.hasNext || (isAtEnd && !start.isBackward)) return;
    left -= page.records.length;
    start = startOf(plan.route, { cursor: page.next });
  }
}
