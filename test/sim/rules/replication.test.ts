/** Rules 30 to 39 of docs/internals/cluster-rules.md, and others about replicas that follow and catch up. */
import assert from 'node:assert/strict';
import { brokerId } from '../../../common/base/brand.ts';
import { supportedFeatures } from '../../../broker/core/metadata/features.ts';
import { ClusterSafety } from '../../../broker/observe/safety.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  alterPartitionApi,
  alterPartitionRequestPartition,
} from '../../../common/protocol/generated/alter-partition.ts';
import {
  brokerRegistrationApi,
  brokerRegistrationRequest,
} from '../../../common/protocol/generated/broker-registration.ts';
import { frequentSnapshots, scenario, scenarioWith, twoInSync } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { SteadyWriter } from '../scenario/steady-writer.ts';

const withShortLag = scenarioWith('replica.lag.time.max.ms=1000');
const smallFetches = 'replica.fetch.max.bytes=1000';
const withSmallFetches = scenarioWith(smallFetches);
/** The balancer would move a replica away from a full disk. */
const withFixedReplicas = scenarioWith(smallFetches, 'auto.replica.rebalance.enable=false');
const withSnapshots = scenarioWith(frequentSnapshots);
const withFrequentChecks = scenarioWith('log.retention.check.interval.ms=1000');

withShortLag(
  'rule 15, rule 30: twenty elections under load keep the ISR full, and no write waits for half a second',
  async ({ cluster, client, admin }) => {
    await cluster.create(orders, [1, 2, 3]);
    const sizes = cluster.history(1, () => String(cluster.partition().isr.length));
    const writer = new SteadyWriter(cluster, client);
    for (let round = 1; round <= 20; round++) {
      await admin.move([0, 1, 2].map((at) => ((round + at) % 3) + 1));
      await writer.progress();
    }
    await writer.assertComplete(500);
    assert.deepEqual([cluster.partition().leaderEpoch, sizes], [20, ['3']]);
  },
);

withShortLag(
  'rule 30: a new leader waits a whole lag time for the first fetch of a follower',
  async ({ cluster, admin }) => {
    await cluster.create(orders, [2, 3]);
    cluster.cut(2, 3);
    await admin.move([3, 2]);
    await cluster.world.sleep(800);
    assert.equal(cluster.partition().isr.length, 2);
    await cluster.until(() => cluster.partition().isr.length === 1);
  },
);

scenario(
  'rule 31: the controller refuses an ISR without the leader, with a fenced broker, or of an old epoch',
  async ({ cluster, client }) => {
    await cluster.create(orders, [3, 2, 1]);
    cluster.kill(3);
    await cluster.until(() => cluster.partition().leader === 2);
    const before = cluster.partition();
    const { brokers, topics: known } = cluster.image;
    const propose = async (newIsr: number[], epochs = {}): Promise<string> => {
      const { leaderEpoch, partitionEpoch } = before;
      const newIsrWithEpochs = newIsr.map((brokerId) => ({ brokerId, brokerEpoch: -1 }));
      const partitions = [
        alterPartitionRequestPartition({ newIsrWithEpochs, leaderEpoch, partitionEpoch, ...epochs }),
      ];
      const topics = [{ topicId: known.visibleByName.get(orders)!.id, partitions }];
      const request = { brokerId: 2, brokerEpoch: brokers.get(before.leader)!.epoch, topics };
      const response = await client.ask(1, { api: alterPartitionApi, version: 3, request, port: 9093 });
      return errorName(response.topics[0]!.partitions[0]!.errorCode);
    };
    assert.equal(await propose([1]), 'INVALID_REQUEST');
    assert.equal(await propose([2, 1, 3]), 'INELIGIBLE_REPLICA');
    assert.equal(await propose([2], { leaderEpoch: 0 }), 'FENCED_LEADER_EPOCH');
    assert.equal(await propose([2], { partitionEpoch: 0 }), 'INVALID_UPDATE_VERSION');
    assert.deepEqual(cluster.partition(), before);
  },
);

