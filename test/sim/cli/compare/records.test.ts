// The comparison of two clusters finds each planted difference of records, and tells it from each kind of lag.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { alterTopicConfigs } from '../../../../client/admin/configs.ts';
import { listedMax } from '../../../../client/compare/report.ts';
import type { KafkaRecord, RecordHeader } from '../../../../common/protocol/record.ts';
import { batchOf, batchOfBytes, recordAt } from '../../../support/wire/batch.ts';
import type { ClusterClient } from '../../../support/wire/cluster-client.ts';
import { fixedRecord, numberedRecords, unexpiring } from '../../../support/wire/fixed-records.ts';
import { linesOf, type TwoClusters, withTwoClusters } from './two-clusters.ts';

const header = (key: string, value: string | null): RecordHeader => ({
  key,
  value: value === null ? null : Buffer.from(value),
});
const withHeaders = (...headers: RecordHeader[]): KafkaRecord => fixedRecord('k', 'v', { headers });
const binaryName = (byte: number): RecordHeader => ({
  key: '\uFFFD',
  keyBytes: Uint8Array.of(byte),
  value: null,
});

/** The record in OLD, the record in NEW, and the message. */
const planted: readonly (readonly [KafkaRecord, KafkaRecord, string])[] = [
  [fixedRecord('ka', 'v'), fixedRecord('kb', 'v'), 'the key differs at byte 1'],
  [fixedRecord(null, 'v'), fixedRecord('', 'v'), 'the key is null in OLD, and empty in NEW'],
  [fixedRecord('k', 'abc'), fixedRecord('k', 'abd'), 'the value differs at byte 2'],
  [fixedRecord('k', 'a'), fixedRecord('k', 'ab'), 'the value is 1 byte long in OLD, and 2 bytes long in NEW'],
  [fixedRecord('k', ''), fixedRecord('k', null), 'the value is empty in OLD, and null in NEW'],
  [
    fixedRecord('k', 'v'),
    fixedRecord('k', 'v', { timestamp: 1_001 }),
    'the timestamp is 1000 in OLD, and 1001 in NEW',
  ],
  [
    recordAt('v', 2n ** 60n),
    recordAt('v', 2n ** 60n + 1n),
    'the timestamp is 1152921504606846976 in OLD, and 1152921504606846977 in NEW',
  ],
  [withHeaders(header('a', '1')), withHeaders(), 'header 1 is "a" in OLD, and missing in NEW'],
  [
    withHeaders(header('a', '1')),
    withHeaders(header('a', '1'), header('a', '1')),
    'header 2 is missing in OLD, and "a" in NEW',
  ],
  [
    withHeaders(header('a', '1'), header('b', '2')),
    withHeaders(header('b', '2'), header('a', '1')),
    'header 1 is "a" in OLD, and "b" in NEW',
  ],
  [
    withHeaders(header('a', '1')),
    withHeaders(header('a', '2')),
    'the value of header 1 ("a") differs at byte 0',
  ],
  [
    withHeaders(header('a', null)),
    withHeaders(header('a', '')),
    'the value of header 1 ("a") is null in OLD, and empty in NEW',
  ],
  [
    withHeaders(binaryName(0xfe)),
    withHeaders(binaryName(0xff)),
    'the name of header 1 differs in bytes that are not UTF-8',
  ],
];

test('each part of a record is compared, whatever the batches are', () =>
  withTwoClusters(async ({ inOld, inNew, inBoth, compare }) => {
    const anyTime = { 'message.timestamp.after.max.ms': '9223372036854775807' };
    await inBoth((writer) =>
      writer.createTopic('orders', unexpiring({ partitions: planted.length, configs: anyTime })),
    );
    for (const [partition, [left, right]] of planted.entries()) {
      await inOld.append('orders', [...numberedRecords(0, 3), left, right], partition);
      for (const one of [...numberedRecords(0, 3), left, right])
        await inNew.append('orders', [one], partition);
    }
    assert.deepEqual(linesOf(await compare()), ['equal']);
    for (const [partition, [left, right]] of planted.entries()) {
      await inOld.append('orders', [left, ...numberedRecords(0, 2)], partition);
      await inNew.append('orders', [right, ...numberedRecords(0, 2)], partition);
    }
    const expected = planted.map(([, , message], at) => `difference orders-${at}: offset 5: ${message}`);
    assert.deepEqual(linesOf(await compare()), ['different', ...expected]);
    assert.deepEqual(linesOf(await compare({ all: false })), ['different', ...expected]);
  }));

