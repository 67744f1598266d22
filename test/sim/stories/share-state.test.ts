/** The stored state of share partitions on three whole brokers: who reaches it, what it survives, and how its log stays short. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type {
  SharePartitionKey,
  StateBatch,
} from '../../../broker/features/share-groups/rules/state/share-state.ts';
import { shareStateTopicName } from '../../../broker/host/coordinator/internal-topics.ts';
import type { ShareStates } from '../../../broker/features/share-groups/share-states.ts';
import { shareStateLimits } from '../../../broker/limits.ts';
import type { PartitionLog } from '../../../broker/log/partition-log.ts';
import { foldPartitions } from '../../../client/admin/folds.ts';
import { MetricRegistry } from '../../../common/base/metrics.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  deleteTopicsApi,
  deleteTopicsRequest,
  deleteTopicsRequestTopic,
} from '../../../common/protocol/generated/delete-topics.ts';
import {
  findCoordinatorApi,
  findCoordinatorRequest,
} from '../../../common/protocol/generated/find-coordinator.ts';
import {
  updateFeaturesApi,
  updateFeaturesRequest,
  updateFeaturesRequestFeatureUpdate,
} from '../../../common/protocol/generated/update-features.ts';
import { prometheusText } from '../../../common/telemetry/prometheus.ts';
import { flagsOf, withAuthorizer } from '../../support/access-rules.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';
import { startBroker } from '../world/sim-broker.ts';
import { SimClient } from '../world/sim-client.ts';
import { askBroker } from '../world/sim-request.ts';
import { SimWorld } from '../world/sim-world.ts';

const onePartition = 'share.coordinator.state.topic.num.partitions=1';
const ids = [1, 2, 3];
const accepted = (firstOffset: number, lastOffset = firstOffset): StateBatch => ({
  firstOffset,
  lastOffset,
  deliveryState: 2,
  deliveryCount: 1,
});

class Fixture extends ClusterOfThree {
  static play(story: (fixture: Fixture) => Promise<void>, settings: readonly string[] = []): Promise<void> {
    const fixture = new Fixture(1, [onePartition, ...settings]);
    return fixture.world.run(async () => {
      await fixture.startAll();
      await fixture.create('jobs', 2);
      await story(fixture);
    });
  }

  key(partition = 0, topic = 'jobs'): SharePartitionKey {
    return {
      groupId: 'workers',
      topicId: this.broker(1).metadata.image().topics.visibleByName.get(topic)!.id,
      partition,
    };
  }

  /** Returns the coordinator, and then the other brokers. */
  async initialize(...keys: readonly SharePartitionKey[]): Promise<readonly [number, number, number]> {
    for (const key of keys)
      assert.equal((await this.states(1).initialize({ ...key, stateEpoch: 1, startOffset: 0 })).errorCode, 0);
    await this.until(() => this.isInSync(shareStateTopicName));
    const { leader } = this.partition(shareStateTopicName);
    return [leader, (leader % 3) + 1, ((leader + 1) % 3) + 1];
  }

  states(id: number): ShareStates {
    return this.broker(id).shareStates;
  }

  async write(
    id: number,
    key: SharePartitionKey,
    batch: StateBatch,
    isWanted?: () => boolean,
  ): Promise<string> {
    const fields = { stateEpoch: 1, leaderEpoch: 0, startOffset: -1, deliveryCompleteCount: -1 };
    return errorName(
      (await this.states(id).write({ ...key, ...fields, stateBatches: [batch] }, isWanted)).errorCode,
    );
  }

  async batches(id: number, key: SharePartitionKey): Promise<readonly StateBatch[]> {
    const { errorCode, stateBatches } = await this.states(id).read({ ...key, leaderEpoch: 0 });
    assert.equal(errorName(errorCode), 'NONE');
    return stateBatches;
  }

  log(id: number): PartitionLog {
    return this.broker(id).replicas.visibleTopicByName(shareStateTopicName)!.replicas[0]!.stored.log;
  }

  gauge(id: number, series: string): number {
    const registry = new MetricRegistry(10_000);
    this.broker(id).observe(registry);
    const lines = [...prometheusText(registry)].join('').split('\n');
    return Number(lines.find((line) => line.startsWith(`caudal_share_state_${series} `))?.split(' ')[1]);
  }

  async cutPowerOfAll(): Promise<void> {
    for (const machine of this.machines) machine.cutPower();
    for (const machine of this.machines) machine.powerOn();
    await this.start(ids);
  }

  /** Cuts the links from a broker to the other brokers. */
  isolate(id: number): void {
    for (const other of ids) if (other !== id) this.world.network.cut(`10.0.0.${id}`, `10.0.0.${other}`);
  }
}

