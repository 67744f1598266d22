// Growing volumes and disruption budgets, which Strimzi configures outside of the fields of a Kafka.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { convert, kafka } from '../../../test/support/strimzi-conversion.ts';

test('the limit of pvc-autoresizer becomes maxSize, and no longer reaches the claims', () => {
  const storageWith = (annotations: object): unknown =>
    convert(kafka({ template: { persistentVolumeClaim: { metadata: { annotations } } } })).spec['storage'];
  const limit = 'resize.topolvm.io/storage_limit';
  assert.deepEqual(storageWith({ [limit]: '1Ti', team: 'a' }), {
    size: '10Gi',
    maxSize: '1Ti',
    annotations: { team: 'a' },
  });
  assert.deepEqual(storageWith({ [limit]: '0' }), { size: '10Gi', annotations: { [limit]: '0' } });
});

test('a cluster has no disruption budget only if no operator in the input creates them', () => {
  const operator = (value: string): object => {
    const env = [{ name: 'STRIMZI_POD_DISRUPTION_BUDGET_GENERATION', value }];
    const spec = { template: { spec: { containers: [{ name: 'strimzi-cluster-operator', env }] } } };
    return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: `operator-${value}` }, spec };
  };
  const budgetWith = (...values: string[]): unknown =>
    convert(...values.map(operator), kafka()).spec['podDisruptionBudget'];
  assert.deepEqual(
    [budgetWith(), budgetWith('false'), budgetWith('false', 'true')],
    [undefined, false, undefined],
  );
});
