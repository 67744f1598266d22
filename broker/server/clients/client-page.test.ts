// Pages of DescribeClients stay bounded, and one huge request costs the table a bounded time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MonotonicMs, TopicId, WallMs } from '../../../common/base/brand.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { describeClientsRequest } from '../../../common/protocol/generated/describe-clients.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import type { MetadataImage } from '../../core/metadata/image.ts';
import { ClientActivity } from './client-activity.ts';
import { ClientPage } from './client-page.ts';
import { ClientTable } from './client-table.ts';
import type { InstanceReport } from '../../../common/admin-api/instance-report.ts';

const topics = new Map(
  Array.from({ length: 10_000 }, (_, index) => [`t${index}`, { name: `t${index}`, id: `t${index}` }]),
);
const image = (): MetadataImage =>
  ({ topics: { visibleById: topics, visibleByName: topics } }) as unknown as MetadataImage;
const clock = { monotonic: () => 0 as MonotonicMs, wall: () => 0 as WallMs };
const request = {
  route: { api: produceApi, minVersion: 0 },
  apiVersion: 9,
  isOld: false,
  receivedAt: 0,
  count: 1,
  body: {},
};

const activityOf = (table: ClientTable, id: string): ClientActivity =>
  new ClientActivity(table.join(id, 'User:ada', 0)!, undefined, image);

test('the pages have each client once, and a client with 10,000 topics ends its page', () => {
  const table = new ClientTable(0);
  for (const id of ['wide-1', 'wide-2']) {
    const activity = activityOf(table, id);
    for (const topic of topics.keys()) activity.onWritten(topic as TopicId, 100, 1);
  }
  for (let index = 0; index < 4_000; index++) activityOf(table, `narrow-${index}`);
  const pageOf = (fields: Parameters<typeof describeClientsRequest>[0]) =>
    new ClientPage({ table, image, clock, reports: () => [] }, undefined).build(
      describeClientsRequest(fields),
    );
  const pages = [pageOf({})];
  while (pages.at(-1)!.nextCursor >= 0) pages.push(pageOf({ cursor: pages.at(-1)!.nextCursor }));
  assert.deepEqual(
    pages.map(({ clients }) => clients.length),
    [1, 1, 2_500, 1_500],
  );
  assert.equal(new Set(pages.flatMap(({ clients }) => clients.map(({ clientId }) => clientId))).size, 4_002);
  assert.equal(pages[0]!.clients[0]!.traffic.length, 1 + 10_000);
  assert.deepEqual(
    pageOf({ topic: 't9999' }).clients[0]!.traffic.map(({ topic }) => topic),
    [null, 't9999'],
  );
});

test('each request counts at most 1,000 errors and 1,000 denied rights', () => {
  const activity = activityOf(new ClientTable(0), 'wide');
  const partitionResponses = Array.from({ length: 100_000 }, () => ({
    errorCode: errorCode.TOPIC_AUTHORIZATION_FAILED,
  }));
  for (let sent = 0; sent < 2; sent++) {
    activity.onRequest(request);
    for (let denied = 0; denied < 100_000; denied++)
      activity.onDenied({ operation: 'Write', resourceType: 'Topic', resourceName: 'orders' });
    activity.onResponse(request, { responses: [{ name: 'orders', partitionResponses }] });
  }
  const { errors, denials } = activity.client;
  assert.deepEqual([errors[0]!.count, denials[0]!.count], [2_000, 2_000]);
});

test('a page reads each report only once, also if many users share a client id', () => {
  const table = new ClientTable(0);
  let reads = 0;
  const reports = Array.from({ length: 500 }, (_, index) => {
    table.join('rdkafka', `User:${index}`, 0);
    const identity = {
      clientId: 'rdkafka',
      get principal(): string {
        reads++;
        return `User:${index}`;
      },
    };
    return { identity, receivedAt: 0, intervalMs: 30_000, isFinal: false, values: { rebalances: index } };
  }) as unknown as InstanceReport[];
  const page = new ClientPage({ table, image, clock, reports: () => reports }, undefined);
  const { clients } = page.build(describeClientsRequest());
  assert.deepEqual(
    clients.map((client) => client.reports.map(({ values }) => values[0]!.value)),
    reports.map((_, index) => [index]),
  );
  assert.equal(reads, reports.length);
});