test('a sample reads the first, the last and some middle records, and only all records show every difference', () =>
  withTwoClusters(async ({ inOld, inNew, inBoth, compare }) => {
    await inBoth((writer) => writer.createTopic('orders', unexpiring()));
    const records = numberedRecords(0, 4_100);
    await inOld.append('orders', records);
    for (const offset of [0, 500, 2_000, 4_099]) records[offset] = fixedRecord(`key-${offset}`, null);
    await inNew.append('orders', records);
    const sample = await compare({ all: false });
    assert.deepEqual(
      sample.findings.flatMap(({ offset }) => offset ?? []),
      [0, 2_000, 4_099],
    );
    assert.deepEqual([sample.records, sample.areas[2]!.compared], ['sample', 500]);
    const { areas, unlisted } = await compare();
    assert.deepEqual([areas[2]!.compared, areas[2]!.counts.difference, unlisted], [4_100, 4, 1]);
  }));

test('outcomes of transactions are compared, but producer ids are not', () =>
  withTwoClusters(async ({ inOld, inNew, inBoth, compare }) => {
    await inBoth((writer) => writer.createTopic('orders', unexpiring()));
    const interleave = async (writer: ClusterClient, commits: 'first' | 'second'): Promise<void> => {
      const first = await writer.begin('first', 'orders', numberedRecords(0, 1));
      const second = await writer.begin('second', 'orders', numberedRecords(1, 2));
      await (commits === 'first' ? first : second)('commit');
      await (commits === 'first' ? second : first)('abort');
    };
    await inOld.createTopic('other', unexpiring());
    await (await inOld.begin('takes-an-id', 'other', numberedRecords(0, 1)))('commit');
    const topics = { include: ['orders'], exclude: [] };
    await inBoth((writer) => interleave(writer, 'first'));
    assert.deepEqual(linesOf(await compare({ topics })), ['equal']);
    // Both logs get the same records and the same markers, but the markers belong to other producers.
    await interleave(inOld, 'first');
    await interleave(inNew, 'second');
    assert.deepEqual(linesOf(await compare({ topics })), [
      'different',
      'difference orders-0: offset 4: the record is committed in OLD, and aborted in NEW',
      'difference orders-0: offset 5: the record is aborted in OLD, and committed in NEW',
    ]);
  }));

test('an open transaction is never equal, and its records are still compared', () =>
  withTwoClusters(async ({ inOld, inNew, inBoth, compare }) => {
    await inBoth((writer) => writer.createTopic('orders', unexpiring()));
    const endInOld = await inOld.begin('id', 'orders', numberedRecords(0, 2));
    const endInNew = await inNew.begin('id', 'orders', numberedRecords(0, 2));
    const open =
      'unchecked orders-0: a transaction is open, so the outcomes from offset 0 on are not known yet';
    assert.deepEqual(linesOf(await compare()), ['incomplete', open]);
    await endInOld('commit');
    assert.deepEqual(linesOf(await compare()), [
      'lagging',
      'lag orders-0: NEW is 1 behind: the log ends at offset 3 in OLD, and at 2 in NEW',
    ]);
    await inNew.append('orders', numberedRecords(0, 1));
    const marker = 'difference orders-0: offset 2: it is a commit marker in OLD, and a record in NEW';
    assert.deepEqual(linesOf(await compare()), ['different', marker, open]);
    await endInNew('commit');
  }));

test('a shorter or a later starting log is lag, and a longer NEW is a difference', () =>
  withTwoClusters(async ({ inOld, inNew, inBoth, compare }) => {
    for (const topic of ['behind', 'deleted-new', 'deleted-old']) {
      await inBoth((writer) => writer.createTopic(topic, unexpiring()));
      await inBoth((writer) => writer.append(topic, numberedRecords(0, 10)));
    }
    await inNew.deleteRecords('deleted-new', 4);
    await inOld.deleteRecords('deleted-old', 10);
    assert.deepEqual(linesOf(await compare({ acceptsCleanup: true })), ['equal']);
    await inOld.append('behind', numberedRecords(10, 12));
    assert.deepEqual(linesOf(await compare()), [
      'lagging',
      'lag behind-0: NEW is 2 behind: the log ends at offset 12 in OLD, and at 10 in NEW',
      'lag deleted-new-0: NEW has deleted more: the log starts at offset 0 in OLD, and at 4 in NEW',
      'lag deleted-old-0: OLD has deleted more: the log starts at offset 10 in OLD, and at 0 in NEW',
    ]);
    await inNew.append('behind', numberedRecords(10, 13));
    assert.deepEqual(linesOf(await compare({ acceptsCleanup: true })), [
      'different',
      'difference behind-0: NEW is ahead: the log ends at offset 12 in OLD, and at 13 in NEW',
    ]);
  }));

