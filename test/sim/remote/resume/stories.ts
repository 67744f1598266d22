/** Long restores that are interrupted, or must wait. */
import assert from 'node:assert/strict';
import { alterConfigs } from '../../../../client/admin/configs.ts';
import {
  oldestPointMs,
  restoreStateOf,
} from '../../../../broker/core/metadata/feature-records/restore-state.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import { produceApi } from '../../../../common/protocol/generated/produce.ts';
import { batchOf, record } from '../../../support/wire/batch.ts';
import { produceOf } from '../../../support/wire/requests.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { simProducer } from '../../transactions/sim-producer.ts';
import { keysIn, loseAll, peersOf, restoring, takePoint } from '../restore-fixture.ts';
import { tiered, type TieredFixture } from '../tiered-fixture.ts';
import { type DownloadAttemptRun, DownloadBench, type DownloadKind } from './download-bench.ts';

/** Each point adds one file of this size to `prices`. The next point would replace a smaller one. */
const fileBytes = 1_100_000;
const files = 5;

/** `prices` has holes, several segments and files, and transactions. `orders` has objects, copies and a log start. Both end in open transactions. */
async function fill(fixture: TieredFixture): Promise<void> {
  const { cluster, client, admin } = fixture;
  const compacted = { 'cleanup.policy': 'compact', 'segment.bytes': '1048576' };
  await cluster.create(orders, [1], tiered);
  await cluster.create('plain', [1]);
  await cluster.create('prices', [1], {
    ...compacted,
    'segment.ms': '100',
    'min.cleanable.dirty.ratio': '0',
  });
  await fixture.writeObjects(3, 1);
  await fixture.deleteBefore(1);
  await cluster.client.produce('plain', ['a', 'b']);
  while (cluster.log(1, 'prices').cleanedOffset < 3) {
    const records = batchOf([
      record('old', { key: Buffer.from('a'), timestamp: cluster.machine(1).clock.wall() }),
    ]);
    await client.at(1).request(produceApi, 12, produceOf('prices', records));
    await fixture.sleep(5_000);
  }
  const set = new Map([['min.compaction.lag.ms', '86400000']]);
  await alterConfigs(admin.client, { type: 'topic', name: 'prices' }, { set, remove: [] });
  for (let file = 0; file < files; file++) {
    const producer = simProducer(admin.client, `payments-${files - file}`);
    const identity = await producer.init({ timeoutMs: 600_000 });
    for (const [baseSequence, key] of ['a', 'b'].entries())
      await producer.produce(identity, {
        topic: 'prices',
        baseSequence,
        key,
        value: `${file}`.padEnd(fileBytes / 2, key),
      });
    await producer.produce(identity, { topic: orders, key: 'a', value: `${file}` });
    if (file === 0 || file === 2) await producer.end(identity, file === 0);
    await takePoint(fixture);
  }
}

async function benchOf(fixture: TieredFixture, kind: DownloadKind = 'restore'): Promise<DownloadBench> {
  await fill(fixture);
  loseAll(fixture);
  return DownloadBench.found(fixture, kind);
}

/** Returns the number of large files that were requested since. */
function countDownloads({ bucket }: TieredFixture): () => number {
  let count = 0;
  bucket.onRequest = (operation, key) =>
    void (operation === 'get' && (bucket.objects.get(key)?.length ?? 0) >= fileBytes && count++);
  return () => count;
}

const doneOf = (run: DownloadAttemptRun): number => run.progress()?.doneBytes ?? 0;

async function stopsAtOnce({ cluster }: TieredFixture, run: DownloadAttemptRun): Promise<void> {
  run.stop();
  await cluster.world.sleep(500);
  assert.match(String(run.outcome), /the restore was stopped/, 'a stop ends each wait');
  cluster.kill(4);
}

