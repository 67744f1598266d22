/** Each old client library writes, reads, looks up offsets, commits and rebalances on one broker. Current clients check the results. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { isLongForm } from '../../support/length.ts';
import { WireClient } from '../../support/wire/client.ts';
import { batchesOf } from '../../support/wire/responses.ts';
import { type OldClient, oldClients, oldCodecs } from './drivers.ts';
import {
  compressibleLines,
  firstTimestamp,
  writeCodecs,
  writeCompacted,
  writeTransactions,
  type WrittenTopic,
} from './new-records.ts';
import type { RunningProgram } from './running-program.ts';
import { byPlace, OldFixture, type PrintedRecord, skip } from './fixture.ts';

const codecBits = 0b111;

let fixture: OldFixture;
let transactions: WrittenTopic;
let codecs: WrittenTopic;
let compacted: WrittenTopic;

before(async () => {
  if (skip) return;
  fixture = await OldFixture.start();
  transactions = await writeTransactions(fixture);
  codecs = await writeCodecs(fixture, oldCodecs);
  compacted = await writeCompacted(fixture);
});
after(() => fixture?.remove());

/** The records as a client gets them in a format. */
const inFormat = (format: number, records: readonly PrintedRecord[]): PrintedRecord[] =>
  records.map((record) => (format === 0 ? { ...record, timestamp: -1 } : record));
const seenBy = (client: OldClient, records: readonly PrintedRecord[]): PrintedRecord[] =>
  inFormat(client.formatWithoutGroup ?? client.format, records);

/** Sarama with its defaults has current versions of Produce and Fetch. */
const unlessCurrent = (client: OldClient, api: string): string[] => (client.format === 2 ? [] : [api]);

async function storedCodecs(topic: string): Promise<Set<string | undefined>> {
  const wire = await WireClient.connect(fixture.bootstrap);
  const fetched = await wire.fetchPartition(topic, { offset: 0 }).finally(() => wire.close());
  return new Set(batchesOf(fetched).map(({ header }) => oldCodecs[header.attributes & codecBits]));
}

async function writesEachCodec(client: OldClient): Promise<void> {
  const count = 600;
  const size = 300;
  const expected = Array.from({ length: count }, (_, n) => ({
    partition: n % 2,
    offset: Math.floor(n / 2),
    key: `key-${n}`,
    value: `value-${n}`.padEnd(size, '.'),
    timestamp: 0,
  })).toSorted(byPlace);
  const places = (records: readonly PrintedRecord[]): string[] =>
    records.toSorted(byPlace).map(({ partition, offset, key }) => `${partition} ${offset} ${key}`);
  for (const codec of client.codecs) {
    const topic = await fixture.createTopic(`${client.name}-${codec}`, 2);
    const start = Date.now();
    const producer = await fixture.runDriver(client, 'produce', { topic, partitions: 2, count, size, codec });
    assert.deepEqual(places(producer.linesWith<PrintedRecord>('key')), places(expected), codec);
    const read = await fixture.readWithKcat(topic);
    assert.deepEqual(
      read.map((record) => ({ ...record, timestamp: 0 })),
      expected,
      codec,
    );
    for (const { timestamp } of read) {
      assert.ok(
        client.format === 0 ? timestamp === -1 : timestamp >= start,
        `${codec}: timestamp ${timestamp}`,
      );
    }
    assert.deepEqual(await storedCodecs(topic), new Set([codec]));
  }
  await fixture.assertOldRequests(client.name, unlessCurrent(client, 'Produce'));
}

async function readsEachCodec(client: OldClient): Promise<void> {
  // The first offset lies inside a batch.
  const offset = 7;
  const partitions = client.codecs.length;
  const expected = codecs.records.filter(
    (record) => record.partition < partitions && record.offset >= offset,
  );
  const read = await fixture.consume(client, {
    topic: codecs.topic,
    partitions,
    offset,
    count: expected.length,
  });
  assert.deepEqual(read, seenBy(client, expected));
  await fixture.assertOldRequests(client.name, unlessCurrent(client, 'Fetch'));
}

async function readsAll(client: OldClient, { topic, records }: WrittenTopic): Promise<void> {
  assert.deepEqual(await fixture.consume(client, { topic, count: records.length }), seenBy(client, records));
}

