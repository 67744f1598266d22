/** Settings for the registry replace those that it inherits from the Kafka connection. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { Cluster } from '../../client/cluster.ts';
import { registryAccess, withOwnLogin } from './registry-options.ts';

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

test('a login without an address goes to the registry of the brokers only if the user has asked for a registry', async () => {
  const answer = { errorCode: 0, url: 'http://registry.invalid', needsLogin: true };
  const connection = { address: 'broker.invalid:9092', serves: () => true, request: async () => answer };
  const cluster = {
    any: async () => connection,
    retry: (work: () => unknown) => work(),
  } as unknown as Cluster;
  const stored = new Map([['bearer.auth.token', 'of-another-registry']]);
  for (const isStoredEnough of [true, false]) {
    const settings = await registryAccess({}, stored, { isStoredEnough, cluster });
    assert.equal(settings?.has('bearer.auth.token'), isStoredEnough);
  }
});
