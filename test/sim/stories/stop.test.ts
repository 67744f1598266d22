/** The waits of a broker that stops. It ends no connection before its first response: some clients would not retry. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Tasks } from '../../../common/flow/tasks.ts';
import { type Logger, silentLogger } from '../../../common/port/logger.ts';
import { firstRequestMs } from '../../../broker/limits.ts';
import { PeerConnection } from '../../../common/peer/peer-connection.ts';
import { apiVersionsApi, apiVersionsRequest } from '../../../common/protocol/generated/api-versions.ts';
import { metadataApi, metadataRequest } from '../../../common/protocol/generated/metadata.ts';
import { askOn } from '../world/sim-request.ts';
import { brokerPort, startBroker } from '../world/sim-broker.ts';
import { SimWorld } from '../world/sim-world.ts';
import { StopCheck } from '../world/stop-check.ts';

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

test('a stop gives up on a task after 5 s, names it, and still closes the logs', async ({ mock }) => {
  const world = new SimWorld(1);
  await world.run(async () => {
    const machine = world.machine('10.0.0.1');
    const errors: unknown[] = [];
    const logger: Logger = { ...silentLogger, error: (_, fields) => void errors.push(fields) };
    const children = mock.method(Tasks.prototype, 'child').mock;
    const broker = await startBroker({ address: machine.address, ports: { ...machine.ports, logger } });
    const groups = children.calls.find((call) => call.arguments[0] === 'groups')!.result!;
    groups.run(() => new Promise(() => undefined));

    const beganAt = world.timers.nowMs;
    // The rejection comes from the check of the simulation.
    await assert.rejects(broker.stop(), /has tasks or timers: broker\/groups$/);
    assert.equal(Math.round((world.timers.nowMs - beganAt) / 1_000), 5);
    assert.deepEqual(errors, [{ tasks: 'broker/groups' }]);
    assert.equal((await startBroker(machine)).storage.wasClean, true);
  });
});

test('the simulation notices a timer that a stop leaves behind', async () => {
  const check = new StopCheck(new SimWorld(1));
  const broker = { stop: () => Promise.resolve(), busyNames: () => [] };
  check.watch(broker);
  const timer = check.after(5_000, () => undefined);
  await assert.rejects(broker.stop(), /after 5000 ms/);
  timer.cancel();
  await broker.stop();
});
