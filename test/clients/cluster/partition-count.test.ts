/**
 * A topic grows from 4 to 12 partitions and folds back, under Java, librdkafka, kafkajs, sarama and aiokafka. No send fails, each record is
 * in the log once, no group skips one, and each key stays in order. Some groups are away during each change, so they have a backlog.
 *
 * In the form `short`, a broker is killed when the fold begins, and a date ends the drain. CI runs that one. The long form has three others:
 * - `full`: a broker is killed in each phase, one fold is undone, and a retention of a minute ends the drain.
 * - `load` is the short form with 20,000 records a second, which only one classic and one KIP-848 group read.
 * - `bestEffort` shows that the order needs the barrier.
 */
import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { after, before, describe, test } from 'node:test';
import { barrierConfig, barrierStateOf, outcomeConfig } from '../../../common/base/order-barrier.ts';
import type { Fold, FoldPhase } from '../../../common/protocol/fold.ts';
import { createPartitions, createTopics } from '../../../client/admin/admin.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { alterTopicConfigs, describeTopicConfigs } from '../../../client/admin/configs.ts';
import { describeFolds, foldPartitions } from '../../../client/admin/folds.ts';
import { commitOffsets, committedOffsets } from '../../../client/groups/group-offsets.ts';
import { clusterAt } from '../../support/history/chaos-cluster.ts';
import { aiokafka, confluent, java, kafkajs, sarama } from '../conformance/clients.ts';
import type { DriverClient } from '../conformance/driver-client.ts';
import { Fixture } from '../conformance/fixture.ts';
import { brokerSettings } from '../conformance/group/matrix.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { isLongForm } from '../../support/length.ts';
import { patienceMs } from '../../support/patience.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { mustHold } from '../../support/violation.ts';
import { KeyedGroup, KeyedWriter, until } from './keyed-clients.ts';

const topic = 'keyed';
const skip = await skipWithout('java', 'python', 'go');

type Form = 'short' | 'full' | 'load' | 'bestEffort';
const forms: readonly Form[] = isLongForm ? ['full', 'load', 'bestEffort'] : ['short'];
for (const form of forms) describe(`the form ${form}`, { skip }, () => testForm(form));

