// A restore from Garage goes through a rotated key and two kills, and downloads little twice.
// It restores 5 GB on three brokers, and needs 11 GB of disk.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { crc32 } from 'node:zlib';
import { Producer } from '../../../client/producer.ts';
import type { HealthCheck } from '../../../common/admin-api/broker-view.ts';
import type { RestoreProgress } from '../../../common/admin-api/restore-progress.ts';
import { nodeCrc32c } from '../../../common/os/checksum.ts';
import { caudalCommand, type CaudalPeer } from '../../support/caudal.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { foreignClient } from '../../support/foreign-client.ts';
import { ownClient } from '../../support/own-client.ts';
import { patienceMs } from '../../support/patience.ts';
import { mustRun } from '../../support/process.ts';
import { BucketProxy } from '../../support/programs/s3/bucket-proxy.ts';
import { skipWithoutGarage, startGarage } from '../../support/programs/s3/garage.ts';
import { until } from '../../support/until.ts';

const skip = await skipWithoutGarage();
const topic = 'ledger';
const brokers = 3;
const partitions = 6;
const totalBytes = 5e9;
const recordBytes = 100_000;
const slowMs = 10 * patienceMs;

/** By partition and offset, the checksum of each value. */
type Ledger = number[][];

async function write(bootstrap: string): Promise<Ledger> {
  const sent: Ledger = Array.from({ length: partitions }, () => []);
  const ledger: Ledger = sent.map(() => []);
  const client = ownClient(bootstrap, { requestTimeoutMs: patienceMs, retryTimeoutMs: patienceMs });
  const producer = await Producer.open(client, topic, {
    acks: -1,
    codec: 'none',
    codecs: { crc32c: nodeCrc32c, compression: undefined },
    deliveryTimeoutMs: patienceMs,
    allowAutoTopicCreation: true,
    onDelivered({ partition, baseOffset, recordsCount }) {
      for (const [at, sum] of sent[partition]!.splice(0, recordsCount).entries())
        ledger[partition]![baseOffset + at] = sum;
    },
  });
  const noise = randomBytes(recordBytes + totalBytes / recordBytes);
  for (let number = 0; number < totalBytes / recordBytes; number++) {
    const value = noise.subarray(number, number + recordBytes);
    sent[number % partitions]!.push(crc32(value));
    await producer.send(number % partitions, { key: null, value, headers: [], timestamp: Date.now() });
  }
  await producer.flush().finally(() => client.close());
  return ledger;
}

async function read(bootstrap: string): Promise<Ledger> {
  const ledger: Ledger = Array.from({ length: partitions }, () => []);
  const consumer = foreignClient(bootstrap).consumer({ groupId: 'audit', maxWaitTimeInMs: 100 });
  let count = 0;
  try {
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({
      autoCommit: false,
      eachBatch: ({ batch }) => {
        for (const { offset, value } of batch.messages)
          ledger[batch.partition]![Number(offset)] = crc32(value!);
        count += batch.messages.length;
        return Promise.resolve();
      },
    });
    await until('all records are read', () => count >= totalBytes / recordBytes, { limitMs: slowMs });
  } finally {
    await consumer.disconnect();
  }
  return ledger;
}

async function progressOf({ admin }: CaudalPeer): Promise<RestoreProgress | undefined> {
  const { checks } = (await (await fetch(`http://${admin}/readyz`)).json()) as { checks: HealthCheck[] };
  return checks[0]!.restore;
}

test('a restore goes through a rotated key and two kills, and downloads less than 1.2 times its size', {
  skip,
}, async (context) => {
  const server = await startGarage();
  const proxy = await BucketProxy.start(server.endpoint);
  context.after(() => server.remove().finally(() => proxy.close()));
  const bucket = await server.newBucket({ endpoint: proxy.endpoint });
  Object.assign(process.env, bucket.env);
  const cluster = await CaudalCluster.start(brokers, {
    ...bucket.settings,
    'caudal.remote.restore': 'auto',
    'caudal.remote.heartbeat.ms': '500',
    'num.partitions': String(partitions),
    'default.replication.factor': '1',
    'offsets.topic.num.partitions': '1',
    'group.initial.rebalance.delay.ms': '0',
  });
  context.after(() => cluster.remove());
  const nodes = [...cluster.brokers.values()];
  const ledger = await write(cluster.bootstrap);
  await mustRun(caudalCommand, ['restore', 'point', '--bootstrap-server', cluster.bootstrap], {
    timeoutMs: slowMs,
  });
  await Promise.all(nodes.map((node) => node.kill()));
  await Promise.all(cluster.brokers.keys().map((id) => cluster.erase(id)));

  proxy.downloadedBytes = 0;
  const start = (): Promise<unknown> => Promise.all(nodes.map((node) => node.start()));
  const untilShare = (share: number): Promise<unknown> =>
    until(`${share} of the bytes are downloaded`, () => proxy.downloadedBytes >= share * totalBytes, {
      pauseMs: 5,
    });
  const killAt = async (share: number, started: Promise<unknown>): Promise<void> => {
    const killed = untilShare(share).then(() => Promise.all(nodes.map((node) => node.kill())));
    await Promise.all([killed, assert.rejects(started, { message: /ended before it was ready: SIGKILL/ })]);
  };
  const rotateAt = async (share: number): Promise<void> => {
    await untilShare(share);
    // The download must not end while the server changes its keys.
    proxy.state = 'throttling';
    const writeNewKeys = await server.revokeKeys(bucket);
    proxy.state = 'working';
    let progress: RestoreProgress | undefined;
    const isRefused = async (): Promise<boolean> => {
      const all = await Promise.all(nodes.map(progressOf));
      progress = all.find(
        (one) => one?.totalBytes !== undefined && /credentials|denied/.test(one.wait?.reason ?? ''),
      );
      return progress !== undefined;
    };
    await until('a broker says that its key is refused', isRefused, { pauseMs: 200 });
    context.diagnostic(JSON.stringify(progress));
    assert.ok(progress!.phase === 'downloading' && progress!.freeBytes! > progress!.neededBytes!);
    await writeNewKeys();
  };
  await Promise.all([rotateAt(0.1), killAt(0.4, start())]);
  await killAt(0.7, start());
  await start();
  const ratio = proxy.downloadedBytes / totalBytes;
  context.diagnostic(
    `${proxy.downloadedBytes} bytes were downloaded for ${totalBytes}: ${ratio.toFixed(3)} times`,
  );
  assert.ok(ratio < 1.2, `the restore has downloaded ${ratio} times its size`);
  assert.match(
    (await Promise.all(nodes.map(({ logFile }) => readFile(logFile, 'utf8')))).join(),
    /the restore waits for the bucket/,
  );
  assert.equal(await progressOf(nodes[0]!), undefined);
  assert.deepEqual(await read(cluster.bootstrap), ledger);
});
