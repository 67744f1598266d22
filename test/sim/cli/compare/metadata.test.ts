// The comparison of two clusters finds each planted difference of topics, settings, groups and access, and says what it could not read.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAcls } from '../../../../client/admin/acls.ts';
import { alterQuotas } from '../../../../client/admin/quotas.ts';
import { setScramCredential } from '../../../../client/admin/scram-credentials.ts';
import { compareClusters } from '../../../../client/compare/compare.ts';
import { matchesPattern, probeNames } from '../../../../client/compare/name-filter.ts';
import type { ComparisonOptions } from '../../../../client/compare/sides.ts';
import { commitOffsets } from '../../../../client/groups/group-offsets.ts';
import { resetShareOffsets } from '../../../../client/share/share-offsets.ts';
import type { Acl } from '../../../../common/protocol/acl.ts';
import { flagsOf, withAuthorizer } from '../../../support/access-rules.ts';
import { play } from '../../access/secured-cluster.ts';
import { SimClient } from '../../world/sim-client.ts';
import { ClusterClient } from '../../../support/wire/cluster-client.ts';
import { numberedRecords, unexpiring } from '../../../support/wire/fixed-records.ts';
import { linesOf, withTwoClusters } from './two-clusters.ts';

const rule = (fields: Partial<Acl>): Acl => ({
  resourceType: 'Topic',
  resourceName: 'orders',
  patternType: 'literal',
  principal: 'User:ada',
  host: '*',
  operation: 'Read',
  permission: 'allow',
  ...fields,
});

const commit = (
  { cluster }: ClusterClient,
  group: string,
  offset: number | bigint,
  topic = 'orders',
): Promise<unknown> => commitOffsets(cluster, group, [{ topic, partition: 0, offset }]);

test('a pattern matches whole names, with * for any text or as a regular expression', () => {
  const matching = (pattern: string): string[] =>
    ['a', 'aa', 'a.b', 'axb', 'ba'].filter((name) => matchesPattern(pattern, name));
  assert.deepEqual(['a', 'a.b', 'a*', 'a*a', '*.*', '*a'].map(matching), [
    ['a'],
    ['a.b'],
    ['a', 'aa', 'a.b', 'axb'],
    ['aa'],
    ['a.b'],
    ['a', 'aa', 'ba'],
  ]);
  assert.deepEqual([String.raw`a\..*`, '(a|b)a', 'a.*', '(a.*)', '(a'].map(matching), [
    ['a.b'],
    ['aa', 'ba'],
    ['a.b'],
    ['a', 'aa', 'a.b', 'axb'],
    [],
  ]);
});

test('the probe of a regular expression needs the right on all names that it can match', () => {
  const include = [String.raw`shop\..*`, 'shops?-.*', 'shop|till', 'c++', 'orders'];
  assert.deepEqual(
    probeNames({ include, exclude: [] }, ['c++']).map(({ name }) =>
      name.replace('caudal-compare-probe', '…'),
    ),
    ['shop.…', 'shop…', '…'],
  );
});

test('a note names a pattern that a mirror reads as a regular expression', () =>
  withTwoClusters(async ({ inBoth, compare }) => {
    await inBoth(async (writer) => {
      await writer.createTopic('billing-a');
      await commit(writer, 'billing-b', 0, 'billing-a');
    });
    const filter = { include: ['billing-*'], exclude: ['billing-.*'] };
    const { result, findings } = await compare({ topics: filter, groups: filter });
    assert.equal(result, 'equal');
    assert.deepEqual(
      findings.filter(({ subject }) => subject.endsWith(' billing-.*')).map(({ message }) => message),
      ['a', 'b'].map(
        (end) =>
          `its dot stands for itself, so it does not match billing-${end}; to match that too, put the pattern in parentheses`,
      ),
    );
  }));

test('a pattern that looks like a regular expression hides no difference', () =>
  withTwoClusters(async ({ inOld, inBoth, compare }) => {
    await inBoth((writer) => writer.createTopic('orders'));
    await inOld.createTopic('billing-lost');
    const topicsOf = async (pattern: string): Promise<string> =>
      (await compare({ topics: { include: [pattern], exclude: [] } })).result;
    assert.equal(await topicsOf('orders|billing-.*'), 'different');
    assert.equal(await topicsOf('orders|billing-*'), 'incomplete');

    for (const group of ['test|billing', 'billing']) await commit(inOld, group, 0);
    const topics = { include: ['orders'], exclude: [] };
    const groupsWithout = async (pattern: string): Promise<string[]> =>
      linesOf(await compare({ topics, groups: { include: [], exclude: [pattern] } }));
    assert.deepEqual(await groupsWithout('test|billing'), [
      'different',
      'difference billing on orders-0: the offset is 0 in OLD, and missing in NEW',
    ]);
    assert.deepEqual(await groupsWithout('(test.)?billing'), ['equal']);
  }));

