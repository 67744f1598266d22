/** The choice of the Kafka listener whose TLS and logins apply to the schema registry. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { registrySecurityListener } from './registry-listener.ts';

function choice(names: readonly string[], given = '', kafkaHost = '', registryHost = ''): string {
  const chosen = registrySecurityListener(
    {
      caudalRegistrySecurityListener: given,
      listenerSecurityProtocolMap: 'A:PLAINTEXT,B:PLAINTEXT,SAFE:SASL_SSL',
    },
    names.map((name) => ({ name, host: kafkaHost, port: 9092 })),
    { host: registryHost, port: 8081 },
  );
  return 'name' in chosen ? chosen.name : chosen.problem;
}

test('one listener, or only plaintext ones, need no setting', () => {
  assert.equal(choice(['SAFE']), 'SAFE');
  assert.equal(choice(['A', 'B']), 'A');
});

test('a protected listener beside another one needs the setting', () => {
  assert.match(choice(['A', 'SAFE']), /Set caudal.registry.security.listener .*: A or SAFE$/);
  assert.equal(choice(['A', 'SAFE'], 'safe'), 'SAFE');
  assert.match(choice(['A', 'SAFE'], 'B'), /no listener B/);
});

test('a broker on loopback opens its registry to other machines only with the setting', () => {
  assert.match(choice(['A'], '', '127.0.0.1', ''), /other machines could reach the registry/);
  assert.equal(choice(['A'], 'A', '127.0.0.1', ''), 'A');
  assert.equal(choice(['A'], '', 'localhost', '::1'), 'A');
});
