/** The port of the console of `caudal dev`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { atConsolePort } from './dev-console.ts';

const inUse = (taken: number) => (port: number) =>
  port === taken
    ? Promise.reject(Object.assign(new Error('in use'), { code: 'EADDRINUSE' }))
    : Promise.resolve(port);

test('the console takes a free port if its default port is in use, but not in place of a port that the user names', async () => {
  assert.equal(await atConsolePort({}, inUse(1)), 9080);
  assert.equal(await atConsolePort({}, inUse(9080)), 0);
  assert.equal(await atConsolePort({ port: 0 }, inUse(1)), 0);
  await assert.rejects(atConsolePort({ consolePort: 9080 }, inUse(9080)), { code: 'EADDRINUSE' });
});
