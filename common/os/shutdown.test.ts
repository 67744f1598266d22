// Signals of a real process: the first one starts a shutdown, and a signal during the shutdown ends the process.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';

/** Runs `code` in a process that watches its signals as `ending`, and lasts for a minute. Its clock is `nowMs`. */
const run = (code: string): { readonly status: number | null; readonly stdout: string } =>
  spawnSync(
    process.execPath,
    [
      '--input-type=module',
      '--eval',
      `import { watchSignals } from ${JSON.stringify(new URL('shutdown.ts', import.meta.url))};
       let nowMs = 0;
       performance.now = () => nowMs;
       const ending = watchSignals();
       setTimeout(() => {}, 60_000);
       ${code}`,
    ],
    { encoding: 'utf8' },
  );

test('the first signal requests a shutdown, and does not end the process', () => {
  const { status, stdout } = run(`
    process.kill(process.pid, 'SIGTERM');
    console.log(JSON.stringify(await ending.requested));
    process.exit(7);`);
  assert.deepEqual([status, JSON.parse(stdout)], [7, { text: 'SIGTERM', failed: false }]);
});

for (const [signal, code] of [
  ['SIGINT', 130],
  ['SIGTERM', 143],
] as const) {
  test(`a second signal ends the process: ${signal} with exit code ${code}`, () => {
    const { status } = run(`
      process.kill(process.pid, 'SIGTERM');
      await ending.requested;
      nowMs += 1_000;
      process.kill(process.pid, '${signal}');`);
    assert.equal(status, code);
  });

  test(`a copy of the first ${signal}, as npx forwards it, does not end the shutdown`, () => {
    const { status } = run(`
      process.kill(process.pid, '${signal}');
      await ending.requested;
      process.on('${signal}', () => process.exit(7));
      nowMs += 100;
      process.kill(process.pid, '${signal}');`);
    assert.equal(status, 7);
  });

  test(`the first ${signal} after a fatal error ends the process with exit code ${code}`, () => {
    const { status } = run(`
      ending.request({ text: 'a fatal error', failed: true });
      process.kill(process.pid, '${signal}');`);
    assert.equal(status, code);
  });
}