scenario(
  'rule 32: a change of the controller leaves the partitions of other brokers as they are',
  async ({ cluster, client }) => {
    await cluster.create(orders, [2, 3]);
    const before = cluster.partition();
    const { follower } = cluster.replica(3);
    const writer = new SteadyWriter(cluster, client);
    cluster.kill(1);
    await cluster.world.sleep(5_000);
    assert.ok(cluster.controller > 1);
    await writer.assertComplete(250);
    assert.deepEqual([cluster.partition(), follower!.hasEnded], [before, false]);
  },
);

scenario(
  'rule 33: a leader that has lost acknowledged records from its page cache does not lead again without them',
  async ({ cluster, client }) => {
    await cluster.create(orders, [2, 3], { 'flush.mode': 'replicated' });
    await client.write(2, 'first');
    cluster.cutPower(2);
    cluster.cut(2, 3);
    await cluster.start([2]);
    assert.deepEqual(await cluster.values(2), []);
    const { isr, eligibleLeaderReplicas, leaderEpoch } = cluster.partition(orders, 2);
    assert.deepEqual([isr, eligibleLeaderReplicas, leaderEpoch], [[3], [], 1]);
    assert.deepEqual(await client.read(3), ['first']);
  },
);

scenario(
  'rule 33: after an unclean stop, a broker of Apache Kafka leaves the ELR also of a durable topic',
  async ({ cluster, client }) => {
    await cluster.create(orders, [2, 3], twoInSync);
    cluster.kill(3);
    await cluster.until(() => cluster.partition().eligibleLeaderReplicas.length === 1);
    const { clusterId } = cluster.broker(1).storage.identity;
    const { logDirs, endpoints } = cluster.image.brokers.get(brokerId(3))!;
    const request = brokerRegistrationRequest({
      brokerId: 3,
      clusterId,
      incarnationId: cluster.machine(3).ports.random.uuid(),
      listeners: [...endpoints],
      features: [...supportedFeatures],
      logDirs: [...logDirs],
    });
    await client.ask(1, { api: brokerRegistrationApi, version: 3, request, port: 9093 });
    assert.deepEqual(cluster.partition().eligibleLeaderReplicas, []);
  },
);

scenario(
  'rule 34: records that a leader has recovered are replicated and committed without a further write',
  async ({ cluster, client }) => {
    await cluster.create(orders, [2, 3]);
    cluster.kill(3);
    await client.write(2, 'first');
    cluster.cutPower(2);
    await cluster.start([2, 3]);
    assert.equal(cluster.broker(2).storage.replayedBatches, 1);
    await cluster.untilWhole();
    assert.deepEqual(await client.read(3), ['first']);
  },
);

scenario(
  'rule 35: a leader that reads an inverted bit repairs its file, and logs it',
  async ({ cluster, client, admin }) => {
    await cluster.create(orders, [2, 3, 1], twoInSync);
    for (const value of ['first', 'second']) await client.write(2, value);
    const { logPath } = cluster.log(2).active;
    await cluster.stop(2);
    await cluster.start([2]);
    await cluster.untilWhole();
    await admin.move([2, 3, 1]);
    const { disk } = cluster.machine(2);
    const position = Buffer.from(disk.readFile(logPath)).indexOf('first');
    disk.open(logPath, 'write').writeSync([Buffer.from('g')], position);

    assert.deepEqual(await cluster.client.read(orders), ['first', 'second']);
    assert.ok(cluster.warnings.includes('2: damaged records are repaired'));
    assert.ok(Buffer.from(disk.readFile(logPath)).includes('first'));
  },
);