/** Each round interrupts one download several times, also during its recovery and its last steps. */
async function interruptions(fixture: TieredFixture, kind: DownloadKind): Promise<void> {
  const { cluster, bucket } = fixture;
  const { prng } = cluster.world;
  const bench = await benchOf(fixture, kind);
  const { machine } = bench;
  for (let round = 0; round < 12; round++) {
    bucket.bytesPerMs = prng.pick([500, 2_000, 100_000]);
    for (let left = 4; left > 0; left--) {
      const run = bench.start();
      const effects = machine.disk.effectCount + prng.below(70);
      const bytes = prng.chance(0.3) ? prng.below(files * fileBytes) : Infinity;
      await cluster.until(
        () => run.outcome !== undefined || machine.disk.effectCount >= effects || doneOf(run) > bytes,
      );
      if (prng.chance(0.2)) {
        run.stop();
        await cluster.until(() => run.outcome !== undefined);
      }
      assert.match(
        String(run.outcome),
        /^(undefined|done)$|was stopped/,
        `the download fails: ${run.outcome}`,
      );
      if (prng.chance(0.3)) machine.kill();
      else {
        machine.cutPower();
        machine.powerOn();
      }
    }
    await bench.complete();
    await bench.assertWhole();
    assert.ok(!bench.warnings.join().includes('begins again'), 'no interruption damages the logs');
    bench.reset();
  }
}

const interruptedRestore = (fixture: TieredFixture): Promise<void> => interruptions(fixture, 'restore');
const interruptedClone = (fixture: TieredFixture): Promise<void> => interruptions(fixture, 'clone');

async function resumedPartition(fixture: TieredFixture): Promise<void> {
  const { cluster, bucket } = fixture;
  const bench = await benchOf(fixture);
  bucket.bytesPerMs = 200;
  for (const interrupt of [() => cluster.kill(4), () => cluster.cutPower(4)]) {
    const first = bench.start();
    await cluster.until(() => doneOf(first) >= 4 * fileBytes);
    const { bytesPerSecond = 0, remainingMs = 0, totalBytes = 0 } = first.progress()!;
    assert.ok(Math.abs(bytesPerSecond - 400_000) < 40_000 && Math.abs(remainingMs - 2_750) < 300);
    assert.ok(Math.abs(totalBytes - files * fileBytes) < 10_000);
    assert.match(
      first.text(),
      /^restoring the logs: \d of \d partitions, 4\.2 of 5\.2 MiB, [\d.]+ KiB\/s, 3 s left$/,
    );
    await fixture.sleep(3_000);
    interrupt();
    const downloads = countDownloads(fixture);
    const second = bench.start();
    await cluster.until(() => second.progress()?.phase === 'downloading');
    assert.ok(doneOf(second) >= 4 * fileBytes, 'a restore resumes within a partition');
    await bench.complete(second);
    assert.equal(downloads(), 1, 'a restore resumes within a partition');
    await bench.assertWhole();
    bench.reset();
  }
}

/** Each change follows an interruption, and makes the logs on the disk useless. */
async function untrustedLogs(fixture: TieredFixture): Promise<void> {
  const { cluster, bucket } = fixture;
  const bench = await benchOf(fixture);
  const { machine } = bench;
  const segments = (): string[] =>
    [...machine.disk.filesIn('/data/prices-0').keys()].filter((path) => path.endsWith('.log')).sort();
  const interrupt = async (afterMs: number): Promise<void> => {
    bench.reset();
    bucket.bytesPerMs = afterMs === 0 ? 100_000 : 200;
    const run = bench.start();
    await cluster.until(() => doneOf(run) >= 2 * fileBytes);
    if (afterMs > 0) await fixture.sleep(afterMs);
    cluster.kill(4);
    // The requests of the killed process still arrive.
    await fixture.sleep(10_000);
  };
  const loseFirstSegment = (): void => machine.disk.remove(segments()[0]!);
  const loseLastSegment = (): void => machine.disk.remove(segments().at(-1)!);
  const rollBackRelease = (): void => machine.disk.remove('/data/caudal-restore-resumable');
  for (const [afterMs, change] of [
    [0, loseFirstSegment],
    [3_000, loseLastSegment],
    [3_000, rollBackRelease],
  ] as const) {
    await interrupt(afterMs);
    change();
    const downloads = countDownloads(fixture);
    const run = bench.start();
    await cluster.until(() => run.outcome !== undefined);
    assert.equal(downloads(), files, `nothing is kept after ${change.name}`);
    await bench.complete(run);
    await bench.assertWhole();
  }
  await interrupt(3_000);
  machine.disk.open('/data/caudal-restore', 'write').writeSync([Buffer.from('begun other')], 0);
  const run = bench.start();
  await cluster.until(() => run.outcome !== undefined);
  assert.match(
    String(run.outcome),
    /has logs from before the restore/,
    'the logs of another plan are not used',
  );
}

