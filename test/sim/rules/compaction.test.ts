/** All replicas of a compacted partition serve the same committed records, however long one of them was away. */
import assert from 'node:assert/strict';
import { brokerId } from '../../../common/base/brand.ts';
import { isControlBatch, batchBytes, batchRecordsCount } from '../../../common/protocol/record-batch.ts';
import { tableOf } from '../world/served-records.ts';
import { wholeLog } from '../world/whole-log.ts';
import { type Actors, scenarioWith } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { simProducer } from '../transactions/sim-producer.ts';

const withShortExpiries = scenarioWith(
  'log.cleaner.backoff.ms=200',
  'log.retention.check.interval.ms=200',
  'producer.id.expiration.ms=1000',
  // One batch in each response, so that a story can stop a copy after any batch.
  'replica.fetch.max.bytes=1',
);
const compaction = {
  'cleanup.policy': 'compact',
  'delete.retention.ms': '500',
  'max.compaction.lag.ms': '300',
};
const withoutCleaner = ['log.cleaner.enable=false'];

/** A story about a compacted topic. The topic is deleted in the end, because its replicas have different bytes. */
function story(title: string, play: (topic: CompactedTopic, actors: Actors) => Promise<void>): void {
  withShortExpiries(title, async (actors) => {
    await play(new CompactedTopic(actors), actors);
    await actors.admin.deleteTopic();
  });
}

class CompactedTopic {
  readonly #actors: Actors;

  constructor(actors: Actors) {
    this.#actors = actors;
  }

  create(replicas: readonly number[]): Promise<void> {
    return this.#actors.cluster.create(orders, replicas, compaction);
  }

  async write(key: string, value: string | null): Promise<void> {
    const { cluster, client } = this.#actors;
    await cluster.until(() => cluster.brokers.has(cluster.partition().leader));
    const { leader } = cluster.partition();
    await cluster.until(() => cluster.replica(leader).leader !== undefined);
    assert.equal(typeof (await client.write(leader, value, { key })), 'number');
  }

  /** Writes one record in a transaction, and returns the function that ends the transaction. */
  async begin(key: string, value: string): Promise<(commits: boolean) => Promise<void>> {
    const { cluster, admin } = this.#actors;
    const producer = simProducer(admin.client, key);
    const identity = await producer.init({ timeoutMs: 60_000 });
    await producer.produce(identity, { topic: orders, key, value });
    return async (commits) => {
      await producer.end(identity, commits);
      const leader = cluster.replica(cluster.partition().leader);
      await cluster.until(() => leader.lastStableOffset === leader.stored.log.logEndOffset);
    };
  }

  /** Rewrites one key for five seconds. That is enough for several compactions, and for every expiry. */
  async keepCompacting(): Promise<void> {
    for (let count = 0; count < 20; count++) {
      await this.write('filler', 'x');
      await this.#actors.cluster.world.sleep(250);
    }
  }

  /** Asserts that each replica serves this table, and has no open transaction. */
  async assertServed(table: Readonly<Record<string, string>>): Promise<void> {
    const { cluster, client } = this.#actors;
    await cluster.untilWhole();
    const { replicas, leader } = cluster.partition();
    const end = cluster.log(leader).logEndOffset;
    for (const id of replicas) {
      await cluster.until(() => cluster.replica(id).highWatermark === end);
      assert.equal(cluster.replica(id).lastStableOffset, end, `broker ${id} has an open transaction`);
      assert.deepEqual(tableOf(await client.served(id)), { ...table, filler: 'x' }, `on broker ${id}`);
    }
  }

  /** Adds broker 1 as a replica. It copies the first batch from broker 2, and the others from broker 3. */
  async copyFromTwoLeaders(): Promise<void> {
    const { cluster, admin } = this.#actors;
    if (cluster.partition().leader !== 2) await admin.move([2, 3]);
    const replica = () => cluster.broker(1).replicas.visibleTopicByName(orders)?.replicas[0];
    const copying = cluster.until(() => (replica()?.stored.log.logEndOffset ?? 0) > 0);
    await Promise.all([admin.beginMove([2, 3, 1]), copying.then(() => cluster.kill(2))]);
    await cluster.until(() => cluster.partition().isr.includes(brokerId(1)));
    await cluster.start([2]);
  }

