/** Finds the dead letters of a share group. Several groups can have one dead-letter topic, so a header selects them. */
import { shareGroupSettings } from '../../../client/share/share-groups.ts';
import type { Cluster } from '../../../client/cluster.ts';
import type { ConfigEntry } from '../../../client/admin/configs.ts';
import { ApiError } from '../../../client/errors.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import type { SchemaRegistry } from '../../../common/schemas/registry.ts';
import type { DeadLetter, DeadLetterList, LetterSource } from '../../api/queues.ts';
import type { ShownRange } from '../../api/records.ts';
import { deadLettersCountedMax, deadLettersListedMax } from '../limits.ts';
import { bufferOf, type FoundRecord } from '../records/batches.ts';
import { startOf } from '../records/cursor.ts';
import { compileFilter } from '../records/filter.ts';
import { Matches } from '../records/matches.ts';
import { present } from '../records/present.ts';
import type { ScanPlan } from '../records/topic-scan.ts';
import { type LetterPlace, SentMarks } from './sent-marks.ts';

export interface LetterSearch {
  readonly cluster: Cluster;
  readonly signal: AbortSignal;
  readonly groupId: string;
  readonly text: string | undefined;
  readonly registry: SchemaRegistry | undefined;
}

const headerPrefix = '__dlq.errors.';
const previewBytes = 256;
const scanWindow = 500;

/** Rejects without the right DescribeConfigs on the group. */
export async function settingsOf(cluster: Cluster, groupId: string): Promise<ConfigEntry[]> {
  const settings = await shareGroupSettings(cluster, groupId, { withDocumentation: true });
  if (settings === undefined)
    throw new ApiError(errorCode.GROUP_AUTHORIZATION_FAILED, `the settings of group ${groupId}`);
  return settings;
}

export const deadLetterTopicOf = async (cluster: Cluster, groupId: string): Promise<string | undefined> =>
  (await settingsOf(cluster, groupId)).find(({ name }) => name === 'errors.deadletterqueue.topic.name')
    ?.value || undefined;

export const lettersIn = (
  { cluster, signal, groupId, text, registry }: LetterSearch,
  { route, start }: Pick<ScanPlan, 'route' | 'start'>,
): Matches =>
  new Matches(
    { cluster, signal, route, start, withAborted: false },
    compileFilter(
      { header: `${headerPrefix}group`, headerValue: groupId, ...(text === undefined ? {} : { text }) },
      registry,
    ),
    scanWindow,
  );

function headerOf({ headers }: FoundRecord, name: string, form: RegExp): string | undefined {
  const value = headers.findLast(({ key }) => key === headerPrefix + name)?.value;
  const text = value ? bufferOf(value).toString() : '';
  return form.test(text) ? text : undefined;
}

/** Undefined if the headers do not name a record. */
export function sourceOf(letter: FoundRecord): LetterSource | undefined {
  const topic = headerOf(letter, 'topic', /^[\w.-]{1,249}$/);
  const partition = headerOf(letter, 'partition', /^\d{1,9}$/);
  const offset = headerOf(letter, 'offset', /^\d{1,18}$/);
  return topic && partition && offset ? { topic, partition: Number(partition), offset } : undefined;
}

async function letterOf(record: FoundRecord, registry: SchemaRegistry | undefined): Promise<DeadLetter> {
  const { partition, offset, timestampMs, key, value } = await present(record, { registry, previewBytes });
  const count = headerOf(record, 'delivery.count', /^\d{1,5}$/);
  return {
    partition,
    offset,
    timestampMs,
    source: sourceOf(record),
    deliveryCount: count === undefined ? undefined : Number(count),
    reason: headerOf(record, 'message', /^.{1,500}$/s),
    key: key ?? undefined,
    value: value ?? undefined,
  };
}

/** Reads each partition from its end to its first dead letter before `sinceMs`. */
export async function listDeadLetters(
  search: LetterSearch,
  sinceMs: number = -Infinity,
): Promise<DeadLetterList> {
  const topic = await deadLetterTopicOf(search.cluster, search.groupId);
  if (topic === undefined)
    return { letters: [], count: 0, sentCount: 0, hasMore: false, ranges: [], gaps: [] };
  const route = await search.cluster.route(topic);
  const matches = lettersIn(search, { route, start: startOf(route, {}) });
  const ranges = new Map<number, ShownRange>();
  const letters: DeadLetter[] = [];
  const counted: LetterPlace[] = [];
  let hasMore = false;
  for await (const record of matches.records()) {
    if (record === undefined) continue;
    const { partition, timestamp } = record;
    if (timestamp < sinceMs) {
      matches.topic.scanOf(partition).isClosed = true;
      continue;
    }
    hasMore = counted.length === deadLettersCountedMax;
    if (hasMore) break;
    counted.push({ partition, offset: record.offset, timestamp });
    const firstOffset = String(record.offset);
    const history = { topicId: route.topicId, leaderEpoch: route.partitions[partition]?.leaderEpoch };
    ranges.set(partition, {
      partition,
      ...history,
      lastOffset: firstOffset,
      ...ranges.get(partition),
      firstOffset,
    });
    const at = letters.findLastIndex(({ timestampMs }) => timestampMs >= timestamp) + 1;
    if (at < deadLettersListedMax) letters.splice(at, 0, await letterOf(record, search.registry));
    letters.splice(deadLettersListedMax);
  }
  const marks = new SentMarks(search, route);
  let sentCount = 0;
  // The oldest dead letter comes first, so that the marks are read once.
  for (const place of counted.sort((left, right) => left.timestamp - right.timestamp))
    if ((await marks.sentAtMs(place)) !== undefined) sentCount++;
  const marked: DeadLetter[] = [];
  for (const letter of letters) {
    const place = {
      partition: letter.partition,
      offset: BigInt(letter.offset),
      timestamp: letter.timestampMs,
    };
    marked.push({ ...letter, sentBackAtMs: await marks.sentAtMs(place) });
  }
  const gaps = [...new Set([...matches.gapTexts(), ...marks.gaps])];
  return {
    topic,
    letters: marked,
    count: counted.length,
    sentCount,
    hasMore,
    ranges: [...ranges.values()],
    gaps,
  };
}
