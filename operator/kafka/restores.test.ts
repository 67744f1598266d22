// Brokers of 0.1.0 (2) have no restore points. A new resource must not wait for their answer.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { Cluster } from '../../client/cluster.ts';
import { UnsupportedApiError } from '../../client/errors.ts';
import { wasRestored } from './restores.ts';

test('brokers without restore points were not restored', async () => {
  const kafka = {
    retry: (operation: () => Promise<unknown>) => operation(),
    askAdmin: () => Promise.reject(new UnsupportedApiError('main-1:9092', 'TakeRestorePoint', 'unsupported')),
  };
  assert.equal(await wasRestored(kafka as unknown as Cluster), false);
});
