// The admin endpoint that `caudal cluster status` asks after a refused connection.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { adminBeside } from './starting-broker.ts';

test('the admin endpoint is the named one, that of the variable, or the default beside the default Kafka port', () => {
  assert.deepEqual(adminBeside('kafka:9092', { admin: 'other:1' }, ':7'), { admin: 'other:1' });
  assert.deepEqual(adminBeside('kafka:9092', {}, ':7'), {});
  assert.deepEqual(adminBeside('kafka:9092', {}), { admin: 'kafka:9644' });
  assert.equal(adminBeside('kafka:19092', {}), undefined);
});