async function smallVolume(fixture: TieredFixture): Promise<void> {
  const { cluster } = fixture;
  await fill(fixture);
  for (const kind of ['clone', 'restore'] as const) {
    cluster.erase(1, 2, 3, 4);
    const bench = await DownloadBench.found(fixture, kind);
    const { machine } = bench;
    const downloads = countDownloads(fixture);
    machine.limitDisk(7 << 20);
    const command = bench.start(true);
    await fixture.sleep(5_000);
    assert.match(
      String(command.outcome),
      /too small: .*; expand the volume or set \S+=false, and repeat the command$/,
      'a command fails, where a node waits',
    );
    cluster.kill(4);
    await stopsAtOnce(fixture, await waitingFor(fixture, bench.start(), 'space'));
    const run = await waitingFor(fixture, bench.start(), 'space');
    const { neededBytes = 0, freeBytes = 0, volumeBytes } = run.progress()!;
    assert.equal(volumeBytes, machine.disk.capacityBytes);
    assert.match(
      run.text(),
      /; the volume is too small: the restore needs \d\.\d MiB in \/data, and \d\.\d MiB are free$/,
    );
    assert.equal(downloads(), 0);
    // The retention of a clone is paused, and needs a free tenth of the volume for that.
    assert.equal(neededBytes > (files * fileBytes) / 0.9, kind === 'clone');
    const enoughBytes = machine.disk.capacityBytes + neededBytes - freeBytes;
    machine.limitDisk(enoughBytes);
    await bench.complete(run);
    machine.limitDisk(Infinity);
    await bench.assertWhole();
    // The estimate can be too high, so a user can overrule it.
    bench.reset();
    machine.limitDisk(enoughBytes - 8_192);
    await bench.complete(bench.start(true, ['caudal.remote.restore.space.check.enable=false']));
    machine.limitDisk(Infinity);
    await bench.assertWhole();
  }
}

async function waitingFor(
  fixture: TieredFixture,
  run: DownloadAttemptRun,
  reason: string,
  ms = 20_000,
): Promise<DownloadAttemptRun> {
  await fixture.sleep(ms);
  assert.equal(run.progress()?.wait?.reason ?? run.outcome, reason, `the restore waits, and names ${reason}`);
  return run;
}

async function failingBucket(fixture: TieredFixture): Promise<void> {
  const { cluster, bucket } = fixture;
  const bench = await benchOf(fixture);
  bucket.bytesPerMs = 2_000;
  for (const code of ['credentials', 'denied', 'throttled', 'unavailable'] as const) {
    const first = bench.start();
    await cluster.until(() => doneOf(first) > fileBytes);
    bucket.refusal = code;
    await stopsAtOnce(fixture, await waitingFor(fixture, first, code));
    const second = await waitingFor(fixture, bench.start(), code, 600_000);
    assert.match(second.text(), /^restoring the logs: .*; the bucket fails: /);
    bucket.heal();
    await bench.complete(second);
    await bench.assertWhole();
    bench.reset();
  }
}

