/** Logins on a SASL listener, message by message: the mechanisms, attempts to cheat, and sessions with a lifetime. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { saslHandshakeApi } from '../../../common/protocol/generated/sasl-handshake.ts';
import { withLength } from '../../support/wire/request-frame.ts';
import { SaslEndpoint, scramFinal } from './sasl-endpoint.ts';

const failed = 'SASL_AUTHENTICATION_FAILED';
const password = 'alice-secret';

test('PLAIN and SCRAM make the user the principal of the connection', async () => {
  const endpoint = await SaslEndpoint.open();
  const plain = endpoint.client();
  const scram = endpoint.client();
  assert.equal((await plain.plain('bob')).sessionLifetimeMs, 0);
  assert.match((await scram.step(scramFinal(await scram.challenge('alice'), { password }))).text, /^v=/);
  await endpoint.pass(60_000);
  assert.deepEqual([await plain.user(), await scram.user()], ['bob', 'alice']);
});

test('after SaslHandshake 0, messages have no headers, and a wrong password only closes the connection', async () => {
  const endpoint = await SaslEndpoint.open();
  const plain = endpoint.client();
  const scram = endpoint.client();
  const wrong = endpoint.client();
  const bare = (text: string): Uint8Array => withLength(Buffer.from(text));
  await plain.handshake('PLAIN', 0);
  assert.equal((await plain.exchange(bare('\0bob\0bob-secret')))?.length, 0);
  await scram.handshake('SCRAM-SHA-256', 0);
  const challenge = Buffer.from((await scram.exchange(bare('n,,n=alice,r=abc')))!).toString();
  await scram.exchange(bare(scramFinal(challenge, { password })));
  assert.deepEqual([await plain.user(), await scram.user()], ['bob', 'alice']);
  await wrong.handshake('PLAIN', 0);
  assert.equal(await wrong.exchange(bare('\0bob\0x')), undefined);
});

test('a mechanism that is not enabled gets the list of the enabled ones', async () => {
  const client = (await SaslEndpoint.open()).client();
  assert.deepEqual(await client.ask(saslHandshakeApi, 1, { mechanism: 'GSSAPI' }), {
    errorCode: 33,
    mechanisms: ['PLAIN', 'SCRAM-SHA-256'],
  });
  assert.equal(client.isOpen, false);
});

test('an unknown user and a wrong password get the same error after the same delay, and the log has no secret', async () => {
  const endpoint = await SaslEndpoint.open();
  const attempt = async (user: string, isScram: boolean): Promise<unknown> => {
    const client = endpoint.client();
    const beganAt = endpoint.timers.nowMs;
    const result = isScram
      ? await client.step(scramFinal(await client.challenge(user), { user, password: 'guessed' }))
      : await client.plain(user, 'guessed');
    assert.deepEqual([result.error, endpoint.timers.nowMs - beganAt, client.isOpen], [failed, 100, false]);
    return result;
  };
  for (const isScram of [false, true])
    assert.deepEqual(await attempt('stranger', isScram), await attempt('alice', isScram));
  assert.deepEqual(endpoint.logger.reasons(), [
    'unknown user',
    'wrong password',
    'unknown user',
    'wrong password',
  ]);
  assert.doesNotMatch(JSON.stringify(endpoint.logger.lines), /guessed|stranger/);
});

test('the SCRAM challenge for an unknown user has the form of a real one, and is the same on each broker', async () => {
  const first = await SaslEndpoint.open();
  const second = await SaslEndpoint.open();
  const parameters = async (endpoint: SaslEndpoint, user: string): Promise<[Buffer, string]> => {
    const [, salt = '', iterations = ''] = (await endpoint.client().challenge(user)).split(',');
    return [Buffer.from(salt.slice(2), 'base64'), iterations];
  };
  for (const user of ['alice', 'stranger'])
    assert.match(String((await parameters(first, user))[0]), /^[0-9a-z]{20,26}$/);
  assert.notDeepEqual(
    await parameters(first, 'stranger'),
    await parameters(second, 'stranger'),
    'it depends on a secret',
  );
  await first.setPassword({ name: 'alice', password, iterations: 8192, salt: new Uint8Array(48).fill(200) });
  second.records = first.records;
  [first.clusterId, second.clusterId] = ['one', 'one'];
  const [salt, iterations] = await parameters(first, 'stranger');
  assert.deepEqual([salt.length, iterations], [48, 'i=8192']);
  assert.deepEqual(await parameters(second, 'stranger'), [salt, iterations]);
  assert.notDeepEqual((await parameters(first, 'other'))[0], salt);
  second.clusterId = 'another';
  assert.notDeepEqual((await parameters(second, 'stranger'))[0], salt);
});

test('the SCRAM challenge for an unknown user depends on no password, so it cannot confirm a guess', async () => {
  const endpoint = await SaslEndpoint.open();
  endpoint.clusterId = 'one';
  const saltWith = async (guess: string): Promise<string | undefined> => {
    await endpoint.setPassword({ name: 'alice', password: guess, salt: new Uint8Array(32).fill(200) });
    return (await endpoint.client().challenge('stranger')).split(',')[1];
  };
  assert.equal(await saltWith('right'), await saltWith('wrong'));
});

test('a client cannot act as another user', async () => {
  const endpoint = await SaslEndpoint.open();
  assert.equal((await endpoint.client().plain('bob', 'bob-secret', 'bob')).error, 'NONE');
  assert.equal((await endpoint.client().plain('bob', 'bob-secret', 'alice')).error, failed);
  assert.equal((await endpoint.client().plain('bob', 'bob-secret\0alice')).error, failed);
  assert.equal((await endpoint.client().plain('bob', '')).error, failed);
});

test('SCRAM refuses channel binding, mandatory extensions, another identity and invalid escapes', async () => {
  const endpoint = await SaslEndpoint.open();
  const starts = ['p=tls-unique,,n=alice', 'n,,m=x,n=alice', 'n,a=bob,n=alice', 'n,,n=ali=ce', 'n,,n=', ''];
  for (const start of starts) {
    const client = endpoint.client();
    await client.handshake('SCRAM-SHA-256');
    assert.equal((await client.step(`${start},r=abc`)).error, failed, start);
  }
});

test('SCRAM refuses a changed nonce or binding, even with the right password, and a replayed login', async () => {
  const endpoint = await SaslEndpoint.open();
  const attempt = async (change: Omit<Parameters<typeof scramFinal>[1], 'password'>): Promise<string> => {
    const client = endpoint.client();
    return (await client.step(scramFinal(await client.challenge('alice'), { password, ...change }))).error;
  };
  for (const nonce of [() => 'abc', (sent: string) => `${sent}x`, (sent: string) => `x${sent}`])
    assert.equal(await attempt({ nonce }), failed);
  assert.equal(await attempt({ binding: 'eSws' }), failed);
  assert.equal(await attempt({ nonce: (sent) => `abc${sent}` }), 'NONE', 'the form of old librdkafka');
  const honest = endpoint.client();
  const thief = endpoint.client();
  const final = scramFinal(await honest.challenge('alice'), { password });
  assert.equal((await honest.step(final)).error, 'NONE');
  await thief.challenge('alice');
  assert.equal((await thief.step(final)).error, failed);
});

test('SCRAM refuses a credential that was deleted or changed after the challenge, or has too few iterations', async () => {
  const endpoint = await SaslEndpoint.open();
  const changed = endpoint.client();
  const deleted = endpoint.client();
  const weak = endpoint.client();
  const finals = [
    scramFinal(await changed.challenge('alice'), { password }),
    scramFinal(await deleted.challenge('alice'), { password }),
  ];
  await endpoint.setPassword({ name: 'alice', password, iterations: 1000 });
  assert.equal((await changed.step(finals[0]!)).error, failed);
  assert.equal((await weak.step(scramFinal(await weak.challenge('alice'), { password }))).error, failed);
  endpoint.records = new Map();
  assert.equal((await deleted.step(finals[1]!)).error, failed);
});

test('a session ends after connections.max.reauth.ms, unless the client logs in again', async () => {
  const endpoint = await SaslEndpoint.open({ 'plain.connections.max.reauth.ms': '30000' });
  const renewing = endpoint.client();
  const lazy = endpoint.client();
  for (const client of [renewing, lazy]) assert.equal((await client.plain('bob')).sessionLifetimeMs, 30_000);
  await endpoint.pass(30_001);
  assert.equal((await renewing.plain('bob')).error, 'NONE');
  await endpoint.pass(29_000);
  assert.deepEqual([await renewing.user(), await lazy.user()], ['bob', undefined]);
});

test('a new login on a connection cannot change the user or the mechanism, and blocks other requests', async () => {
  const endpoint = await SaslEndpoint.open({ 'connections.max.reauth.ms': '30000' });
  const clients = [endpoint.client(), endpoint.client(), endpoint.client()] as const;
  for (const client of clients) await client.plain('bob');
  assert.equal((await clients[0].plain('alice')).error, failed);
  assert.equal(await clients[1].handshake('SCRAM-SHA-256'), 'UNSUPPORTED_SASL_MECHANISM');
  await clients[2].handshake('PLAIN');
  assert.equal(await clients[2].user(), undefined);
  assert.ok(clients.every(({ isOpen }) => !isOpen));
});

test('without a lifetime, another login gets ILLEGAL_SASL_STATE and changes nothing', async () => {
  const client = (await SaslEndpoint.open()).client();
  await client.plain('bob');
  assert.equal((await client.plain('alice')).error, 'ILLEGAL_SASL_STATE');
  assert.equal(await client.user(), 'bob');
});

test('beside other mechanisms, OAUTHBEARER without a key set gets a warning, and is not offered', async () => {
  const endpoint = await SaslEndpoint.open({ 'sasl.enabled.mechanisms': 'PLAIN,OAUTHBEARER,SCRAM-SHA-256' });
  assert.match(
    JSON.stringify(endpoint.logger.lines),
    /OAUTHBEARER is off.*sasl.oauthbearer.jwks.endpoint.url/,
  );
  assert.deepEqual(await endpoint.client().ask(saslHandshakeApi, 1, { mechanism: 'OAUTHBEARER' }), {
    errorCode: 33,
    mechanisms: ['PLAIN', 'SCRAM-SHA-256'],
  });
  const client = endpoint.client();
  await client.plain('bob');
  assert.equal(await client.user(), 'bob');
});

test('settings that would let nobody or everybody in end the start with the reason', async () => {
  const oauth = { 'sasl.enabled.mechanisms': 'OAUTHBEARER' };
  const url = 'https://login.example/keys';
  const allowed = {
    ...oauth,
    'sasl.oauthbearer.jwks.endpoint.url': url,
    'org.apache.kafka.sasl.oauthbearer.allowed.urls': url,
  };
  const issuer = { 'sasl.oauthbearer.expected.issuer': 'x' };
  const cases: [Record<string, string>, RegExp][] = [
    [
      { 'sasl.enabled.mechanisms': 'GSSAPI,PLAIN' },
      /listener SECURE: .*Kerberos \(GSSAPI\) is not supported/,
    ],
    [{ 'sasl.enabled.mechanisms': '' }, /is empty/],
    [{ 'plain.sasl.jaas.config': '' }, /PLAIN has no user: set listener.name.secure.plain.sasl.jaas.config/],
    [{ 'plain.sasl.server.callback.handler.class': 'com.example.Ldap' }, /loads no Java classes/],
    [oauth, /needs sasl.oauthbearer.jwks.endpoint.url/],
    [
      { ...allowed, 'sasl.oauthbearer.jwks.endpoint.url': `${url}2` },
      /keys2 in org.apache.kafka.sasl.oauthbearer.allowed.urls/,
    ],
    [allowed, /needs sasl.oauthbearer.expected.issuer/],
    [{ ...allowed, ...issuer }, /needs sasl.oauthbearer.expected.audience/],
    [
      {
        ...oauth,
        ...issuer,
        'sasl.oauthbearer.expected.audience': 'x',
        'sasl.oauthbearer.jwks.endpoint.url': 'file:///missing',
      },
      /cannot read file:/,
    ],
  ];
  for (const [settings, message] of cases)
    await assert.rejects(SaslEndpoint.open(settings), { name: 'SaslSettingsError', message });
});
