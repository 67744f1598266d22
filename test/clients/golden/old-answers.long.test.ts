/** Confirms the recorded answers. `node test/clients/golden/old-answers.ts` records them anew. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { kafkaAnswersFile } from '../../support/old-versions/answers.ts';
import { answersOfOldKafka } from './old-answers.ts';

test('Kafka 3.9.1 gives the recorded answers in old versions', async () => {
  const recorded = await readFile(kafkaAnswersFile, 'utf8');
  assert.deepEqual(await answersOfOldKafka(), recorded.trimEnd().split('\n'));
});
