/**
 * The rules of CONTRIBUTING.md as tests: imports, access to the outside world, sizes, names, headers, links. Each check must find a
 * planted violation and accept valid code. Then it must find nothing in the repository.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';
import test from 'node:test';
import { acceptsAnyError, withoutFixedSeed } from './tidy/assertions.ts';
import { borrowedHelpers, crowdedFolders, misplacedTests } from './tidy/folders.ts';
import { importCycles, layers, layerViolations, featureUses } from './tidy/layers.ts';
import { unaskedNodeInternals } from './tidy/node-internals.ts';
import { isOutsideLayers, isTypeScript, root, type SourceFile, trackedFiles } from '../support/repository.ts';
import * as shape from './tidy/shape.ts';
import { blanked, importsOf } from '../support/source-text.ts';
import { bannedWords, unfinishedWork } from './tidy/words.ts';

const files = trackedFiles();
const typescript = files.filter(({ path }) => isTypeScript(path));
const layered = typescript.filter(({ path }) => !isOutsideLayers(path));

const assertClean = (check: (file: SourceFile) => string[], over: readonly SourceFile[] = files): void =>
  assert.deepEqual(
    over.flatMap((file) => check(file)),
    [],
  );

/** Shows that `check` finds something in the first text and nothing in the second. */
function assertFinds(check: (file: SourceFile) => string[], path: string, bad: string, good: string): void {
  assert.notDeepEqual(check({ path, text: bad }), [], `missed in ${path}: ${bad}`);
  assert.deepEqual(check({ path, text: good }), [], `wrongly found in ${path}: ${good}`);
}

test('`blanked` hides comments and strings, and `importsOf` finds every kind of import', () => {
  const source = "a('x // y'); // b\n/* c */ `d ${e('f')} g`; h = /[/'\"]i/; j";
  assert.equal(
    blanked(source, 'comments and texts').replace(/ +/g, ' '),
    "a(' '); \n ` ${e(' ')} `; h = / /; j",
  );
  assert.equal(blanked(source, 'comments and texts').length, source.length);
  assert.deepEqual(
    importsOf(
      "import a from './a.ts';\n// import './no.ts'\nimport type { B } from \"./b.ts\";\nexport * from './c.ts';\n" +
        "import './d.ts'; const e = await import('./e.ts'); const f = \"import './no.ts'\";",
    ),
    ['./a.ts', './b.ts', './c.ts', './d.ts', './e.ts'],
  );
});

test('each folder imports only what the import table allows', () => {
  const check = layerViolations;
  assertFinds(check, 'common/base/x.ts', "import './../port/clock.ts';", "import './assert.ts';");
  assertFinds(
    check,
    'common/protocol/x.ts',
    "import '../../broker/limits.ts';",
    "import '../base/assert.ts';",
  );
  assertFinds(
    check,
    'broker/core/raft/x.ts',
    "import '../group/x.ts';",
    "import '../../../common/base/assert.ts';",
  );
  assertFinds(check, 'broker/core/group/x.ts', "import '../txn/x.ts';", "import '../metadata/image.ts';");
  assertFinds(
    check,
    'broker/log/x.ts',
    "import type { X } from 'node:fs';",
    "import '../../common/port/disk.ts';",
  );
  assertFinds(
    check,
    'broker/log/x.ts',
    "import '../core/metadata/image.ts';",
    "import '../core/partition/isr.ts';",
  );
  assertFinds(
    check,
    'broker/log/wal/x.ts',
    "import '../segment.ts';",
    "import '../../../common/port/disk.ts';",
  );
  assertFinds(check, 'broker/log/x.ts', "import '../host/storage.ts';", "import './wal/x.ts';");
  assertFinds(check, 'broker/server/x.ts', "await import('fastify');", "import '../host/storage.ts';");
  assertFinds(check, 'broker/os/x.ts', "import '../host/storage.ts';", "import 'node:fs';");
  assertFinds(check, 'common/base/x.ts', "import './assert';", '');
  assertFinds(
    check,
    'broker/broker.ts',
    "import './main.ts';",
    "import './config.ts'; import './limits.ts';",
  );
  assertFinds(check, 'broker/host/storage.ts', "import '../broker.ts';", "import '../limits.ts';");
  assertFinds(
    check,
    'broker/host/coordinator/x.ts',
    "import type { X } from '../transactions/x.ts';",
    "import '../replication/x.ts';",
  );
  assertFinds(
    check,
    'broker/host/replication/x.ts',
    "await import('../kept/x.ts');",
    "import '../broker-calls.ts';",
  );
  assert.notDeepEqual(check({ path: 'broker/host/without-row/x.ts', text: '' }), []);
  assert.notDeepEqual(check({ path: 'elsewhere/x.ts', text: '' }), []);
  assertClean(check, layered);
});

