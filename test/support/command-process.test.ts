// Waiting for the output of a process.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { test } from 'node:test';
import { CommandProcess } from './command-process.ts';
import { patienceMs } from './patience.ts';

test('several callers can wait for output at the same time', async () => {
  const command = new CommandProcess(spawn('cat', { stdio: 'pipe' }), 'cat', patienceMs);
  const has = (line: string) => (): boolean => command.out.includes(line);
  const both = Promise.all([command.until(has('first')), command.until(has('second'))]);
  command.child.stdin!.write('first\nsecond\n');
  await both;
  command.child.stdin!.end();
  assert.equal(await command.ended, 0);
  await assert.rejects(command.until(has('third')), /the cat ended/);
});
