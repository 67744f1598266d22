// Three brokers with SeaweedFS lose a disk, and later all disks. The records that leave their logs are listed, exported and produced again.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import type { InvalidRow } from '../../../broker/features/backups/real/invalid-objects.ts';
import { caudalCommand, type CaudalPeer, caudalPeer } from '../../support/caudal.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { patienceMs } from '../../support/patience.ts';
import { mustRun, run } from '../../support/process.ts';
import { skipWithoutConda } from '../../support/programs/conda-package.ts';
import { S3Server } from '../../support/programs/s3/s3-server.ts';
import { seaweedFs } from '../../support/programs/s3/seaweedfs.ts';
import { foreignClient } from '../../support/foreign-client.ts';
import { eventually } from './tiered-cluster.ts';

const skip = await skipWithoutConda('SeaweedFS');
const weekMs = 7 * 86_400_000;
const withKeys = ['--format', String.raw`%k\t%s\n`];
const lostLine = /^.*records that the log has lost.*$/gm;

async function caudal(args: readonly string[], input?: string): Promise<string> {
  const { stdout } = await mustRun(caudalCommand, args, { timeoutMs: patienceMs, ...(input && { input }) });
  return stdout.toString();
}

/** The commands of a user of one cluster. */
class Commands {
  readonly #server: readonly string[];

  constructor({ bootstrap }: CaudalPeer) {
    this.#server = ['--bootstrap-server', bootstrap];
  }