  /** Number of transaction markers in the log of a broker. */
  async markersOn(id: number): Promise<number> {
    const log = await wholeLog(this.#actors.cluster.log(id));
    let markers = 0;
    for (let at = 0; at < log.length; at += batchBytes(log, at))
      if (isControlBatch(log, at)) markers += batchRecordsCount(log, at);
    return markers;
  }
}

story(
  'a replica that was away does not serve a key that was deleted meanwhile',
  async (topic, { cluster }) => {
    await topic.create([1, 2, 3]);
    await topic.write('deleted', 'old');
    await cluster.stop(3);
    await topic.write('deleted', null);
    await topic.keepCompacting();
    await cluster.start([3]);
    await topic.assertServed({});
  },
);

for (const commits of [false, true])
  story(
    `a replica that was away learns that a transaction was ${commits ? 'committed' : 'aborted'} meanwhile`,
    async (topic, { cluster }) => {
      await topic.create([1, 2, 3]);
      const end = await topic.begin('key', 'in transaction');
      await cluster.stop(3);
      await end(commits);
      if (commits) await topic.write('key', 'newer');
      await topic.keepCompacting();
      await cluster.start([3]);
      await topic.assertServed(commits ? { key: 'newer' } : {});
    },
  );

story('tombstones and markers are removed once the replica is back', async (topic, { cluster, client }) => {
  await topic.create([1, 2, 3]);
  const end = await topic.begin('aborted', 'in transaction');
  await cluster.stop(3);
  await end(false);
  await topic.write('deleted', null);
  await topic.keepCompacting();
  await cluster.start([3]);
  await cluster.untilWhole();
  await topic.keepCompacting();
  await topic.assertServed({});
  for (const id of [1, 2, 3]) {
    assert.deepEqual(new Set((await client.served(id)).map(([key]) => key)), new Set(['filler']));
    assert.equal(await topic.markersOn(id), 0);
  }
});

story(
  'a new replica gets the tombstone of a record that it copied from another leader',
  async (topic, { cluster }) => {
    await topic.create([2, 3]);
    await cluster.stop(2);
    await cluster.startWith(2, withoutCleaner);
    await cluster.untilWhole();
    await topic.write('deleted', 'old');
    await topic.write('deleted', null);
    await topic.keepCompacting();
    await topic.copyFromTwoLeaders();
    await topic.assertServed({});
  },
);

story(
  'a new replica gets the commit marker of a record that it copied from another leader',
  async (topic, { cluster }) => {
    await topic.create([2, 3]);
    await (await topic.begin('key', 'in transaction'))(true);
    await topic.keepCompacting();
    await cluster.stop(2);
    await cluster.startWith(2, withoutCleaner);
    await cluster.untilWhole();
    // Broker 2 has compacted past the marker, and still has the record. Broker 3 removes the record.
    await topic.write('key', 'newer');
    await topic.keepCompacting();
    await topic.copyFromTwoLeaders();
    await topic.assertServed({ key: 'newer' });
  },
);

story(
  'a replica that was removed and added again while it was away copies the log again',
  async (topic, { cluster, admin }) => {
    await topic.create([1, 2, 3]);
    await topic.write('deleted', 'old');
    await cluster.stop(3);
    await admin.move([1, 2]);
    await topic.write('deleted', null);
    await topic.keepCompacting();
    await admin.beginMove([1, 2, 3]);
    await cluster.start([3]);
    await topic.assertServed({});
  },
);

story(
  'a leader that has copied a compacted log makes its old leader drop an uncommitted record',
  async (topic, { cluster, client, admin }) => {
    await cluster.start([4]);
    await topic.create([3, 2, 4]);
    await topic.write('kept', 'first');
    await cluster.stop(4);
    cluster.cut(3, 2);
    assert.equal(await client.write(3, 'never committed', { acks: 1 }), 1);
    cluster.kill(3);
    // The link stays cut until broker 2 leads, because it would deliver the response with the record.
    await cluster.until(() => cluster.partition().leader === 2);
    cluster.heal();
    assert.equal(cluster.log(2).logEndOffset, 1, 'the new leader must not have the record');
    // Compaction removes the first records of the new leader epoch.
    await topic.keepCompacting();
    await cluster.start([4]);
    await cluster.until(() => cluster.partition().isr.length === 2);
    await admin.move([4, 2, 3]);
    await cluster.start([3]);
    await topic.assertServed({ kept: 'first' });
  },
);

story(
  'a replica gets a key back that it had compacted because of a record that an unclean election has lost',
  async (topic, { cluster, admin }) => {
    await topic.create([1, 2]);
    await admin.set('topic', 'min.insync.replicas', 1);
    await topic.write('kept', 'old');
    await topic.write('filler', 'x');
    await topic.write('last', 'shared');
    await cluster.stop(2);
    await topic.write('kept', 'lost');
    await topic.keepCompacting();
    cluster.kill(1);
    await cluster.start([2]);
    await cluster.until(() => cluster.partition().leader === -1 && !cluster.isFenced(2));
    await admin.elect('unclean');
    await cluster.start([1]);
    await topic.assertServed({ kept: 'old', last: 'shared' });
  },
);