withSmallFetches(
  'rule 9, rule 36: a long catch-up keeps its broker active, and delays no writer',
  async ({ cluster, client }) => {
    await cluster.create('history', [2, 3]);
    await cluster.create(orders, [1, 3], twoInSync);
    await cluster.stop(3);
    for (let count = 0; count < 100; count++) await cluster.client.produce('history', ['x'.repeat(1_000)]);
    cluster.world.network.delay('10.0.0.2', '10.0.0.3', 100);
    await cluster.start([3]);
    const fenced = cluster.history(1, () => String(cluster.isFenced(3)));
    await cluster.until(() => cluster.replica(3, 'history').follower?.mode.current === 'copy');

    const writer = new SteadyWriter(cluster, client, 100);
    await cluster.world.sleep(5_000);
    await writer.assertComplete(100);
    const safety = new ClusterSafety(cluster.broker(1));
    assert.deepEqual(safety.missingParts(), [{ kind: 'under-replicated', count: 1, names: ['history-0'] }]);
    await cluster.untilWhole();
    assert.deepEqual([fenced, safety.missingParts()], [['false'], []]);
  },
);

withSmallFetches(
  'after producers have stopped, a catch-up never pauses, and sends each request before it writes the last response',
  async ({ cluster, client, admin }) => {
    await cluster.create(orders, [2]);
    await cluster.create('earlier', [3]);
    for (let count = 0; count < 30; count++) await client.write(2, 'x'.repeat(1_000));
    await cluster.client.produce('earlier', ['x'.repeat(1_000)]);
    cluster.world.network.delay('10.0.0.2', '10.0.0.3', 50);
    const moved = admin.move([2, 3]);
    await cluster.until(() => cluster.replica(3)?.follower !== undefined);
    const follower = cluster.replica(3).follower!;
    const request = follower.request.bind(follower);
    const unwrittenAt: number[] = [];
    follower.request = (maxBytes) => {
      const { logEndOffset, writtenOffset } = follower.stored.log;
      unwrittenAt[logEndOffset] = logEndOffset - writtenOffset;
      return request(maxBytes);
    };
    await moved;
    await cluster.until(() => cluster.log(3).logEndOffset === 30);
    // The response with the first record begins the copy, which has a connection of its own.
    assert.deepEqual(unwrittenAt.slice(2, 30), Array(28).fill(1));
  },
);

for (const mode of ['durable', 'replicated'])
  withSmallFetches(
    `a follower joins the ISR if all records are deleted during its catch-up, with flush.mode=${mode}`,
    async ({ cluster, client }) => {
      await cluster.create(orders, [2, 3], { 'flush.mode': mode });
      await cluster.stop(3);
      for (let count = 0; count < 50; count++) await client.write(2, 'x'.repeat(1_000));
      cluster.world.network.delay('10.0.0.2', '10.0.0.3', 50);
      await cluster.start([3]);
      await cluster.until(() => cluster.replica(3).follower?.mode.current === 'copy');
      const { stored } = cluster.replica(2);
      await cluster
        .broker(2)
        .storage.store.deleteRecordsBefore(stored, stored.log.logEndOffset, 'delete-records');
      await cluster.untilWhole();
      assert.equal(cluster.log(3).logStartOffset, 50);
    },
  );

for (const mode of ['durable', 'replicated'])
  withFixedReplicas(
    `a follower whose disk is full again and again during its catch-up leaves out no record, with flush.mode=${mode}`,
    async ({ cluster, client }) => {
      const { world } = cluster;
      await cluster.create(orders, [2, 3], { 'flush.mode': mode });
      await cluster.stop(3);
      for (let count = 0; count < 100; count++) await client.write(2, 'x'.repeat(1_000));
      world.network.delay('10.0.0.2', '10.0.0.3', 10);
      await cluster.start([3]);
      await cluster.until(() => cluster.replica(3).follower?.mode.current === 'copy');
      // The log of the leader grows fast, so the follower sends each request before it writes the last response. The disk rejects
      // that write, and has space again when the next response arrives.
      const { disk } = cluster.machine(3);
      for (let times = 0; times < 30; times++) {
        disk.capacityBytes = disk.usedBytes;
        await world.sleep(world.prng.between(1, 10));
        disk.capacityBytes = Infinity;
        for (let count = 0; count < 5; count++) await client.write(2, 'x'.repeat(1_000));
      }
      await cluster.untilWhole();
      assert.equal((await cluster.values(3)).length, 250);
    },
  );