async function findsOffsets(client: OldClient): Promise<void> {
  const offsetAt = async (time: number): Promise<number | undefined> => {
    const driver = await fixture.runDriver(client, 'offset', { topic: transactions.topic, time });
    return driver.linesWith<{ offset: number }>('offset')[0]?.offset;
  };
  const end = 8;
  assert.equal(await offsetAt(-2), 0);
  assert.equal(await offsetAt(-1), end);
  if (client.findsByTime === 'record') {
    assert.equal(await offsetAt(firstTimestamp + 1_500), 2);
    return;
  }
  if (client.findsByTime === 'segment') assert.equal(await offsetAt(Date.now() + 3_600_000), end);
  await fixture.assertOldRequests(client.name, ['ListOffsets']);
}

async function commitsAlone(client: OldClient): Promise<void> {
  const group = `${client.name}-alone`;
  const driver = await fixture.runDriver(client, 'commit', { topic: codecs.topic, group, offset: 42 });
  assert.deepEqual(driver.linesWith<{ committed: number }>('committed'), [{ committed: 42 }]);
  // The Java clients from 0.9 on commit with version 2, which Kafka 4 still has.
  const isCurrent = client.name.startsWith('java') && client.hasGroups;
  await fixture.assertOldRequests(client.name, isCurrent ? [] : ['OffsetCommit']);
}

const assignmentOf = (member: RunningProgram): number[] =>
  member.linesWith<{ assigned: number[] }>('assigned').at(-1)?.assigned ?? [];

async function rebalances(client: OldClient): Promise<void> {
  const perRound = 20;
  const group = `${client.name}-group`;
  const topic = await fixture.createTopic(group, 2);
  const members: RunningProgram[] = [];
  const read = (): PrintedRecord[] => members.flatMap((member) => member.linesWith<PrintedRecord>('value'));
  const join = async (): Promise<RunningProgram> => {
    members.push(await fixture.startDriver(client, 'member', { topic, group }));
    return members.at(-1)!;
  };
  let written = 0;
  const writeAndRead = async (member: RunningProgram): Promise<void> => {
    for (const partition of ['0', '1'])
      await fixture.writeWithKcat(topic, compressibleLines(perRound), ['-p', partition]);
    written += perRound;
    await member.until(
      `the group commits ${written}`,
      async () => (await fixture.committed(group)).join() === `${written},${written}`,
    );
    await member.until('the members print all records', () => read().length >= 2 * written);
  };

  const first = await join();
  await writeAndRead(first);
  const second = await join();
  await second.until(
    'each member has one partition',
    () =>
      [...assignmentOf(first), ...assignmentOf(second)].toSorted((a, b) => a - b).join() === '0,1' &&
      assignmentOf(second).length === 1,
  );
  await writeAndRead(second);
  assert.equal(second.linesWith<PrintedRecord>('value').length, perRound);
  await first.finish();
  await writeAndRead(second);
  await second.finish();
  // Each member resumed at the committed offset, so no record was read twice.
  assert.deepEqual(read().toSorted(byPlace), inFormat(client.format, await fixture.readWithKcat(topic)));
}

/** Each start of a Java driver costs a JVM. So in CI, these write one codec and read all, and the oldest and the newest Java client do the rest. */
const betweenVersions: ReadonlySet<string> = new Set(isLongForm ? [] : ['java-0.9.0.1', 'java-0.10.0.1']);

describe('old client libraries', { skip, concurrency: 2 }, () => {
  for (const client of oldClients) {
    describe(client.name, { concurrency: 1 }, () => {
      const written = betweenVersions.has(client.name) ? client.codecs.slice(-1) : client.codecs;
      test(`writes with ${written.join(', ')}, and a current client reads the records`, () =>
        writesEachCodec({ ...client, codecs: written }));
      test('reads records with headers in each of its codecs, from the middle of a batch', () =>
        readsEachCodec(client));
      if (betweenVersions.has(client.name)) return;
      test('reads committed and aborted records, and no markers', () => readsAll(client, transactions));
      test('reads past the gaps of a compacted topic', () => readsAll(client, compacted));
      test('finds the start, the end, and the offset for a time if it can ask for it', () =>
        findsOffsets(client));
      test('commits an offset without being a member, and reads it back', () => commitsAlone(client));
      if (client.hasGroups)
        test('reads each record once while members join and leave', () => rebalances(client));
    });
  }
});
