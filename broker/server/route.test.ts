/** The compiler checks this file: each `@ts-expect-error` fails the type check if its route is accepted. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { heartbeatApi, heartbeatResponse } from '../../common/protocol/generated/heartbeat.ts';
import { route } from './route.ts';

test('a route needs a whole policy, with a guard for its own API', () => {
  const handlers = { handle: () => heartbeatResponse(), failure: () => heartbeatResponse() };
  const { guard, quota, isWrite } = { guard: 'open', quota: { kind: 'request' }, isWrite: false } as const;
  // @ts-expect-error The guard is missing.
  route(heartbeatApi, { ...handlers, quota, isWrite });
  // @ts-expect-error The quota is missing.
  route(heartbeatApi, { ...handlers, guard, isWrite });
  // @ts-expect-error `isWrite` is missing.
  route(heartbeatApi, { ...handlers, guard, quota });
  // @ts-expect-error This is the guard of another API.
  route(heartbeatApi, { ...handlers, guard: (guards) => guards.offsetDelete, quota, isWrite });
  // @ts-expect-error A fetch quota must limit the request and count the response.
  route(heartbeatApi, { ...handlers, guard, quota: { kind: 'fetch' }, isWrite });
  assert.equal(route(heartbeatApi, { ...handlers, guard, quota, isWrite }).quota, quota);
});
