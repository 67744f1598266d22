// The sections of the runbook about the bucket: each problem of its table, and the records that it brings back. They use one broker and a real S3 server.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cp } from 'node:fs/promises';
import { createServer } from 'node:http';
import {
  CopyObjectCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  ListObjectsV2Command,
  PutObjectCommand,
} from '@aws-sdk/client-s3';
import { describeCluster } from '../../../client/admin/cluster-description.ts';
import { systemRandom } from '../../../common/os/random.ts';
import { apiVersionsApi, apiVersionsRequest } from '../../../common/protocol/generated/api-versions.ts';
import {
  brokerRegistrationApi,
  brokerRegistrationRequest,
} from '../../../common/protocol/generated/broker-registration.ts';
import { type CaudalPeer, caudalPeer } from '../../support/caudal.ts';
import { logBytesIn } from '../../support/log-bytes.ts';
import { removeFolder } from '../../support/process.ts';
import { skipWithoutGarage } from '../../support/programs/s3/garage.ts';
import type { S3Server, TestBucket } from '../../support/programs/s3/s3-server.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { tieredBystander } from '../../support/wire/bystanders.ts';
import { WireConnection } from '../../support/wire/connection.ts';
import { append, newPath, newTopic, valuesOf, withClient } from './faults.ts';
import { eventually, inImage, RunbookSection, scenario, succeed } from './section.ts';
import { addBystanders, s3Server } from './bystanders.ts';

const skip = await skipWithoutGarage();
const adopt = 'caudal restore point --adopt-bucket';
const tiered = { 'remote.storage.enable': 'true', 'local.retention.ms': '1' };

class BucketFixture {
  readonly page: RunbookSection;
  readonly broker: CaudalPeer;
  readonly server: S3Server;
  bucket: TestBucket;

  constructor(page: RunbookSection, broker: CaudalPeer, server: S3Server, bucket: TestBucket) {
    this.page = page;
    this.broker = broker;
    this.server = server;
    this.bucket = bucket;
  }

  /** Starts the broker with the settings of the bucket, of which `changes` replaces some. */
  async restart(changes: Readonly<Record<string, string>> = {}): Promise<void> {
    await this.broker.stop();
    const settings = Object.entries({ ...this.bucket.location, ...changes });
    this.broker.program = inImage(
      settings.map(([name, value]) => `CAUDAL_CAUDAL_REMOTE_${name.toUpperCase()}=${value}`),
    );
    await this.broker.start();
  }

  untilProblem(reason: string): Promise<void> {
    return eventually(async () =>
      assert.match(
        await this.page.fail(this.broker, 'caudal check bucket'),
        new RegExp(`^PROBLEM +${reason} since `, 'm'),
      ),
    );
  }

  untilWorking(): Promise<void> {
    return eventually(async () =>
      assert.match(await this.page.run(this.broker, 'caudal check bucket'), /^PROBLEM +-$/m),
    );
  }

  untilOnlyInBucket(topic: string): Promise<void> {
    return eventually(async () => assert.equal(await logBytesIn(`${this.broker.dataFolder}/${topic}-0`), 0));
  }

  async keys(): Promise<string[]> {
    const { Contents = [] } = await this.server.client.send(
      new ListObjectsV2Command({ Bucket: this.bucket.name }),
    );
    return Contents.map(({ Key }) => Key!);
  }

  async remove(Key: string): Promise<void> {
    await this.server.client.send(new DeleteObjectCommand({ Bucket: this.bucket.name, Key }));
  }
}

