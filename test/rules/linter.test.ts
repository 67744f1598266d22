/** Runs the linter with oxlint.config.ts on a small tree of planted violations. `make lint` runs it on the repository. */
import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, before, test } from 'node:test';
import { removeFolder, run, temporaryFolder } from '../support/process.ts';
import { root } from '../support/repository.ts';

const pure = 'broker/core/raft';
const portable = 'broker/log';
const real = 'broker/os';
const lines = (count: number): string => 'String(1);\n'.repeat(count);
const using = (value: string): string => `export const used = ${value};`;
const outsideWorld = `Date performance setTimeout setInterval setImmediate crypto console fetch process Buffer
  WeakRef FinalizationRegistry Intl`.split(/\s+/);

/** A file, its text, and the rule that must reject it. A file without a rule must pass. */
const cases: readonly (readonly [path: string, text: string, rule?: string])[] = [
  [`${real}/ignore.ts`, `// @ts-ignore\n${using('1')}`, 'ban-ts-comment'],
  [`${real}/nocheck.ts`, `// @ts-nocheck\n${using('1')}`, 'ban-ts-comment'],
  [`${real}/any.ts`, 'export type Loose = any;', 'no-explicit-any'],
  [`${real}/namespace.ts`, 'export namespace A { export type B = 1; }', 'no-namespace'],
  [`${real}/debugger.ts`, 'debugger;', 'no-debugger'],
  [`${real}/packed.ts`, 'export const [a, b] = [1, 2] as const;', 'no-packed-declaration'],
  [`${real}/spread.ts`, 'export const [a] = [...new Set([1])];'],
  [`${real}/camelCase.ts`, using('1'), 'filename-case'],

  [`${real}/floating.ts`, 'Promise.resolve();', 'no-floating-promises'],
  [`${real}/misused.ts`, '[1].forEach(async () => {});', 'no-misused-promises'],
  [`${real}/needless-await.ts`, 'await String(1);', 'await-thenable'],
  [
    `${real}/uncaught.ts`,
    using('async () => { try { return Promise.resolve(); } catch { return; } }'),
    'return-await',
  ],
  [`${real}/switch.ts`, using('(a: 1 | 2) => { switch (a) { case 1: } }'), 'switch-exhaustiveness-check'],

  [`${real}/cycle-a.ts`, "import './cycle-b.ts';\nexport type A = 1;", 'no-cycle'],
  [`${real}/cycle-b.ts`, "import type { A } from './cycle-a.ts';\nexport type B = A;", 'no-cycle'],
  [`${real}/extension.ts`, "import './spread';", 'extensions'],
  [`${real}/type.ts`, "import { Loose } from './any.ts';\nexport type A = Loose;", 'consistent-type-imports'],

  [`${real}/long-file.ts`, lines(501), 'max-lines'],
  [`${real}/long-file.test.ts`, lines(501), 'max-lines'],
  [`${real}/full-file.ts`, lines(500)],
  [`${pure}/raft-node.ts`, lines(501)],
  [`${real}/long-function.ts`, using(`() => {\n${lines(69)}}`), 'max-lines-per-function'],
  [`${real}/full-function.ts`, using(`() => {\n${lines(68)}}`)],
  [`${real}/wide.ts`, using('(a: 1, b: 1, c: 1, d: 1, e: 1) => a + b + c + d + e'), 'max-params'],

  ['test/only.test.ts', 'test.only();', 'no-restricted-properties'],
  [`${pure}/seed.test.ts`, 'fc.assert();', 'no-restricted-properties'],

  ...[pure, portable].flatMap((folder) => [
    ...outsideWorld.map(
      (name) => [`${folder}/${name.toLowerCase()}.ts`, using(name), 'no-restricted-globals'] as const,
    ),
    [`${folder}/random.ts`, using('Math.random()'), 'no-restricted-properties'] as const,
    [`${folder}/node.ts`, "export type { Stats } from 'node:fs';", 'no-restricted-imports'] as const,
    [`${folder}/npm.ts`, using("import('@scope/name/file')"), 'no-restricted-imports'] as const,
    [`${folder}/literal.ts`, using('12n'), 'no-bigint'] as const,
    [`${folder}/bigint.ts`, using('BigInt(1)'), 'no-bigint'] as const,
    [`${folder}/short-name.ts`, 'export const hwm = 1;', 'id-denylist'] as const,
    [`${folder}/clock.test.ts`, using('Date.now()')] as const,
  ]),
  [`${pure}/async.ts`, using('async () => {}'), 'no-async-await'],
  [`${pure}/await.ts`, "await import('./raft-node.ts');", 'no-top-level-await'],
  [`${pure}/promise.ts`, using('Promise'), 'no-restricted-globals'],
  [`${portable}/async.ts`, using('async () => {}')],
  [`${real}/world.ts`, `import 'node:fs';\n${using('[Date.now(), Math.random(), 12n]')}`],

  // A row of the import table can be a file, or lie inside the folder of another row.
  ['broker/limits.ts', using('Date'), 'no-restricted-globals'],
  ['broker/features/folds/rules/async.ts', using('async () => {}'), 'no-async-await'],
  ['broker/features/folds/date.ts', using('Date'), 'no-restricted-globals'],
  ['broker/features/folds/real/date.ts', using('Date')],
  ['operator/topic/plan.ts', using('async () => {}'), 'no-async-await'],
];

let folder: string;
let diagnostics: readonly { readonly filename: string; readonly code: string }[];

before(async () => {
  folder = await temporaryFolder('linter');
  for (const [path, text] of cases) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  // The patterns of a configuration start at its folder.
  const config = JSON.stringify(join(root, 'oxlint.config.ts'));
  writeFileSync(join(folder, 'oxlint.config.ts'), `export { default } from ${config};`);
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  const oxlint = [join(root, 'node_modules/oxlint/bin/oxlint'), '--type-aware', '--format=json'];
  const { stdout, stderr } = await run(process.execPath, [...oxlint, 'broker', 'operator', 'test'], {
    cwd: folder,
  });
  assert.match(stdout.toString(), /^\{/, stderr);
  ({ diagnostics } = JSON.parse(stdout.toString()) as { diagnostics: typeof diagnostics });
});
after(() => removeFolder(folder));

test('the linter rejects each planted violation by its rule, and accepts the other files', () => {
  const rulesOf = (path: string): string[] =>
    diagnostics.filter(({ filename }) => filename === path).map(({ code }) => /\((.*)\)/.exec(code)![1]!);
  assert.deepEqual(
    cases.map(([path]) => `${path}: ${rulesOf(path).join()}`),
    cases.map(([path, , rule = '']) => `${path}: ${rule}`),
  );
});