test('a confirmed write survives a power cut of all brokers, also if other topics are not synced', () =>
  Fixture.play(
    async (fixture) => {
      const key = fixture.key();
      await fixture.initialize(key);
      for (const id of ids) assert.equal(await fixture.write(id, key, accepted(2 * id)), 'NONE');
      await fixture.cutPowerOfAll();
      for (const id of ids)
        assert.deepEqual(await fixture.batches(id, key), [accepted(2), accepted(4), accepted(6)]);
    },
    ['log.flush.mode=replicated'],
  ));

test('writes go on when the coordinator stops or is killed, and the next one fences the same leaders', () =>
  Fixture.play(async (fixture) => {
    const key = fixture.key(0);
    const fenced = fixture.key(1);
    const [first, other] = await fixture.initialize(key, fenced);
    await fixture.states(other).read({ ...fenced, leaderEpoch: 4 });
    const stopping = fixture.broker(first).stop();
    const writes = Array.from({ length: 20 }, (_, at) => fixture.write(other, key, accepted(at)));
    assert.deepEqual(new Set(await Promise.all(writes)), new Set(['NONE']));
    await stopping;
    assert.equal(await fixture.write(first, key, accepted(99)), 'COORDINATOR_NOT_AVAILABLE');
    fixture.kill(first);
    await fixture.start([first]);
    const [second, survivor] = await fixture.initialize();
    fixture.kill(second);
    assert.equal(await fixture.write(survivor, key, accepted(20)), 'NONE');
    assert.deepEqual(await fixture.batches(survivor, key), [accepted(0, 20)]);
    assert.equal(await fixture.write(survivor, fenced, accepted(0)), 'FENCED_LEADER_EPOCH');
  }));

test('a coordinator that is cut off confirms no read and no write, and calls leave it as soon as it is replaced', () =>
  Fixture.play(
    async (fixture) => {
      const key = fixture.key();
      const [old, other] = await fixture.initialize(key);
      assert.deepEqual(await fixture.batches(other, key), []);
      fixture.isolate(old);
      const stale = fixture.states(old).read({ ...key, leaderEpoch: 0 }, () => false);
      const lost = fixture.write(old, key, accepted(9), () => false);
      const moved = fixture.write(other, key, accepted(1));
      await fixture.until(() => ![old, -1].includes(fixture.partition(shareStateTopicName, other).leader));
      const replacedAt = fixture.world.timers.nowMs;
      assert.equal(await moved, 'NONE');
      assert.ok(fixture.world.timers.nowMs - replacedAt < 1_000);
      assert.deepEqual(
        [errorName((await stale).errorCode), await lost],
        Array(2).fill('COORDINATOR_NOT_AVAILABLE'),
      );
      assert.deepEqual(await fixture.batches(other, key), [accepted(1)]);
    },
    ['share.coordinator.write.timeout.ms=20000'],
  ));

test('idle share partitions get new snapshots, so the log stays short, and a load of it has all state', (context) =>
  Fixture.play(async (fixture) => {
    context.mock.property(shareStateLimits, 'spareRecordsMax', 2_000);
    const busy = fixture.key(0);
    const idle = fixture.key(1);
    const [coordinator] = await fixture.initialize(idle, busy);
    await fixture.write(coordinator, idle, accepted(7));
    const writes = shareStateLimits.spareRecordsMax + 1_000;
    for (let from = 0; from < writes; from += 500)
      await Promise.all(
        Array.from({ length: 500 }, (_, at) => fixture.write(coordinator, busy, accepted(from + at))),
      );
    await fixture.until(() =>
      ids.every((id) => fixture.log(id).logStartOffset >= shareStateLimits.spareRecordsMax),
    );
    assert.ok(fixture.gauge(coordinator, 'log_records') <= 1_002);
    await fixture.cutPowerOfAll();
    assert.deepEqual(await fixture.batches(1, idle), [accepted(7)]);
    assert.deepEqual(await fixture.batches(1, busy), [accepted(0, writes - 1)]);
  }));

test('the only broker prunes a quiet log once, to one snapshot for each share partition', async () => {
  const world = new SimWorld(1);
  const machine = world.machine('10.0.0.1');
  const log = await world.run(async () => {
    const { shareStates, metadata, replicas } = await startBroker(machine, { settings: [onePartition] });
    const client = new SimClient(world.machine('10.0.0.9'), machine);
    await client.produce('jobs', ['one']);
    client.cluster.close();
    const key = {
      groupId: 'workers',
      topicId: metadata.image().topics.visibleByName.get('jobs')!.id,
      partition: 0,
    };
    await shareStates.initialize({ ...key, stateEpoch: 1, startOffset: 0 });
    for (const leaderEpoch of [1, 2, 3]) await shareStates.read({ ...key, leaderEpoch });
    return replicas.visibleTopicByName(shareStateTopicName)!.replicas[0]!.stored.log;
  });
  for (let sweep = 0; sweep < 2; sweep++) {
    await world.run(() => world.sleep(shareStateLimits.pruneIntervalMs + 1_000));
    assert.deepEqual([log.logStartOffset, log.logEndOffset], [4, 5]);
  }
});

