// Tests that the metadata log loses no acknowledged record and contains no unwritten one. Power is cut before, during and after
// every durable effect of a run with group commits, new segments and snapshots. After each cut, the log must open and contain
// exactly the records up to an offset that is not lower than the last acknowledged one, and must accept new records. Every message
// has the seed and the cut.

import assert from 'node:assert/strict';
import test from 'node:test';
import { Prng } from '../../../common/base/prng.ts';
import type { MetadataImage } from '../../../broker/core/metadata/image.ts';
import type { MetadataRecord } from '../../../broker/core/metadata/metadata-record.ts';
import { ProposalError } from '../../../broker/host/controller/controller-gate.ts';
import { ControllerHost } from '../../../broker/host/controller/controller-host.ts';
import { MetadataPublisher } from '../../../broker/host/metadata/metadata-view.ts';
import { MetadataLog, type OpenedMetadataLog } from '../../../broker/host/metadata-log/metadata-log.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { silentLogger } from '../../../common/port/logger.ts';
import { SimClock } from '../world/sim-clock.ts';
import { type EffectVerdict, SimDisk } from '../world/sim-disk.ts';
import { withPowerCutAsIoError } from './dead-disk.ts';
import { brokerOne, contentOf, randomCommand, registration, replayed } from './images.ts';

const commandsPerLife = 30;

interface Life {
  /** Every record that was passed to the log, from offset 0. */
  readonly records: MetadataRecord[];
  /** Number of acknowledged records. */
  promised: number;
  effects: number;
}

function openOn(disk: SimDisk): Promise<OpenedMetadataLog> {
  return MetadataLog.open({
    disk: withPowerCutAsIoError(disk),
    crc32c,
    clock: new SimClock({ nowMs: 0 }),
    logger: silentLogger,
    logDirectory: '/data',
    snapshotBytes: 1500,
    reserveBytes: 4096,
  });
}

/** Executes commands until all are answered or power is cut. */
async function runCommands(disk: SimDisk, prng: Prng, life: Life): Promise<void> {
  const opened = await openOn(disk);
  const { log } = opened;
  const metadata = new MetadataPublisher(opened.image);
  const host = new ControllerHost({
    log: {
      get endOffset() {
        return log.endOffset;
      },
      append: (records) => {
        life.records.push(...records);
        return log.append(records);
      },
      maybeSnapshot: (image) => log.maybeSnapshot(image),
      close: () => log.close(),
    },
    publisher: metadata,
    owner: { brokerId: brokerOne, staticConfigs: new Map() },
    clock: new SimClock({ nowMs: 0 }),
    onFatal: () => undefined,
  });
  const waiting: Promise<void>[] = [];
  for (let index = 0; index < commandsPerLife && !disk.isDead; index++) {
    const next = index === 0 ? registration(prng) : randomCommand(prng, metadata.image());
    const answered = host.propose(next.name, next.command).then(
      () => {
        if (!disk.isDead) life.promised = Math.max(life.promised, metadata.image().lastContainedOffset + 1);
      },
      (error: unknown) => assert.ok(error instanceof ProposalError, String(error)),
    );
    waiting.push(answered);
    if (prng.chance(0.5)) await settled(Promise.all(waiting), disk);
  }
  await settled(Promise.all(waiting), disk);
  if (!disk.isDead) await settled(host.close(), disk);
}

/** Waits for `work`, or for a power cut, after which `work` never resolves. */
async function settled(work: Promise<unknown>, disk: SimDisk): Promise<void> {
  let done = false;
  const finished = work.then(() => {
    done = true;
  });
  for (let turn = 0; turn < 10_000 && !done && !disk.isDead; turn++) {
    await new Promise((resolve) => setImmediate(resolve));
  }
  if (!disk.isDead) await finished;
}

async function crashRun(seed: number, cutAt: number, verdict: EffectVerdict): Promise<Life> {
  const label = `seed ${seed} cut ${cutAt} ${verdict}`;
  const prng = new Prng(seed);
  const life: Life = { records: [], promised: 0, effects: 0 };
  let disk = new SimDisk({ prng: prng.fork() });
  disk.makeDirectory('/data');
  await disk.syncDirectory('/');
  const first = disk.effectCount;
  disk.onDurableEffect(({ number }) => (number - first === cutAt ? verdict : 'go-on'));
  await settled(runCommands(disk, prng, life), disk);
  life.effects = disk.effectCount - first;
  // After a kill, unsynced data is still readable. The next start must sync it, or the power cut after it loses it.
  const killed = !disk.isDead || cutAt % 2 === 1;
  disk = killed ? disk.afterKill(prng.fork()) : disk.survivor(prng.fork());
  for (let boot = 0; boot < 3; boot++) {
    const { image, log } = await openOn(disk);
    checkImage(life, image, `${label} boot ${boot}`);
    await log.close();
    if (boot === 1) await runCommands(disk, prng, life);
    disk = disk.survivor(prng.fork());
  }
  return life;
}

function checkImage(life: Life, image: MetadataImage, label: string): void {
  const held = image.lastContainedOffset + 1;
  assert.ok(held >= life.promised, `${label}: ${held} records are left, ${life.promised} were acknowledged`);
  assert.ok(held <= life.records.length, `${label}: the log has records that were never written`);
  assert.deepEqual(contentOf(image), contentOf(replayed(life.records.slice(0, held))), label);
  life.records.length = held;
  life.promised = held;
}

test('after a power cut at any durable effect, the log has all acknowledged records and no unwritten ones', async () => {
  let cuts = 0;
  for (const seed of [11, 12, 13]) {
    const { effects } = await crashRun(seed, Infinity, 'go-on');
    assert.ok(effects > 20, `seed ${seed} has too few effects`);
    for (let cutAt = 0; cutAt < effects; cutAt++) {
      for (const verdict of ['cut-before', 'cut-during', 'cut-after'] as const) {
        await crashRun(seed, cutAt, verdict);
        cuts++;
      }
    }
  }
  assert.ok(cuts > 200, `${cuts} cuts`);
});
