/** Compares the decisions of Caudal with the recorded ones of Apache Kafka. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { answersOf, kafkaAnswersFile } from './answers.ts';

test('each request is denied and filtered as in Apache Kafka, under each operation, permission, pattern and host', async () => {
  const recorded = await readFile(kafkaAnswersFile, 'utf8');
  assert.deepEqual(await answersOf('caudal'), recorded.trimEnd().split('\n'));
});