/** Registers a node as an older release does: without the feature of the bucket. */
async function registerOldNode(broker: CaudalPeer, controller: string): Promise<void> {
  const connection = await WireConnection.connect(controller);
  const software = apiVersionsRequest({ clientSoftwareName: 'test', clientSoftwareVersion: '1' });
  const { finalizedFeatures } = await withClient(broker, async (cluster) =>
    (await cluster.any()).request(apiVersionsApi, software),
  );
  const request = brokerRegistrationRequest({
    brokerId: 7,
    clusterId: (await withClient(broker, describeCluster)).clusterId,
    incarnationId: systemRandom.uuid(),
    logDirs: [systemRandom.uuid()],
    listeners: [{ name: 'PLAINTEXT', host: '127.0.0.1', port: await reservePort(), securityProtocol: 0 }],
    features: finalizedFeatures.map(({ name, maxVersionLevel }) => ({
      name,
      minSupportedVersion: 0,
      maxSupportedVersion: maxVersionLevel,
    })),
  });
  const response = await connection
    .request(brokerRegistrationApi, 4, request)
    .finally(() => connection.close());
  assert.equal(response.errorCode, 0);
}

async function oldNode(fixture: BucketFixture, controller: string): Promise<void> {
  const { page, broker } = fixture;
  await broker.start();
  await registerOldNode(broker, controller);
  await fixture.restart();
  await newTopic(broker, 'clicks', ['lost record'], tiered);
  await fixture.untilProblem('feature');
  await page.run(broker, 'caudal broker unregister ID', { ID: 7 });
  await fixture.untilWorking();
  await fixture.untilOnlyInBucket('clicks');
}

async function wrongSettings(fixture: BucketFixture): Promise<void> {
  // The keys of the test server have all rights, so this server stands for a policy that refuses them.
  await using refusing = createServer((_, response) =>
    response.writeHead(403).end('<Error><Code>AccessDenied</Code></Error>'),
  );
  const refusingPort = await reservePort();
  await once(refusing.listen(refusingPort, '127.0.0.1'), 'listening');
  const mistakes = {
    denied: { endpoint: `http://127.0.0.1:${refusingPort}` },
    'no-bucket': { url: 's3://missing' },
    credentials: { credentials: `${fixture.broker.dataFolder}/missing` },
    unavailable: { endpoint: `http://127.0.0.1:${await reservePort()}` },
  };
  for (const [reason, changes] of Object.entries(mistakes)) {
    await fixture.restart(changes);
    await fixture.untilProblem(reason);
  }
  await append(fixture.broker, 'clicks', ['b']);
  await fixture.restart();
  await fixture.untilWorking();
  await fixture.untilOnlyInBucket('clicks');
}

async function damagedObject(fixture: BucketFixture): Promise<void> {
  const { page, broker, server, bucket } = fixture;
  let found: { Key: string; Body: Buffer } | undefined;
  for (const Key of await fixture.keys()) {
    const { Body } = await server.client.send(new GetObjectCommand({ Bucket: bucket.name, Key }));
    const bytes = Buffer.from(await Body!.transformToByteArray());
    if (bytes.includes('lost record')) found ??= { Key, Body: bytes };
  }
  assert.ok(found !== undefined);
  await fixture.remove(found.Key);
  await fixture.restart();
  await fixture.untilProblem('damaged');
  await server.client.send(new PutObjectCommand({ Bucket: bucket.name, ...found }));
  await fixture.restart();
  assert.deepEqual(await valuesOf(broker, 'clicks'), ['lost record', 'b']);
  await fixture.untilWorking();

  await fixture.remove(found.Key);
  await fixture.restart();
  await fixture.untilProblem('damaged');
  await page.run(broker, 'caudal topic delete-records TOPIC --partition P --before offset:N', {
    TOPIC: 'clicks',
    P: 0,
    N: 1,
  });
  await fixture.untilWorking();
  assert.deepEqual(await valuesOf(broker, 'clicks'), ['b']);
}

