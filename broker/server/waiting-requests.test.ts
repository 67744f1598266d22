// No handler can keep a frame in memory, whatever it does with its request and its context. Produce has its own test.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../../common/base/prng.ts';
import { apiKey } from '../../common/protocol/api-keys.ts';
import { allApis } from '../../common/protocol/generated/all.ts';
import type { Api } from '../../common/protocol/schema.ts';
import { catalog } from '../../test/support/messages/catalog.ts';
import { randomMessage } from '../../test/support/messages/random-message.ts';
import { plainPolicy } from '../../test/support/route-policies.ts';
import { encodeRequest, Endpoint } from '../../test/support/server/endpoint.ts';
import { ReceivedFrames } from '../../test/support/server/received-frames.ts';
import { route } from './route.ts';

/** A random list may be empty, and then has no byte field. */
const requestsPerApi = 4;

test('the frame of each request but Produce is collected while the request waits', async () => {
  const apis = allApis.filter(({ key }) => key !== apiKey.Produce) as Api<object, object>[];
  const waiting: unknown[] = [];
  const routes = apis.map((api) =>
    route(api, {
      ...plainPolicy,
      maxVersion: api.maxVersion,
      handle: (request, context) =>
        new Promise<object>((resolve) => waiting.push([request, context, resolve])),
      failure: () => undefined,
    }),
  );
  const endpoint = new Endpoint({ routes });
  const frames = new ReceivedFrames(endpoint);
  const entries = await catalog(['api', 'own']);
  const random = new Prng(1);
  for (const api of apis) {
    const entry = entries.find(({ name }) => name === `${api.name}Request`)!;
    for (let count = 0; count < requestsPerApi; count++) {
      const body = randomMessage(entry, api.maxVersion, random);
      const frame = encodeRequest({ api, version: api.maxVersion, correlationId: 1, body });
      frames.deliver(api.name, endpoint.connect().stream, frame);
    }
  }
  await endpoint.turn();
  assert.deepEqual(await frames.kept(), []);
  assert.equal(waiting.length, apis.length * requestsPerApi);
});
