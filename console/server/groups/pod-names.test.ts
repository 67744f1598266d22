/** Pods from reverse names in the form of Kubernetes' DNS. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { PodNames } from './pod-names.ts';

test('each private address is looked up once, and only a name of a Service counts', async () => {
  const names: Record<string, string[]> = {
    '10.0.0.1': ['10-0-0-1.web.shop.svc.cluster.local', 'billing-0.billing.shop.svc.cluster.local'],
    'fd00::2': ['fd00--2.web.shop.svc.cluster.local'],
    '10.0.0.3': ['node-3.example.test'],
  };
  const asked: string[] = [];
  const pods = new PodNames(async (address) => {
    asked.push(address);
    return names[address] ?? Promise.reject(new Error('ENOTFOUND'));
  });
  assert.deepEqual(await pods.of('10.0.0.1'), { namespace: 'shop', service: 'billing', pod: 'billing-0' });
  assert.deepEqual(await pods.of('fd00::2'), { namespace: 'shop', service: 'web', pod: undefined });
  for (const address of ['10.0.0.3', '10.0.0.4', '10.0.0.4', '192.0.2.1', '127.0.0.1', 'name'])
    assert.equal(await pods.of(address), undefined);
  assert.deepEqual(asked, ['10.0.0.1', 'fd00::2', '10.0.0.3', '10.0.0.4']);
});