test('only the seams import a feature, and a feature imports only those that it builds on', () => {
  const importing = (from: string, to: string): string =>
    `import './${posix.relative(posix.dirname(from), to)}';`;
  for (const [from, forbidden, allowed] of [
    ['host/replication/x.ts', 'features/mirror/rules/x.ts', 'core/partition/x.ts'],
    ['process/x.ts', 'features/registry/real/x.ts', 'parts/x.ts'],
    ['core/controller/feature-rules.ts', 'features/folds/x.ts', 'features/folds/rules/x.ts'],
    ['broker.ts', 'features/registry/real/x.ts', 'features/registry/part.ts'],
    ['features/folds/x.ts', 'features/mirror/x.ts', 'features/protection/x.ts'],
    ['features/folds/rules/x.ts', 'features/folds/x.ts', 'core/metadata/x.ts'],
  ] as const)
    assertFinds(layerViolations, `broker/${from}`, importing(from, forbidden), importing(from, allowed));
  const names = Object.keys(featureUses);
  for (const [name, uses] of Object.entries(featureUses))
    for (const used of uses) assert.ok(names.indexOf(used) < names.indexOf(name), `${name} uses ${used}`);
});

test('the import table has one row per folder, and names only folders with a row', () => {
  const names = layers.map((layer) => layer.path);
  assert.equal(new Set(names).size, names.length);
  for (const layer of layers)
    for (const name of layer.mayImport)
      assert.ok(
        ['common', 'broker', 'operator'].includes(name) || names.includes(name),
        `${layer.path}: ${name}`,
      );
});

test('there are no import cycles', () => {
  const a = { path: 'x/a.ts', text: "import './b.ts';" };
  const b = { path: 'x/b.ts', text: "import '../y/c.ts';" };
  const c = { path: 'y/c.ts', text: "import type { A } from '../x/a.ts';" };
  assert.deepEqual(importCycles([a, b, c]), ['x/a.ts -> x/b.ts -> y/c.ts -> x/a.ts']);
  assert.deepEqual(importCycles([a, b, { ...c, text: '' }]), []);
  assert.deepEqual(importCycles(typescript), []);
});

test('pure and portable code reaches the outside world only through ports, and uses the terms of Kafka', () => {
  const check = bannedWords;
  assertFinds(
    check,
    'broker/core/raft/x.ts',
    'const now = Date.now();',
    '// Date.now()\nconst date = x.Date;',
  );
  assertFinds(check, 'broker/core/raft/x.ts', 'async function f() {}', "const text = 'async';");
  assertFinds(check, 'broker/features/folds/x.ts', 'setTimeout(f, 1);', 'timers.setTimeout(f, 1);');
  assertFinds(check, 'broker/log/x.ts', 'Buffer.alloc(1);', 'new Uint8Array(1); await disk.open();');
  assertFinds(check, 'broker/log/x.ts', 'const hwm = 1;', 'const highWatermark = 1;');
  assertFinds(check, 'common/base/x.ts', 'const x = 12n;', 'const x = 12;');
  assertFinds(check, 'common/base/x.ts', 'x = `${Math.random()}`;', 'x = `Math.random()`;');
  assertFinds(check, 'broker/os/x.ts', 'enum A { B }', 'Date.now(); const enumeration = {};');
  assertFinds(check, 'test/x.test.ts', 'test.only(f);', 'test(f);');
  assertClean(check);
});

test('code that uses a private or experimental part of Node asks if it may', () => {
  const finds = (bad: string, good: string): void =>
    assertFinds(unaskedNodeInternals, 'common/os/x.ts', bad, good);
  const asking = 'const a = mayUseNodeInternals && socket._handle;\n';
  finds(`${asking}const b = socket._handle;`, `${asking}// socket._handle`);
  finds("process.getBuiltinModule('node:ffi');", "import type * as Ffi from 'node:ffi';");
  finds('const { _listen2: listen } = server;', 'const { listen } = server;');
  finds("socket.on('_tlsError', f);", "socket.on('error', f);");
  finds('(socket as Private).ssl.verifyError();', "settings.get('listener.name.a.ssl.client.auth');");
  finds('v8.setFlagsFromString(flag);', 'v8.getHeapStatistics();');
  assertClean(unaskedNodeInternals);
});