for (const role of ['follower', 'leader'])
  withSmallFetches(
    `a ${role} returns to the write-ahead log, although its copy has ended under flush.mode=replicated`,
    async ({ cluster, client, admin }) => {
      await cluster.create(orders, [2, 3]);
      await cluster.stop(3);
      for (let count = 0; count < 30; count++) await client.write(2, 'x'.repeat(1_000));
      cluster.world.network.delay('10.0.0.2', '10.0.0.3', 50);
      await cluster.start([3]);
      await cluster.until(() => cluster.replica(3).follower?.mode.current === 'copy');
      await admin.set('topic', 'flush.mode', 'replicated');
      if (role === 'leader') {
        cluster.kill(2);
        await cluster.until(() => cluster.isFenced(2));
        await admin.elect('unclean');
        await cluster.until(() => cluster.replica(3).leader !== undefined);
        await cluster.start([2]);
      }
      await cluster.untilWhole();
      const { stored } = cluster.replica(3);
      await admin.set('topic', 'flush.mode', 'durable');
      await cluster.until(() => stored.log.config.flushMode === 'durable');
      assert.notEqual(stored.acksAfter, 'checkpoint', 'an in-sync replica does not continue its old copy');
      await cluster.until(() => stored.acksAfter === 'wal');
    },
  );

withSmallFetches(
  'a follower joins the ISR after two checkpoints, although each checkpoint takes longer than new records stay in memory',
  async ({ cluster, client }) => {
    await cluster.create(orders, [2, 3]);
    // By chance, no record may arrive during a checkpoint.
    for (let round = 0; round < 4; round++) {
      await cluster.stop(3);
      for (let count = 0; count < 50; count++) await client.write(2, 'x'.repeat(1_000));
      await cluster.start([3]);
      await cluster.until(() => cluster.replica(3).follower?.mode.current === 'copy');
      const { checkpointer } = cluster.broker(3).storage;
      const before = checkpointer.completed;
      while (!cluster.partition().isr.includes(brokerId(3))) {
        assert.ok(checkpointer.completed <= before + 2, 'the follower is still outside of the ISR');
        await client.write(2, 'x', { acks: 1 });
        // As if the records of other partitions had filled the cache.
        cluster.log(3).tail.clear();
      }
    }
  },
);

scenario(
  'rule 37: a broker whose disk is erased under load gets back its replicas, its vote and its leaderships',
  async ({ cluster, client }) => {
    await cluster.create(orders, 3, twoInSync);
    const writer = new SteadyWriter(cluster, client, 500);
    await writer.progress();
    cluster.erase(1);
    await cluster.world.sleep(1_000);
    await cluster.start([1]);
    await cluster.until(() => cluster.partitions().some(({ leader }) => leader === 1));
    await writer.assertComplete(1_500);
    assert.ok(cluster.broker(1).quorum!.node.raft.isVoter);
    for (const { isr } of cluster.partitions()) assert.deepEqual(isr.toSorted(), [1, 2, 3]);
  },
);

scenario(
  'rule 9, rule 37: the next broker may stop as soon as the cluster has recovered from an erased disk',
  async ({ cluster }) => {
    await cluster.create(orders, 3, twoInSync);
    cluster.erase(3);
    await cluster.start([3]);
    const safety = new ClusterSafety(cluster.broker(1));
    await cluster.until(
      () => safety.missingParts().length === 0 && safety.lossesWithout(new Set([2])).length === 0,
    );
    assert.ok(cluster.broker(1).quorum!.node.raft.voters.has(cluster.broker(3).quorum!.node.self));
    cluster.kill(2);
    await cluster.client.produce(orders, ['first']);
  },
);

