// Text of clients cannot control the terminal or forge a line, in any form of output.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { parse } from 'yaml';

import { errorCode } from '../../common/protocol/error-codes.ts';
import { ApiError } from '../../client/errors.ts';
import { explain } from './failure.ts';
import { render } from './render.ts';
import { shellWord } from './shell-word.ts';
import { table } from './table.ts';

const name = 'é\u001b[2J\n\t\u009b\u202e';
const escaped = String.raw`é\x1b[2J\n\t\x9b\u202e`;

test('tables, names and errors have escapes, and the columns stay aligned', async () => {
  const views = { value: 0, names: () => [name], text: () => table(['A', 'B'], [[name, 'x']]) };
  assert.equal(await render('text', views), `${'A'.padEnd(escaped.length)}  B\n${escaped}  x\n`);
  assert.equal(await render('name', views), `${escaped}\n`);
  assert.equal(
    explain(new ApiError(errorCode.GROUP_ID_NOT_FOUND, `group ${name}`)),
    `there is no group ${escaped}; see \`caudal group list\``,
  );
});

test('JSON and YAML have the exact values, but no control characters', async () => {
  const value = [{ [name]: name }, 'a\u202eb', 'a\u007f', 'a\nb\tc', 'a\u2028b\u0085'];
  for (const form of ['json', 'yaml'] as const) {
    const text = await render(form, { value, names: () => [], text: () => '' });
    assert.deepEqual(parse(text), value);
    assert.match(text, /^[ -~é\n\t]*$/);
  }
});

test('a shell reads a quoted name as that name', () => {
  const names = ['plain-1', '', 'a b;echo c', "it's $HOME `x`", `${name}'\\x9b\\`];
  const script = `printf '%s\\0' ${names.map(shellWord).join(' ')}`;
  // The bash of macOS is too old for \u, and its users have zsh.
  const isMac = process.platform === 'darwin';
  const output = execFileSync(isMac ? 'zsh' : 'bash', ['-c', script], {
    encoding: 'utf8',
    env: { ...process.env, LC_ALL: isMac ? 'en_US.UTF-8' : 'C.UTF-8' },
  });
  assert.deepEqual(output.split('\0').slice(0, -1), names);
});

test('the hint for a storage error names the disk and damaged records', () => {
  assert.match(
    explain(new ApiError(errorCode.KAFKA_STORAGE_ERROR, 'orders-0'))!,
    /is full or has failed, or stored records are damaged/,
  );
});
