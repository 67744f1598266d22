// Errors in a background pass, on a simulated broker.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AssertionError } from '../../common/base/assert.ts';
import { ScriptedCluster } from '../../test/sim/scenario/scripted-cluster.ts';
import { crashesDuring } from '../../test/support/crashes.ts';
import { Housekeeping } from '../log/housekeeping.ts';

test('a failed assertion in a background pass ends the process, and another error does not', async ({
  mock,
}) => {
  const broken = new AssertionError('planted');
  const retain = mock.method(Housekeeping.prototype, 'retain');
  retain.mock.mockImplementationOnce(() => Promise.reject(new Error('other')), 0);
  retain.mock.mockImplementationOnce(() => Promise.reject(broken), 1);
  const cluster = new ScriptedCluster(1);
  cluster.settings.push('log.retention.check.interval.ms=1000');
  const crashes = await crashesDuring(() =>
    cluster.world.run(async () => {
      await cluster.startAll();
      await cluster.until(() => retain.mock.callCount() > 2);
    }),
  );
  assert.deepEqual(crashes, [broken]);
});