test('no file has a mark of unfinished work', () => {
  assertFinds(unfinishedWork, 'a.ts', `// ${'TO'}DO: later`, '// todos are a word');
  assertClean(unfinishedWork);
});

test('files have at most 500 lines or a named exception, a header comment, and a name in kebab-case', () => {
  assertFinds(shape.tooLong, 'a.ts', 'x\n'.repeat(501), 'x\n'.repeat(500));
  assertFinds(shape.tooLong, 'a.test.ts', 'x\n'.repeat(501), 'x\n'.repeat(500));
  assertFinds(shape.withoutHeader, 'a.ts', "import 'x';", '#!/usr/bin/env node\n// What it is.\nimport x;');
  assert.notDeepEqual(shape.badName({ path: 'broker/logStore.ts', text: '' }), []);
  assert.notDeepEqual(shape.badName({ path: 'broker/Log/store.ts', text: '' }), []);
  assert.deepEqual(shape.badName({ path: 'broker/log-store.test.ts', text: '' }), []);
  for (const path of Object.keys(shape.longFiles)) {
    assert.ok(
      typescript.some((file) => file.path === path),
      `${path} does not exist`,
    );
    assert.deepEqual(shape.tooLong({ path, text: 'x\n'.repeat(501) }), []);
  }
  assertClean(shape.tooLong);
  assertClean(shape.withoutHeader);
  assertClean(shape.badName);
});

test('a folder has at most 25 source files', () => {
  const many = (count: number): string[] => Array.from({ length: count }, (_, at) => `broker/x/${at}.ts`);
  assert.equal(crowdedFolders(many(26)).length, 1);
  assert.deepEqual(crowdedFolders([...many(25), 'broker/x/0.test.ts', 'broker/x/y/0.ts']), []);
  assert.deepEqual(crowdedFolders(typescript.map(({ path }) => path)), []);
});

test('the top folder of a test tells what it needs', () => {
  const helper = { path: 'test/support/helper.ts', text: "import { java } from './programs/java.ts';" };
  const check = (path: string): string[] =>
    misplacedTests([helper, { path, text: "import { help } from '../support/helper.ts';" }]);
  assert.equal(check('test/sim/a.test.ts').length, 1);
  assert.equal(check('test/process/a.test.ts').length, 1);
  assert.equal(check('test/other/a.test.ts').length, 1);
  assert.deepEqual(check('test/clients/a.test.ts'), []);
  assert.deepEqual(misplacedTests(typescript), []);
});

test('code that two top folders of tests share is in test/support', () => {
  const finds = (path: string, bad: string, good: string): void =>
    assertFinds(borrowedHelpers, path, `import '${bad}';`, `import '${good}';`);
  finds('test/sim/a.ts', '../process/b.ts', '../support/b.ts');
  finds('test/support/a.ts', '../sim/log/b.ts', '../sim/world/b.ts');
  finds('test/process/a.ts', '../clients/b.ts', './c/b.ts');
  finds('test/clients/a.ts', '../process/cli/b.ts', '../../client/b.ts');
  assertClean(borrowedHelpers, typescript);
});

test('there are no barrel files', () => {
  assertFinds(
    shape.barrel,
    'a.ts',
    "// x\nexport * from './b.ts';\nexport { c } from './c.ts';",
    'export const a = 1;',
  );
  assert.notDeepEqual(shape.barrel({ path: 'a/index.ts', text: 'const a = 1;' }), []);
  assertClean(shape.barrel);
});

test('no two types of a program have the same name', () => {
  const check = (...texts: readonly string[]): string[] =>
    shape.typesOfOneName(texts.map((text, index) => ({ path: `broker/${index}.ts`, text })));
  assert.equal(check('export interface A {}', 'export class A {}').length, 1);
  assert.deepEqual(check('export interface A {}', 'interface A {}', 'export class B {}'), []);
  assert.deepEqual(shape.typesOfOneName(layered), []);
});

test('every test file has assertions, and every skip has a reason', () => {
  const check = shape.withoutAssertions;
  assertFinds(
    check,
    'a.test.ts',
    "test('x', () => { run(); });",
    "test('x', () => { assert.equal(1, 1); });",
  );
  assertFinds(check, 'a.test.ts', 'assert.ok(true);', "test('x', () => assert(true));");
  assertFinds(
    check,
    'a.test.ts',
    "test.skip('x', () => assert(true));",
    "test('x', { skip: reason }, () => assert(true));",
  );
  assertClean(check);
});