/** The broker starts from a copy of its folder that is older than the last restore point. */
async function olderDisk(fixture: BucketFixture, snapshot: string): Promise<void> {
  const { page, broker } = fixture;
  await succeed(broker, 'caudal restore point');
  await broker.stop();
  await cp(broker.dataFolder, snapshot, { recursive: true });
  const older = new Set(await fixture.keys());
  await broker.start();
  await append(broker, 'clicks', ['after the snapshot']);
  await succeed(broker, 'caudal restore point');
  await succeed(broker, 'caudal restore point');
  await broker.stop();
  await removeFolder(broker.dataFolder);
  await cp(snapshot, broker.dataFolder, { recursive: true });
  await broker.start();
  await fixture.untilProblem('superseded');
  assert.doesNotMatch(await page.run(broker, 'caudal kept list'), /clicks/);
  for (const key of await fixture.keys()) if (!older.has(key)) await fixture.remove(key);
  await page.run(broker, adopt);
  await fixture.untilWorking();
  assert.deepEqual(await valuesOf(broker, 'clicks'), ['b']);
}

async function otherBucket(fixture: BucketFixture, checkBystanders: () => Promise<void>): Promise<void> {
  const other = await fixture.server.newBucket();
  await fixture.restart({ url: other.location.url });
  await fixture.untilProblem('wrong-bucket');
  await fixture.restart();
  await fixture.untilWorking();
  await checkBystanders();

  await succeed(fixture.broker, 'caudal topic delete clicks');
  // The adoption gives up the objects that are not copied.
  const { topicId } = await withClient(fixture.broker, (cluster) => cluster.routeWhenReady(tieredBystander));
  for (const Key of (await fixture.keys()).filter((key) => key.includes(topicId)))
    await fixture.server.client.send(
      new CopyObjectCommand({ Bucket: other.name, Key, CopySource: `${fixture.bucket.name}/${Key}` }),
    );
  fixture.bucket = other;
  await fixture.restart();
  await fixture.untilProblem('wrong-bucket');
  await fixture.page.run(fixture.broker, adopt);
  await fixture.untilWorking();
  assert.ok((await fixture.keys()).some((key) => key.includes('/points/')));
}

scenario(
  'The bucket',
  async (page, context) => {
    const server = s3Server!;
    const controller = `127.0.0.1:${await reservePort()}`;
    const broker = await caudalPeer({
      args: ['--node-id', '1', '--controller', controller, '--peers', controller],
      settings: {
        'log.wal.file.bytes': '4194304',
        'log.retention.check.interval.ms': '500',
        'default.replication.factor': '1',
        'offsets.topic.num.partitions': '1',
        'offsets.topic.replication.factor': '1',
      },
      program: inImage(),
    });
    context.after(() => broker.remove());
    const fixture = new BucketFixture(page, broker, server, await server.newBucket());
    await context.test('feature', () => oldNode(fixture, controller));
    const checkBystanders = await addBystanders(() => [broker]);
    await context.test('denied, no-bucket, credentials and unavailable', () => wrongSettings(fixture));
    await context.test('damaged', () => damagedObject(fixture));
    await context.test('superseded', async () => olderDisk(fixture, await newPath(context)));
    await context.test('wrong-bucket', () => otherBucket(fixture, checkBystanders));
    await checkBystanders();
  },
  skip,
);

/** A tombstone, and a record without a key. A format of plain text would change both. */
const awkwardRecords = [
  { key: 'gone', value: null },
  { key: null, value: 'two\nlines' },
].map((record) =>
  JSON.stringify({ ...record, headers: [{ key: 'trace', value: '7' }], timestamp: Date.now() - 60_000 }),
);

async function recordsIn(broker: CaudalPeer, topic: string): Promise<Record<string, unknown>[]> {
  const lines = await succeed(broker, `caudal consume ${topic} --from start --exit --format json`);
  return lines
    .trimEnd()
    .split('\n')
    .map((line) => {
      const { key, value, headers, timestamp } = JSON.parse(line) as Record<string, unknown>;
      return { key, value, headers, timestamp };
    });
}

