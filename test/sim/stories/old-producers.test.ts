/** Old producers meet folds, a full disk, retention and the bucket. Records of format 0 have no timestamp, so the clock of the broker ages them. */
import assert from 'node:assert/strict';
import { gzipWrapper, messageSet } from '../../support/wire/message-sets.ts';
import { offsetOrError } from '../../support/wire/responses.ts';
import { FoldingTopic } from '../fold/folding-topic.ts';
import { scenario as withBucket, tiered } from '../remote/tiered-fixture.ts';
import { type Actors, scenario, scenarioWith } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';

const withFrequentChecks = scenarioWith('log.retention.check.interval.ms=200');

/** Writes to broker 2. Returns the offset, or the name of the error code. */
async function write(
  { client }: Actors,
  records: Uint8Array,
  partition = 0,
  version = 2,
): Promise<number | string> {
  return offsetOrError(await client.at(2).produce(orders, records, { partition, version, timeoutMs: 5_000 }));
}

const untimed = (value = 'untimed'): Buffer => messageSet({ magic: 0, key: 'key', value });

const timed = ({ cluster }: Actors, ageMs = 0): Buffer =>
  messageSet({ magic: 1, timestamp: Math.floor(cluster.machine(2).clock.wall()) - ageMs, value: 'timed' });

async function restart({ cluster }: Actors): Promise<void> {
  cluster.kill(2);
  await cluster.start([2]);
  await cluster.until(() => cluster.replica(2).leader !== undefined);
}

for (const targetLeader of [1, 2])
  scenario(
    `a fold redirects the sets of a closed partition to broker ${targetLeader}, but no invalid one`,
    async (actors) => {
      const replicas = [targetLeader === 1 ? [1, 2, 3] : [2, 1, 3], [2, 1, 3]];
      const topic = await FoldingTopic.create(actors, replicas, { 'compression.type': 'producer' });
      assert.equal(await write(actors, untimed('before'), 1), 0);
      await topic.change(1, 'drain');
      assert.equal(await write(actors, untimed('small'), 1), 0);
      assert.equal(await write(actors, untimed('x'.repeat(20_000)), 1), 1);
      assert.equal(await write(actors, untimed().fill(0, 12, 16), 1), 'CORRUPT_MESSAGE');
      assert.equal(
        await write(actors, gzipWrapper({ magic: 0 }, untimed().fill(0, 12, 16)), 1),
        'CORRUPT_MESSAGE',
      );
      assert.deepEqual(await topic.values(0), ['small', 'x'.repeat(20_000)]);
      assert.deepEqual(await topic.values(1), ['before']);
    },
  );

scenario('an old producer gets NOT_LEADER_OR_FOLLOWER from a full disk', async (actors) => {
  const { cluster } = actors;
  await cluster.create(orders, [2]);
  assert.equal(await write(actors, untimed()), 0);
  const { disk } = cluster.machine(2);
  const { capacityBytes } = disk;
  disk.capacityBytes = disk.usedBytes;
  assert.equal(await write(actors, untimed('x'.repeat(500_000))), 'NOT_LEADER_OR_FOLLOWER');
  disk.capacityBytes = capacityBytes;
  await restart(actors);
});

for (const restarts of [false, true]) {
  const when = restarts ? ', also after a crash' : '';

  for (const neighbour of ['alone', 'behind an older record with a timestamp'])
    withFrequentChecks(
      `a record without a timestamp, ${neighbour}, expires retention.ms after its write${when}`,
      async (actors) => {
        const { cluster } = actors;
        await cluster.create(orders, [2], { 'retention.ms': '60000' });
        if (neighbour !== 'alone') await write(actors, timed(actors));
        await cluster.world.sleep(40_000);
        if (restarts) await restart(actors);
        const offset = (await write(actors, untimed())) as number;
        const writtenAt = cluster.nowMs;
        if (restarts) await restart(actors);
        await cluster.world.sleep(writtenAt + 59_000 - cluster.nowMs);
        assert.equal(cluster.log(2).logStartOffset, offset);
        await cluster.world.sleep(10_000);
        assert.equal(cluster.log(2).logStartOffset, offset + 1);
      },
    );
}

scenario('records without a timestamp roll a segment once per segment.ms', async (actors) => {
  const { cluster } = actors;
  await cluster.create(orders, [2], { 'segment.ms': '1000' });
  for (let count = 0; count < 5; count++) {
    await write(actors, untimed());
    await cluster.world.sleep(300);
  }
  assert.deepEqual(
    cluster.log(2).segments.map(({ baseOffset }) => baseOffset),
    [0, 4],
  );
});

scenario('records without a timestamp between backdated ones do not each roll a segment', async (actors) => {
  const { cluster } = actors;
  await cluster.create(orders, [2], { 'retention.ms': '3600000' });
  for (let count = 0; count < 10; count++) {
    await write(actors, timed(actors, 1_800_000));
    await write(actors, untimed());
  }
  assert.equal(cluster.log(2).segments.length, 2);
});

withFrequentChecks(
  'a backdated record does not shorten the life of one without a timestamp',
  async (actors) => {
    const { cluster } = actors;
    await cluster.create(orders, [2], { 'retention.ms': '60000' });
    await write(actors, untimed());
    await write(actors, timed(actors, 50_000));
    await cluster.world.sleep(58_000);
    assert.equal(cluster.log(2).logStartOffset, 0);
    await cluster.world.sleep(10_000);
    assert.equal(cluster.log(2).logStartOffset, 2);
  },
);

withBucket(
  'a record without a timestamp moves to the bucket, and expires there after retention.ms',
  async (fixture) => {
    const { cluster } = fixture;
    await cluster.create(orders, [2], { ...tiered, 'retention.ms': '30000' });
    assert.equal(await write(fixture, untimed()), 0);
    const writtenAt = cluster.nowMs;
    await fixture.untilRemote(2);
    await fixture.sleep(writtenAt + 29_000 - cluster.nowMs);
    assert.deepEqual(await fixture.read(), ['untimed']);
    await fixture.sleep(15_000);
    assert.equal(cluster.log(2).logStartOffset, 1);
  },
);
