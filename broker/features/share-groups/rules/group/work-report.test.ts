// Tests what a share group records after some of its calls to share coordinators have failed.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { zeroUuid as topicId } from '../../../../../common/base/uuid.ts';
import { errorCode } from '../../../../../common/protocol/error-codes.ts';
import { reportOf, type StateJob } from './work-report.ts';

const done = { errorCode: errorCode.NONE, errorMessage: null };
const failed = { errorCode: errorCode.NOT_COORDINATOR, errorMessage: null };
const partitions = [0, 1].map((partition) => ({ partition, startOffset: 5 }));
const work = { stateEpoch: 1, initializing: [{ topicId, partitions }], deleting: [] };
const requested: StateJob = { ...work, kind: 'requested' };
const reset: StateJob = { ...work, kind: 'reset', resetId: 'r' };

for (const [title, job, results, initialized, resetId] of [
  ['a topic is initialized if all its partitions are', requested, [done, done], [0, 1], undefined],
  ['a topic with a failed partition stays pending', requested, [done, failed], [], undefined],
  ['a complete reset stores its id', reset, [done, done], [0, 1], 'r'],
  ['a partial reset stores its partitions, but no id', reset, [failed, done], [1], undefined],
] as const)
  test(title, () => {
    const report = reportOf(job, [results]);
    assert.deepEqual([...(report.initialized.get(topicId) ?? [])], initialized);
    assert.equal(report.resetId, resetId);
  });

test('the state of a topic is deleted only if that of all its partitions is', () => {
  const job: StateJob = { ...requested, initializing: [], deleting: [{ topicId, partitions: [0, 1] }] };
  assert.equal(reportOf(job, [[done, done]]).deleted.size, 1);
  assert.equal(reportOf(job, [[done, failed]]).deleted.size, 0);
});