/** Two deleted topics had one name. The restore takes the newer one, and prints the command for the older one. */
async function reusedName(page: RunbookSection, broker: CaudalPeer): Promise<void> {
  for (const values of [['x', 'y', 'z'], ['stray']]) {
    await newTopic(broker, 'solo', values);
    await succeed(broker, 'caudal restore point && caudal topic delete solo');
  }
  assert.match(await succeed(broker, 'caudal restore topic solo --list'), /AT-THAT-TIME[^]* in use /);
  const output = await page.run(broker, 'caudal restore topic NAME', { NAME: 'solo' });
  assert.deepEqual(await valuesOf(broker, 'solo'), ['stray']);
  const [, command] = /has 3 offsets .*\n +(caudal restore topic .*)/.exec(output) ?? assert.fail(output);
  await succeed(broker, command!.replace('NEW-NAME', 'first'));
  assert.deepEqual(await valuesOf(broker, 'first'), ['x', 'y', 'z']);
}

scenario(
  'Records are gone, but the bucket has them',
  async (page, context) => {
    const server = s3Server!;
    const bucket = await server.newBucket();
    const broker = await caudalPeer({
      settings: {
        'log.wal.file.bytes': '4194304',
        'log.retention.check.interval.ms': '500',
        'offsets.topic.num.partitions': '1',
        'caudal.remote.heartbeat.ms': '500',
        // The bystanders must end at the same offsets after the restore of the cluster.
        'caudal.log.offset.gap': '0',
        ...bucket.settings,
      },
      program: inImage(),
    });
    context.after(() => broker.remove());
    await broker.start();
    await new BucketFixture(new RunbookSection('The bucket'), broker, server, bucket).untilWorking();
    const checkBystanders = await addBystanders(() => [broker]);
    await newTopic(broker, 'orders', ['a']);
    await succeed(broker, 'caudal restore point && caudal topic delete orders');
    assert.doesNotMatch(await page.run(broker, 'caudal restore topic NAME', { NAME: 'orders' }), /--id/);
    assert.deepEqual(await valuesOf(broker, 'orders'), ['a']);
    await reusedName(page, broker);

    // A restore of the older point cuts the later records from the log.
    const [, older] = /point (\d+)/.exec(await succeed(broker, 'caudal restore point'))!;
    await append(broker, 'orders', ['b']);
    await succeed(
      broker,
      `printf '%s\\n' '${awkwardRecords.join("' '")}' | caudal produce orders --format json`,
    );
    const written = await recordsIn(broker, 'orders');
    assert.deepEqual(written.map(({ key, value }) => [key, value]).slice(2), [
      ['gone', null],
      [null, 'two\nlines'],
    ]);
    await succeed(broker, 'caudal restore point');
    const { clusterId } = await withClient(broker, describeCluster);
    await broker.stop();
    await removeFolder(broker.dataFolder);
    const { url, endpoint, region, credentials } = bucket.location;
    const words = {
      URL: `${url} --endpoint ${endpoint} --region ${region} --credentials ${credentials}`,
      TOPIC: 'orders',
      FILE: await newPath(context),
    };
    await succeed(
      broker,
      `caudal restore run ${clusterId}@${older} --data-dir ${broker.dataFolder} --bucket ${words.URL}`,
    );
    await broker.start();
    assert.deepEqual(await valuesOf(broker, 'orders'), ['a']);
    await eventually(async () =>
      assert.match(await page.run(broker, 'caudal restore list --bucket URL --invalid', words), /orders/),
    );
    assert.match(
      await succeed(broker, `caudal restore list --bucket ${words.URL}`),
      new RegExp(`^Point ${Number(older) + 2} of ${clusterId} was written by a restore`, 'm'),
    );
    await page.run(broker, 'caudal restore export TOPIC --bucket URL --format json > FILE', words);
    await page.run(broker, 'caudal produce TOPIC --format json --keep-partition --file FILE', words);
    assert.deepEqual(await recordsIn(broker, 'orders'), written);
    await checkBystanders();
  },
  skip,
);
