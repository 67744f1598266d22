// `caudal.remote.stop.wait.ms`: brokers that stop write a last restore point, and are never held for long.

import assert from 'node:assert/strict';
import { ConnectError } from '../../../common/port/network.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { commit, committed, keysIn, restore, served, takePoint } from './restore-stage.ts';
import { scenario, type TieredStage } from './tiered-stage.ts';

const waitMs = 30_000;
const intervalMs = 60_000;
const withLastPoint = ({ cluster }: TieredStage): number =>
  cluster.settings.push(`caudal.remote.stop.wait.ms=${waitMs}`);
const withoutPoint = (id: number): string => `${id}: the broker stops without a last restore point`;

/** Writes one record before a restore point, and a record and an offset after it. */
async function fill(stage: TieredStage): Promise<void> {
  await stage.cluster.create(orders, 1);
  await stage.cluster.client.produce(orders, ['before']);
  await takePoint(stage);
  await stage.cluster.client.produce(orders, ['after']);
  await commit(stage, 2);
}

/** Resolves to the time that the stop has taken. */
async function stop({ cluster }: TieredStage, id: number): Promise<number> {
  const began = cluster.nowMs;
  await cluster.stop(id);
  return cluster.nowMs - began;
}

for (const gapMs of [0, 700, 5_000])
  scenario(
    `brokers that stop ${gapMs} ms after each other save the records and offsets since the last point`,
    async (stage) => {
      await fill(stage);
      const order = stage.cluster.world.prng.shuffle([1, 2, 3]);
      const times = await Promise.all(
        order.map((id, at) => stage.sleep(at * gapMs).then(() => stop(stage, id))),
      );
      assert.ok(Math.max(...times) < waitMs, `the stops took ${times.join(', ')} ms`);
      stage.cluster.erase(1, 2, 3);
      await restore(stage);
      assert.deepEqual(await served(stage), ['before', 'after']);
      assert.equal(await committed(stage), 2);
    },
    withLastPoint,
  );

scenario(
  'brokers write their last point when their host names are gone, also after a long idle time',
  async (stage) => {
    const { cluster } = stage;
    await fill(stage);
    await stage.sleep(90_000);
    for (const id of [1, 2, 3])
      cluster.machine(id).ports.network.connect = () =>
        Promise.reject(new ConnectError('unknown-host', 'no such host'));
    await Promise.all([1, 2, 3].map((id) => cluster.stop(id)));
    assert.deepEqual(
      cluster.warnings.filter((line) => /last restore point/.test(line)),
      [],
    );
    cluster.erase(1, 2, 3);
    await restore(stage);
    assert.deepEqual(await served(stage), ['before', 'after']);
    assert.equal(await committed(stage), 2);
  },
  (stage) => {
    withLastPoint(stage);
    stage.cluster.settings.push('connections.max.idle.ms=30000');
  },
);

scenario(
  'a rolling restart keeps the point from before it for two intervals',
  async (stage) => {
    const { cluster } = stage;
    await fill(stage);
    const [before] = keysIn(stage, 'points');
    for (const id of [1, 2, 3]) {
      await cluster.stop(id);
      await cluster.start([id]);
      await stage.sleep(5_000);
    }
    assert.ok(keysIn(stage, 'points').includes(before!));
    await stage.sleep(2 * intervalMs);
    await takePoint(stage);
    await cluster.until(() => !keysIn(stage, 'points').includes(before!));
  },
  (stage) => {
    withLastPoint(stage);
    stage.cluster.settings.push(`caudal.remote.interval.ms=${intervalMs}`);
  },
);

scenario(
  'without a time for deleted topics, two new points replace all earlier ones',
  async (stage) => {
    await fill(stage);
    const [before] = keysIn(stage, 'points');
    await takePoint(stage);
    await takePoint(stage);
    await stage.sleep(5_000);
    assert.ok(!keysIn(stage, 'points').includes(before!));
  },
  (stage) => {
    withLastPoint(stage);
    stage.cluster.settings.push('caudal.remote.deleted.topics.ms=0');
  },
);

scenario(
  'a bucket that does not answer delays a stop by at most the setting',
  async (stage) => {
    await fill(stage);
    stage.bucket.refuseFor(600_000);
    const tookMs = await stop(stage, 1);
    assert.ok(tookMs < waitMs + 2_000, `the stop took ${tookMs} ms`);
    assert.ok(stage.cluster.warnings.includes(withoutPoint(1)));
  },
  withLastPoint,
);

scenario(
  'a broker without a quorum does not wait for a point',
  async (stage) => {
    await fill(stage);
    stage.cluster.kill(2, 3);
    await stage.sleep(10_000);
    const stopped = stage.cluster.stop(1);
    await stage.sleep(5_000);
    assert.ok(stage.cluster.warnings.includes(withoutPoint(1)));
    await stopped;
  },
  withLastPoint,
);
