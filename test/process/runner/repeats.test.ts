/** The runner repeats a file after a named fault of the machine, and after nothing else. Each file here fails only in its first run. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { patienceMs } from '../../support/patience.ts';
import { removeFolder, run, temporaryFolder } from '../../support/process.ts';

const runner = fileURLToPath(new URL('../../../scripts/run-tests.ts', import.meta.url));
const urlOf = (path: string): string => JSON.stringify(new URL(`../../${path}`, import.meta.url).href);

const header = `
  import assert from 'node:assert/strict';
  import fs from 'node:fs';
  import os from 'node:os';
  import { before, suite, test } from 'node:test';
  import { MachineFault } from ${urlOf('support/machine-fault.ts')};
  import { mustHold, Violation } from ${urlOf('support/violation.ts')};
  const isFirst = !fs.existsSync(import.meta.filename + '.first');
  fs.writeFileSync(import.meta.filename + (isFirst ? '.first' : '.second'), '');
  const setLoad = (perProcessor) => { os.loadavg = () => [perProcessor * os.cpus().length]; };
  const timeOut = () => { throw new MachineFault('timeout', 'no answer'); };
  setLoad(8);
  test('good', () => undefined);`;

interface Outcome {
  readonly code: number | null;
  readonly output: string;
  /** Names of the files that ran twice. */
  readonly repeated: readonly string[];
}

/** Runs one file for each source. `always` runs the sources in the second run too. */
async function outcomeOf(
  t: TestContext,
  sources: Readonly<Record<string, string>>,
  always = false,
): Promise<Outcome> {
  const folder = await temporaryFolder('repeats');
  t.after(() => removeFolder(folder));
  const fileOf = (name: string): string => join(folder, `${name}.test.mjs`);
  const names = Object.keys(sources);
  for (const name of names)
    await writeFile(fileOf(name), `${header}\nif (isFirst || ${always}) { ${sources[name]} }`);
  // Inside of another test run, Node's runner skips all files. The counts of this run must not be added to those of the outer one.
  const command = [
    '-u',
    'NODE_TEST_CONTEXT',
    '-u',
    'TEST_TOTALS',
    process.execPath,
    runner,
    ...names.map(fileOf),
  ];
  const env = 'deadlock' in sources ? { TEST_EXIT_LIMIT_MS: '1000' } : {};
  const { code, stdout } = await run('env', command, { env, timeoutMs: 2 * patienceMs });
  const repeated = names.filter((name) => existsSync(`${fileOf(name)}.second`));
  return { code, output: stdout.toString(), repeated };
}

test('the last lines show the cause of a violation', async (t) => {
  const { output } = await outcomeOf(t, {
    twice: `test('read', () => mustHold('each record is there once', () => assert.deepEqual(['7 is there twice'], [])));`,
  });
  const reason = output.trimEnd().split('\n').at(-3);
  assert.match(reason!, /Violation: each record is there once Cause: AssertionError.*7 is there twice/);
});

test('one lost record, on the first attempt only, fails the run', async (t) => {
  const { code, output, repeated } = await outcomeOf(t, {
    lost: `test('all records are there', () => assert.deepEqual([0, 1, 3], [0, 1, 2, 3]));`,
  });
  assert.deepEqual({ code, repeated }, { code: 1, repeated: [] }, output);
  const [failed, reason, command, counts] = output.trimEnd().split('\n').slice(-4);
  assert.match(failed!, /^failed: .*lost\.test\.mjs: all records are there$/);
  assert.match(reason!, /AssertionError/);
  assert.match(command!, /^ {2}repeat with: make suite SUITES=".*lost\.test\.mjs"/);
  assert.equal(counts, '1 passed, 1 failed, 0 skipped');
});

test('a wait for acknowledged records that times out on an overloaded machine is not repeated', async (t) => {
  const { code, output, repeated } = await outcomeOf(t, {
    wait: `test('wait', () => mustHold('the records are read', timeOut));`,
  });
  assert.deepEqual({ code, repeated }, { code: 1, repeated: [] }, output);
});

test('a violation stops no other file, and the last lines list all failures', async (t) => {
  // These are more files than the runner starts at once.
  const count = 2 * availableParallelism() + 2;
  const lost = `test('read', () => { throw new Violation('a record is lost'); });`;
  const { output } = await outcomeOf(
    t,
    Object.fromEntries(Array.from({ length: count }, (_, at) => [at, lost])),
  );
  assert.equal(
    output.match(/^failed: .*: read\n.*a record is lost\n {2}repeat with: /gm)?.length,
    count,
    output,
  );
  assert.match(output, new RegExp(`^${count} passed, ${count} failed, 0 skipped$`, 'm'));
});

test('each named fault is repeated, and printed with its name', async (t) => {
  const { code, output, repeated } = await outcomeOf(t, {
    port: `
      const { createServer } = await import('node:net');
      const { caudalPeer } = await import(${urlOf('support/caudal.ts')});
      test('start', async (t) => {
        const broker = await caudalPeer();
        const other = createServer();
        t.after(() => (other.close(), broker.remove()));
        await new Promise((done) => other.listen(Number(broker.bootstrap.split(':')[1]), '127.0.0.1', done));
        await broker.start();
      });`,
    foreign: `
      suite('with a program', () => {
        before(() => { throw new MachineFault('foreign program did not start', 'etcd has ended'); });
        test('cancelled', () => undefined);
      });`,
    timeout: `test('ask', timeOut);`,
  });
  assert.deepEqual({ code, repeated }, { code: 0, repeated: ['port', 'foreign', 'timeout'] }, output);
  assert.match(output, /^repeated after port in use: .*port\.test\.mjs: start$/m);
  assert.match(output, /^repeated after foreign program did not start: .*: with a program$/m);
  assert.match(
    output,
    /^repeated after timeout on an overloaded machine \(load 8\.0 per processor\): .*: ask$/m,
  );
  assert.match(output, /^3 passed, 0 failed, 0 skipped$/m);
});

test("Node's deadlock at exit is repeated, and printed with its name", async (t) => {
  const { output, repeated } = await outcomeOf(t, {
    deadlock: `process.on('exit', () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 120_000));`,
  });
  assert.deepEqual(repeated, ['deadlock'], output);
  assert.match(output, /^repeated after Node's deadlock at exit: .*deadlock\.test\.mjs/m);
});

test('a fault that comes back in the repeat fails the run', async (t) => {
  const { code, output, repeated } = await outcomeOf(t, { twice: `test('ask', timeOut);` }, true);
  assert.deepEqual({ code, repeated }, { code: 1, repeated: ['twice'] }, output);
});

test('a file is not repeated if the machine does not explain all that went wrong', async (t) => {
  const fault = `test('ask', timeOut);`;
  const sources = {
    busy: `setLoad(4); ${fault}`,
    'time-limit': `test('wait', { timeout: 1 }, () => new Promise((done) => setTimeout(done, 50)));`,
    'and-wrong-result': `${fault} test('count', () => assert.equal(3, 4));`,
    'and-exit': `${fault} test('exit', () => new Promise(() => setTimeout(() => process.exit(1), 50)));`,
    'and-late-error': `${fault} test('start', () => void setTimeout(() => { throw new Error('crash'); }, 50));`,
    'over-violation': `test('stop', () => { try { throw new Violation('lost'); } finally { timeOut(); } });`,
  };
  const { code, output, repeated } = await outcomeOf(t, sources);
  assert.deepEqual({ code, repeated }, { code: 1, repeated: [] }, output);
  for (const name of Object.keys(sources))
    assert.match(output, new RegExp(`^failed: .*/${name}\\.test\\.mjs`, 'm'));
});
