/**
 * Shows that the compiler refuses wrong calls of the API. `make lint` fails if a line after `@ts-expect-error` compiles. Nothing runs or
 * imports this file. Each function begins with correct calls, so that each wrong call differs from a correct one in one point.
 */
import type { ScanLine } from '../../api/records.ts';
import type { TopicDetail } from '../../api/topics.ts';
import { apiUrl, readStream, request, unchecked } from './api.ts';
import { usePoll } from './hooks.ts';

const params = { topic: 'orders' };

export async function routes(): Promise<void> {
  await request('GET /topics');
  apiUrl('GET /topics/:topic/records/export', { params });
  // @ts-expect-error The path does not exist.
  await request('GET /topic');
  // @ts-expect-error The path does not have this method.
  await request('PUT /topics');
  // @ts-expect-error A stream is not one JSON value.
  await request('GET /topics/:topic/records/tail', { params });
  // @ts-expect-error One JSON value is not a stream.
  readStream('GET /topics');
  // @ts-expect-error A poll must not change anything.
  usePoll('DELETE /topics/:topic', { params });
  // @ts-expect-error A link can only use GET.
  apiUrl('DELETE /topics/:topic', { params });
}

export async function pathParameters(): Promise<void> {
  const record = 'GET /topics/:topic/partitions/:partition/records/:offset';
  await request(record, { params: { topic: 'orders', partition: 0, offset: '7' } });
  // @ts-expect-error An offset is a string, because a number would be rounded.
  await request(record, { params: { topic: 'orders', partition: 0, offset: 7 } });
  // @ts-expect-error The offset is missing.
  await request(record, { params: { topic: 'orders', partition: 0 } });
  // @ts-expect-error All parameters are missing.
  usePoll('GET /topics/:topic');
  // @ts-expect-error The parameter has another name.
  usePoll('GET /groups/:group', { params });
  // @ts-expect-error The path has no parameters.
  usePoll('GET /topics', { params });
}

export function queries(): void {
  const plan = 'GET /topics/:topic/partition-plan';
  usePoll(plan, { params, query: { count: 4 } });
  usePoll(plan, { params, query: { count: unchecked('four') } });
  // @ts-expect-error Text can stand for a number only if it is marked as unchecked.
  usePoll(plan, { params, query: { count: 'four' } });
  // @ts-expect-error The query has a required parameter.
  usePoll(plan, { params });
  // @ts-expect-error A required parameter needs a value.
  usePoll(plan, { params, query: { count: undefined } });
  // @ts-expect-error The query has no such parameter.
  usePoll(plan, { params, query: { count: 4, force: true } });
  // @ts-expect-error The route has no query.
  usePoll('GET /topics', { query: { count: 4 } });
}

export async function bodies(): Promise<void> {
  await request('POST /topics', { body: { name: 'orders', partitionCount: 4 } });
  // @ts-expect-error The body is missing.
  await request('POST /topics');
  // @ts-expect-error A required field is missing.
  await request('POST /topics', { body: { partitionCount: 4 } });
  // @ts-expect-error The field has another type.
  await request('POST /topics', { body: { name: 'orders', partitionCount: '4' } });
  // @ts-expect-error The body has no such field.
  await request('POST /topics', { body: { name: 'orders', partitions: 4 } });
  // @ts-expect-error The route has no body.
  await request('DELETE /topics/:topic', { params, body: { force: true } });
}

export async function answers(): Promise<void> {
  (await request('GET /topics/:topic', { params })) satisfies TopicDetail;
  usePoll('GET /topics/:topic', { params }).data satisfies TopicDetail | undefined;
  readStream('GET /topics/:topic/records/tail', { params }) satisfies AsyncIterable<ScanLine>;
  // @ts-expect-error The list is not one topic.
  (await request('GET /topics')) satisfies TopicDetail;
  // @ts-expect-error The list is not one topic.
  usePoll('GET /topics').data satisfies TopicDetail | undefined;
  // @ts-expect-error A line is not a topic.
  readStream('GET /topics/:topic/records/tail', { params }) satisfies AsyncIterable<TopicDetail>;
}