test('topics, partition counts and decisive settings are differences, and other settings are notes', () =>
  withTwoClusters(async ({ inOld, inNew, compare }) => {
    await inOld.createTopic(
      'same',
      unexpiring({ configs: { 'cleanup.policy': 'compact,delete', 'segment.bytes': '2000000' } }),
    );
    await inNew.createTopic(
      'same',
      unexpiring({ replicationFactor: 3, configs: { 'cleanup.policy': 'delete, compact' } }),
    );
    const equal = await compare();
    assert.equal(equal.result, 'equal');
    assert.deepEqual(
      equal.findings.filter(({ topic }) => topic === 'same').map(({ message }) => message.split(' is ')[0]),
      ['the replication factor', 'min.insync.replicas', 'segment.bytes'],
    );
    await inOld.createTopic('_schemas', unexpiring());
    await inNew.createTopic('extra', unexpiring());
    await inOld.createTopic(
      'orders',
      unexpiring({ partitions: 2, configs: { 'max.message.bytes': '5000', 'min.insync.replicas': '1' } }),
    );
    await inNew.createTopic('orders', unexpiring({ partitions: 3, replicationFactor: 3 }));
    assert.deepEqual(linesOf(await compare()), [
      'different',
      'difference _schemas: only OLD has it',
      'difference extra: only NEW has it',
      'difference orders: the partition count is 2 in OLD, and 3 in NEW',
      'difference orders: max.message.bytes is 5000 in OLD, and 1048588 (default) in NEW',
      'difference orders: min.insync.replicas is 1 in OLD, and 2 (default) in NEW',
    ]);
    assert.deepEqual(
      linesOf(
        await compare({ skip: ['topics'], ignoredSettings: ['max.message.bytes', 'min.insync.replicas'] }),
      ),
      ['equal'],
    );
    assert.deepEqual(
      linesOf(await compare({ topics: { include: ['*e*'], exclude: ['_*', 'extra', 'orders'] } })),
      ['equal'],
    );
  }));

test('a filter that matches nothing is not equal, and the comparison creates nothing', () =>
  withTwoClusters(
    async ({ inOld, inNew, compare, three }) => {
      await inOld.createTopic('orders', unexpiring());
      await commit(inOld, 'billing', 0);
      await inNew.cluster.metadata(null);
      const before = three.broker(1).metadata.image();
      assert.equal((await compare()).result, 'different');
      const misspelled = { include: ['oders'], exclude: [] };
      assert.deepEqual(linesOf(await compare({ topics: misspelled, groups: misspelled })), [
        'incomplete',
        'unchecked topics oders: neither side has such a topic to compare',
        'unchecked groups oders: neither side lists such a group',
      ]);
      await three.world.sleep(5_000);
      assert.equal(
        three.broker(1).metadata.image().topics.visibleByName.size,
        before.topics.visibleByName.size,
      );
      assert.deepEqual((await inNew.cluster.metadata(null)).topics, []);
      const { topics } = await inOld.cluster.metadata(null);
      assert.deepEqual(topics.map(({ name }) => name).sort(), ['__consumer_offsets', 'orders']);
    },
    ['auto.create.topics.enable=true'],
  ));

test('a lower offset in NEW is lag, and a higher or missing one is a difference', () =>
  withTwoClusters(async ({ inOld, inNew, inBoth, compare, three }) => {
    await inBoth((writer) => writer.createTopic('orders', unexpiring()));
    await inBoth((writer) => writer.append('orders', numberedRecords(0, 10)));
    const share = ({ cluster }: ClusterClient, offset: number): Promise<unknown> =>
      resetShareOffsets(cluster, 'queue', [{ topic: 'orders', partition: 0, offset }]);
    await inBoth((writer) => commit(writer, 'behind', 5));
    await inBoth((writer) => commit(writer, 'noted', 5));
    await inBoth((writer) => share(writer, 2));
    assert.deepEqual(linesOf(await compare()), ['equal']);
    await commit(inOld, 'behind', 7);
    await share(inOld, 3);
    const lag = [
      'lag behind on orders-0: NEW is 2 behind: the offset is 7 in OLD, and 5 in NEW',
      'lag queue on orders-0: NEW is 1 behind: the offset is 3 in OLD, and 2 in NEW',
    ];
    assert.deepEqual(linesOf(await compare()), ['lagging', ...lag]);
    await commit(inOld, 'ahead', 2n ** 60n);
    await commit(inNew, 'ahead', 2n ** 60n + 1n);
    await commit(inOld, 'forgotten', 0);
    await inOld.commit({ groupId: 'noted', topic: 'orders', offsets: [5], metadata: ['state'] });
    assert.deepEqual(linesOf(await compare()), [
      'different',
      'difference ahead on orders-0: the offset is 1152921504606846976 in OLD, and 1152921504606846977 in NEW',
      'difference forgotten on orders-0: the offset is 0 in OLD, and missing in NEW',
      'difference noted on orders-0: the metadata of the committed offset 5 differs',
      ...lag,
    ]);
    const behind = { include: ['be*'], exclude: [] };
    assert.deepEqual(linesOf(await compare({ groups: behind })), ['lagging', lag[0]]);
    // No broker lists the groups of a dead coordinator. They must not look deleted.
    three.kill(three.partition('__consumer_offsets').leader);
    await three.world.sleep(30_000);
    assert.deepEqual(linesOf(await compare({ groups: behind, skip: ['records'] })), [
      'incomplete',
      'unchecked all groups: a group coordinator of NEW is not available, so some groups may be hidden',
      'unchecked behind: NEW could not be read: group behind: COORDINATOR_NOT_AVAILABLE',
    ]);
  }));

