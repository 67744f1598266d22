/** `startBroker` with a schema registry, on a cluster with TLS and users. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { callRegistry } from '../../support/registry-call.ts';
import { untilPasses } from '../../support/until.ts';
import { start } from './library.ts';

test('each broker serves the registry with the TLS and the users of the cluster, also after a restart', async () => {
  await using kafka = await start({ brokers: 3, schemaRegistry: true, tls: true, users: { ada: 'secret' } });
  const login = { ca: kafka.ca!, auth: 'ada:secret' };
  assert.match(kafka.schemaRegistryUrl!, /^https:\/\/127\.0\.0\.1:\d+$/);
  assert.equal((await callRegistry(kafka.schemaRegistryUrl!, 'GET /subjects', { ca: login.ca })).code, 401);
  for (const { id, schemaRegistryUrl } of kafka.brokers) {
    const body = { schema: '"string"' };
    const reply = await callRegistry(schemaRegistryUrl!, `POST /subjects/at-${id}/versions`, {
      ...login,
      body,
    });
    assert.match(reply.text, /"id":1\b/);
  }
  await kafka.broker(1).restart();
  // The restart may have caused an election for `_schemas`. An error is allowed until its end, but a shorter list is not.
  await untilPasses(async () =>
    assert.equal((await callRegistry(kafka.schemaRegistryUrl!, 'GET /subjects', login)).code, 200),
  );
  assert.equal(
    (await callRegistry(kafka.schemaRegistryUrl!, 'GET /subjects', login)).text,
    '["at-1","at-2","at-3"]',
  );
});
