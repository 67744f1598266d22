/**
 * Builds one broker whose logs have a history: compaction over many epochs and segments, a mirror, a cut, a
 * fold, a restore, a bucket and aborted transactions. The expected records follow from the writes alone.
 */
import assert from 'node:assert/strict';
import { compressionCodec } from '../../../../common/port/compression.ts';
import { decodeFold } from '../../../../common/protocol/fold.ts';
import { describeFoldsApi } from '../../../../common/protocol/generated/describe-folds.ts';
import {
  foldPartitionsApi,
  foldPartitionsRequest,
} from '../../../../common/protocol/generated/fold-partitions.ts';
import { logBytesIn } from '../../../support/log-bytes.ts';
import { until } from '../../../support/until.ts';
import { record } from '../../../support/wire/batch.ts';
import { type Site, WrittenLog } from './written-log.ts';

const table = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' };

/** Each leader epoch and each producer leaves an empty batch. */
async function overEpochs(site: Site): Promise<WrittenLog> {
  const log = await WrittenLog.create(site, 'epochs');
  for (let epoch = 0; epoch < 4; epoch++) {
    await log.write(['a', 'b']);
    await site.peer.kill();
    await site.peer.start();
  }
  await log.write(['between']);
  for (let producer = 0; producer < 4; producer++)
    await log.write(['a'], { fields: { ...(await site.client.producerId()), baseSequence: 0 } });
  await log.write(['a', 'b']);
  await log.compact(table);
  return log;
}

/** Most segments keep only an empty batch. One ends with a compressed batch that has lost its last record. */
async function overSegments(site: Site, topic: string): Promise<WrittenLog> {
  const log = await WrittenLog.create(site, topic, { 'segment.bytes': '1048576' });
  for (let segment = 0; segment < 7; segment++) {
    await log.write(['large'], { bytes: 600_000 });
    if (segment === 1) await log.write(['early']);
    if (segment === 3) await log.write(['packed', 'large'], { codec: compressionCodec.gzip, bytes: 200 });
  }
  await log.compact(table);
  return log;
}

/** No record follows the empty batches, because compaction removes records without a key. */
async function withEmptyEnd(site: Site): Promise<WrittenLog> {
  const log = await WrittenLog.create(site, 'empty-end');
  await log.write(['a', 'b']);
  await site.client.append(log.topic, [record('no key'), record('no key')]);
  await log.compact(table);
  return log;
}

async function withTransactions(site: Site): Promise<WrittenLog> {
  const log = await WrittenLog.create(site, 'transactions');
  const transact = async (key: string, outcome: 'commit' | 'abort'): Promise<void> => {
    const offset = await site.client.highWatermark(log.topic);
    const end = await site.client.begin(key, log.topic, [record(key, { key: Buffer.from(key) })]);
    await end(outcome);
    log.entries.push({ offset, key, value: key, kind: outcome === 'commit' ? 'record' : 'aborted' });
    log.entries.push({ offset: offset + 1, key: '', value: '', kind: 'marker' });
  };
  await transact('removed', 'abort');
  await transact('first', 'commit');
  await log.compact(table);
  await transact('aborted', 'abort');
  await transact('second', 'commit');
  await log.write(['last']);
  return log;
}

async function folded(site: Site): Promise<WrittenLog> {
  const { client } = site;
  const log = new WrittenLog(site, 'folded');
  await client.createTopic(log.topic, { partitions: 2, configs: table });
  await log.write(['a']);
  await log.write(['a']);
  for (const value of ['old', 'new'])
    await client.append(log.topic, [record(value, { key: Buffer.from('moved') })], 1);
  await client.cluster.askAdmin(foldPartitionsApi, foldPartitionsRequest({ name: log.topic, count: 1 }));
  const isGone = async (): Promise<boolean> => {
    const { topics } = await client.cluster.askAdmin(describeFoldsApi, { topics: [log.topic] });
    return ['gone', 'done'].includes(decodeFold(topics[0]!.fold!).phase);
  };
  await until('the closed partition is gone', isGone, { pauseMs: 100 });
  log.entries.push({ offset: 2, key: 'moved', value: 'new', kind: 'record' });
  await log.compact(table);
  return log;
}

async function tiered(site: Site): Promise<WrittenLog> {
  const log = await overSegments(site, 'tiered');
  await log.alter({ 'cleanup.policy': 'delete' });
  await log.alter({ 'remote.storage.enable': 'true', 'local.retention.ms': '1' });
  const isUploaded = async (): Promise<boolean> =>
    (await logBytesIn(`${site.peer.dataFolder}/tiered-0`)) === 0;
  await until('only the bucket has the records', isUploaded, { pauseMs: 100 });
  return log;
}

async function restored(site: Site, original: WrittenLog): Promise<WrittenLog> {
  await site.run('restore point');
  await site.run(`restore topic ${original.topic} --as restored`);
  const log = original.copyAt(site, 'restored');
  await log.write(['after the restore']);
  return log;
}

/** Both logs are copies of compacted ones, and have a reset marker. A second start of the mirror has cut one. */
async function mirroredAndCut(site: Site, source: Site): Promise<WrittenLog[]> {
  const originals = [await overSegments(source, 'mirrored'), await overSegments(source, 'cut')];
  const failOver = async (copied: readonly WrittenLog[]): Promise<void> => {
    for (const original of copied) await original.copyAt(site).untilStored();
    await site.run('mirror stop standby --yes');
  };
  await site.run(`mirror create standby --source ${source.peer.bootstrap}`);
  await failOver(originals);
  await site.client.append('cut', [record('cut off', { key: Buffer.from('stranded') })]);
  await originals[1]!.write(['after the cut']);
  const plan: unknown = JSON.parse(
    await site.run('mirror start standby --topic cut --discard --yes -o json'),
  );
  assert.partialDeepStrictEqual(plan, { topics: ['cut'], partitions: [{ kind: 'cut' }] });
  await failOver(originals.slice(1));
  const logs = originals.map((original) => original.copyAt(site));
  for (const log of logs) await log.write(['after the failover']);
  return logs;
}

/** `site` has a bucket, and gets all logs. */
export async function buildLogs(site: Site, source: Site): Promise<WrittenLog[]> {
  const epochs = await overEpochs(site);
  const others = await Promise.all([
    overSegments(site, 'segments'),
    withEmptyEnd(site),
    withTransactions(site),
    folded(site),
    tiered(site),
    mirroredAndCut(site, source),
  ]);
  return [epochs, ...others.flat(), await restored(site, epochs)];
}