test('ACLs, SCRAM users and quotas are compared', () =>
  withTwoClusters(
    async ({ inOld, inNew, inBoth, compare, three }) => {
      const { cryptography } = three.machines[0]!.ports;
      const addUser = ({ cluster }: ClusterClient, user: string, iterations = 4096): Promise<void> =>
        setScramCredential(cluster, cryptography, {
          user,
          mechanism: 'SCRAM-SHA-256',
          password: 'secret',
          iterations,
        });
      await inBoth(async (writer) => {
        await createAcls(writer.cluster, [rule({})]);
        await addUser(writer, 'ada');
        await alterQuotas(writer.cluster, { user: 'ada', 'client-id': null }, { producer_byte_rate: 1_000 });
      });
      const equal = await compare();
      assert.equal(equal.result, 'equal');
      assert.deepEqual(
        equal.areas.slice(4).map(({ compared }) => compared),
        [1, 1, 1],
      );
      await createAcls(inOld.cluster, [rule({ permission: 'deny', host: '10.0.0.7' })]);
      await addUser(inOld, 'ada', 8192);
      await addUser(inNew, 'eve');
      await alterQuotas(inNew.cluster, { user: 'ada', 'client-id': null }, { producer_byte_rate: 2_000 });
      await alterQuotas(inOld.cluster, { ip: '10.0.0.7' }, { connection_creation_rate: 5 });
      assert.deepEqual(linesOf(await compare()), [
        'different',
        'difference deny User:ada from 10.0.0.7 to Read Topic literal orders: only OLD has it',
        'difference ada with SCRAM-SHA-256: 8192 iterations in OLD, and 4096 iterations in NEW',
        'difference eve with SCRAM-SHA-256: only NEW has it',
        'difference connection_creation_rate of ip 10.0.0.7: only OLD has it',
        'difference producer_byte_rate of user ada and the default client-id: 1000 in OLD, and 2000 in NEW',
      ]);
    },
    flagsOf({ ...withAuthorizer, 'super.users': 'User:ANONYMOUS' }),
  ));

test('whatever a missing right hides is not compared, and is neither equal nor a difference', () =>
  play(async (three, { admin, ada }) => {
    const writer = new ClusterClient(admin.client.cluster);
    for (const topic of ['orders', 'secret', 'shown']) {
      await writer.createTopic(topic, unexpiring());
      await writer.append(topic, numberedRecords(0, 1));
    }
    await commit(writer, 'billing', 1);
    await createAcls(writer.cluster, [
      rule({ operation: 'All' }),
      rule({ resourceName: 'shown', operation: 'Describe' }),
    ]);
    await three.world.sleep(1_000);
    const { crc32c, compression } = three.machines[0]!.ports;
    // One cluster plays both sides. NEW reports another id, because the comparison refuses the same cluster.
    const copy = new SimClient(three.machines[0]!, three.machines, ada.ports).cluster;
    const metadata = copy.metadata.bind(copy);
    copy.metadata = async (...args) => ({ ...(await metadata(...args)), clusterId: 'copy' });
    const compare = async (old: typeof ada, options: Partial<ComparisonOptions> = {}): Promise<string[]> =>
      linesOf(
        await compareClusters({ OLD: old.client.cluster, NEW: copy }, { crc32c, compression, ...options }),
      );
    const lines = await compare(admin);
    assert.deepEqual(
      lines.map((line) => line.split(':')[0]),
      [
        'incomplete',
        ...[
          'secret',
          'topics *',
          'shown',
          'shown-0',
          'billing',
          'groups *',
          'all ACLs',
          'all SCRAM users',
          'all quotas',
        ].map((subject) => `unchecked ${subject}`),
      ],
    );
    assert.equal(
      lines[1],
      'unchecked secret: the user of NEW lacks a right: secret: TOPIC_AUTHORIZATION_FAILED; it needs Read and DescribeConfigs on the topic',
    );
    assert.match(lines.at(-1)!, /all quotas: .*; it needs Describe and DescribeConfigs on the cluster$/);
    // Both sides hide the same topic from this user, and no list has an error.
    const skip = ['settings', 'records', 'groups', 'acls', 'users', 'quotas'] as const;
    assert.equal((await compare(ada, { skip }))[0], 'incomplete');
    assert.deepEqual(
      await compare(ada, { skip: skip.slice(2), topics: { include: ['orders'], exclude: [] } }),
      ['equal'],
    );
  }));
