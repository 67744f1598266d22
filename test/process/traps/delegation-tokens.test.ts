/** A broker without delegation tokens lists their APIs, and refuses each request. The error depends on the login. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Cluster } from '../../../client/cluster.ts';
import { jaasLine } from '../../../common/peer/sasl/jaas.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  createDelegationTokenApi,
  createDelegationTokenRequest,
} from '../../../common/protocol/generated/create-delegation-token.ts';
import { describeDelegationTokenApi } from '../../../common/protocol/generated/describe-delegation-token.ts';
import {
  expireDelegationTokenApi,
  expireDelegationTokenRequest,
} from '../../../common/protocol/generated/expire-delegation-token.ts';
import {
  renewDelegationTokenApi,
  renewDelegationTokenRequest,
} from '../../../common/protocol/generated/renew-delegation-token.ts';
import { ownClient } from '../../support/own-client.ts';
import { startPeer } from '../../support/peer.ts';
import { passwordLogin, saslClient } from '../../support/sasl.ts';

async function errorsOf(client: Cluster): Promise<string[]> {
  const connection = await client.any();
  return [
    await connection.request(createDelegationTokenApi, createDelegationTokenRequest()),
    await connection.request(renewDelegationTokenApi, renewDelegationTokenRequest()),
    await connection.request(expireDelegationTokenApi, expireDelegationTokenRequest()),
    await connection.request(describeDelegationTokenApi, { owners: null }),
  ].map(({ errorCode }) => errorName(errorCode));
}

const fourTimes = (error: string): string[] => Array.from({ length: 4 }, () => error);

test('a client without a login may not ask for tokens', async (t) => {
  const peer = await startPeer();
  t.after(() => peer.remove());
  const client = ownClient(peer.bootstrap);
  const errors = await errorsOf(client).finally(() => client.close());
  assert.deepEqual(errors, fourTimes('DELEGATION_TOKEN_REQUEST_NOT_ALLOWED'));
});

test('a client with a login learns that tokens are disabled', async (t) => {
  const settings = {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'listener.name.plaintext.plain.sasl.jaas.config': jaasLine('PLAIN', {
      username: 'ada',
      password: 'secret',
      user_ada: 'secret',
    }),
  };
  const peer = await startPeer({ settings });
  t.after(() => peer.remove());
  const client = await saslClient(peer.bootstrap, passwordLogin('PLAIN', 'ada', 'secret'));
  const errors = await errorsOf(client).finally(() => client.close());
  assert.deepEqual(errors, fourTimes('DELEGATION_TOKEN_AUTH_DISABLED'));
});
