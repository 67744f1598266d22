/**
 * promtool, the checker for Prometheus' text format. Uses the installed program, or unpacks Debian's package into the cache, which
 * starts no service and needs no root.
 */
import assert from 'node:assert/strict';
import { access, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { cached } from '../cache.ts';
import { removeFolder, run, temporaryFolder } from '../process.ts';
import { unpackPackage } from './debian-package.ts';

/** Returns the command, or the reason why there is none. */
async function promtool(): Promise<{ readonly command: string } | { readonly missing: string }> {
  const present = await run('promtool', ['--version']).catch(() => undefined);
  if (present?.code === 0) {
    return { command: 'promtool' };
  }
  try {
    const folder = await cached('promtool', 'debian', (into) => unpackPackage('prometheus', into));
    const command = join(folder, 'usr/bin/promtool');
    await access(command);
    return { command };
  } catch (error) {
    return {
      missing: `promtool, and Debian's package of it: ${error instanceof Error ? error.message : ''}`,
    };
  }
}

/** Fails if promtool rejects the metrics that `exposition` returns. Skips the test with a reason if there is no promtool. */
export async function assertPromtoolAccepts(
  context: TestContext,
  exposition: () => string | Promise<string>,
): Promise<void> {
  const command = await commandOrSkip(context);
  if (command !== undefined) await check(command, ['metrics'], await exposition());
}

/** The same for rules of Prometheus, as the YAML of a rule file. */
export async function assertPromtoolAcceptsRules(
  context: TestContext,
  rules: () => string | Promise<string>,
): Promise<void> {
  const command = await commandOrSkip(context);
  if (command === undefined) return;
  const folder = await temporaryFolder('promtool');
  try {
    const file = join(folder, 'rules.yaml');
    await writeFile(file, await rules());
    await check(command, ['rules', file], '');
  } finally {
    await removeFolder(folder);
  }
}

/** Runs unit tests of the rules in the file `ruleFile`. `tests` is the list `tests` of promtool's format, with one sample a minute. */
export async function assertRulesBehave(
  context: TestContext,
  ruleFile: string,
  tests: readonly object[],
): Promise<void> {
  const command = await commandOrSkip(context);
  if (command === undefined) return;
  const folder = await temporaryFolder('promtool');
  try {
    const file = join(folder, 'tests.yaml');
    // Each test evaluates all rules. In one call, their sum would come near the time limit of a command.
    for (const test of tests) {
      const content = { rule_files: [ruleFile], evaluation_interval: '1m', tests: [test] };
      await writeFile(file, JSON.stringify(content));
      const { code, stdout, stderr } = await run(command, ['test', 'rules', file]);
      assert.equal(code, 0, `${stdout.toString()}${stderr}`);
    }
  } finally {
    await removeFolder(folder);
  }
}

async function commandOrSkip(context: TestContext): Promise<string | undefined> {
  const tool = await promtool();
  if ('command' in tool) return tool.command;
  assert.notEqual(process.env['REQUIRE_ALL_CLIENTS'], '1', tool.missing);
  context.skip(`this machine lacks ${tool.missing}`);
  return undefined;
}

async function check(command: string, what: readonly string[], input: string): Promise<void> {
  const { code, stdout, stderr } = await run(command, ['check', ...what], { input });
  assert.equal(code, 0, `${stdout.toString()}${stderr}`);
}