test('a deleted topic and a partition that a fold has removed lose their state, also during a change of the coordinator', () =>
  Fixture.play(async (fixture) => {
    await fixture.create('folded', 2, { 'caudal.fold.grace.ms': '1000', 'retention.ms': '1000' });
    const key = fixture.key();
    const [coordinator, other] = await fixture.initialize(
      key,
      fixture.key(0, 'folded'),
      fixture.key(1, 'folded'),
    );
    assert.deepEqual(
      [fixture.gauge(coordinator, 'partitions'), fixture.gauge(coordinator, 'shards{state="active"}')],
      [3, 1],
    );
    await foldPartitions(fixture.client.cluster, { name: 'folded', count: 1 });
    await fixture.until(
      () =>
        fixture.broker(coordinator).metadata.image().topics.visibleByName.get('folded')!.partitions.length ===
        1,
    );
    assert.equal(fixture.gauge(coordinator, 'partitions'), 2);

    fixture.machines[coordinator - 1]!.pause();
    const deletion = deleteTopicsRequest({
      topics: [deleteTopicsRequestTopic({ name: 'jobs' })],
      timeoutMs: 20_000,
    });
    await fixture.client.cluster.askAdmin(deleteTopicsApi, deletion);
    assert.equal(await fixture.write(other, key, accepted(1)), 'UNKNOWN_TOPIC_OR_PARTITION');
    assert.equal(fixture.gauge(fixture.partition(shareStateTopicName, other).leader, 'partitions'), 1);
  }));

test('without share.version, nothing creates the topic of share state; with it, FindCoordinator does', () =>
  Fixture.play(async (fixture) => {
    const { cluster } = fixture.client;
    const key = fixture.key();
    const setLevel = async (maxVersionLevel: number, upgradeType: number): Promise<void> => {
      const featureUpdates = [
        updateFeaturesRequestFeatureUpdate({ feature: 'share.version', maxVersionLevel, upgradeType }),
      ];
      await cluster.askAdmin(updateFeaturesApi, updateFeaturesRequest({ featureUpdates }));
      await fixture.until(() =>
        ids.every(
          (id) =>
            (fixture.broker(id).metadata.image().features.get('share.version') ?? 0) === maxVersionLevel,
        ),
      );
    };
    const find = async (): Promise<string[]> => {
      const coordinatorKeys = [`a:b:${key.topicId}:0`, `${key.topicId}:0`, 'a:b:0', `a:${key.topicId}:x`];
      const request = findCoordinatorRequest({ keyType: 2, coordinatorKeys });
      const { coordinators } = await askBroker(fixture.world.machine('10.0.0.8').ports, '10.0.0.1', {
        api: findCoordinatorApi,
        version: 6,
        request,
      });
      return coordinators.map(({ errorCode }) => errorName(errorCode));
    };
    const invalid = Array<string>(3).fill('INVALID_REQUEST');
    await setLevel(0, 2);
    assert.deepEqual(await find(), ['COORDINATOR_NOT_AVAILABLE', ...invalid]);
    assert.equal(await fixture.write(1, key, accepted(1)), 'UNSUPPORTED_VERSION');
    assert.equal(fixture.broker(1).metadata.image().topics.visibleByName.has(shareStateTopicName), false);
    await setLevel(1, 1);
    assert.deepEqual(await find(), ['NONE', ...invalid]);
  }));

test('only a client with the rights of a broker finds a share coordinator', async () => {
  const world = new SimWorld(1);
  const { coordinators } = await world.run(async () => {
    await startBroker(world.machine('10.0.0.1'), { settings: flagsOf(withAuthorizer) });
    const request = findCoordinatorRequest({ keyType: 2, coordinatorKeys: ['a:AAAAAAAAAAAAAAAAAAAABQ:0'] });
    return askBroker(world.machine('10.0.0.9').ports, '10.0.0.1', {
      api: findCoordinatorApi,
      version: 6,
      request,
    });
  });
  assert.equal(errorName(coordinators[0]!.errorCode), 'CLUSTER_AUTHORIZATION_FAILED');
});
