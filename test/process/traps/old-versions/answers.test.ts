// Compares the answers of Caudal with the recorded ones of Kafka 3.9.1.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { startCaudal } from '../../../support/caudal.ts';
import { answersOf, commonSettings, kafkaAnswersFile } from '../../../support/old-versions/answers.ts';

/** The beginning of a line, a part of Kafka's answer, and our answer instead. docs/migrate/differences.md has the reasons. */
const differences = [
  ['ListOffsets 0 | empty, 1970', '[]', '[0]'],
  ['DescribeConfigs 0 | cleanup.policy of log', 'isDefault:false', 'isDefault:true'],
  ['OffsetFetch 0 | after a commit with metadata', 'metadata:,', 'metadata:note,'],
] as const;

function withDifferences(line: string): string {
  const difference = differences.find(([beginning]) => line.startsWith(beginning));
  return difference === undefined ? line : line.replace(difference[1], difference[2]);
}

test('requests in old versions have the responses of Kafka 3.9.1, and a metric counts them', async (context) => {
  const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
  const broker = await startCaudal({ settings: { ...commonSettings, 'authorizer.class.name': authorizer } });
  context.after(() => broker.remove());
  const recorded = (await readFile(kafkaAnswersFile, 'utf8')).trimEnd().split('\n');
  assert.deepEqual(await answersOf(broker.bootstrap), recorded.map(withDifferences));

  const metrics = await (await fetch(`http://${broker.admin}/metrics`)).text();
  const counted = metrics.matchAll(/^caudal_old_requests_total\{api="(\w+)",client_id="[^"]+"\} (\d+)$/gm);
  const counts = new Map(counted.map(([, api, count]) => [api, Number(count)]));
  assert.equal(counts.get('CreateTopics'), 13, 'the request in version 7 does not count');
  assert.equal(counts.get('DescribeAcls'), 1);
  assert.equal(counts.has('Metadata'), false, 'Kafka 4 has version 0 of Metadata');
});
