/** The logs that a fold leaves: the keys of a compacted topic are copied in every codec, and Kafka's dump tool reads lanes and metadata. */
import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { decodeFold, type FoldPhase } from '../../../common/protocol/fold.ts';
import { describeFoldsApi } from '../../../common/protocol/generated/describe-folds.ts';
import {
  foldPartitionsApi,
  foldPartitionsRequest,
} from '../../../common/protocol/generated/fold-partitions.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { OfficialTools } from '../../support/programs/official-tools.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { partitionFolders } from '../../support/peer.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { confluent } from './clients.ts';
import { type Client, codecs, type RecordToWrite } from './commands.ts';
import { Fixture } from './fixture.ts';
import { dumpFolder } from './log-dump.ts';

const valueOf = (text: string): string => `${text} `.repeat(100);

const recordOf = (partition: number, key: string, text: string): RecordToWrite => ({
  partition,
  key: Buffer.from(key),
  value: Buffer.from(valueOf(text)),
  headers: [['text', Buffer.from(text)]],
});

async function foldUntil(admin: Cluster, name: string, phase: FoldPhase): Promise<void> {
  const { errorMessage } = await admin.askAdmin(foldPartitionsApi, foldPartitionsRequest({ name, count: 1 }));
  assert.equal(errorMessage, null);
  for (const endMs = performance.now() + patienceMs; performance.now() < endMs; await sleep(100)) {
    const { topics } = await admin.askAdmin(describeFoldsApi, { topics: [name] });
    if (decodeFold(topics[0]!.fold!).phase === phase) return;
  }
  assert.fail(`${name} has not reached the phase ${phase}`);
}

describe('the target of a fold', { skip: await skipWithout('java', 'python') }, () => {
  let fixture: Fixture;
  let client: Client;
  let admin: Cluster;
  before(async () => {
    fixture = await Fixture.start({}, 'caudal');
    client = await fixture.client(confluent);
    admin = ownClient(fixture.peer.bootstrap);
  });
  after(() => {
    admin?.close();
    return fixture?.close();
  });

  test('gets the last record of each key of a compacted source, with its headers', async () => {
    const topic = 'table';
    await client.createTopic({ topic, partitions: 2, configs: { 'cleanup.policy': 'compact' } });
    for (const codec of codecs)
      await client.produce({ topic, codec, records: ['old', 'new'].map((text) => recordOf(1, codec, text)) });
    await foldUntil(admin, topic, 'gone');
    const copied = await client.read({ topic, partition: 0, offset: 0, count: codecs.length });
    assert.deepEqual(
      copied.map(({ key, value, headers }) => [String(key), String(value), String(headers[0]?.[1])]),
      codecs.map((codec) => [codec, valueOf('new'), 'new']),
    );
  });

  test('is accepted by DumpLogSegments, and so is the metadata log', async (t) => {
    const topic = 'events';
    await client.createTopic({ topic, partitions: 2 });
    await foldUntil(admin, topic, 'drain');
    await client.produce({
      topic,
      idempotent: true,
      records: [0, 1].map((index) => recordOf(index, 'key', 'a')),
    });
    const tools = await OfficialTools.start();
    t.after(() => tools.close());
    await fixture.peer.stop();
    const folders = await partitionFolders(fixture.peer.dataFolder);
    const events = await dumpFolder(tools, folders.get('events-0')!);
    const table = await dumpFolder(tools, folders.get('table-0')!);
    assert.deepEqual([events.records, table.records, table.codecs.size], [2, codecs.length, codecs.length]);
    assert.deepEqual(
      [...events.complaints, ...table.complaints].filter((line) => !line.endsWith('.index is empty.')),
      [],
    );
    const metadata = join(fixture.peer.dataFolder, '__cluster_metadata-0');
    const segment = (await readdir(metadata)).find((name) => name.endsWith('.log'))!;
    const dump = await tools.run('dump-log', [
      '--cluster-metadata-decoder',
      '--files',
      join(metadata, segment),
    ]);
    assert.ok(dump.stdout.match(/"type":"TOPIC_RECORD"/g)!.length > 2);
    assert.doesNotMatch(dump.stdout, /Error/);
  });
});
