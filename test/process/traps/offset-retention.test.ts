// Expiry of committed offsets, on Caudal and Apache Kafka. Offsets expire when their group has been empty for the retention time,
// or when they were committed without a group. They do not expire while a group is idle or rebalances. The minimum retention is one
// minute, so this test takes a little longer.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { patienceMs } from '../../support/patience.ts';
import { WireSide } from '../../support/groups/group-side.ts';
import { brokerOfFile, eventually } from '../../support/brokers/peer-fixture.ts';

const broker = brokerOfFile({
  'group.initial.rebalance.delay.ms': '0',
  'offsets.retention.minutes': '1',
  'offsets.retention.check.interval.ms': '1000',
});

const sessionTimeoutMs = 300_000;
const retentionMs = 60_000;

interface Live {
  readonly side: WireSide;
  readonly memberId: string;
  /** Rejoins the group, which starts a rebalance, and syncs. */
  rebalance(): Promise<void>;
}

/** Creates a group with one member that has committed offset 5. */
async function liveGroup(groupId: string, topic: string): Promise<Live> {
  const side = await WireSide.connect(broker().peer.bootstrap, groupId);
  let memberId = '';
  let generationId = -1;
  const rebalance = async (): Promise<void> => {
    const joined = await side.join({ version: 3, topics: [topic], sessionTimeoutMs, memberId });
    assert.equal(errorName(joined.errorCode), 'NONE');
    ({ memberId, generationId } = joined);
    const [error] = await side.sync({ memberId, generationId, assignments: { [memberId]: 'a' } });
    assert.equal(error, 'NONE');
  };
  await rebalance();
  const codes = await broker().client.commit({
    groupId,
    topic,
    offsets: [5],
    memberId,
    generation: generationId,
  });
  assert.deepEqual(codes, ['NONE']);
  return { side, memberId, rebalance };
}

test('offsets expire only after their group has been empty for the retention time', async () => {
  const topic = await broker().topic();
  const { client } = broker();
  const quiet = await liveGroup('quiet', topic);
  const restless = await liveGroup('restless', topic);
  await client.mustCommit('alone', topic, [5]);
  const stopped = await liveGroup('stopped', topic);
  const stoppedAt = performance.now();
  await stopped.side.leave(3, [{ memberId: stopped.memberId }]);
  const offsetOf = async (groupId: string): Promise<unknown> =>
    (await client.committed(groupId, topic, [0]))[0]!;
  await eventually(
    async () => {
      await restless.rebalance();
      await sleep(500);
      return [await offsetOf('stopped'), await offsetOf('alone')];
    },
    (offsets) => offsets.every((offset) => offset === -1),
    retentionMs + patienceMs,
  );
  assert.ok(
    performance.now() - stoppedAt >= retentionMs - 1_000,
    'the retention time must start when the group becomes empty',
  );
  // These groups committed before the groups whose offsets have expired.
  assert.deepEqual([await offsetOf('quiet'), await offsetOf('restless')], [5, 5]);
  for (const { side } of [quiet, restless, stopped]) await side.close();
});