function testForm(form: Form): void {
  const isFull = form === 'full';
  const isStrict = form !== 'bestEffort';
  const isLoaded = form === 'load';
  let fixture: Fixture<CaudalCluster>;
  let admin: Cluster;
  let clients: DriverClient[];
  let writers: KeyedWriter[];
  let steady: KeyedGroup[];
  /** These groups leave before each change. */
  let late: KeyedGroup[];
  let kills = 0;

  before(async () => {
    const settings = {
      ...brokerSettings,
      'min.insync.replicas': '2',
      'offsets.topic.num.partitions': '3',
      'transaction.state.log.num.partitions': '1',
      'log.retention.check.interval.ms': '1000',
      'group.consumer.session.timeout.ms': '30000',
      'group.consumer.heartbeat.interval.ms': '2000',
    };
    fixture = new Fixture(await CaudalCluster.start(3, settings));
    admin = clusterAt(fixture.peer.bootstrap, patienceMs);
    const kinds = [java, confluent, kafkajs, sarama, aiokafka];
    clients = (await Promise.all(kinds.map((kind) => fixture.client(kind)))) as DriverClient[];
    const keys = isFull ? 48 : 16;
    const manyKeys = isLoaded ? 2_000 : keys;
    // The drivers of kafkajs and sarama send one record at a time.
    writers = clients.map(
      (client, at) =>
        new KeyedWriter(client, topic, [kafkajs, sarama].includes(kinds[at]!) ? keys : manyKeys),
    );
    writers.push(new KeyedWriter(clients[0]!, topic, manyKeys, 'java-transactions'));
    const group = (
      client: DriverClient,
      name: string,
      protocol: 'classic' | 'consumer' = 'classic',
    ): KeyedGroup =>
      new KeyedGroup(client, {
        groupId: `${client.name}-${name}`,
        topics: [topic],
        reset: 'latest',
        protocol,
      });
    const classic = (isLoaded ? clients.slice(0, 1) : clients).map((client) => group(client, 'steady'));
    steady = [...classic, group(clients[1]!, '848', 'consumer')];
    late = clients
      .slice(0, isLoaded ? 0 : form === 'short' ? 1 : undefined)
      .map((client) => group(client, 'late'));
  });

  after(async () => {
    await Promise.allSettled(writers?.map((writer) => writer.stop()) ?? []);
    admin?.close();
    await fixture?.close();
  });

  const all = (): KeyedGroup[] => [...steady, ...late];
  const progress = (rounds: number): Promise<unknown> =>
    Promise.all(writers.map((one) => one.progress(rounds)));
  const sentRecords = (): number => writers.reduce((sum, { keys, rounds }) => sum + keys.length * rounds, 0);
  const untilRead = (): Promise<unknown> => Promise.all(all().map((group) => group.untilRead(writers)));
  const currentFold = async (): Promise<Fold | undefined> =>
    (await admin.retry(() => describeFolds(admin, [topic]))).get(topic);
  const untilPhase = (phase: FoldPhase | undefined): Promise<void> =>
    until(
      () => `the fold does not reach the phase ${phase}`,
      async () => (await currentFold())?.phase === phase,
    );
  const configure = (key: string, value: string | number): Promise<void> =>
    admin.retry(() => alterTopicConfigs(admin, topic, { set: new Map([[key, String(value)]]), remove: [] }));
  const fold = (count: number, drainUntilMs = -1): Promise<void> =>
    admin.retry(() => foldPartitions(admin, { name: topic, count, drainUntilMs }));

  async function killNext(): Promise<void> {
    const broker = fixture.peer.broker(1 + (kills++ % 3));
    await broker.kill();
    await progress(2);
    await broker.start();
    await fixture.peer.untilReplicated();
  }

  async function barrierState(): Promise<string> {
    const entries = (await admin.retry(() => describeTopicConfigs(admin, [topic]))).get(topic)!;
    const [barrier, outcome] = [barrierConfig, outcomeConfig].map(
      (key) => entries.find(({ name }) => name === key)!,
    );
    const { state, reason } = barrierStateOf(barrier!.value!, outcome!.value!)!;
    return `${state} ${reason}`.trim();
  }

  /** The late groups return when all producers have noticed the change. */
  async function withBacklog(change: () => Promise<unknown>, hasKill: boolean): Promise<void> {
    await Promise.all(late.map((group) => group.leave()));
    await progress(2);
    await change();
    if (hasKill) await killNext();
    await progress(5);
    await Promise.all(late.map((group) => group.join(isFull ? 3 : 1)));
    await untilRead();
  }

  async function untilOrderIsKept(): Promise<void> {
    if (!isStrict) return;
    await until(
      () => 'the barrier does not end',
      async () => (await barrierState()) !== 'holding',
    );
    assert.equal(await barrierState(), 'kept');
  }

  async function begin(): Promise<void> {
    const configs = new Map([
      ['caudal.ordering', isStrict ? 'strict' : 'bestEffort'],
      ['caudal.fold.grace.ms', '4000'],
      ['file.delete.delay.ms', '0'],
      ...(isFull ? ([['caudal.ordering.timeout.ms', '150000']] as const) : []),
    ]);
    const [created] = await createTopics(admin, [
      { name: topic, partitions: 4, replicationFactor: 3, configs },
    ]);
    assert.ifError(created!.error);
    // Without these offsets, `latest` would skip the first records.
    const offsets = [0, 1, 2, 3].map((partition) => ({ topic, partition, offset: 0 }));
    for (const { options } of all())
      assert.deepEqual(await commitOffsets(admin, options.groupId, offsets), []);
    await Promise.all(all().map((group) => group.join(1)));
    for (const writer of writers) writer.start();
    await progress(2);
    for (const { options } of all())
      await until(
        () => `${options.groupId} does not commit`,
        async () => (await committedOffsets(admin, options.groupId)).some(({ offset }) => offset > 0),
      );
  }

  async function grow(): Promise<void> {
    await withBacklog(async () => {
      assert.ifError((await createPartitions(admin, new Map([[topic, 12]])))[0]!.error);
    }, isFull);
    if (isFull || !isStrict) return untilOrderIsKept();
    // The barrier would wait for producers with old metadata, for half of its timeout.
    await configure('caudal.ordering', 'bestEffort');
    await until(
      () => 'the barrier does not end',
      async () => (await barrierState()) !== 'holding',
    );
    await configure('caudal.ordering', 'strict');
  }

  /** A producer learns of them only when it refreshes its metadata. */
  async function untilNewPartitionsAreUsed(): Promise<void> {
    const group = steady[0]!;
    for (const { name } of writers)
      await until(
        () => `${name} writes to no new partition`,
        async () => {
          await group.untilRead(writers);
          return group.places
            .entries()
            .some(([value, { partition }]) => value.startsWith(`${name}/`) && partition >= 4);
        },
      );
  }

  async function foldAndUndo(): Promise<void> {
    await withBacklog(() => fold(4), false);
    await untilOrderIsKept();
    await withBacklog(() => fold(12), true);
    await untilOrderIsKept();
    await untilPhase(undefined);
  }

  /** Returns the ends of the closed partitions. */
  async function foldUntilGone(): Promise<readonly number[]> {
    await withBacklog(() => fold(4), true);
    await untilPhase('drain');
    const { ends } = (await currentFold())!;
    await untilOrderIsKept();
    if (isFull) {
      await killNext();
      await untilRead();
      await configure('retention.ms', 60_000);
    } else await fold(4, Date.now());
    await untilPhase('gone');
    if (isFull) await killNext();
    await progress(3);
    return ends;
  }

  async function closedFolders(): Promise<string[]> {
    const names = await Promise.all(
      Array.from(fixture.peer.brokers.values(), (one) => readdir(one.dataFolder)),
    );
    return names.flat().filter((name) => name.startsWith(topic) && !/^keyed-[0-3]$/.test(name));
  }

  test('real clients lose nothing while a topic grows and folds', async (t) => {
    await begin();
    await grow();
    await untilNewPartitionsAreUsed();
    if (isFull) await foldAndUndo();
    const beganAt = performance.now();
    const sentBefore = sentRecords();
    const ends = await foldUntilGone();
    const rate = (1000 * (sentRecords() - sentBefore)) / (performance.now() - beganAt);
    t.diagnostic(`${Math.round(rate)} records a second during the fold`);
    // The grace period begins with the last write to a closed partition.
    await Promise.all(writers.map((writer) => writer.stop()));
    await untilPhase(undefined);
    await until(
      () => 'folders of closed partitions are left',
      async () => (await closedFolders()).length === 0,
    );
    // An admin client may still have a connection to a broker that was killed.
    let listed: unknown;
    for (const client of clients)
      await until(
        () => `${client.name} does not list 4 partitions: ${String(listed)}`,
        async () => (listed = await client.describeTopic(topic).catch(String)) === 4,
      );
    // A producer of librdkafka never lowers its number of partitions, so it needs a restart. The others notice the change.
    writers[1]!.client = (await fixture.clientApart(confluent)) as DriverClient;
    for (const writer of writers) writer.start();
    await progress(2);
    await Promise.all(writers.map((writer) => writer.stop()));
    await untilRead();

    for (const { options } of all())
      assert.equal((await committedOffsets(admin, options.groupId)).length, 4, options.groupId);
    const { places } = steady[0]!;
    for (const [value, { partition, offset }] of places) {
      assert.equal(partition % 4, places.get(value.replace(/:\d+$/, ':0'))!.partition, value);
      assert.ok(partition < 4 || offset < ends[partition - 4]!, `${value} is in a closed partition`);
    }
    t.diagnostic(`${places.size} records, ${all().length} groups, ${kills} kills`);
  });

  // A test of its own, so that it also judges the records that were read before a failure of the first one.
  test('no group has read a record at two places, or out of the order of its key', async (t) => {
    const duplicates = all().flatMap((group) =>
      group.duplicates.map((value) => `${group.options.groupId} ${value}`),
    );
    await mustHold('each record is stored once', () => assert.deepEqual(duplicates, []));
    const inversions = all().flatMap((group) =>
      group.inversions.map((value) => `${group.options.groupId} ${value}`),
    );
    t.diagnostic(`${inversions.length} inversions`);
    if (isStrict) await mustHold('each key stays in order', () => assert.deepEqual(inversions, []));
    else assert.notDeepEqual(inversions, []);
  });
}
