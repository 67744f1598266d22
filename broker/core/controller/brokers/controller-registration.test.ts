// Registrations of controllers. Error codes and messages are those of Apache Kafka 4.4.

import assert from 'node:assert/strict';
import test from 'node:test';
import { ClusterFixture } from '../../../../test/sim/metadata/cluster-fixture.ts';
import { errorName } from '../../../../common/protocol/error-codes.ts';
import { controllerRegistrationRequest } from '../../../../common/protocol/generated/controller-registration.ts';
import { controllersIn } from '../../metadata/keyed-records.ts';

test('a controller is registered until another one removes it', () => {
  const cluster = new ClusterFixture(0);
  const ids = (): number[] => Array.from(controllersIn(cluster.image.keyed), (one) => one.controllerId);
  const remove = (controllerId: number): readonly [string, string | null] => {
    const { errorCode, errorMessage } = cluster.do('unregisterController', { controllerId });
    return [errorName(errorCode), errorMessage];
  };
  for (const controllerId of [1, 2, 2])
    cluster.do('registerController', controllerRegistrationRequest({ controllerId }));
  assert.deepEqual(ids(), [1, 2]);
  assert.deepEqual(remove(1), ['INVALID_REQUEST', 'Controller cannot unregister itself while it is active.']);
  assert.deepEqual(remove(2), ['NONE', null]);
  assert.deepEqual(ids(), [1]);
  const unknown = 'Controller ID 2 is not currently registered.';
  assert.deepEqual(remove(2), ['CONTROLLER_ID_NOT_REGISTERED', unknown]);
});
