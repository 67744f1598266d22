// The error codes of AlterUserScramCredentials and DescribeUserScramCredentials.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { adminFixture, ask } from '../../../../test/sim/metadata/admin-fixture.ts';
import { errorName } from '../../../../common/protocol/error-codes.ts';
import {
  alterUserScramCredentialsApi,
  type AlterUserScramCredentialsRequest,
} from '../../../../common/protocol/generated/alter-user-scram-credentials.ts';
import { describeUserScramCredentialsApi } from '../../../../common/protocol/generated/describe-user-scram-credentials.ts';
import { alterUserScramCredentialsRoute } from './alter-user-scram-credentials.ts';
import { describeUserScramCredentialsRoute } from './describe-user-scram-credentials.ts';

const valid = { mechanism: 1, iterations: 4096, salt: Uint8Array.of(1), saltedPassword: Uint8Array.of(2) };

test('each user of a request gets its own result, and only valid changes are stored', async () => {
  const fixture = await adminFixture();
  const alter = async (request: AlterUserScramCredentialsRequest): Promise<unknown> => {
    const { results } = await ask(
      alterUserScramCredentialsRoute(fixture),
      alterUserScramCredentialsApi,
      request,
    );
    return Object.fromEntries(results.map(({ user, errorCode }) => [user, errorName(errorCode)]));
  };
  const describe = async (names: string[] | null): Promise<unknown> => {
    const request = { users: names && names.map((name) => ({ name })) };
    const { results } = await ask(
      describeUserScramCredentialsRoute(fixture),
      describeUserScramCredentialsApi,
      request,
    );
    return results.map(({ user, errorCode, credentialInfos }) => [
      user,
      errorName(errorCode),
      ...credentialInfos,
    ]);
  };
  const upsertions = [
    { ...valid, name: 'ada' },
    { ...valid, name: '' },
    { ...valid, name: 'few', iterations: 4095 },
    { ...valid, name: 'many', iterations: 16_385 },
    { ...valid, name: 'open', saltedPassword: new Uint8Array(0) },
    { ...valid, name: 'sha1', mechanism: 3 },
    { ...valid, name: 'twice' },
    { ...valid, name: 'twice', mechanism: 2 },
  ];
  assert.deepEqual(await alter({ deletions: [{ name: 'missing', mechanism: 1 }], upsertions }), {
    ada: 'NONE',
    ...Object.fromEntries(['', 'few', 'many', 'open'].map((name) => [name, 'UNACCEPTABLE_CREDENTIAL'])),
    sha1: 'UNSUPPORTED_SASL_MECHANISM',
    twice: 'DUPLICATE_RESOURCE',
    missing: 'RESOURCE_NOT_FOUND',
  });
  assert.deepEqual(await describe(null), [['ada', 'NONE', { mechanism: 1, iterations: 4096 }]]);
  assert.deepEqual(await describe(['ada', 'few', 'ada']), [
    ['ada', 'DUPLICATE_RESOURCE'],
    ['few', 'RESOURCE_NOT_FOUND'],
  ]);
  assert.deepEqual(await alter({ deletions: [{ name: 'ada', mechanism: 1 }], upsertions: [] }), {
    ada: 'NONE',
  });
  assert.deepEqual(await describe([]), []);
});
