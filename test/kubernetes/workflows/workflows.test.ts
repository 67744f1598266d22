// The workflows: actionlint accepts them, and the steps of a release that need no registry do their work. Nothing is published.
import assert from 'node:assert/strict';
import { cp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { test } from 'node:test';

import { version } from '../../../common/base/version.ts';
import { filesOf, testFiles } from '../../../scripts/tests/suites.ts';
import { cached } from '../../support/cache.ts';
import { has } from '../../support/programs/debian-package.ts';
import { kubernetesTools } from '../../support/kubernetes/tools.ts';
import { mustRun, type Output, run } from '../../support/process.ts';
import { root } from '../../support/repository.ts';
import { folderFor } from '../../support/package/user.ts';
import { runStep, workflowJobs, workflowPath } from '../../support/package/workflow.ts';

const path = workflowPath('release');
const text = await readFile(path, 'utf8');
const linters = ['actionlint=1.7.12', 'shellcheck'];

async function lintersFolder(): Promise<string> {
  const folder = await cached('actionlint', linters.join(), async (into) => {
    const target = ['--root-prefix', join(into, 'packages'), '--prefix', join(into, 'programs')];
    const source = ['--override-channels', '--channel', 'conda-forge', ...linters];
    await mustRun('micromamba', ['create', '--yes', '--quiet', ...target, ...source], { timeoutMs: 900_000 });
    await rm(join(into, 'packages'), { recursive: true, force: true });
  });
  return join(folder, 'programs/bin');
}

const skip = !(await has('micromamba')) && 'this machine lacks micromamba';

test('actionlint accepts the workflows, and finds planted mistakes', { skip }, async () => {
  const folder = await lintersFolder();
  const lint = (input: string): Promise<Output> =>
    run(join(folder, 'actionlint'), ['-shellcheck', join(folder, 'shellcheck'), '-'], { input });
  for (const name of await readdir(dirname(path))) {
    const { code, stdout, stderr } = await lint(await readFile(join(dirname(path), name), 'utf8'));
    assert.equal(code, 0, `${name}: ${stdout}${stderr}`);
  }
  const planted = await lint(
    text
      .replace('check.outputs.version', 'check.outputs.versoin')
      .replace('"$GITHUB_ACTOR"', '$GITHUB_ACTOR'),
  );
  assert.match(planted.stdout.toString(), /versoin/);
  assert.match(planted.stdout.toString(), /SC2086/);
});

test('only the tag of the version in the files is released', async (context) => {
  const output = join(await folderFor(context), 'output');
  await writeFile(output, '');
  const env = { GITHUB_REPOSITORY: 'Example/Caudal', GITHUB_OUTPUT: output };
  const wrong = await runStep('names', root, { ...env, GITHUB_REF_NAME: 'v99.0.0' });
  assert.equal(wrong.code, 1);
  assert.match(wrong.stderr, /the tag is v99\.0\.0, but the package has version/);
  assert.equal((await runStep('names', root, { ...env, GITHUB_REF_NAME: `v${version}` })).code, 0);
  assert.equal(await readFile(output, 'utf8'), `version=${version}\nrepository=example/caudal\n`);
});

test('the released chart runs the released image', async (context) => {
  const cwd = await folderFor(context);
  await cp(join(root, 'helm'), join(cwd, 'helm'), { recursive: true, dereference: true });
  const PATH = `${await kubernetesTools()}:${process.env['PATH']}`;
  const env = { PATH, REGISTRY: 'registry.example', REPOSITORY: 'example/caudal' };
  const { code, stderr } = await runStep('chart', cwd, env);
  assert.equal(code, 0, stderr);
  const template = ['template', `caudal-${version}.tgz`, '--kube-version=1.34.0'];
  const rendered = (await mustRun('helm', template, { cwd, env })).stdout.toString();
  const images = [...rendered.matchAll(/^\s+image: "?([^"\s]+)/gm)].map(([, image]) => image);
  assert.deepEqual(new Set(images), new Set([`registry.example/example/caudal:${version}`]));
});

test('the scheduled jobs run the long form of each test file once', () => {
  const { strategy } = workflowJobs('scheduled')['long']!;
  const names = strategy!.matrix['suites']!.flatMap((suites) => suites.split(' '));
  assert.deepEqual(names.flatMap((name) => filesOf(name, true)).toSorted(), testFiles());
});

test('each job that may publish waits for all tests and for the audit, and uses no stored secret', () => {
  const jobs = workflowJobs('release');
  const awaitedBy = (name: string): string[] =>
    [jobs[name]!.needs ?? []]
      .flat()
      .flatMap((needed) => [jobs[needed]!.uses ?? needed, ...awaitedBy(needed)]);
  const publishing = Object.keys(jobs).filter((name) => jobs[name]!.permissions !== undefined);
  assert.deepEqual(publishing, ['image', 'chart', 'files', 'package']);
  for (const name of publishing)
    for (const needed of ['./.github/workflows/ci.yml', './.github/workflows/audit.yml', 'pack'])
      assert.ok(awaitedBy(name).includes(needed), `${name} needs ${needed}`);
  assert.deepEqual(jobs['package']!.permissions, { 'id-token': 'write' });
  assert.doesNotMatch(text, /secrets\./);
});
