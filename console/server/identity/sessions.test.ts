/** The life of sessions, with a given time and a cluster that only checks a password. */
import assert from 'node:assert/strict';
import test from 'node:test';

import type { Cluster } from '../../../client/cluster.ts';
import { ConnectionError } from '../../../client/errors.ts';
import { OpenIdError, type OpenIdTokens } from '../../../common/os/openid/results.ts';
import { silentLogger } from '../../../common/port/logger.ts';
import * as limits from '../limits.ts';
import { ConsoleAudit } from './audit.ts';
import { Identity } from './identity.ts';
import { ProviderLogin } from './provider-login.ts';
import { Sessions } from './sessions.ts';

function setUp() {
  const world = { nowMs: 0, password: 'old', isDown: false };
  const logIn = async (password: string | undefined): Promise<void> => {
    if (world.isDown) throw new ConnectionError('broker', 'closed', 'closed');
    if (password !== world.password)
      throw new ConnectionError('broker', 'insecure', 'cannot log in to broker');
  };
  const client = (password?: string) => ({ any: () => logIn(password), close() {} }) as unknown as Cluster;
  const sessions = new Sessions(
    {
      identityOf: async ({ username, password }) => new Identity(username, () => client(password)),
      identityWith: async (login) =>
        new Identity(login.person.subject, () => client('old'), undefined, login),
    },
    new ConsoleAudit(silentLogger),
    () => world.nowMs,
  );
  const signIn = (username = 'ann') => sessions.signIn({ username, password: 'old' }, 'here');
  /** The token lasts one second, and each refresh fails with `problem`. */
  const signOn = (subject: string, problem: OpenIdError['problem'] = 'unavailable') => {
    const times = { refreshAtMs: world.nowMs + 1000, expiresAtMs: world.nowMs + 1000 };
    const tokens: OpenIdTokens = { accessToken: 'a', refreshToken: 'r', idToken: undefined, ...times };
    const fail = () => Promise.reject(new OpenIdError(problem, problem));
    const person = { subject, displayName: undefined, account: undefined, home: '' };
    return sessions.signInWith(
      new ProviderLogin(person, tokens, { refresh: fail, revoke: fail }, () => world.nowMs),
    );
  };
  return { world, sessions, signIn, signOn };
}

test('a changed password ends a session, and a cluster that is down does not', async () => {
  const { world, sessions, signIn } = setUp();
  const { id, identity } = await signIn();
  Object.assign(world, { isDown: true, nowMs: 2 * limits.verificationMs });
  assert.equal((await sessions.byId(id))?.identity, identity);
  Object.assign(world, { isDown: false, password: 'new', nowMs: 4 * limits.verificationMs });
  assert.equal(await sessions.byId(id), undefined);
  assert.ok(identity.ended.aborted);
});

test('a session ends after its lifetime, and earlier without requests', async () => {
  const { world, sessions, signIn } = setUp();
  const used = await signIn('ann');
  const idle = await signIn('bob');
  for (; world.nowMs < limits.sessionLifetimeMs; world.nowMs += limits.identityIdleMs) {
    sessions.sweep();
    assert.ok(await sessions.byId(used.id));
  }
  assert.ok(idle.identity.ended.aborted);
  assert.equal(await sessions.byId(used.id), undefined);
});

test('the sessions of a user share their state, and other users do not see it', async () => {
  const { signIn } = setUp();
  const create = (): object => ({});
  const state = (await signIn()).identity.state(create);
  assert.equal((await signIn()).identity.state(create), state);
  assert.notEqual((await signIn('bob')).identity.state(create), state);
});

test('a slowed caller cannot tell the right password of a signed-in user from a wrong one', async () => {
  const { sessions, signIn } = setUp();
  await signIn();
  const guess = (password: string) => sessions.byCredentials({ username: 'ann', password }, 'there');
  for (const password of ['a', 'b', 'c']) await assert.rejects(guess(password), { status: 401 });
  for (const password of ['d', 'old']) await assert.rejects(guess(password), { status: 429 });
});

test('identities and their sessions are limited', async () => {
  const { sessions, signIn } = setUp();
  const first = await signIn();
  for (let count = 0; count < limits.sessionsPerIdentityMax; count++) await signIn();
  assert.equal(await sessions.byId(first.id), undefined);
  for (let count = 1; count < limits.identitiesMax; count++) await signIn(`user-${count}`);
  await assert.rejects(signIn('late'), { status: 503 });
});

test('a provider that is down ends no session, although logins fail, and a refused refresh ends one', async () => {
  const { world, sessions, signOn } = setUp();
  const waiting = await signOn('ann', 'unavailable');
  const refused = await signOn('bob', 'expired');
  Object.assign(world, { password: 'new', nowMs: 2 * limits.verificationMs });
  assert.ok(await sessions.byId(waiting.id));
  assert.equal(await sessions.byId(refused.id), undefined);
  assert.ok(refused.identity.ended.aborted);
});

test('the single sign-ons of one person cannot use up the identities of all', async () => {
  const { sessions, signOn } = setUp();
  const other = await signOn('bob');
  const first = await signOn('ann');
  for (let count = 0; count < limits.identitiesMax; count++) await signOn('ann');
  assert.equal(await sessions.byId(first.id), undefined);
  assert.ok(await sessions.byId(other.id));
});

test('a sign-in that is in flight when the console stops gets no session', async () => {
  const { sessions, signIn, signOn } = setUp();
  const attempts = [signIn(), signOn('bob')];
  sessions.close();
  await Promise.all(attempts.map((attempt) => assert.rejects(attempt, /The console is stopping/)));
});
