/** The help and the completion of `caudal schema`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { answerFor } from '../../completion/candidates.ts';
import { schemaCommand } from './schema.ts';

test('each command has --json, and examples that it accepts', () => {
  for (const [at, command] of schemaCommand().commands.entries()) {
    let help = '';
    command.configureOutput({ writeOut: (text) => void (help += text) }).outputHelp();
    const examples = help.match(/^ {2}caudal schema [^>\n]*/gm) ?? [];
    assert.ok(examples.length > 0 && help.includes('--json'), command.name());
    for (const example of examples) {
      const fresh = schemaCommand().commands[at]!.exitOverride();
      fresh.action(() => undefined).parse(example.trim().split(' ').slice(3), { from: 'user' });
    }
  }
});

test('levels, folders and each of several files are completed', () => {
  const answer = (line: string): string => answerFor(schemaCommand(), line.split(' '), '');
  assert.match(answer('level orders --set'), /^FULL_TRANSITIVE\t/m);
  assert.equal(answer('register -I'), 'folders\n');
  for (const line of ['check', 'check a.avsc', 'diff orders 1']) assert.equal(answer(line), 'files\n');
});
