/** A disk that is busy with a broker's own reads looks sick. The checks for damage must not cause that. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { verifyTopic } from '../../../client/admin/repair/topic-verification.ts';
import { scrubStatuses } from '../../../client/admin/repair/scrub-statuses.ts';
import { describeTopics } from '../../../client/admin/topics.ts';
import { ClusterClient } from '../../support/wire/cluster-client.ts';
import { SickCluster } from '../sickness/sick-cluster.ts';
import { TimedWriter } from '../sickness/timed-writer.ts';
import { SimWorld } from '../world/sim-world.ts';

/** Less than the default rate of the scrubber. */
const bytesPerMs = 2_000;
const checksAtOnce = 4;

test('the scrubber and several checks of a topic demote no broker whose disk is slow, but healthy', (context) => {
  const settings = ['caudal.scrub.period.ms=1000', 'log.wal.file.bytes=2097152'];
  const cluster = new SickCluster(new SimWorld(1), { brokers: 3, racks: 0, settings });
  const { world } = cluster;
  return world.run(async () => {
    await cluster.begin();
    const client = cluster.newClient();
    await new ClusterClient(client.cluster).createTopic('old', { replicas: [[1, 2, 3]] });
    for (let count = 0; count < 20; count++) await client.produce('old', ['x'.repeat(50_000)]);
    const { topic } = (await describeTopics(client.cluster, ['old']))[0]!;

    // Simulated reads come from the page cache. These share the bandwidth of the writes.
    const { disk, device, ports } = cluster.server(1).machine;
    const wait = disk.wait.bind(disk);
    device.bytesPerMs = bytesPerMs;
    context.mock.method(disk, 'wait', (...call: Parameters<typeof wait>) =>
      call[0] === 'read' ? device.flush(ports.timers, call[1]) : wait(...call),
    );
    const writers = [0, 1, 2].map((partition) => new TimedWriter(cluster, partition, 300));
    const beganAt = cluster.nowMs;
    const isScrubbed = async (): Promise<boolean> => {
      const [status] = await scrubStatuses(client.cluster, [1]);
      return (status?.oldestCheckAgeMs ?? Infinity) < cluster.nowMs - beganAt;
    };
    const verifyAgainAndAgain = async (): Promise<void> => {
      const own = cluster.newClient().cluster;
      do {
        const checks = await verifyTopic(own, topic!, { repairWaitMs: 0, onProgress: () => {} });
        assert.deepEqual(
          checks.map(({ state }) => state),
          ['intact', 'intact', 'intact'],
        );
      } while (cluster.lostRoles.length === 0 && !(await isScrubbed()));
    };
    await Promise.all(Array.from({ length: checksAtOnce }, verifyAgainAndAgain));
    assert.deepEqual(cluster.lostRoles, [], cluster.timeline.join('\n'));
    assert.ok(writers.every(({ writes }) => writes.length > 10));
  }, 600_000);
});
