// A `_schemas` that exists before the registry is turned on: written by other registries, very large, or opened by a release without a registry.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compressionCodec } from '../../../common/port/compression.ts';
import type { CaudalPeer } from '../../support/caudal.ts';
import { untilPasses } from '../../support/until.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';
import { buildOf, releases } from '../releases/releases.ts';
import {
  askRegistry,
  avroOf,
  batchOfPairs,
  bodyOf,
  confluentVersion,
  fillSchemasTopic,
  offAndOn,
  registerOn,
  schemaWithId,
  type StoredPair,
} from '../../support/schemas/stored-schemas.ts';
import { skipWithoutCommit } from '../../support/release-commit.ts';

const metricsOf = async ({ admin }: CaudalPeer): Promise<string> =>
  (await fetch(`http://${admin}/metrics`)).text();

const valueOf = (subject: string, id: number, name = subject): object => ({
  subject,
  version: 1,
  id,
  schema: avroOf(name),
  deleted: false,
});

/** Redpanda's keys have the offset that their writer has expected. */
const redpandaKey = (subject: string, seq: number): object => ({
  keytype: 'SCHEMA',
  subject,
  version: 1,
  magic: 1,
  seq,
  node: 0,
});
const karapaceKey = (subject: string): object => ({ subject, version: 1, magic: 1, keytype: 'SCHEMA' });

const ofRedpanda: readonly StoredPair[] = [
  [redpandaKey('Redpanda', 0), valueOf('Redpanda', 1)],
  // This writer has lost the race for the offset 0.
  [redpandaKey('Loser', 0), valueOf('Loser', 1)],
];
const ofKarapace: readonly StoredPair[] = [
  [karapaceKey('Karapace'), valueOf('Karapace', 2)],
  [karapaceKey('Purged'), valueOf('Purged', 3)],
  [karapaceKey('Purged'), null],
];
const ofConfluent: readonly StoredPair[] = [
  [{ keytype: 'NOOP', magic: 0 }, null],
  confluentVersion('Confluent', 1, 40, avroOf('Confluent')),
  [{ keytype: 'CONFIG', subject: null, magic: 0 }, { compatibilityLevel: 'FULL' }],
  [{ keytype: 'EXPORTER', name: 'of a later version', magic: 0 }, {}],
];
const softDeleted: readonly StoredPair[] = [
  confluentVersion('Hidden', 1, 41, avroOf('Hidden')),
  [
    { keytype: 'DELETE_SUBJECT', subject: 'Hidden', magic: 0 },
    { subject: 'Hidden', version: 1 },
  ],
];

test('records of Redpanda, Karapace and Confluent open whole, in each codec and among records of no registry', async (context) => {
  const { off, on } = await offAndOn(context);
  await off.start();
  await fillSchemasTopic(off.bootstrap, [
    batchOfPairs(ofRedpanda, compressionCodec.zstd),
    batchOfPairs(ofKarapace, compressionCodec.gzip),
    Promise.resolve(batchOf([record('typed by hand', { key: Buffer.from('no JSON') })])),
    batchOfPairs(ofConfluent, compressionCodec.lz4),
    batchOfPairs(softDeleted, compressionCodec.snappy),
  ]);
  await off.stop();
  await on.start();
  assert.deepEqual(await bodyOf(on, '/subjects'), ['Confluent', 'Karapace', 'Redpanda']);
  for (const [id, name] of [
    [1, 'Redpanda'],
    [2, 'Karapace'],
    [40, 'Confluent'],
    [41, 'Hidden'],
  ] as const)
    assert.equal(await schemaWithId(on, id), avroOf(name));
  assert.equal((await askRegistry(on, '/schemas/ids/3')).status, 404);
  assert.deepEqual(await bodyOf(on, '/config'), { compatibilityLevel: 'FULL' });
  assert.equal(await registerOn(on, 'Karapace'), 2);
  assert.equal(await registerOn(on, 'New'), 42);
  const metrics = await metricsOf(on);
  assert.match(metrics, /^caudal_registry_skipped_records 1$/m);
  assert.match(metrics, /^caudal_registry_subjects 5$/m);
  assert.match(metrics, /^caudal_registry_state\{state="ready"\} 1$/m);
});

test('a start with 100,000 versions serves all of them', async (context) => {
  const versions = 100_000;
  const perBatch = 2_000;
  const { off, on } = await offAndOn(context);
  await off.start();
  function* batches(): Generator<Promise<Uint8Array>> {
    for (let first = 0; first < versions; first += perBatch)
      yield batchOfPairs(
        Array.from({ length: perBatch }, (_, index) => {
          const id = first + index + 1;
          return confluentVersion(
            `topic-${Math.ceil(id / 10)}-value`,
            ((id - 1) % 10) + 1,
            id,
            avroOf(`Name${id}`),
          );
        }),
      );
  }
  await fillSchemasTopic(off.bootstrap, batches());
  await off.stop();
  await on.start();
  // A request waits only eight seconds for the load, which a busy machine can exceed.
  await untilPasses(async () => assert.equal(await schemaWithId(on, versions), avroOf(`Name${versions}`)));
  assert.match(await metricsOf(on), /^caudal_registry_versions 100000$/m);
  assert.equal(await registerOn(on, 'New'), versions + 1);
});

/** The last release without a registry. */
const last = releases().find(({ name }) => name === 'e26475b8')!;

test('a release without a registry opens a folder that had one, and the schemas outlast that rollback', {
  skip: await skipWithoutCommit(last),
}, async (context) => {
  const { program } = await buildOf(last.commit);
  const { off: release, on } = await offAndOn(context, { program });
  await on.start();
  const id = await registerOn(on, 'Before');
  await on.stop();
  await release.start();
  const client = await WireClient.connect(release.bootstrap);
  const records = await client.readAll('_schemas').finally(() => client.close());
  assert.ok(records.some(({ value }) => Buffer.from(value ?? []).includes('Before')));
  await release.stop();
  await on.start();
  assert.equal(await schemaWithId(on, id), avroOf('Before'));
  assert.equal(await registerOn(on, 'After'), id + 1);
});
