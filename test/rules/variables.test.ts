// A shell or a pod often has the variables of several commands at once. None of them may stop a broker.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { ConfigError, loadConfig } from '../../broker/config.ts';
import { trackedFiles } from '../support/repository.ts';

/** Returns the problems that the name of the variable causes. Its value may be wrong for a setting. */
function problemsOf(variable: string): readonly string[] {
  try {
    loadConfig({ flags: [], environment: { [variable]: '1' }, file: undefined });
    return [];
  } catch (error) {
    assert.ok(error instanceof ConfigError);
    return error.problems.filter((problem) => problem.includes('no such setting'));
  }
}

test('the check finds a variable that the broker does not know', () => {
  assert.equal(problemsOf('CAUDAL_NO_SUCH_THING').length, 1);
});

test('no variable that a command or a script reads is taken for a mistyped setting', () => {
  const variables = new Set<string>();
  for (const { path, text } of trackedFiles()) {
    // Tests keep their own variables away from the brokers that they start.
    const isTest = /^test\/|\.test\.ts$/.test(path);
    if (isTest || !/\.(?:ts|c?js|sh|yaml)$/.test(path)) continue;
    for (const [variable] of text.matchAll(/\bCAUDAL_\w*[A-Z]\b/g)) variables.add(variable);
  }
  for (const known of ['CAUDAL_SCHEMA_REGISTRY_URL', 'CAUDAL_CONSOLE_LISTEN', 'CAUDAL_BROKER_IMAGE'])
    assert.ok(variables.has(known), known);
  assert.deepEqual([...variables].flatMap(problemsOf), []);
});