/** Creates a topic that only the side `cleaning` compacts. A record is `key=value`, or `key` for a tombstone. */
async function compactedTopic(
  { inOld, inNew, three }: TwoClusters,
  topic: string,
  logs: { readonly cleaning: 'OLD' | 'NEW'; readonly cleaned: string; readonly whole: string },
): Promise<void> {
  const [cleaning, waiting] = logs.cleaning === 'OLD' ? [inOld, inNew] : [inNew, inOld];
  const compact = { 'cleanup.policy': 'compact', 'delete.retention.ms': '0' };
  const eager = { ...compact, 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0' };
  await cleaning.createTopic(topic, unexpiring({ configs: eager }));
  await waiting.createTopic(topic, unexpiring({ configs: compact }));
  const recordsOf = (text: string): KafkaRecord[] =>
    text.split(' ').map((word) => fixedRecord(word.split('=')[0]!, word.split('=')[1] ?? null));
  await cleaning.append(topic, recordsOf(logs.cleaned));
  await waiting.append(topic, recordsOf(logs.whole));
  for (const timestamp of [10_000, 20_000, 30_000]) {
    await three.world.sleep(5_000);
    for (const writer of [inOld, inNew])
      await writer.append(topic, [fixedRecord(`at-${timestamp}`, '', { timestamp })]);
  }
  await three.world.sleep(5_000);
}

test('compaction that has gone further on one side is lag, also with more missing keys than fit into memory', () =>
  withTwoClusters(async (fixture) => {
    const log = 'a=1 b=1 c=1 d=1 e=1 gone=1 a=2 b=2 c=2 d=2 e=2 gone';
    await compactedTopic(fixture, 'in-new', { cleaning: 'NEW', cleaned: log, whole: log });
    await compactedTopic(fixture, 'in-old', { cleaning: 'OLD', cleaned: log, whole: log });
    for (const options of [{}, { keysMax: 2 }, { all: false }]) {
      const report = await fixture.compare(options);
      assert.deepEqual(linesOf(report), [
        'lagging',
        'lag in-new-0: NEW has compacted more: it lacks 7 of the records that were read in OLD',
        'lag in-old-0: OLD has compacted more: it lacks 7 of the records that were read in NEW',
      ]);
      assert.equal(report.areas[2]!.compared, 30);
    }
    assert.deepEqual(linesOf(await fixture.compare({ acceptsCleanup: true })), ['equal']);
  }));

test('a missing record is a difference if it is the last of its key, a needed tombstone, or in a topic without compaction', () =>
  withTwoClusters(async (fixture) => {
    await compactedTopic(fixture, 'last', {
      cleaning: 'NEW',
      cleaned: 'a=1 a=1 a=1 a=2',
      whole: 'a=1 a=1 b=1 a=2',
    });
    await compactedTopic(fixture, 'plain', { cleaning: 'NEW', cleaned: 'a=1 a=2', whole: 'a=1 a=2' });
    await compactedTopic(fixture, 'tombstone', {
      cleaning: 'NEW',
      cleaned: 'a=1 b=1 b=2',
      whole: 'a=1 a b=2',
    });
    const change = { set: new Map([['cleanup.policy', 'delete']]), remove: [] };
    await fixture.inBoth(({ cluster }) => alterTopicConfigs(cluster, 'plain', change));
    const reason = 'NEW has no later record of its key, so compaction does not explain that';
    for (const options of [{}, { keysMax: 1 }])
      assert.deepEqual(linesOf(await fixture.compare({ ...options, acceptsCleanup: true })), [
        'different',
        `difference last-0: offset 2: only OLD has a record; ${reason}`,
        'difference plain-0: offset 0: only OLD has a record',
        `difference tombstone-0: offset 1: only OLD has a record; ${reason}`,
      ]);
  }));

test('a later start of a log without retention is checked like compaction, so it cannot hide a last value', () =>
  withTwoClusters(async ({ inOld, inNew, inBoth, compare }) => {
    const records = [fixedRecord('a', '1'), fixedRecord('b', '1'), fixedRecord('a', '2')];
    const cuts = [
      { topic: 'all-lost', writer: inNew, start: 3 },
      { topic: 'lost-in-new', writer: inNew, start: 2 },
      { topic: 'lost-in-old', writer: inOld, start: 2 },
      { topic: 'replaced', writer: inNew, start: 1 },
    ];
    for (const { topic, writer, start } of cuts) {
      await inBoth((one) => one.createTopic(topic, unexpiring()));
      await inBoth((one) => one.append(topic, records));
      await writer.deleteRecords(topic, start);
      const change = { set: new Map([['cleanup.policy', 'compact']]), remove: [] };
      await inBoth(({ cluster }) => alterTopicConfigs(cluster, topic, change));
    }
    const reason = 'has no later record of its key, so compaction does not explain that';
    for (const options of [{}, { all: false }])
      assert.deepEqual(linesOf(await compare({ ...options, acceptsCleanup: true })), [
        'different',
        `difference all-lost-0: offset 2: only OLD has a record; NEW ${reason}`,
        `difference all-lost-0: offset 1: only OLD has a record; NEW ${reason}`,
        `difference lost-in-new-0: offset 1: only OLD has a record; NEW ${reason}`,
        `difference lost-in-old-0: offset 1: only NEW has a record; OLD ${reason}`,
      ]);
    assert.deepEqual(linesOf(await compare({ topics: { include: ['replaced'], exclude: [] } })), [
      'lagging',
      'lag replaced-0: NEW has compacted more: it lacks 1 of the records that were read in OLD',
    ]);
  }));

test('the comparison ends while producers write, and retention that overtakes it is lag', () =>
  withTwoClusters(async ({ inOld, inBoth, compare }) => {
    await inBoth((writer) => writer.createTopic('orders', unexpiring()));
    const batch = batchOfBytes(100_000, { baseTimestamp: 1_000, maxTimestamp: 1_000 });
    for (let count = 0; count < 60; count++) await inBoth((writer) => writer.append('orders', batch));
    let isDone = false;
    let writing: Promise<void> | undefined;
    const write = async (): Promise<void> => {
      await inOld.deleteRecords('orders', 50);
      while (!isDone) await inOld.append('orders', numberedRecords(0, 1));
    };
    const report = await compare({
      onProgress: ({ area, share }) => {
        if (area === 'records' && share !== undefined) writing ??= write();
      },
    });
    isDone = true;
    await writing;
    assert.ok((await inOld.highWatermark('orders')) > 60);
    assert.deepEqual(linesOf(report), [
      'lagging',
      'lag orders-0: OLD has deleted more: the log starts at offset 50 in OLD, and at 0 in NEW',
    ]);
  }));

test('many partitions need few round trips, and the report lists only the first differences', () =>
  withTwoClusters(async ({ inOld, inNew, inBoth, compare, three }) => {
    const partitions = 300;
    await inBoth((writer) => writer.createTopic('wide', unexpiring({ partitions })));
    for (let partition = 0; partition < partitions; partition++) {
      await inOld.append('wide', [fixedRecord('k', 'old')], partition);
      await inNew.append('wide', [fixedRecord('k', 'new')], partition);
    }
    const { timers } = three.world;
    let beganMs = timers.nowMs;
    await inNew.highWatermark('wide');
    const lookupMs = timers.nowMs - beganMs;
    const report = await compare({
      skip: ['groups', 'acls', 'users', 'quotas'],
      onProgress: ({ share }) => {
        if (share === undefined) beganMs = timers.nowMs;
      },
    });
    assert.ok(
      timers.nowMs - beganMs < 50 * lookupMs,
      `${timers.nowMs - beganMs} ms, and ${lookupMs} ms for one lookup`,
    );
    assert.equal(report.areas[2]!.counts.difference, partitions);
    assert.deepEqual([report.findings.length, report.unlisted], [listedMax, partitions - listedMax]);
  }));

test('batches that are larger than the share of their partition in a response are all compared', () =>
  withTwoClusters(async ({ inBoth, compare }) => {
    const partitions = 6;
    await inBoth((writer) =>
      writer.createTopic('large', unexpiring({ partitions, configs: { 'max.message.bytes': '3000000' } })),
    );
    for (const bytes of [100, 2_000_000, 300_000]) {
      const batch = batchOf([fixedRecord('k', 'v'.repeat(bytes))]);
      for (let partition = 0; partition < partitions; partition++)
        await inBoth((writer) => writer.append('large', batch, partition));
    }
    const { result, areas } = await compare();
    assert.deepEqual([result, areas[2]!.compared], ['equal', 3 * partitions]);
  }));

test('a leader that dies during the comparison is replaced, or its partition is not compared', () =>
  withTwoClusters(async ({ inOld, inNew, inBoth, compare, three }) => {
    await inOld.createTopic('copied', unexpiring());
    await inNew.createTopic('copied', unexpiring({ replicationFactor: 3 }));
    await inBoth((writer) => writer.createTopic('single', unexpiring({ partitions: 3 })));
    await inBoth((writer) => writer.append('copied', numberedRecords(0, 10)));
    const { leader } = three.partition('copied');
    const lost = (await inNew.cluster.route('single')).partitions.find(
      ({ leaderId }) => leaderId === leader,
    )!;
    const report = await compare({
      onProgress: ({ area, share }) => {
        if (area === 'records' && share === undefined) three.kill(leader);
      },
    });
    const subject = `single-${lost.partition}`;
    assert.deepEqual(linesOf(report), [
      'incomplete',
      `unchecked ${subject}: NEW could not be read: ${subject}: LEADER_NOT_AVAILABLE`,
    ]);
    assert.equal(report.areas[2]!.compared, 10);
  }));
