/** The ledger must see each commit. Otherwise a run reports an acknowledgement of the product as a fault. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createTopics } from '../../../../client/admin/admin.ts';
import { alterConfigs } from '../../../../client/admin/configs.ts';
import { brokerHeartbeatApi } from '../../../../common/protocol/generated/broker-heartbeat.ts';
import { seedOfRun } from '../../../support/seed.ts';
import { SimWorld } from '../../world/sim-world.ts';
import { Account } from '../account/account.ts';
import { choices } from '../choices.ts';
import { SentValues } from '../clients/sent-values.ts';
import { ProductCluster } from '../product-cluster.ts';
import { setupOf } from '../setup.ts';
import { ClusterClient } from '../../../support/wire/cluster-client.ts';
import { fixedRecord } from '../../../support/wire/fixed-records.ts';

/** The controller gets the heartbeats that this address sends over new connections, but its responses are lost. */
function loseHeartbeatResponses({ network }: SimWorld, address: string): void {
  network.connectListeners.push(({ from, client, server }) => {
    if (from !== address) return;
    client.filter = (bytes) => {
      if (bytes.length >= 6 && bytes.readInt16BE(4) === brokerHeartbeatApi.key)
        server.filter = () => Buffer.alloc(0);
      return bytes;
    };
  });
}

test('the ledger sees the commits of a broker that leads before its start has ended', async () => {
  const world = new SimWorld(seedOfRun(1));
  const parts = {
    world,
    note: () => undefined,
    count: () => undefined,
    sent: new SentValues(),
    account: new Account(),
  };
  const fixture = new ProductCluster(parts, setupOf(world.prng, choices, ['plain']));
  await world.run(async () => {
    await fixture.untilFormed();
    const cluster = fixture.newClient();
    const configs = new Map([['min.insync.replicas', '1']]);
    await createTopics(cluster, [{ name: 'single', partitions: 3, replicationFactor: 1, configs }]);
    // Otherwise a broker takes no write before a heartbeat has compared its clock.
    const set = new Map([['caudal.health.enable', 'false']]);
    await alterConfigs(cluster, { type: 'broker', name: '' }, { set, remove: [] });
    await fixture.untilAgreed();
    const { id, partitions } = fixture.topicNamed('single')!;
    const server = fixture.servers[0]!;
    const index = partitions.findIndex(({ leader }) => leader === 1);
    loseHeartbeatResponses(world, server.machine.address);
    const leader = (): number => fixture.topicNamed('single')!.partitions[index]!.leader;
    server.kill(3_600_000);
    await fixture.until('the partition has no leader', () => leader() === -1);
    server.startAtOnce();
    await fixture.until('the broker leads again', () => leader() === 1);

    await new ClusterClient(cluster).append('single', [fixedRecord(null, 'early')], index);

    assert.equal(server.serving, undefined, 'the start of the broker has not ended');
    fixture.ledger.checkAcknowledged('early');
    assert.equal(fixture.ledger.of(id, index).records.length, 1);
  });
});