test('`rejects` and `throws` name their error', () => {
  const finds = (bad: string, good: string): void => assertFinds(acceptsAnyError, 'a.ts', bad, good);
  finds('assert.throws(() => f(a, b));', 'assert.throws(() => f(a, b), RangeError);');
  finds("await assert.rejects(f(')'),\n);", "await assert.rejects(f(')'), { code: 'ENOENT' });");
  finds("assert.throws(f, 'a message');", "assert.throws(f, /too long/, 'a message');");
  finds('assert.throws(f, Error);', 'assert.throws(f, KafkaError);');
  finds('assert.throws(f, () => true);', 'assert.throws(f, (error) => error === mine);');
  assertClean(acceptsAnyError);
});

test('property tests have a fixed seed', () => {
  const imports = "import fc from 'fast-check';";
  assertFinds(withoutFixedSeed, 'a.ts', `${imports} fc.assert(p);`, `${imports} assertProperty(p);`);
  assertClean(withoutFixedSeed);
});

test('no test waits for a single output event, which may have passed already', () => {
  assertFinds(
    shape.waitsForAnEvent,
    'a.test.ts',
    "await once(child.stdout ?? child, 'd@');".replace('@', 'ata'),
    "await once(child, 'exit');",
  );
  assertClean(shape.waitsForAnEvent);
});

test('no file refers to a path outside the repository, and the targets of all relative links exist', () => {
  assertFinds(shape.outsideReferences, 'a.md', `see ${'/wo'}rk/x`, 'see docs/x, a network/ and ./work/x');
  const links = (file: SourceFile): string[] => shape.deadLinks(file, (path) => path === 'docs/there.md');
  assertFinds(
    links,
    'docs/a.md',
    '[x](gone.md)',
    '[x](there.md#part) [y](https://example.org/z) `[z](gone.md)`',
  );
  assertFinds(links, 'README.md', '[x](../docs/there.md)', '[x](docs/there.md)');
  assertClean(shape.outsideReferences);
  assertClean(shape.deadLinks);
});

/** Returns what these rules of the linter find in these paths. */
function lintFindings(rules: readonly string[], paths: readonly string[]): string[] {
  const run = spawnSync(
    join(root, 'node_modules/.bin/oxlint'),
    ['-c', join(root, '.oxlintrc.json'), '--format', 'json', ...paths],
    { cwd: root, encoding: 'utf8', maxBuffer: 1 << 26 },
  );
  const { diagnostics } = JSON.parse(run.stdout) as {
    diagnostics: Array<{ code: string; filename: string; message: string }>;
  };
  return diagnostics
    .filter(({ code }) => rules.some((rule) => code.includes(`(${rule})`)))
    .map(({ filename, message }) => `${filename}: ${message}`);
}

const lintSizes = (paths: readonly string[]): string[] =>
  lintFindings(['max-lines-per-function', 'max-params'], paths);

test('the linter refuses a declaration that pairs names and values by position', () => {
  const folder = mkdtempSync(join(tmpdir(), 'caudal-tidy-'));
  try {
    writeFileSync(join(folder, 'packed.ts'), 'const [a, b] = [1, 2] as const;\nuse(a, b);\n');
    writeFileSync(join(folder, 'fine.ts'), 'const [a, b] = pair();\nconst [c] = [...set];\nuse(a, b, c);\n');
    const found = lintFindings(['no-packed-declaration'], [folder]);
    assert.equal(found.length, 1, found.join('\n'));
    assert.match(found[0]!, /packed\.ts/);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test('functions have at most 70 lines and four parameters', () => {
  const folder = mkdtempSync(join(tmpdir(), 'caudal-tidy-'));
  try {
    const lines = 'use(1);\n'.repeat(71);
    writeFileSync(join(folder, 'long.ts'), `export function long(): void {\n${lines}}\n`);
    writeFileSync(
      join(folder, 'wide.ts'),
      'export const wide = (a: 1, b: 2, c: 3, d: 4, e: 5): void => use(a);\n',
    );
    writeFileSync(join(folder, 'fine.ts'), 'export const fine = (a: 1): void => use(a);\n');
    const found = lintSizes([folder]);
    assert.equal(found.length, 2, found.join('\n'));
  } finally {
    rmSync(folder, { recursive: true });
  }
  assert.deepEqual(
    lintSizes([
      'common',
      'broker',
      'client',
      'operator',
      'console',
      'cli',
      'scripts',
      'test',
      'bench',
      'examples',
    ]),
    [],
  );
});
