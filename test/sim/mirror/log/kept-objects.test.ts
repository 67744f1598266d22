/** The bucket of a mirror keeps the objects that the start of its source has passed, and a clone has no mirror. */
import assert from 'node:assert/strict';
import { mirrorsIn } from '../../../../broker/core/metadata/feature-records/mirrors.ts';
import { RestoreRun } from '../../../../broker/features/backups/restore/restore-run.ts';
import { takeRestorePoint } from '../../../../client/admin/restore-points.ts';
import {
  deleteRecordsApi,
  deleteRecordsRequest,
} from '../../../../common/protocol/generated/delete-records.ts';
import { tiered } from '../../remote/tiered-fixture.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { startBroker } from '../../world/sim-broker.ts';
import { SimClient } from '../../world/sim-client.ts';
import { mirrorStory } from '../two-clusters.ts';
import { startCopy } from './steps.ts';
import { invalidObjectsIn } from '../../../../broker/features/backups/restore/invalid-listing.ts';

const withBuckets = {
  source: { hasBucket: true },
  target: {
    hasBucket: true,
    settings: ['log.retention.check.interval.ms=1000', 'log.segment.delete.delay.ms=1000'],
  },
};

mirrorStory(
  'objects that a deletion at the source removes from the copy are kept',
  async (clusters) => {
    const { source, target, world } = clusters;
    await source.create(orders, 1, tiered);
    await source.client.produce(orders, ['old']);
    await startCopy(clusters);
    await target.eventually('the record has left the disk', () => target.log(1).localStartOffset === 1);
    const topics = [{ name: orders, partitions: [{ partitionIndex: 0, offset: 1 }] }];
    await source.cluster.askAdmin(deleteRecordsApi, deleteRecordsRequest({ topics, timeoutMs: 10_000 }));
    await target.eventually('the start has followed', () => target.log(1).logStartOffset === 1);
    await world.sleep(30_000);
    const { ports } = world.machine('10.0.9.1');
    const options = { ports, bucket: target.bucket!.open(ports.timers), patienceMs: 10_000 };
    const { clusterId } = target.broker(1).storage.identity;
    const kept = await RestoreRun.with(options, (run) => invalidObjectsIn(run, clusterId));
    assert.deepEqual(
      kept.map(({ topic, reason, from, end }) => [topic, reason, from, end]),
      [[orders, 'source-start', 0, 1]],
    );
  },
  withBuckets,
);

mirrorStory(
  'a clone of a cluster with a mirror has none, and its writes stay in the clone',
  async (clusters) => {
    const { source, target, world } = clusters;
    await source.create(orders, 1);
    await source.client.produce(orders, ['copied']);
    await startCopy(clusters);
    await takeRestorePoint(target.cluster);
    const machine = world.machine('10.0.9.1');
    machine.hasBucket = false;
    const ports = { ...machine.ports, cloneOrigin: target.bucket!.open(machine.ports.timers) };
    const clone = await startBroker(
      { address: machine.address, ports },
      { settings: ['caudal.remote.clone.url=s3://standby'] },
    );
    const client = new SimClient(world.machine('10.0.9.2'), machine);
    await client.produce(orders, ['of the clone']);
    assert.deepEqual(
      [mirrorsIn(clone.metadata.image()), await client.read(orders), await source.client.read(orders)],
      [[], ['copied', 'of the clone'], ['copied']],
    );
  },
  withBuckets,
);
