// Heartbeats protect the owner on a server that limits the versions of a key, and beside release 0.3.0.

import assert from 'node:assert/strict';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { ObjectStoreError } from '../../../common/port/object-store.ts';
import { auto, fill, SecondCluster } from './owner-fixture.ts';
import { scenario, type TieredFixture } from './tiered-fixture.ts';

const intervalMs = 100;

const beatFast = ({ cluster }: TieredFixture): void =>
  void cluster.settings.push(`caudal.remote.heartbeat.ms=${intervalMs}`);

const heartbeatKeys = ({ bucket }: TieredFixture): string[] =>
  bucket.keys().filter((key) => key.includes('/heartbeat'));

/** Release 0.3.0 writes only the fixed key, with eight random bytes. */
function beatAsOldRelease(fixture: TieredFixture, everyMs: number): void {
  const { prng } = fixture.cluster.world;
  const bytes = Buffer.alloc(16);
  bytes.writeUint32BE(everyMs);
  for (const at of [4, 8]) bytes.writeUint32BE(prng.below(2 ** 31), at);
  bytes.writeUint32BE(crc32c(bytes, 0, 12), 12);
  fixture.bucket.objects.set(heartbeatKeys(fixture)[0]!, bytes);
}

/** A restore of release 0.3.0 needs two changes of that key, each within four of the intervals that it has read first. */
async function assertAliveForOldRelease(fixture: TieredFixture): Promise<void> {
  const read = (): Buffer => Buffer.from(fixture.bucket.objects.get(heartbeatKeys(fixture)[0]!)!);
  const waitMs = 4 * read().readUint32BE(0);
  for (let change = 0; change < 2; change++) {
    const before = read();
    for (let waitedMs = 0; read().equals(before); waitedMs += 50) {
      assert.ok(waitedMs < waitMs, 'release 0.3.0 takes the bucket');
      await fixture.sleep(50);
    }
  }
}

async function assertRestoreIsHeld(fixture: TieredFixture, meanwhile?: () => void): Promise<void> {
  const second = new SecondCluster(fixture, [auto]);
  while (!second.isHeld) {
    assert.ok(second.broker === undefined, 'the second cluster has taken the bucket');
    meanwhile?.();
    await fixture.sleep(1_000);
  }
  fixture.cluster.kill(4);
}

scenario(
  'heartbeats spread over keys that do not pile up, and restores of both releases see them',
  async (fixture) => {
    const versions = new Map<string, number>();
    fixture.bucket.onRequest = (operation, key) => {
      if (operation === 'put') versions.set(key, (versions.get(key) ?? 0) + 1);
    };
    await fill(fixture);
    const { clock } = fixture.cluster.machine(1);
    const endMs = clock.monotonic() + 1_000 * intervalMs;
    while (clock.monotonic() < endMs) await assertAliveForOldRelease(fixture);
    assert.ok(Math.max(...versions.values()) < 420, 'a key has too many versions');
    await assertRestoreIsHeld(fixture);
    assert.equal(heartbeatKeys(fixture).length, 2);
    const saved = heartbeatKeys(fixture).map((key) => [key, fixture.bucket.objects.get(key)!] as const);

    // A node of the old release has lost its controller for a moment.
    beatAsOldRelease(fixture, intervalMs);
    await assertAliveForOldRelease(fixture);

    // The owner is rolled back, and gets a longer interval.
    fixture.cluster.kill(1, 2, 3);
    await fixture.sleep(1_000);
    await assertRestoreIsHeld(fixture, () => beatAsOldRelease(fixture, 1_000));

    // Only the old release waits for four of the long intervals.
    for (const [key, bytes] of saved) fixture.bucket.objects.set(key, bytes);
    const second = new SecondCluster(fixture, [auto]);
    await fixture.sleep(60 * intervalMs);
    assert.ok(second.broker !== undefined, second.reason);
  },
  beatFast,
);

scenario(
  'an owner whose heartbeat accepts no more versions keeps its bucket, and warns',
  async (fixture) => {
    const { cluster, bucket } = fixture;
    await fill(fixture);
    bucket.onRequest = (operation, key) => {
      if (operation === 'put' && /\/(heartbeat|tests\/\d\.txt)$/.test(key))
        throw new ObjectStoreError('other', 'too many versions');
    };
    const leftover = heartbeatKeys(fixture)[0]!.replace('heartbeat', `tests/${cluster.controller}.7.txt`);
    bucket.objects.set(leftover, new Uint8Array(1));
    await assertRestoreIsHeld(fixture);
    await fixture.sleep(15_000);
    assert.equal(cluster.warnings.filter((message) => message.includes('heartbeats')).length, 1);
    assert.deepEqual([fixture.problem(cluster.controller), bucket.objects.has(leftover)], [undefined, false]);
  },
  beatFast,
);
