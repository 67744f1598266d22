/** A dead letter goes back with the rights of the caller, whatever its headers name. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { DeadLetterList, SentBack } from '../../../console/api/queues.ts';
import type { RecordPage } from '../../../console/api/records.ts';
import { basic, startConsole } from '../../support/console/console.ts';
import { startSecuredBroker } from '../../support/console/secured.ts';
import { caudalFor, succeeds } from '../../support/package/caudal-command.ts';

test('sending back needs Write on the source topic, and Read on it if the dead letter has no copy; a mark needs Write on the dead-letter topic', async (context) => {
  const secured = await startSecuredBroker();
  const running = await startConsole(secured.broker, { args: secured.args });
  context.after(() => running.stop().finally(() => secured.remove()));
  const asAdmin = (line: string): Promise<string> =>
    succeeds(caudalFor(secured.broker.bootstrap), [...line.split(' '), ...secured.args]);
  await Promise.all([
    asAdmin(
      'topic create jobs dlq.jobs --partitions 1 --config errors.deadletterqueue.group.enable=true',
    ).then(() =>
      Promise.all([
        asAdmin('group reset workers --share -t jobs --to earliest --execute'),
        asAdmin('group alter workers -c errors.deadletterqueue.topic.name=dlq.jobs'),
      ]),
    ),
    asAdmin('acl allow ann --group workers --topic jobs --operation Describe,DescribeConfigs'),
    asAdmin('acl allow ann --topic dlq.jobs --operation read'),
  ]);
  const admin = basic('admin', 'admin-secret');
  const ann = basic('ann', 'ann-secret');
  const produce = (topic: string, records: object[]): Promise<unknown> =>
    running.json(`/topics/${topic}/records`, { method: 'POST', headers: admin, body: { records } });
  const headers = Object.entries({ group: 'workers', topic: 'jobs', partition: '0', offset: '0' }).map(
    ([name, text]) => ({ key: `__dlq.errors.${name}`, value: { text } }),
  );
  await produce('jobs', [{ value: { text: 'original' } }]);
  await produce('dlq.jobs', [{ headers }, { headers, value: { text: 'copy' } }]);
  const body = { topic: 'dlq.jobs', ranges: [{ partition: 0, firstOffset: '0', lastOffset: '1' }] };
  const refused = async (): Promise<string[]> => {
    const { failures } = await running.json<SentBack>('/groups/workers/dead-letters/send-back', {
      method: 'POST',
      headers: ann,
      body,
    });
    for (const { reason } of failures) assert.match(reason, /This needs the rights? Read /);
    return failures.map(({ offset }) => offset);
  };

  assert.deepEqual(await refused(), ['0', '1']);
  await asAdmin('acl allow ann --topic jobs --operation write');
  assert.deepEqual(await refused(), ['0']);
  const { records } = await running.json<RecordPage>('/topics/jobs/records?direction=forward', {
    headers: admin,
  });
  assert.deepEqual(
    records.map(({ value }) => value?.text),
    ['original', 'copy'],
  );

  const sendOnce = (): Promise<SentBack> =>
    running.json('/groups/workers/dead-letters/send-back', {
      method: 'POST',
      headers: ann,
      body: { ...body, once: true },
    });
  const sentCount = async (): Promise<number> =>
    (await running.json<DeadLetterList>('/groups/workers/dead-letters', { headers: ann })).sentCount;
  const unmarked = await sendOnce();
  assert.deepEqual([unmarked.sent, unmarked.failed, await sentCount()], [1, 1, 0]);
  assert.match(unmarked.markProblem!, /Write on the dead-letter topic/);
  await asAdmin('acl allow ann --topic dlq.jobs --operation write');
  // The dead letter that fails gets no mark.
  const marked = await sendOnce();
  assert.deepEqual([marked.sent, marked.markProblem, await sentCount()], [1, undefined, 1]);
  const repeated = await sendOnce();
  assert.deepEqual([repeated.sent, repeated.skipped, repeated.failed], [0, 1, 1]);
});
