/** The compiler checks this file: each `@ts-expect-error` fails the type check if its route is accepted. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { heartbeatApi, heartbeatResponse } from '../../common/protocol/generated/heartbeat.ts';
import { route } from './route.ts';

test('a route needs a whole policy, with a guard for its own API', () => {
  const handlers = { handle: () => heartbeatResponse(), failure: () => heartbeatResponse() };
  const { guard, quota, cost } = {
    guard: 'open',
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
  } as const;
  // @ts-expect-error The guard is missing.
  route(heartbeatApi, { ...handlers, quota, cost });
  // @ts-expect-error The quota is missing.
  route(heartbeatApi, { ...handlers, guard, cost });
  // @ts-expect-error The cost is missing.
  route(heartbeatApi, { ...handlers, guard, quota });
  // @ts-expect-error This is the guard of another API.
  route(heartbeatApi, { ...handlers, guard: (guards) => guards.offsetDelete, quota, cost });
  // @ts-expect-error A fetch quota must limit the request and count the response.
  route(heartbeatApi, { ...handlers, guard, quota: { kind: 'fetch' }, cost });
  assert.equal(route(heartbeatApi, { ...handlers, guard, quota, cost }).quota, quota);
});
