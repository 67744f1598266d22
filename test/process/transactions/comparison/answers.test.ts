// Compares the answers of Caudal with the recorded ones of Apache Kafka.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { answersOf, kafkaAnswersFile } from './answers.ts';

test('each transactional request has the response and the effects that it has in Apache Kafka, in each version and situation', async () => {
  const recorded = await readFile(kafkaAnswersFile, 'utf8');
  const lines = recorded.trimEnd().split('\n');
  // The only difference: a producer can end its transaction after a downgrade, as it could before.
  const expected = lines.map((line) => {
    const refused = /^level 0, (.* EndTxn .*)UNSUPPORTED_VERSION/.exec(line)?.[1];
    return refused === undefined ? line : `level 0, ${lines.find((one) => one.startsWith(refused))}`;
  });
  assert.deepEqual(await answersOf('caudal'), expected);
});
