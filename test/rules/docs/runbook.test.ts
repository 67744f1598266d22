/**
 * Each section and each step of the runbook is named by a case in test/clients/runbook. Those cases need brokers and minutes; this check
 * tells at once that a change of the page needs a case.
 */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { mirrorAdvice } from '../../../client/admin/repair/mirror-advice.ts';
import { runbookText, stepsBySection } from '../../support/runbook-page.ts';
import { root } from '../../support/repository.ts';

const cases = globSync(join(root, 'test/clients/runbook/*.test.ts'))
  .map((path) => readFileSync(path, 'utf8'))
  .join('\n')
  .replaceAll(/scenario\(\s+/g, 'scenario(');

function uncovered(page: string): string[] {
  return [...stepsBySection(page)].flatMap(([title, steps]) => [
    ...(cases.includes(`scenario('${title}'`) ? [] : [`section ${title}`]),
    ...[...steps].filter((step) => !["'", '"', '`'].some((quote) => cases.includes(quote + step + quote))),
  ]);
}

test('a case names each section, command and message of the runbook', () => {
  assert.deepEqual(uncovered(runbookText), []);
});

test('no step changes a data folder by hand', () => {
  const steps = [...stepsBySection().values()].flatMap((ofSection) => [...ofSection]);
  assert.deepEqual(
    steps.filter((step) => /\bDATA\b/.test(step) && !/^caudal [^;&|>]*$/.test(step)),
    ['cp -a DATA COPY'],
  );
});

test('the runbook explains each cause of a problem, blocker or warning of a mirror', () => {
  const causes = [...mirrorAdvice('old').keys()];
  assert.deepEqual(
    causes.filter((cause) => !runbookText.includes(`\`${cause}\``)),
    [],
  );
});

test('a new section, a new command and a tool of Kafka are found', () => {
  const added =
    '\n## New\n\nRun `caudal new\nstep` or `kafka-acls`, not `word`.\n\n```sh\ncurl -s x   # comment\n```\n';
  assert.deepEqual(uncovered(runbookText + added), [
    'section New',
    'curl -s x',
    'caudal new step',
    'kafka-acls',
  ]);
});
