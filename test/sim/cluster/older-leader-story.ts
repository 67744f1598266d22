/** A leader of release 0.4.0 or of Apache Kafka does not tell the controller its `min.insync.replicas`. */
import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { minInsyncFeature } from '../../../broker/core/metadata/features.ts';
import { ControllerClient } from '../../../broker/host/controller/controller-client.ts';
import type { BrokerRegistrationRequest } from '../../../common/protocol/generated/broker-registration.ts';
import type { Actors } from '../scenario/scenario.ts';
import { orders, type ScriptedCluster } from '../scenario/scripted-cluster.ts';

async function startAsOlderRelease(cluster: ScriptedCluster, id: number): Promise<void> {
  // oxlint-disable-next-line typescript/unbound-method
  const { register } = ControllerClient.prototype;
  function withoutMinimum(this: ControllerClient, request: BrokerRegistrationRequest) {
    const features = request.features.filter(({ name }) => name !== minInsyncFeature);
    return register.call(this, request.brokerId === id ? { ...request, features } : request);
  }
  const replaced = mock.method(ControllerClient.prototype, 'register', withoutMinimum);
  await cluster.start([id]).finally(() => replaced.mock.restore());
}

/** A rolling upgrade raises the minimum from 1 to 2. Broker 4 is the last one with the old release and the old file. */
export async function leaderWithUnknownMinimum({ cluster, client }: Actors): Promise<void> {
  await startAsOlderRelease(cluster, 4);
  cluster.settings.push('min.insync.replicas=2');
  cluster.kill(1, 2, 3);
  await cluster.start([1, 2, 3, 5]);
  await cluster.create(orders, [4, 5]);
  await cluster.stop(5);
  assert.equal(await client.write(4, 'acknowledged'), 0);
  cluster.kill(4);
  await cluster.until(() => cluster.isFenced(4));
  await cluster.start([5]);
  await cluster.world.sleep(1_000);
  await cluster.start([4]);
  await cluster.untilWhole();
  assert.deepEqual(await cluster.values(cluster.partition().leader), ['acknowledged']);
}
