/** A release is killed with records and offsets of old clients. Old and new clients then read the same as before, and go on writing. */
import assert from 'node:assert/strict';
import { fetchApi } from '../../../common/protocol/generated/fetch.ts';
import type { CaudalPeer } from '../../support/caudal.ts';
import { createTopic } from '../../support/queue.ts';
import { WireClient } from '../../support/wire/client.ts';
import { gzipWrapper, messageSet } from '../../support/wire/message-sets.ts';
import { entriesOf, oldFetchVersions } from '../../support/wire/old-fetch.ts';
import { recordBytes } from '../../support/wire/responses.ts';
import { fetchOf } from '../../support/wire/requests.ts';
import { contentsOf, lineOf, valuesOf } from './contents.ts';
import { testEachRelease } from './feature.contract.ts';

const topic = 'clicks';
/** Retention runs often, because records without timestamps must not look expired to the next release. */
const settings = { 'caudal.old.offset.records.enable': 'true', 'log.retention.check.interval.ms': '100' };

async function connected<Result>(
  { bootstrap }: CaudalPeer,
  work: (wire: WireClient) => Promise<Result>,
): Promise<Result> {
  const wire = await WireClient.connect(bootstrap);
  try {
    await wire.untilServed(topic, 1);
    return await work(wire);
  } finally {
    await wire.close();
  }
}

/** Writes the formats 0 and 1, each plain and compressed, and commits with the versions 0 and 1. Returns the values of the records. */
async function writeAsOldClients(wire: WireClient, round: string): Promise<string[]> {
  const values: string[] = [];
  const timestamp = Date.now();
  for (const magic of [0, 1])
    for (const form of ['plain', 'gzip']) {
      const pair = [null, 'key'].map((key, offset) => ({
        magic,
        offset,
        timestamp,
        key,
        value: `${round} ${magic} ${form} ${offset}`,
      }));
      const set = messageSet(...pair);
      const records = form === 'plain' ? set : gzipWrapper({ magic, offset: 1, timestamp }, set);
      assert.equal((await wire.produce(topic, records, { version: 2 * magic })).errorCode, 0);
      values.push(...pair.map(({ value }) => value));
    }
  for (const version of [0, 1]) {
    const groupId = `${round} ${version}`;
    await wire.untilCoordinated(groupId);
    assert.deepEqual(await wire.commit({ version, groupId, topic, offsets: { 0: 3 } }), ['NONE']);
  }
  return values;
}

/** The records that each old version of Fetch gets. */
async function readAsOldClients(wire: WireClient): Promise<string[][]> {
  const read: string[][] = [];
  for (const version of oldFetchVersions) {
    const { responses } = await wire.request(fetchApi, version, fetchOf(topic));
    read.push(
      entriesOf(recordBytes(responses[0]!.partitions[0]!)).flatMap(({ records }) => records.map(lineOf)),
    );
  }
  return read;
}

await testEachRelease(
  'the records and offsets of old clients outlast an upgrade and a rollback',
  { offer: 'setting broker caudal.old.protocol.enable', settings },
  async ({ broker, client, successors }) => {
    await createTopic(client, topic);
    const values = await connected(broker, (wire) => writeAsOldClients(wire, 'first'));
    for (const [step, program] of successors.entries()) {
      const contents = await contentsOf(client);
      const converted = await connected(broker, readAsOldClients);
      for (const lines of converted) assert.equal(lines.length, values.length);
      for (const groupId of ['first 0', 'first 1']) assert.equal(contents.groups[groupId]?.[0]?.offset, 3);
      await broker.kill();
      broker.program = program;
      await broker.start();
      assert.deepEqual(await client.retry(() => contentsOf(client)), contents);
      assert.deepEqual(await connected(broker, readAsOldClients), converted);
      values.push(...(await connected(broker, (wire) => writeAsOldClients(wire, `step ${step}`))));
      assert.deepEqual(await valuesOf(client, topic), values);
    }
  },
);
