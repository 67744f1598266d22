/** A broker that stops does not end a connection before its first response. Some clients would not retry. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { firstRequestMs } from '../../../broker/limits.ts';
import { PeerConnection } from '../../../common/peer/peer-connection.ts';
import { apiVersionsApi, apiVersionsRequest } from '../../../common/protocol/generated/api-versions.ts';
import { metadataApi, metadataRequest } from '../../../common/protocol/generated/metadata.ts';
import { askOn } from '../world/sim-request.ts';
import { brokerPort, startBroker } from '../world/sim-broker.ts';
import { SimWorld } from '../world/sim-world.ts';

test('a stop waits for the first request of a new connection, and no longer', async () => {
  const world = new SimWorld(1);
  await world.run(async () => {
    const broker = await startBroker(world.machine('10.0.0.1'));
    const { ports } = world.machine('10.0.0.2');
    const connect = (): Promise<PeerConnection> =>
      PeerConnection.open(ports, { host: '10.0.0.1', port: brokerPort, timeoutMs: 1_000 }, 'client');
    const client = await connect();
    const timeoutMs = 1_000;
    await askOn(client, { api: apiVersionsApi, version: 0, request: apiVersionsRequest({}), timeoutMs });

    const stopped = broker.stop();
    await world.sleep(firstRequestMs / 2);
    await assert.rejects(connect(), { code: 'refused' });
    const request = metadataRequest({ topics: [] });
    const { brokers } = await askOn(client, { api: metadataApi, version: 9, request, timeoutMs });
    assert.equal(brokers.length, 1);
    await world.sleep(firstRequestMs / 10);
    assert.equal(client.isOpen, false);
    await stopped;
  });
});
