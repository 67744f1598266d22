// ConsumerGroups on a real API server and a broker process, with members of real clients:
// - The status lists the members, and is not written while nothing changes.
// - Share groups are scaled by their backlog.
// - Records that will expire unread, or have, are reported.
// - Settings, rebalance requests and deletion take effect.
// - Offsets are reset while members (kafkajs; Java and librdkafka in one group) read and commit. All members resume at the first
//   record at or after the given time, and no late commit overwrites the reset.

import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from '../../../client/cluster.ts';
import { alterTopicConfigs, describeConfigs } from '../../../client/admin/configs.ts';
import { groupStatus } from '../../../client/groups/group-control.ts';
import { committedOffsets } from '../../../client/groups/group-offsets.ts';
import { listGroups } from '../../../client/groups/groups.ts';
import { type ClientKind, confluent, java, kafkajs } from '../../clients/conformance/clients.ts';
import type { GroupClient, Member } from '../../clients/conformance/group/member.ts';
import { caudalCommand } from '../../support/caudal.ts';
import { skipWithoutApiServer } from '../../support/kubernetes/packages.ts';
import { mustRun } from '../../support/process.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { ownClient } from '../../support/own-client.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';
import { GroupCluster, ready, until } from './group-cluster.ts';
import { testShareGroups } from './share-group-stories.ts';

const skip = (await skipWithoutApiServer()) || (await skipWithout('java', 'python'));

