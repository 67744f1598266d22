/** OAUTHBEARER with real keys: the tokens that log in, and the sources of the keys. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { SignJWT, UnsecuredJWT } from 'jose';
import { nodeTokens } from '../../broker/os/tokens.ts';
import type { TokenVerifier } from '../../broker/port/tokens.ts';
import { removeFolder, temporaryFolder } from '../env/process.ts';
import { IdentityProvider } from '../env/sasl.ts';
import { type RawClient, SaslEndpoint, type StepResult } from './sasl-endpoint.ts';

const folder = await temporaryFolder('tokens');
after(() => removeFolder(folder));
const [provider, other] = await Promise.all([IdentityProvider.create(), IdentityProvider.create('second')]);
const settings = { 'sasl.enabled.mechanisms': 'OAUTHBEARER', ...(await provider.brokerSettings(folder)) };
const now = Math.floor(Date.now() / 1000);

async function logIn(client: RawClient, token: string, header = 'n,,'): Promise<StepResult> {
  await client.handshake('OAUTHBEARER');
  return client.step(`${header}\x01auth=Bearer ${token}\x01tenant=x\x01\x01`);
}

test('the subject of a token is the user, and the session ends with the token', async () => {
  const endpoint = await SaslEndpoint.open(settings);
  const client = endpoint.client();
  const { sessionLifetimeMs } = await logIn(client, await provider.token({ sub: 'alice' }), 'n,a=alice,');
  assert.ok(sessionLifetimeMs > 3_400_000 && sessionLifetimeMs <= 3_630_000);
  assert.equal(await client.user(), 'alice');
  await endpoint.pass(sessionLifetimeMs + 1);
  assert.equal(await client.user(), undefined);
});

test('sasl.oauthbearer.sub.claim.name chooses the claim with the user', async () => {
  const client = (
    await SaslEndpoint.open({ ...settings, 'sasl.oauthbearer.sub.claim.name': 'azp' })
  ).client();
  await logIn(client, await provider.token({ sub: 'f81d', azp: 'billing' }));
  assert.equal(await client.user(), 'billing');
});

test('a token that is forged, unsigned, expired or meant for others is refused, and is not logged', async () => {
  const endpoint = await SaslEndpoint.open(settings);
  const claims = {
    sub: 'alice',
    iss: IdentityProvider.issuer,
    aud: IdentityProvider.audience,
    exp: now + 3600,
  };
  const [head, , signature] = (await provider.token({ sub: 'bob' })).split('.');
  const tokens = {
    'of another key': await other.token(claims),
    'with changed claims': [head, Buffer.from(JSON.stringify(claims)).toString('base64url'), signature].join(
      '.',
    ),
    unsigned: new UnsecuredJWT(claims).encode(),
    'with the public key as secret': await new SignJWT(claims)
      .setProtectedHeader({ alg: 'HS256', kid: 'first' })
      .sign(Buffer.from(provider.publicKey.n!)),
    expired: await provider.token({ ...claims, exp: now - 60 }),
    'without an end': await provider.token({ ...claims, exp: undefined as never }),
    early: await provider.token({ ...claims, nbf: now + 3000 }),
    'of another issuer': await provider.token({ ...claims, iss: 'https://other.example' }),
    'for another audience': await provider.token({ ...claims, aud: 'other' }),
    'without a subject': await provider.token({}),
    'no JWT': 'hunter2',
  };
  for (const [name, token] of Object.entries(tokens)) {
    const client = endpoint.client();
    assert.equal((await logIn(client, token)).text, '{"status":"invalid_token"}', name);
    const valid = `n,,\x01auth=Bearer ${await provider.token(claims)}\x01\x01`;
    assert.equal((await client.step(valid)).error, 'SASL_AUTHENTICATION_FAILED', name);
  }
  const asBob = await logIn(endpoint.client(), await provider.token(claims), 'n,a=bob,');
  assert.equal(asBob.error, 'SASL_AUTHENTICATION_FAILED');
  assert.doesNotMatch(JSON.stringify(endpoint.logger.lines), /eyJ|hunter2/);
});

const verifierOf = (
  keysUrl: string,
  errors: string[] = [],
  keysRefreshMs = 3_600_000,
): Promise<TokenVerifier> =>
  nodeTokens.verifier({
    keysUrl,
    keysRefreshMs,
    issuer: undefined,
    audiences: [],
    clockSkewSeconds: 0,
    subjectClaim: 'sub',
    onKeysError: ({ message }) => errors.push(message),
  });

test('a new key is used without a restart, and replaces the old one', async () => {
  const url = (await provider.brokerSettings(folder))['sasl.oauthbearer.jwks.endpoint.url']!;
  const verify = await verifierOf(url);
  await other.brokerSettings(folder);
  assert.equal((await verify(await other.token({ sub: 'alice' }))).subject, 'alice');
  await assert.rejects(verify(await provider.token({ sub: 'alice' })), { name: 'TokenError' });
});

test('unknown keys cause few requests, redirects are not followed, and known keys outlast an outage', async (context) => {
  const served = await provider.serve();
  context.after(() => served.close());
  const [token, unknown] = [await provider.token({ sub: 'alice' }), await other.token({ sub: 'alice' })];
  const errors: string[] = [];
  const verify = await verifierOf(`${served.url}/keys`, errors, 1);
  await Promise.all(
    Array.from({ length: 50 }, () => assert.rejects(verify(unknown), { name: 'TokenError' })),
  );
  assert.ok(served.requests.length < 10);
  await assert.rejects((await verifierOf(`${served.url}/moved`))(token), { name: 'TokenError' });
  served.close();
  while (errors.length === 0) assert.equal((await sleep(100).then(() => verify(token))).subject, 'alice');
});
