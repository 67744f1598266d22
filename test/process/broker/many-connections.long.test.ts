// Many logins with TLS under a real memory limit.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Connector } from '../../support/accidents/connector.ts';
import { MemoryLimit, skipWithoutMemoryLimit } from '../../support/aged/memory-limit.ts';
import { useOf } from '../../support/aged/process-use.ts';
import { caudalPeer, thisMachine } from '../../support/caudal.ts';
import { Authority, pemSettings } from '../../support/certificates.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { passwordLogin, scramArguments } from '../../support/sasl.ts';

const scramUser = { name: 'application', password: 'its-secret' };

test('a broker with 512 MiB keeps 3,000 connections with TLS', {
  skip: skipWithoutMemoryLimit,
}, async (context) => {
  await using started = new AsyncDisposableStack();
  const authority = Authority.create(started.adopt(await temporaryFolder('connections'), removeFolder));
  const limit = started.use(new MemoryLimit(512 << 20));
  const broker = await caudalPeer({
    host: { ...thisMachine, within: limit.within },
    args: scramArguments(scramUser.name, scramUser.password),
    settings: {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
      ...pemSettings(authority, authority.issue('broker')),
    },
  });
  started.defer(() => broker.remove());
  await broker.start();
  const login = passwordLogin('SCRAM-SHA-256', scramUser.name, scramUser.password);
  const connector = await Connector.create('SASL_SSL', { ...pemSettings(authority), ...login });
  started.defer(() => connector.close());
  const attempt = { port: Number(broker.bootstrap.split(':')[1]), clientId: 'app' };
  for (let count = 0; count < 3_000; count += 50)
    await connector.connectAtOnce(Array.from({ length: 50 }, () => attempt));
  assert.deepEqual(connector.tally, { served: 3_000, failures: [] });
  const { descriptors, peakMiB } = useOf(broker.pid!);
  assert.ok(descriptors > 3_000, 'no connection has made room for another one');
  context.diagnostic(`the broker's peak: ${peakMiB} MiB`);
});