  run(...args: string[]): Promise<string> {
    return caudal([...args, ...this.#server]);
  }

  produce(topic: string, lines: string, ...more: string[]): Promise<string> {
    const options = ['--key-delimiter', String.raw`\t`, '--compression', 'gzip', ...more];
    return caudal(['produce', topic, ...options, ...this.#server], lines);
  }

  consume(topic: string, ...more: string[]): Promise<string> {
    return this.run('consume', topic, '--from', 'start', '--exit', ...withKeys, ...more);
  }
}

/** `orders` is tiered, and `notes` is not. Both are only on broker 3, which loses its disk. */
async function loseOneDisk(cluster: CaudalCluster, commands: Commands): Promise<void> {
  const admin = foreignClient(cluster.bootstrap).admin();
  const replicaAssignment = [{ partition: 0, replicas: [3] }];
  const configEntries = [{ name: 'remote.storage.enable', value: 'true' }];
  const topics = [
    { topic: 'orders', replicaAssignment, configEntries },
    { topic: 'notes', replicaAssignment },
  ];
  await admin.createTopics({ topics }).finally(() => admin.disconnect());
  await commands.produce('orders', 'a\t1\nb\t2\n');
  await commands.produce('notes', 'x\tfirst\ny\tsecond\n');
  await commands.run('restore', 'point');
  await cluster.broker(3).stop();
  await cluster.erase(3);
  await cluster.broker(3).start();
  // The commands ask broker 1. It may learn later than broker 3 that the replicas are empty, and that their broker is active.
  await eventually(async () => {
    assert.match(await commands.run('topic', 'describe', 'orders'), /Leader: none.*\tElr: \t/);
    assert.match(await commands.run('cluster', 'status'), /\n +3 .* active /);
  });
  for (const { topic } of topics) await commands.run('topic', 'elect-leader', topic, '--accept-loss');
}

async function assertReported(cluster: CaudalCluster): Promise<void> {
  const brokers = [...cluster.brokers.values()];
  await eventually(async () => {
    const pages = await Promise.all(
      brokers.map(async ({ admin }) => (await fetch(`http://${admin}/metrics`)).text()),
    );
    assert.match(pages.join(''), /^caudal_remote_invalid_objects 1$/m);
  });
  await eventually(async () => {
    const logs = await Promise.all(brokers.map(({ logFile }) => readFile(logFile, 'utf8')));
    const [line = ''] = logs.join('').match(lostLine) ?? [];
    assert.match(
      line,
      /topic\W+notes\W+partition\W+0\W+leaderEpoch\W+0\W+firstOffset\W+0\W+lastOffset\W+1\W.*keptUntil/,
    );
  });
}

test('records that an election or a restore has removed stay in the bucket, and are produced again', {
  skip,
}, async (context) => {
  process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
  const server = await S3Server.start(seaweedFs);
  context.after(() => server.remove());
  const bucket = await server.newBucket({ prefix: 'shop' });
  const settings = {
    ...bucket.settings,
    'caudal.remote.heartbeat.ms': '500',
    'log.wal.file.bytes': '4194304',
    'min.insync.replicas': '1',
    // A broker that only pauses must not be fenced, because the test expects the first leader epoch.
    'broker.session.timeout.ms': '30000',
  };
  const cluster = await CaudalCluster.start(3, settings);
  context.after(() => cluster.remove());
  const { url, endpoint, credentials } = bucket.location;
  const access = ['--bucket', url, '--endpoint', endpoint, '--credentials', credentials];
  const old = new Commands(cluster.broker(1));
  const beganMs = Date.now();
  await loseOneDisk(cluster, old);

  await old.produce('orders', 'c\t3\n');
  assert.equal(await old.consume('orders'), 'a\t1\nb\t2\nc\t3\n');
  await old.run('restore', 'point');
  const { number } = JSON.parse(await old.run('restore', 'point', '-o', 'json')) as { number: number };
  await assertReported(cluster);
  const [row] = JSON.parse(
    await caudal(['restore', 'list', '--invalid', '-o', 'json', ...access]),
  ) as InvalidRow[];
  const { topic, partition, leaderEpoch, firstOffset, lastOffset, invalidSince, keptUntil } = row!;
  assert.deepEqual([topic, partition, leaderEpoch, firstOffset, lastOffset], ['notes', 0, 0, 0, 1]);
  assert.ok(Date.parse(invalidSince) > beganMs);
  assert.equal(Date.parse(keptUntil) - Date.parse(invalidSince), weekMs);

  // The point that is restored does not have this partition.
  await old.run('topic', 'alter', 'orders', '--partitions', '2');
  await eventually(async () =>
    assert.match(await old.run('topic', 'describe', 'orders'), /PartitionCount: 2/),
  );
  await old.produce('orders', 'd\t4\n', '--partition', '1', '--header', 'trace=7');
  await old.run('restore', 'point');
  await Promise.all(Array.from(cluster.brokers.values(), (broker) => broker.kill()));
  const restored = await caudalPeer({
    settings: { ...settings, 'caudal.remote.restore': `latest@${number}` },
  });
  context.after(() => restored.remove());
  await restored.start();
  const commands = new Commands(restored);
  await commands.run('topic', 'alter', 'orders', '--partitions', '2');
  const listed = await caudal(['restore', 'list', ...access]);
  assert.match(listed, new RegExp(`notes +0 +0 +0-1 +${keptUntil} +1\n`));
  assert.match(listed, /orders +1 +0 +0-0 +\S+Z +1\n/);
  const line = await caudal(['restore', 'export', 'orders', '--format', 'json', ...access]);
  const json = JSON.parse(line) as {
    timestamp: number;
  };
  const headers = [{ key: 'trace', value: '7' }];
  assert.deepEqual(json, {
    topic: 'orders',
    partition: 1,
    offset: 0,
    timestamp: json.timestamp,
    key: 'd',
    value: '4',
    headers,
  });
  await commands.produce('notes', await caudal(['restore', 'export', 'notes', ...withKeys, ...access]));
  await caudal(
    ['produce', 'orders', '--format', 'json', '--partition', '1', '--bootstrap-server', restored.bootstrap],
    line,
  );
  assert.equal(await commands.consume('orders', '--partition', '1', '--format', 'json'), line);
  assert.equal(await commands.consume('notes'), 'x\tfirst\ny\tsecond\n');
  assert.equal(await commands.consume('orders', '--partition', '0'), 'a\t1\nb\t2\nc\t3\n');
  const unknown = await run(caudalCommand, ['restore', 'export', 'absent', ...access], {
    timeoutMs: patienceMs,
  });
  assert.equal(unknown.code, 1);
  assert.match(unknown.stderr.toString(), /^caudal: the bucket has no such invalid objects of absent; .*\n$/);
});