describe('a ConsumerGroup with members of real clients', { skip }, () => {
  let cluster: GroupCluster;
  let wire: WireClient;
  let kafka: Cluster;
  const clients: GroupClient[] = [];
  /** Members of the group `orders`. */
  let readers: readonly Member[] = [];

  before(async () => {
    cluster = await GroupCluster.start({
      settings: {
        'group.initial.rebalance.delay.ms': '100',
        'log.retention.check.interval.ms': '500',
        'log.retention.ms': '-1',
        'share.coordinator.state.topic.num.partitions': '1',
        'group.consumer.min.session.timeout.ms': '10000',
      },
    });
    wire = await WireClient.connect(cluster.broker.bootstrap);
    kafka = ownClient(cluster.broker.bootstrap);
  });
  after(async () => {
    for (const client of clients) await client.close();
    kafka?.close();
    await wire?.close();
    await cluster?.stop();
  });

  async function started(kind: ClientKind): Promise<GroupClient> {
    const client = await kind.start(cluster.broker.bootstrap);
    clients.push(client);
    return client;
  }

  async function listsMembers(): Promise<void> {
    await wire.createTopic('told', { partitions: 2 });
    await wire.append('told', batchOf([record('a'), record('b')]), 0);
    const pod = { kind: 'Pod', apiVersion: 'v1', metadata: { name: 'reader-0' } };
    await cluster.apply({ ...pod, spec: { containers: [{ name: 'reader', image: 'none.invalid/reader' }] } });
    await cluster.patchStatus('pod', 'reader-0', { podIP: '127.0.0.1', podIPs: [{ ip: '127.0.0.1' }] });
    const member = await (await started(kafkajs)).join({ groupId: 'told', topics: ['told'] });
    await cluster.applyGroup('told', { maxLag: 1 });
    const status = await cluster.until('told', 'one member has read all', ({ members, partitions }) => {
      return (
        members?.length === 1 && partitions?.find(({ partition }) => partition === 0)?.committedOffset === 2
      );
    });
    assert.deepEqual(
      [
        status.state,
        status.protocol,
        status.memberCount,
        status.members?.[0]?.pod,
        status.members?.[0]?.partitions,
      ],
      ['Stable', 'classic', 1, 'reader-0', 2],
    );
    assert.deepEqual(status.topics, ['told']);
    assert.ok(status.lastRebalance !== undefined);
    assert.equal(status.partitions?.[0]?.memberId, status.members?.[0]?.memberId);
    assert.match(await cluster.kubectl('get', 'cgr', 'told'), /Stable +1 +0 +True/);
    const written = async (): Promise<string | undefined> =>
      (await cluster.group('told')).metadata.resourceVersion;
    const version = await written();
    await sleep(35_000);
    assert.equal(await written(), version);
    assert.match((await groupStatus(kafka, 'told'))!.owner, /^ConsumerGroup\/[^/]+\/told$/);
    await member.leave();
    const left = await cluster.until('told', 'no member is left', ({ memberCount }) => memberCount === 0);
    assert.deepEqual([left.state, left.members ?? []], ['Empty', []]);
  }

  // The first test mostly waits.
  describe('at the same time', { concurrency: true }, () => {
    test(
      'the status lists the members with their pods, and is not written while nothing changes',
      listsMembers,
    );
    testShareGroups(() => [cluster, wire]);
  });

  test('status, Events, metrics and the command warn a late group, and then name the records that it has lost', async () => {
    const timestamp = Math.floor(Date.now() / 1000) * 1000 - 3_600_000;
    const twoOld = batchOf([record('a', { timestamp }), record('b', { timestamp })]);
    await wire.createTopic('late', { configs: { 'retention.ms': '7200000' } });
    await wire.append('late', twoOld);
    const client = await started(kafkajs);
    const readTo = async (end: number): Promise<void> => {
      const member = await client.join({ groupId: 'late', topics: ['late'] });
      await until(
        'the group has committed',
        async () => (await committedOffsets(kafka, 'late'))[0]?.offset === end,
      );
      await member.leave();
    };
    const metrics = async (): Promise<string> =>
      (await fetch(`http://${cluster.broker.admin}/metrics`)).text();
    await readTo(2);
    await wire.append('late', twoOld);
    await until('about an hour is left', async () =>
      /^caudal_group_expiry_seconds.*"late".* 3[2-5]\d\d$/m.test(await metrics()),
    );
    await cluster.applyGroup('late', { retentionWarningSeconds: 4000 });
    await until('an Event warns', async () =>
      (await cluster.kubectl('get', 'events')).includes('RecordsExpireSoon'),
    );

    await alterTopicConfigs(kafka, 'late', { set: new Map([['retention.ms', '1800000']]), remove: [] });
    await until('the records are deleted', async () =>
      /^kafka_topic_partition_oldest_offset.*"late".* 4$/m.test(await metrics()),
    );
    await wire.append('late', batchOf([record('new', { timestamp: Date.now() })]));
    await readTo(5);
    const { partitions } = await cluster.until(
      'late',
      'the loss is shown',
      (now) => now.partitions?.[0]?.retention?.lostRecords === 2,
    );
    const written = new Date(timestamp).toISOString().slice(0, 19);
    const loss = { firstOffset: 2, lastOffset: 3, writtenFrom: `${written}Z`, writtenUntil: `${written}Z` };
    assert.deepEqual(partitions?.[0]?.retention?.losses, [loss]);
    await until('an Event tells', async () =>
      /RecordsLost.*Offsets 2 to 3 of late-0/.test(await cluster.kubectl('get', 'events')),
    );
    assert.match(await metrics(), /^caudal_group_lost_records.*"late".* 2$/m);
    assert.match(await metrics(), /^caudal_group_last_loss_timestamp_seconds.*"late"/m);
    const { stdout } = await mustRun(caudalCommand, [
      'group',
      'describe',
      'late',
      '--bootstrap-server',
      cluster.broker.bootstrap,
    ]);
    assert.match(stdout.toString(), new RegExp(`^late +0 +2 +3 +${written}`, 'm'));
  });

  test('settings of the spec are applied to the group, and removed when the spec no longer names them', async () => {
    const own = async (): Promise<string[]> => {
      const entries = (await describeConfigs(kafka, 'group', ['told'])).get('told') ?? [];
      return entries.filter(({ source }) => source === 'group').map(({ name, value }) => `${name}=${value}`);
    };
    await cluster.applyGroup('told', { sessionTimeoutMs: 20_000, heartbeatIntervalMs: 6000 });
    const wanted = ['consumer.heartbeat.interval.ms=6000', 'consumer.session.timeout.ms=20000'];
    await until('the settings are applied', async () => (await own()).toSorted().join() === wanted.join());
    await cluster.applyGroup('told', { sessionTimeoutMs: 1000 });
    const refused = await cluster.until('told', 'Stalled', ({ conditions }) => {
      return conditions?.some(({ type, status }) => type === 'Stalled' && status === 'True') === true;
    });
    assert.match(
      refused.conditions?.find(({ type }) => type === 'Stalled')?.message ?? '',
      /session\.timeout/,
    );
    await cluster.applyGroup('told', {});
    await until('the settings are removed', async () => (await own()).length === 0);
    await cluster.until('told', 'ready', ready);
  });

  const base = Date.UTC(2026, 0, 1);
  const partitions = [0, 1, 2, 3];
  /** Number of records before the time of the reset. As many follow before the reset starts. */
  const old = 50;
  const time = new Date(base + old * 1000).toISOString().replace('.000', '');
  const reset = { id: 'again', to: 'Time', time, dryRun: false } as const;
  const times = (from: number, count: number): Uint8Array => {
    const timestamps = Array.from({ length: count }, (_, index) => base + (from + index) * 1000);
    return batchOf(timestamps.map((timestamp) => record('order', { timestamp })));
  };

  // Resets the offsets while members keep committing and new records arrive.
  async function liveReset(name: string, kinds: readonly ClientKind[]): Promise<readonly Member[]> {
    await wire.createTopic(name, { partitions: partitions.length });
    for (const partition of partitions) await wire.append(name, times(0, 2 * old), partition);
    const members: Member[] = [];
    for (const kind of kinds) {
      const assignor = kind === kafkajs ? {} : ({ assignor: 'range' } as const);
      members.push(
        await (await started(kind)).join({ groupId: name, topics: [name], autoCommitMs: 100, ...assignor }),
      );
    }
    const read = (place: string, since: readonly number[]): boolean =>
      members.some((member, index) => member.places.slice(since[index]).includes(place));
    const all = members.map(() => 0);
    const shared = (): boolean =>
      members.every(({ owned }) => owned.length === partitions.length / members.length);
    await until(
      `all records are read, and ${members.join(', ')} share the partitions`,
      () => shared() && partitions.every((partition) => read(`${name}-${partition}@${2 * old - 1}`, all)),
    );
    let next = 2 * old;
    const writing = new AbortController();
    const writer = (async () => {
      for (; !writing.signal.aborted; next++) {
        for (const partition of partitions) await wire.append(name, times(next, 1), partition);
        await sleep(50);
      }
    })();
    try {
      await cluster.applyGroup(name, { reset: { ...reset, dryRun: true } });
      const planned = await cluster.until(name, 'a plan', ({ reset: shown }) => shown?.state === 'Planned');
      const moves = planned.reset?.offsets ?? [];
      assert.deepEqual(
        moves.map(({ partition, to }) => [partition, to]),
        partitions.map((one) => [one, old]),
      );
      const before = members.map(({ records }) => records.length);
      await cluster.applyGroup(name, { reset });
      const done = await cluster.until(name, 'done', ({ reset: shown }) => shown?.state === 'Done');
      assert.equal(done.reset?.fencedMembers, members.length);
      await until('every partition is read again up to its old position', () =>
        partitions.every((partition) => read(`${name}-${partition}@${2 * old - 1}`, before)),
      );
      await until('the members share the partitions again', shared);
      // Together, the members read every record from the given time on, and none before it.
      for (const partition of partitions) {
        const places = Array.from({ length: old }, (_, index) => `${name}-${partition}@${old + index}`);
        assert.deepEqual(
          places.filter((place) => !read(place, before)),
          [],
        );
        assert.ok(!read(`${name}-${partition}@${old - 1}`, before));
      }
    } finally {
      writing.abort();
      await writer;
    }
    await until('all offsets are committed', async () =>
      (await committedOffsets(kafka, name)).every(({ offset }) => offset === next),
    );
    return members;
  }

  test('kafkajs members resume at the first record at or after the time of a live reset', async () => {
    await liveReset('invoices', [kafkajs, kafkajs]);
  });

  test('a Java and a librdkafka member resume at the first record at or after the time of a live reset', async () => {
    readers = await liveReset('orders', [java, confluent]);
  });

  test('a reset is not repeated after the operator and the broker restarted', async () => {
    const { reset: done } = (await cluster.group('orders')).status ?? {};
    const before = await committedOffsets(kafka, 'orders');
    await cluster.stopOperator();
    await cluster.broker.stop();
    await cluster.broker.start();
    cluster.startOperator();
    await cluster.applyGroup('orders', { reset, maxLag: 1_000_000 });
    await cluster.until('orders', 'the new spec', ({ conditions = [] }) => {
      return conditions.some(({ type, status }) => type === 'Lagging' && status === 'False');
    });
    assert.deepEqual((await cluster.group('orders')).status?.reset, done);
    assert.deepEqual(await committedOffsets(kafka, 'orders'), before);
  });

  test('a reset whose result is missing in the status is not done twice', async () => {
    const before = await committedOffsets(kafka, 'orders');
    await cluster.patchStatus('consumergroup', 'orders', { reset: { id: 'again', state: 'Running' } });
    const { reset: noted } = await cluster.until(
      'orders',
      'the reset is done',
      ({ reset: shown }) => shown?.state === 'Done',
    );
    assert.match(noted?.message ?? '', /before this was recorded/);
    assert.deepEqual(await committedOffsets(kafka, 'orders'), before);
  });

  test('a reset is not repeated when its resource is deleted and applied again', async () => {
    const before = await committedOffsets(kafka, 'orders');
    await cluster.kubectl('delete', 'consumergroup', 'orders');
    await cluster.applyGroup('orders', { reset });
    const status = await cluster.until(
      'orders',
      'the reset is done',
      (shown) => shown.reset?.state === 'Done',
    );
    assert.match(status.reset?.message ?? '', /was done earlier/);
    assert.deepEqual(await committedOffsets(kafka, 'orders'), before);
  });

  test('a rebalance request takes effect once, and deletion of a group waits until its members leave', async () => {
    const generation = (await cluster.group('orders')).status?.generation ?? 0;
    await cluster.applyGroup('orders', { rebalanceRequest: 'noon', deletionPolicy: 'Delete' });
    await cluster.until('orders', 'a new generation', (status) => {
      return (
        status.rebalanceRequest === 'noon' &&
        (status.generation ?? 0) > generation &&
        status.state === 'Stable'
      );
    });
    await cluster.kubectl('delete', 'consumergroup', 'orders', '--wait=false');
    await cluster.until(
      'orders',
      'the deletion is blocked',
      ({ conditions }) => conditions?.some(({ reason }) => reason === 'DeletionBlocked') === true,
    );
    for (const reader of readers) await reader.leave();
    await cluster.kubectl('wait', '--for=delete', 'consumergroup/orders', '--timeout=60s');
    await until(
      'the group is deleted',
      async () => !(await listGroups(kafka)).some(({ groupId }) => groupId === 'orders'),
    );
  });
});
