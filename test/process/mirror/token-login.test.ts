// A mirror logs in to its source with OAUTHBEARER. The broker calls only token endpoints that its own settings allow.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { jaasLine } from '../../../common/peer/sasl/jaas.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { IdentityProvider, saslClient, type Settings } from '../../support/sasl.ts';
import { startOwnBroker, startTarget } from '../../support/brokers/target-broker.ts';
import { ClusterClient } from '../../support/wire/cluster-client.ts';
import { numberedRecords, unexpiring } from '../../support/wire/fixed-records.ts';

test('a mirror gets its tokens from an allowed endpoint, and from no other', async (context) => {
  const folder = await temporaryFolder('mirror-tokens');
  context.after(() => removeFolder(folder));
  const provider = await IdentityProvider.create();
  const served = await provider.serve();
  context.after(() => served.close());
  const { bootstrap } = await startOwnBroker(context, {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    ...(await provider.brokerSettings(folder)),
  });
  const login = (clientSecret: string, path = 'token'): Settings => ({
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'OAUTHBEARER',
    'sasl.jaas.config': jaasLine('OAUTHBEARER', { clientId: 'mirror', clientSecret }),
    'sasl.oauthbearer.token.endpoint.url': `${served.url}/${path}`,
  });
  const source = await saslClient(bootstrap, login('mirror-secret'));
  context.after(() => source.close());
  const writer = new ClusterClient(source);
  await writer.createTopic('orders', unexpiring());
  await writer.append('orders', numberedRecords(0, 3));

  const target = await startTarget(context, {
    'org.apache.kafka.sasl.oauthbearer.allowed.urls': `${served.url}/token`,
  });
  await assert.rejects(
    target.create({ 'bootstrap.servers': bootstrap, ...login('mirror-secret', 'other') }),
    /allowed.urls/,
  );
  await target.create({ 'bootstrap.servers': bootstrap, ...login('wrong-secret') });
  await target.untilProblems([/^login-failed : .*HTTP status 401/]);
  await target.alter(login('mirror-secret'));
  await target.untilEnd('orders', 3);
  await target.assertHidden(['wrong-secret', 'mirror-secret']);
  assert.deepEqual([...new Set(served.requests)], ['/token']);
});
