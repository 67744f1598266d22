// Random histories of one log in which each batch has its own producer. After each crash, the log must have all acknowledged batches,
// and know exactly the producers up to its end, also those of deleted batches.

import assert from 'node:assert/strict';
import { recoveryJournalName } from '../../../../broker/log/files/checkpoint-journal.ts';
import type { Offset } from '../../../../common/base/brand.ts';
import { Prng } from '../../../../common/base/prng.ts';
import type { Simulation } from '../../../support/mutation/simulation-process.ts';
import { batchOfBytes } from '../../../support/wire/batch.ts';
import { Follower } from '../../log/follower.ts';
import { cutAt, ignorePowerCutErrors, untilDead } from '../cut-runs.ts';
import { boot, settle } from '../store-fixture.ts';
import { producerPacking } from '../../../../broker/core/partition/producer-table.ts';

class History {
  readonly #follower: Follower;
  readonly #prng: Prng;
  /** The producer of each offset. */
  readonly #ids: number[] = [];
  #nextId = 0;
  #epoch = 0;
  #acknowledged = 0;
  #start = 0;
  readonly #trace: string[];

  constructor(follower: Follower, prng: Prng, seed: number) {
    this.#follower = follower;
    this.#prng = prng;
    this.#trace = [`seed ${seed}`];
  }

  async #write(): Promise<void> {
    const { stored, disk } = this.#follower;
    const producer = { producerId: this.#nextId++, producerEpoch: 0, baseSequence: 0 };
    const end = this.#ids.push(producer.producerId);
    await this.#follower.copy(end - 1, this.#epoch, batchOfBytes(this.#prng.pick([200, 3000]), producer));
    while (stored.durableOffset < end && !disk.isDead) await settle(1);
    if (!disk.isDead) this.#acknowledged = end;
  }

  async #truncate(offset: number): Promise<void> {
    const { disk } = this.#follower;
    this.#acknowledged = Math.min(this.#acknowledged, offset);
    if (this.#prng.chance(0.5)) this.#epoch++;
    await this.#follower.truncate(offset);
    if (!disk.isDead) this.#check();
  }

  async #delete(offset: Offset): Promise<void> {
    const { life, stored, disk } = this.#follower;
    await life.opened.store.deleteRecordsBefore(stored, offset, 'delete-records');
    if (!disk.isDead) this.#start = offset;
  }

  async #step(): Promise<void> {
    const { life, stored } = this.#follower;
    const offset = this.#prng.between(stored.log.logStartOffset, stored.log.logEndOffset) as Offset;
    const steps = {
      write: () => this.#write(),
      checkpoint: () => this.#follower.checkpoint(),
      // A checkpoint whose files find no space.
      sync: () => life.opened.checkpointer.sync([stored], 1),
      truncate: () => this.#truncate(offset),
      delete: () => this.#delete(offset),
      retain: () => life.housekeeping.retainBelowStart(stored),
      release: () => this.#follower.fillWriteAheadFile().then(() => life.housekeeping.checkpoint()),
    };
    const name = this.#prng.chance(0.35)
      ? 'write'
      : this.#prng.pick(Object.keys(steps) as (keyof typeof steps)[]);
    this.#trace.push(name === 'truncate' || name === 'delete' ? `${name} ${offset}` : name);
    await steps[name]();
  }

  #check(): void {
    const trace = this.#trace.join(', ');
    assert.equal([...this.#follower.life.opened.damaged].length, 0, `the log is damaged: ${trace}`);
    const { logStartOffset, logEndOffset, producers } = this.#follower.stored.log;
    assert.ok(logStartOffset >= this.#start, `deleted records have returned: ${trace}`);
    assert.ok(logEndOffset >= this.#acknowledged, `acknowledged records are lost: ${trace}`);
    this.#ids.length = logEndOffset;
    const known = Array.from(producers.entries(), ({ producerId }) => producerId).sort((a, b) => a - b);
    assert.equal(known.join(), this.#ids.join(), `the producers are wrong: ${trace}`);
  }

  /** Runs `work` until a crash, which may come within `effectsMax` effects of the disk. */
  async #crashIn(effectsMax: number, work: () => Promise<void>): Promise<void> {
    const prng = this.#prng;
    const { disk } = this.#follower;
    const verdict = prng.pick(['cut-before', 'cut-during', 'cut-after'] as const);
    await untilDead(disk, cutAt(disk, disk.effectCount + prng.below(effectsMax), verdict), work);
    disk.cut();
    await settle(30);
    const isKill = prng.chance(0.3);
    this.#trace.push(isKill ? 'kill' : 'power cut');
    this.#follower.disk = isKill ? disk.afterKill(prng) : disk.survivor(prng);
  }

  async live(): Promise<void> {
    const follower = this.#follower;
    const prng = this.#prng;
    const { disk, topics } = follower;
    await this.#crashIn(150, async () => {
      for (let left = prng.below(25); left > 0 && !disk.isDead; left--) await this.#step();
    });
    // Release 0.3.0 does not read the journal.
    if (prng.chance(0.5) && follower.disk.exists(`/data/${recoveryJournalName}`)) {
      this.#trace.push('no journal');
      follower.disk.remove(`/data/${recoveryJournalName}`);
    }
    while (prng.chance(0.3))
      await this.#crashIn(12, async () => void (await boot(follower.disk, topics, prng.fork())));
    follower.life = await boot(follower.disk, topics, prng.fork());
    this.#check();
  }
}

export const run: Simulation = async (seed) => {
  ignorePowerCutErrors();
  using cleanup = new DisposableStack();
  cleanup.adopt(producerPacking.objectsMax, (usual) => void (producerPacking.objectsMax = usual));
  producerPacking.objectsMax = seed % 4;
  const prng = new Prng(seed);
  const follower = await Follower.start({ segmentBytes: prng.pick([500, 7000, 50_000]) }, seed);
  follower.life.opened.store.bypass.bytesMin = follower.topics.bypassBytes = prng.pick([1000, Infinity]);
  const history = new History(follower, prng, seed);
  for (let lives = 0; lives < 4; lives++) await history.live();
};
