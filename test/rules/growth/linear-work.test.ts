/** The cost of this work grows linearly with the number of topics, partitions, members, schemas or keys. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Controller } from '../../../broker/core/controller/controller.ts';
import type { Assignment, TopicPartitions } from '../../../broker/core/group/assignors/assignment.ts';
import { noPartitions } from '../../../broker/core/group/consumer/partitions.ts';
import { emptyImage } from '../../../broker/core/metadata/image.ts';
import type { MetadataRecord } from '../../../broker/core/metadata/metadata-record.ts';
import { partitionRange } from '../../../broker/features/share-groups/rules/group/share-state-work.ts';
import { assignSimple } from '../../../broker/features/share-groups/rules/group/simple-assignor.ts';
import { createTopicsRoute } from '../../../broker/server/api/topics/create-topics.ts';
import { metadataRoute } from '../../../broker/server/api/topics/metadata.ts';
import type { TopicId } from '../../../common/base/brand.ts';
import { Prng } from '../../../common/base/prng.ts';
import { SortedMap } from '../../../common/base/sorted-map.ts';
import {
  createTopicsApi,
  createTopicsRequest,
  createTopicsRequestTopic,
} from '../../../common/protocol/generated/create-topics.ts';
import { metadataApi, metadataRequest } from '../../../common/protocol/generated/metadata.ts';
import { adminFixture, ask, createTopics } from '../../sim/metadata/admin-fixture.ts';
import { brokerOne, carryOut, creation, registration } from '../../sim/metadata/images.ts';
import { MemoryRegistry, schemaLog } from '../../sim/registry/memory-registry.ts';
import { assertGrowsLinearly } from './growth.ts';

test('a sorted map inserts and deletes sorted keys', () =>
  assertGrowsLinearly(4_000, (count) => () => {
    let map = SortedMap.empty<number>();
    for (let index = 0; index < count; index++) map = map.with(String(index).padStart(6, '0'), index);
    for (let index = 0; index < count - 10; index++) map = map.without(String(index).padStart(6, '0'));
    assert.equal(map.size, 10);
  }));

test('the controller creates one topic after another', () =>
  assertGrowsLinearly(2_000, (count) => {
    const prng = new Prng(10);
    const controller = new Controller({ brokerId: brokerOne, staticConfigs: new Map() }, emptyImage);
    const log: MetadataRecord[] = [];
    carryOut(controller, log, registration(prng));
    controller.takeUpdate();
    return () => {
      for (let index = 0; index < count; index++) {
        carryOut(controller, log, creation(prng, `topic-${index}`));
        controller.takeUpdate();
      }
      assert.equal(controller.takeUpdate().image.topics.partitionCount, count);
    };
  }));

test('one request creates many topics', () =>
  assertGrowsLinearly(2_000, async (count) => {
    const fixture = await adminFixture();
    const topics = Array.from({ length: count }, (_, index) =>
      createTopicsRequestTopic({ name: `t${index}`, numPartitions: 1, replicationFactor: 1 }),
    );
    return async () => {
      const answer = await ask(createTopicsRoute(fixture), createTopicsApi, createTopicsRequest({ topics }));
      assert.ok(answer.topics.every((one) => one.errorCode === 0));
      assert.equal(fixture.metadata.image().topics.partitionCount, count);
    };
  }));

test('one request lists many partitions', () =>
  assertGrowsLinearly(4_000, async (count) => {
    const fixture = await adminFixture();
    await createTopics(fixture, { wide: count - 100, other: 100 });
    return async () => {
      const answer = await ask(metadataRoute(fixture), metadataApi, metadataRequest({ topics: null }), 13);
      assert.equal(answer.topics.flatMap(({ partitions }) => partitions).length, count);
    };
  }));

function assigned(count: number, assignable: TopicPartitions, before: Assignment = new Map()): Assignment {
  const topics = new Set(assignable.keys());
  const members = Array.from({ length: count }, (_, index) => ({
    memberId: `m${index}`,
    topics,
    target: before.get(`m${index}`) ?? noPartitions,
  }));
  return assignSimple(members, assignable);
}

test('a share group with as many members as partitions gets another member', () =>
  assertGrowsLinearly(1_000, (count) => {
    const topics = new Map([['topic' as TopicId, partitionRange(0, count)]]);
    const before = assigned(count, topics);
    return () => assert.equal(assigned(count + 1, topics, before).size, count + 1);
  }));

for (const [content, versionAt] of Object.entries({
  'many versions of one subject': (index: number) => ({ subject: 's', version: index, id: index }),
  'one schema in many subjects': (index: number) => ({ subject: `s${index}`, version: 1, id: 1 }),
}))
  test(`the registry loads ${content}`, () =>
    assertGrowsLinearly(2_000, (count) => {
      const records = schemaLog(count, versionAt);
      return () => new MemoryRegistry(records);
    }));