async function givingUp(fixture: TieredFixture): Promise<void> {
  const { cluster, bucket } = fixture;
  const bench = await benchOf(fixture);
  let large = 0;
  const refused = new Set<string>();
  // One of two parallel downloads fails for good, and the other one meets an outage.
  bucket.onRequest = (operation, key) => {
    if (operation !== 'get' || (bucket.objects.get(key)?.length ?? 0) < fileBytes) return;
    if (large++ === 0) refused.add(key);
    throw new ObjectStoreError(refused.has(key) ? 'other' : 'unavailable', 'refused');
  };
  const run = bench.start();
  await cluster.until(() => run.outcome !== undefined);
  assert.match(String(run.outcome), /cannot use the bucket \(other\)/);
  await fixture.sleep(60_000);
  assert.equal(bench.machine.pendingTimers, 0, 'nothing keeps a process alive that has given up');
  bench.reset();
  bucket.bytesPerMs = 200;
  const downloads = countDownloads(fixture);
  for (const key of keysIn(fixture, 'copies'))
    if (bucket.objects.get(key)!.length < 1_000) bucket.objects.delete(key);
  const damaged = bench.start();
  await cluster.until(() => damaged.outcome !== undefined);
  assert.match(String(damaged.outcome), /is missing or damaged/);
  assert.ok(downloads() <= 2, 'the failure of one log ends the others');
}

async function lateCredentials(fixture: TieredFixture): Promise<void> {
  const { cluster, bucket } = fixture;
  await cluster.create(orders, 1);
  await takePoint(fixture);
  loseAll(fixture);
  const start = (): Promise<string> =>
    cluster.startWith(4, [restoring, peersOf(4)]).then(() => 'serves', String);
  bucket.refusal = 'credentials';
  const startMs = cluster.nowMs;
  const refused = start();
  await fixture.sleep(4_000);
  assert.ok(cluster.warnings.includes('4: the restore waits for the bucket'), 'the reason is shown at once');
  assert.match(
    cluster.startProblems.get(4)!() ?? '',
    /the bucket fails: .* credentials/,
    'the reason is shown at once',
  );
  assert.match(await refused, /cannot use the bucket \(credentials\)/);
  assert.ok(cluster.nowMs - startMs < 240_000);
  cluster.kill(4);
  bucket.refuseFor(90_000, 'credentials');
  assert.equal(await start(), 'serves', 'a restore waits for the token server of a new pod');
}

async function firstMinute(fixture: TieredFixture): Promise<void> {
  const { cluster } = fixture;
  await cluster.create(orders, 9);
  const { timeMs } = await takePoint(fixture);
  await fixture.sleep(10_000);
  await takePoint(fixture);
  loseAll(fixture);
  await Promise.all([1, 2, 3].map((id) => cluster.startWith(id, [restoring])));
  await cluster.untilWhole();
  const state = restoreStateOf(cluster.image);
  assert.ok(
    state.number === 3 && oldestPointMs(state)! >= timeMs,
    'the status says how far the points reach',
  );
  await fixture.sleep(5_000);
  const leaders = cluster.partitions().map(({ leader }) => leader);
  assert.deepEqual(leaders.sort(), [1, 1, 1, 2, 2, 2, 3, 3, 3], 'the leaders are spread at once');
  await cluster.stop(2);
  await cluster.start([2]);
  await cluster.untilWhole();
  await fixture.sleep(5_000);
  assert.ok(
    cluster.partitions().every(({ leader }) => leader !== 2),
    'a broker that has restarted must be steady first',
  );
}

export const stories: Readonly<Record<string, (fixture: TieredFixture) => Promise<void>>> = {
  'a restore gives the same logs after stops, kills and power cuts at any step': interruptedRestore,
  'a clone without a bucket gives the same logs after such interruptions': interruptedClone,
  'a restore resumes within a partition, and tells its rate and remaining time': resumedPartition,
  'a restore keeps no logs that are incomplete, damaged, or of another release or plan': untrustedLogs,
  'a restore and a clone wait for exactly the space that they name': smallVolume,
  'a download waits through refused credentials, throttling and outages, until it is stopped': failingBucket,
  'a restore that gives up ends all its work': givingUp,
  'before a restore has begun, refused credentials are tried for some minutes': lateCredentials,
  'a restored cluster spreads its leaders, and knows the reach of its points': firstMinute,
};
