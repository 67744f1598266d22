// Every field of a User has an effect. test/sim/operator/spec-fields.test.ts has the other kinds.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { userKind } from '../../../operator/api/v1alpha1/kinds.ts';
import { secrets } from '../../../operator/runtime/resources.ts';
import { secretWith } from '../../../operator/runtime/secrets.ts';
import { unread } from '../../sim/operator/unread-fields.ts';
import { startUserBroker } from './user-broker.ts';
import { keyFor, UserFixture } from './user-fixture.ts';

test('every field of the User spec is used by a controller', async (context) => {
  const broker = await startUserBroker({ hasAuthorizer: true });
  context.after(() => broker.remove());
  const fixture = new UserFixture(context, broker);
  fixture.kubernetes.create(secrets, secretWith(keyFor('given'), { word: 'ada-secret' }));
  const left = await unread(userKind, fixture.kubernetes, () =>
    fixture.apply('ada', {
      authentication: { type: 'scram-sha-512', passwordSecretRef: { name: 'given', key: 'word' } },
      listener: broker.cluster.status!.listeners!.find(
        ({ authentication }) => authentication === 'scram-sha-512',
      )!.name,
      secretName: 'of-ada',
      secretTemplate: { labels: { a: 'b' }, annotations: { c: 'd' } },
      access: [
        { topic: 'orders', operations: ['Read'], effect: 'Deny', host: '10.0.0.1' },
        { group: 'billing', operations: ['Read'] },
        { transactionalId: 'payer', operations: ['Write'] },
        { cluster: true, operations: ['Describe'] },
      ],
      quotas: {
        producerByteRate: 1024,
        consumerByteRate: 1024,
        requestPercentage: 50,
        controllerMutationRate: 5,
      },
    }),
  );
  assert.equal(fixture.ready('ada'), 'True Reconciled');
  assert.deepEqual(left, []);
});