withSnapshots(
  'rule 38: a folder that the metadata does not know is set aside, and never served',
  async ({ cluster, client, admin }) => {
    await cluster.create(orders, [3]);
    await client.write(3, 'old');
    await cluster.stop(3);
    cluster.machine(3).disk.makeDirectory('/data/orders-1');
    await admin.deleteTopic();
    await admin.trimMetadataLog();
    await cluster.start([3]);
    await cluster.create(orders, [3]);
    await cluster.until(() => cluster.replica(3).leader !== undefined);
    await client.write(3, 'new');
    assert.deepEqual(await client.read(3), ['new']);
    assert.deepEqual(cluster.folders(3), ['orders-0', 'orders-0 stray', 'orders-1']);
  },
);

scenario(
  'rule 39: a follower keeps acknowledged records above its high watermark over a restart',
  async ({ cluster, client }) => {
    await cluster.create(orders, [2, 3], twoInSync);
    const response = client.write(2, 'first');
    await cluster.until(() => cluster.log(3).logEndOffset === 1);
    cluster.cut(2, 3);
    assert.equal(await response, 0);
    cluster.kill(3);
    await cluster.start([3]);
    assert.equal(cluster.replica(3).highWatermark, 0);
    cluster.erase(2);
    cluster.heal();
    await cluster.start([2]);
    assert.deepEqual(await cluster.client.read(orders), ['first']);
  },
);

withFrequentChecks(
  'compaction, and retention after a change of the configuration, hold on every replica',
  async ({ cluster, client, admin }) => {
    await cluster.create(orders, [1, 2, 3], { 'cleanup.policy': 'compact', 'segment.ms': '1000' });
    for (const value of ['old', 'new', 'active']) {
      await client.write(1, value, { key: value === 'active' ? 'b' : 'a' });
      await cluster.world.sleep(2_000);
    }
    for (const id of [1, 2, 3]) {
      await cluster.until(() => cluster.log(id).cleanedOffset >= 2);
      assert.deepEqual(await cluster.values(id), ['new', 'active']);
    }
    await admin.set('topic', 'cleanup.policy', 'delete');
    await admin.set('topic', 'retention.ms', 1);
    await cluster.until(() => [1, 2, 3].every((id) => cluster.log(id).size === 0));
  },
);

scenario(
  'an unclean election needs a request, is logged, and readers with a leader epoch detect the loss',
  async ({ cluster, client, admin }) => {
    await cluster.create(orders, [2, 3]);
    await client.write(2, 'first');
    await cluster.stop(3);
    await client.write(2, 'lost');
    cluster.cut(2, 3);
    await cluster.start([3]);
    cluster.kill(2);
    await cluster.world.sleep(10_000);
    assert.equal(cluster.partition().leader, -1);

    await admin.elect('unclean');
    await cluster.client.produce(orders, ['second']);
    assert.ok(cluster.warnings.includes('3: unclean leader election: committed records may be lost'));
    const { divergingEpoch } = await client.fetch(3, { fetchOffset: 2, lastFetchedEpoch: 0 });
    assert.deepEqual([divergingEpoch.epoch, divergingEpoch.endOffset], [0, 1]);
  },
);

scenarioWith('min.insync.replicas=2')(
  "a follower is not elected after its leader has committed alone, with a lower minimum in its file than the controller's",
  async ({ cluster, client }) => {
    await cluster.stop(2);
    await cluster.startWith(2, ['min.insync.replicas=1']);
    await cluster.create(orders, [2, 3]);
    await cluster.stop(3);
    await cluster.until(() => cluster.partition(orders, 2).isr.length === 1);
    assert.equal(cluster.controller, 1);
    assert.equal(await client.write(2, 'acknowledged'), 0);
    cluster.cutPower(2);
    await cluster.start([3]);
    await cluster.until(() => cluster.isFenced(2) && !cluster.isFenced(3));
    assert.equal(cluster.partition().leader, -1);
    await cluster.start([2]);
    await cluster.untilWhole();
    assert.deepEqual(await cluster.values(3), ['acknowledged']);
  },
);
