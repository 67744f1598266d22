/**
 * `caudal/testing` from the installed tarball: under node:test, Vitest and Jest, as ESM and as CommonJS, with three clients, and with its
 * types.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { patienceMs } from '../../support/patience.ts';
import { mustRun, removeFolder } from '../../support/process.ts';
import { userEnv } from '../../support/package/installed.ts';
import { root } from '../../support/repository.ts';
import { skipWithoutConfluent, systemNode, userProject } from './user-project.ts';

const cwd = await userProject();
after(() => removeFolder(cwd));

interface Report {
  readonly testResults: readonly {
    readonly assertionResults: readonly { readonly title: string; readonly status: string }[];
  }[];
}

/** Jest and Vitest have the same report. */
const passedInJson = (output: string): string[] =>
  (JSON.parse(output) as Report).testResults
    .flatMap(({ assertionResults }) => assertionResults)
    .flatMap(({ title, status }) => (status === 'passed' ? [title] : []));

/** Vitest writes its report into a file, and prints the path. */
const passedInVitest = (output: string): string[] =>
  passedInJson(readFileSync(/JSON report written to (.+)/.exec(output)![1]!, 'utf8'));

const both = ['module.test.mjs', 'common.test.cjs'];
const vitest = [
  'node_modules/vitest/vitest.mjs',
  'run',
  '--globals',
  '--no-cache',
  '--reporter=json',
  `--testTimeout=${patienceMs}`,
];
const jestOptions = { testRegex: 'test\\.[cm]js$', transform: {}, cacheDirectory: join(cwd, 'cache') };
const runners = {
  'node:test': {
    args: ['--test', '--test-reporter=tap', ...both],
    passed: (output: string) =>
      [...output.matchAll(/^ *ok \d+ - ((?:ESM|CommonJS) \S+)$/gm)].map(([, title]) => title!),
    more: [],
  },
  Vitest: { args: [...vitest, ...both], passed: passedInVitest, more: [] },
  Jest: {
    args: [
      '--experimental-vm-modules',
      'node_modules/jest/bin/jest.js',
      '--json',
      '--runInBand',
      `--testTimeout=${patienceMs}`,
      `--config=${JSON.stringify(jestOptions)}`,
    ],
    passed: passedInJson,
    more: ['fake timers'],
  },
};

async function outputOf(node: string, args: readonly string[], clients = ''): Promise<string> {
  // With this variable, a nested node:test would report to the runner of this file.
  const command = ['-u', 'NODE_TEST_CONTEXT', node, ...args];
  const env = { ...userEnv, CLIENTS: clients };
  return (await mustRun('env', command, { cwd, env, timeoutMs: 4 * patienceMs })).stdout.toString();
}

const clients = [
  { client: 'kafkajs', skip: false },
  { client: '@confluentinc/kafka-javascript', skip: await skipWithoutConfluent() },
  { client: '@platformatic/kafka', skip: false },
];

for (const [runner, { args, passed, more }] of Object.entries(runners))
  for (const { client, skip } of clients)
    test(`${client} reads its record under ${runner}, in ESM and in CommonJS`, { skip }, async () => {
      const titles = passed(await outputOf(systemNode, args, client));
      assert.deepEqual(titles.toSorted(), [`CommonJS ${client}`, `ESM ${client}`, ...more]);
    });

test('the first example of docs/develop/brokers-in-tests.md passes under Vitest', async () => {
  const page = await readFile(join(root, 'docs/develop/brokers-in-tests.md'), 'utf8');
  await writeFile(join(cwd, 'page.test.ts'), /```ts\n([^]*?)```/.exec(page)![1]!);
  assert.equal(passedInVitest(await outputOf(systemNode, [...vitest, 'page.test.ts'])).length, 1);
});

test('TypeScript finds the types in ESM and in CommonJS, without those of Node', async () => {
  const source = `
    import { startBroker } from 'caudal/testing';
    export async function main(): Promise<string> {
      await using kafka = await startBroker({ brokers: 3, topics: { orders: 6 } });
      // @ts-expect-error The ID is a number.
      await kafka.broker('1').kill();
      return kafka.bootstrapServers;
    }`;
  const files = ['types.mts', 'types.cts'];
  for (const name of files) await writeFile(join(cwd, name), source);
  const options = {
    strict: true,
    noEmit: true,
    target: 'es2022',
    lib: ['es2022'],
    module: 'node16',
    types: [],
  };
  await writeFile(join(cwd, 'types.json'), JSON.stringify({ compilerOptions: options, files }));
  assert.equal(await outputOf(join(root, 'node_modules/.bin/tsc'), ['--project', 'types.json']), '');
});
