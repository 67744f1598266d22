/** Confirms the recorded answers. `node test/clients/access/comparison/answers.ts` records them anew. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { answersOf, kafkaAnswersFile } from './answers.ts';

test('Apache Kafka gives the recorded answers about access', async () => {
  const recorded = await readFile(kafkaAnswersFile, 'utf8');
  assert.deepEqual(await answersOf('kafka'), recorded.trimEnd().split('\n'));
});
