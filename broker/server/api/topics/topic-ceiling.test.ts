// The ceiling for topics counts the creations that are still under way, and the other state of the broker.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  createTopicsApi,
  type CreateTopicsRequest,
  createTopicsResponse,
} from '../../../../common/protocol/generated/create-topics.ts';
import { Endpoint, encodeRequest } from '../../../../test/support/server/endpoint.ts';
import { createTopicsOf } from '../../../../test/support/wire/requests.ts';
import { ampleLimits, budgetTable } from '../../../budget/budget-table.ts';
import { createBudgets } from '../../../budget/budgets.ts';
import { emptyImage } from '../../../core/metadata/image.ts';
import { route } from '../../route.ts';
import type { AdminDependencies } from '../admin-dependencies.ts';
import { topicCeiling } from './topic-ceiling.ts';

/** Two topics fit. The controller creates none, and answers at `answer`. */
function setUp() {
  const passed: string[] = [];
  const { promise, resolve: answer } = Promise.withResolvers<void>();
  const command = route(createTopicsApi, {
    guard: 'betweenNodes',
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle({ topics }: CreateTopicsRequest) {
      passed.push(...topics.map(({ name }) => name));
      return promise.then(() => createTopicsResponse());
    },
    failure: () => createTopicsResponse(),
  });
  const dependencies = {
    metadata: { image: () => emptyImage },
    configs: { brokerConfig: () => ({ numPartitions: 1 }) },
  } as unknown as AdminDependencies;
  const budgets = createBudgets({ ...budgetTable(), limits: { ...ampleLimits, memoryBytes: 40_000 } });
  const endpoint = new Endpoint({ routes: [topicCeiling(dependencies, budgets)(command)] });
  const create = (name: string, validateOnly = false): void => {
    const body = { ...createTopicsOf([name]), validateOnly };
    endpoint
      .connect()
      .stream.deliver(encodeRequest({ api: createTopicsApi, version: 4, correlationId: 1, body }));
  };
  return { passed, create, answer, endpoint, budgets };
}

test('concurrent creations share the room until they end, and each name counts once', async () => {
  const { passed, create, answer, endpoint } = setUp();
  create('validated', true);
  for (const name of ['a', 'a', 'b', 'c', 'a']) create(name);
  assert.deepEqual(passed.splice(0), ['validated', 'a', 'a', 'b', 'a']);
  answer();
  await endpoint.turn();
  create('c');
  assert.deepEqual(passed, ['c']);
});

test('groups leave less room for topics', () => {
  const { passed, create, budgets } = setUp();
  budgets.groups.charge(15_000);
  create('a');
  assert.deepEqual(passed, []);
});
