// The sections of the runbook about disks, corrupt records and queues of a broker that runs.

import assert from 'node:assert/strict';
import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { storageLimits } from '../../../broker/limits.ts';
import { commitOffsets } from '../../../client/groups/group-offsets.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { compressionCodec } from '../../../common/port/compression.ts';
import { type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { mustRun } from '../../support/process.ts';
import { until } from '../../support/until.ts';
import { fillQueue, QueueWorker } from '../../support/queue.ts';
import { batchOf, batchOfBytes, packedBatchOf, record } from '../../support/wire/batch.ts';
import { batchesOf } from '../../support/wire/responses.ts';
import { fillUp, freeBytes, smallDisk } from '../../support/brokers/small-disk.ts';
import {
  append,
  corrupt,
  metricsOf,
  newPath,
  newTopic,
  skipWithoutMount,
  untilMetric,
  valuesOf,
  withClient,
  withWire,
} from './faults.ts';
import { eventually, inImage, logOf, RunbookSection, scenario, succeed } from './section.ts';
import { shareBroker } from './shared-broker.ts';
import { addBystanders, bystanderSettings } from './bystanders.ts';

const settings = {
  'log.wal.file.bytes': '4194304',
  'log.retention.check.interval.ms': '250',
  'log.segment.delete.delay.ms': '0',
  'log.cleaner.backoff.ms': '250',
  'offsets.topic.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  // A worker keeps the lock of its record while slow commands look at the queue.
  'group.share.record.lock.duration.ms': '600000',
  'group.share.max.record.lock.duration.ms': '600000',
};
const deleteRecords = 'caudal topic delete-records TOPIC --partition P --before offset:N';
/** More than compaction decompresses by default. */
const largeBytes = storageLimits.storedPayloadBytesMax + 1;
let broker: CaudalPeer;
shareBroker(settings, (started) => (broker = started));

const produceCode = async (peer: CaudalPeer, topic: string, bytes = 900_000): Promise<number> =>
  (await withWire(peer, (client) => client.produce(topic, batchOfBytes(bytes)))).errorCode;

async function corruptRecord(topic: string, value: string): Promise<void> {
  await broker.stop();
  await corrupt(join(broker.dataFolder, `${topic}-0`), value);
  await broker.start();
}

scenario(
  'The disk is full',
  async (page, context) => {
    const disk = smallDisk(context, 96)!;
    const peer = await startCaudal({
      settings: { ...(await bystanderSettings()), ...settings },
      program: inImage(),
      dataFolder: join(disk, 'data'),
    });
    context.after(() => peer.remove());
    const checkBystanders = await addBystanders(() => [peer]);
    await newTopic(peer, 'kept', ['a']);
    for (const topic of ['deleted', 'trimmed', 'expired']) {
      await newTopic(peer, topic, [], { 'segment.bytes': '1048576' });
      for (let count = 0; count < 10; count++) assert.equal(await produceCode(peer, topic), errorCode.NONE);
    }
    // A stop makes the checkpoint that a broker otherwise makes each minute.
    await peer.stop();
    await peer.start();
    // These records begin new segments. A roll of them needs space for their index files.
    for (const topic of ['trimmed', 'expired']) assert.equal(await produceCode(peer, topic), errorCode.NONE);
    await newTopic(peer, 'retried', ['a']);
    await withClient(peer, (cluster) =>
      commitOffsets(cluster, 'slow', [{ topic: 'trimmed', partition: 0, offset: 4 }]),
    );
    const remedies: Readonly<Record<string, () => Promise<unknown>>> = {
      deleted: () => page.run(peer, 'caudal topic delete NAME', { NAME: 'deleted' }),
      trimmed: async () => {
        const words = { NAME: 'trimmed', TIME: Date.now() };
        const output = await page.run(
          peer,
          'caudal topic delete-records NAME --before timestamp:TIME',
          words,
        );
        assert.match(output, /These groups have not read them:\n.*\nslow +0 +4 +10\n/);
      },
      expired: () =>
        page.run(peer, 'caudal topic alter NAME --config retention.ms=MILLISECONDS', {
          NAME: 'expired',
          MILLISECONDS: 1,
        }),
      enlarged: () => mustRun('mount', ['-o', 'remount,size=128m', disk]),
    };
    for (const [name, remedy] of Object.entries(remedies)) {
      fillUp(join(disk, name));
      assert.equal(await produceCode(peer, 'kept'), errorCode.KAFKA_STORAGE_ERROR, name);
      await untilMetric(peer, /^caudal_disk_state\{.*"full"\} 1$/);
      assert.match(await succeed(peer, 'caudal check ready'), /degraded +little or no space is left/);
      await remedy();
      await eventually(async () => {
        // A producer retries, and its first write with enough space ends the state.
        await produceCode(peer, 'retried', 100);
        assert.match(await metricsOf(peer), /^caudal_disk_state\{.*"online"\} 1$/m);
      });
      await append(peer, 'kept', [name]);
      // Segments are deleted one after the other. A late one would give the next write space, although the disk was filled again.
      const segments = name === 'deleted' ? 10 : 11;
      await until(`all segments are gone: ${name}`, () => freeBytes(disk) > (segments - 0.5) * 900_000);
    }
    assert.deepEqual(await valuesOf(peer, 'kept'), ['a', ...Object.keys(remedies)]);
    await checkBystanders();
  },
  skipWithoutMount(),
);

scenario('The disk has failed', async () => {
  await newTopic(broker, 'failed', ['a']);
  // Writes beyond this position of a file fail with another error than "no space".
  await mustRun('prlimit', ['--pid', String(broker.pid), '--fsize=500000']);
  assert.equal(await produceCode(broker, 'failed'), errorCode.KAFKA_STORAGE_ERROR);
  await untilMetric(broker, /^caudal_disk_state\{.*"offline"\} 1$/);
  assert.equal(await produceCode(broker, 'failed', 100), errorCode.KAFKA_STORAGE_ERROR);
  assert.deepEqual(await valuesOf(broker, 'failed'), ['a']);
  await broker.kill();
  await broker.start();
  await append(broker, 'failed', ['b']);
  assert.deepEqual(await valuesOf(broker, 'failed'), ['a', 'b']);
});

scenario('Quarantined ranges', async (page, context) => {
  await newTopic(broker, 'saved', ['first', 'corrupt record']);
  const folder = join(broker.dataFolder, 'saved-0');
  const backup = await newPath(context);
  await broker.stop();
  await cp(folder, backup, { recursive: true });
  await corrupt(folder, 'corrupt record');
  await broker.start();
  await append(broker, 'saved', ['later']);
  await cp(backup, `${folder}.backup-stray`, { recursive: true });
  assert.match(await page.run(broker, 'caudal topic verify TOPIC', { TOPIC: 'saved' }), /were repaired/);
  await rm(`${folder}.backup-stray`, { recursive: true });
  assert.deepEqual(await valuesOf(broker, 'saved'), ['first', 'corrupt record', 'later']);

  await newTopic(broker, 'bad', ['first', 'corrupt record', 'last']);
  await corruptRecord('bad', 'corrupt record');
  const fetched = await withWire(broker, (client) => client.fetchPartition('bad', { offset: 1 }));
  assert.equal(fetched.errorCode, errorCode.KAFKA_STORAGE_ERROR);
  await untilMetric(broker, /^caudal_quarantined_ranges\{topic="bad".* 1$/);
  await eventually(async () => page.sees(await logOf(broker), 'damaged records cannot be repaired yet'));
  assert.match(await logOf(broker), /firstOffset\W+1\W+continuesAt\W+2\b/);
  const words = { TOPIC: 'bad', P: 0, N: 2 };
  const consume = page.line(broker, 'caudal consume TOPIC --partition P --from offset:N', words);
  assert.equal(await succeed(broker, `${consume} --exit`), 'last\n');
  await page.run(broker, deleteRecords, words);
  assert.deepEqual(await valuesOf(broker, 'bad'), ['last']);
  await eventually(async () => page.sees(await logOf(broker), 'damaged bytes of deleted records are gone'));
  assert.doesNotMatch(
    await succeed(broker, 'caudal check metrics'),
    /^caudal_quarantined_ranges\{topic="bad"/m,
  );
});

scenario('A log that is not compacted', async (page) => {
  const configs = {
    'segment.ms': '1',
    'min.cleanable.dirty.ratio': '0.01',
    'min.compaction.lag.ms': '3600000',
  };
  const compacted = { ...configs, 'cleanup.policy': 'compact' };
  const compact = (topic: string): Promise<string> =>
    succeed(broker, `caudal topic alter ${topic} --delete-config min.compaction.lag.ms`);
  const untilUncleanable = (topic: string): Promise<void> =>
    untilMetric(broker, new RegExp(`^caudal_log_uncleanable\\{topic="${topic}".* 1$`));

  await newTopic(broker, 'large', [], {
    ...compacted,
    'max.decompressed.message.bytes': String(2 * largeBytes),
  });
  const large = [record(new Uint8Array(largeBytes), { key: Buffer.from('a') })];
  await withWire(broker, async (client) =>
    client.append('large', await packedBatchOf(large, compressionCodec.zstd)),
  );
  await append(broker, 'large', ['a2', 'b', 'c']);
  await succeed(broker, 'caudal topic alter large --delete-config max.decompressed.message.bytes');
  await compact('large');
  await untilUncleanable('large');
  await eventually(async () => page.sees(await logOf(broker), 'log cannot be compacted'));
  await page.run(broker, 'caudal topic alter NAME --config max.decompressed.message.bytes=BYTES', {
    NAME: 'large',
    BYTES: 2 * largeBytes,
  });
  await eventually(async () => {
    const [first] = batchesOf(
      await withWire(broker, (client) => client.fetchPartition('large', { offset: 0 })),
    );
    assert.equal(first?.header.baseOffset, 1);
  });
  assert.deepEqual(await valuesOf(broker, 'large'), ['a2', 'b', 'c']);

  await newTopic(broker, 'table', ['corrupt record', 'a1', 'a2', 'b', 'c'], compacted);
  await corruptRecord('table', 'corrupt record');
  await compact('table');
  await untilUncleanable('table');
  const quarantine = new RunbookSection('Quarantined ranges');
  const words = { TOPIC: 'table', NAME: 'table', P: 0, N: 1 };
  assert.match(await quarantine.fail(broker, deleteRecords, words), /only if cleanup.policy includes delete/);
  await page.run(
    broker,
    'caudal topic alter NAME --config cleanup.policy=compact,delete --config retention.ms=-1 --config retention.bytes=-1',
    words,
  );
  await quarantine.run(broker, deleteRecords, words);
  await eventually(async () => assert.deepEqual(await valuesOf(broker, 'table'), ['a2', 'b', 'c']));
});

scenario('A queue does not shrink', async (page, context) => {
  const queue = {
    'caudal.share.backoff.ms': '200000',
    'caudal.share.ordering': 'key',
    'errors.deadletterqueue.topic.name': 'dlq.none',
  };
  await withClient(broker, (cluster) =>
    fillQueue(cluster, 'jobs', { values: ['a', 'b', 'c'], settings: queue }),
  );
  const columns = async (): Promise<Readonly<Record<string, string | undefined>>> => {
    const lines = (await page.run(broker, 'caudal group describe NAME -o wide', { NAME: 'jobs' })).split(
      '\n',
    );
    const at = lines.findIndex((line) => line.includes('FOR-BACKOFF'));
    const values = lines[at + 1]!.split(/ +/);
    return Object.fromEntries(lines[at]!.split(/ +/).map((title, column) => [title, values[column]]));
  };
  await append(broker, 'jobs', ['k1', 'k2']);
  assert.equal((await columns())['READY'], '4');
  const worker = await QueueWorker.start(broker.bootstrap, 'jobs');
  context.after(() => worker.close());
  await worker.take(['release', 'reject', 'accept', undefined]);
  await withWire(broker, (client) => client.append('jobs', batchOf([record('d')])));
  await worker.take(['accept']);
  await eventually(async () => {
    const shown = await columns();
    for (const title of ['LOCKED', 'FOR-BACKOFF', 'FOR-KEY', 'FOR-DEAD-LETTER'])
      assert.equal(shown[title], '1', JSON.stringify(shown));
  });
});

scenario('Dead letters cannot be written', async (page) => {
  const describe = (name: string): Promise<string> =>
    page.run(broker, 'caudal group describe NAME', { NAME: name });
  for (const name of ['created', 'dropped']) {
    const queue = {
      'errors.deadletterqueue.topic.name': `dlq.${name}`,
      'errors.deadletterqueue.copy.record.enable': 'true',
    };
    await withClient(broker, (cluster) => fillQueue(cluster, name, { values: ['poison'], settings: queue }));
    await succeed(broker, `caudal consume ${name} --share-group ${name} --acknowledge reject --max 1`);
    await eventually(async () =>
      assert.match(await describe(name), /dead letters cannot be written: the topic does not exist/),
    );
  }
  await page.run(broker, 'caudal topic create dlq.NAME --config errors.deadletterqueue.group.enable=true', {
    NAME: 'created',
  });
  await page.run(broker, 'caudal group alter NAME --delete-config errors.deadletterqueue.topic.name', {
    NAME: 'dropped',
  });
  for (const name of ['created', 'dropped'])
    await eventually(async () => assert.match(await describe(name), new RegExp(`\n${name} +0 +1 +0 `)));
  assert.deepEqual(await valuesOf(broker, 'dlq.created'), ['poison']);
});
