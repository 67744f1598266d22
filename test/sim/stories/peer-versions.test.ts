/** A node that calls a broker with older versions, or without the API. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PeerPool } from '../../../common/peer/peer-pool.ts';
import { listGroupsApi, listGroupsRequest } from '../../../common/protocol/generated/list-groups.ts';
import { brokerPort, startBroker } from '../world/sim-broker.ts';
import { SimWorld } from '../world/sim-world.ts';

test('a call that negotiates uses a version of the broker, and is not sent if there is none', async () => {
  const world = new SimWorld(1);
  await world.run(async () => {
    await startBroker(world.machine('10.0.0.1'));
    const pool = new PeerPool({
      ports: world.machine('10.0.0.2').ports,
      clientId: 'new',
      connectTimeoutMs: 1_000,
    });
    const call = (api: typeof listGroupsApi, negotiates: boolean): Promise<{ errorCode: number }> =>
      pool.call({ host: '10.0.0.1', port: brokerPort }, api, {
        request: listGroupsRequest(),
        timeoutMs: 1_000,
        negotiates,
      });
    const newer = { ...listGroupsApi, stableVersion: 99 };
    await assert.rejects(call(newer, false), /closed the connection/);
    assert.equal((await call(newer, true)).errorCode, 0);
    await assert.rejects(call({ ...newer, minVersion: 99 }, true), /does not support ListGroups/);
    await assert.rejects(call({ ...newer, key: 9_999 }, true), /does not support ListGroups/);
  });
});
