/** Settings for the registry replace those that it inherits from the Kafka connection. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { withOwnLogin } from './registry-options.ts';

test('a token replaces the Kafka password, and an authority replaces the whole truststore', () => {
  const kept = { 'schema.registry.url': 'https://a', 'schema.registry.ssl.keystore.location': 'me.p12' };
  const inherited = { 'basic.auth.user.info': 'ann:secret', 'schema.registry.ssl.truststore.type': 'JKS' };
  const own = { 'bearer.auth.token': 't', 'schema.registry.ssl.truststore.location': 'ca.pem' };
  const found = new Map(Object.entries({ ...kept, ...inherited }));
  assert.deepEqual(withOwnLogin(found, [new Map()]), found);
  assert.deepEqual(Object.fromEntries(withOwnLogin(found, [new Map(Object.entries(own))])), {
    ...kept,
    ...own,
  });
});
