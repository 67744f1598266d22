/**
 * Kills or stops a broker and starts it again on the same port and data folder, with the duration of each start. A failed start
 * fails the run: recovery never needs manual work.
 */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import assert from 'node:assert/strict';
import type { Prng } from '../../../common/base/prng.ts';
import type { CaudalPeer } from '../../support/caudal.ts';

const cleanStopMark = '.kafka_cleanshutdown';
/** Time between start and kill of a broker that does not serve yet: it is loading, recovering, or about to serve. */
const earlyKillMs = { min: 30, max: 400 } as const;

export class Restarts {
  readonly #broker: CaudalPeer;
  readonly #random: Prng;
  readonly startsMs: number[] = [];
  /** Kills of a broker that was serving. */
  kills = 0;
  /** Kills of a broker that did not serve yet. */
  earlyKills = 0;
  cleanStops = 0;
  /** True if the last shutdown was clean; undefined if the process may not have started. */
  #wasClean: boolean | undefined;

  constructor(broker: CaudalPeer, random: Prng) {
    this.#broker = broker;
    this.#random = random;
  }

  async kill(): Promise<void> {
    await this.#broker.kill();
    this.kills++;
    this.#wasClean = false;
    assert.equal(this.#hasCleanMark(), false, 'a serving broker has no marker of a clean shutdown');
  }

  /** Starts the broker and kills it during or just after its recovery. */
  async killEarly(): Promise<void> {
    const started = this.#broker.start().then(
      () => true,
      () => false,
    );
    await sleep(this.#random.between(earlyKillMs.min, earlyKillMs.max));
    await this.#broker.kill();
    const served = await started;
    // On a busy machine, the process may have started only after the kill.
    await this.#broker.kill();
    if (served) this.kills++;
    else this.earlyKills++;
    this.#wasClean = undefined;
  }

  async stop(): Promise<void> {
    await this.#broker.stop();
    this.cleanStops++;
    this.#wasClean = true;
    assert.ok(this.#hasCleanMark(), 'SIGTERM writes the marker of a clean shutdown');
  }

  async start(): Promise<void> {
    const begun = performance.now();
    await this.#broker.start();
    this.startsMs.push(performance.now() - begun);
    const log = await readFile(this.#broker.logFile, 'utf8');
    const reported = [...log.matchAll(/"wasClean":(true|false)/g)].at(-1)?.[1];
    assert.equal(
      reported,
      String(this.#wasClean ?? reported),
      'the broker knows whether the last shutdown was clean',
    );
  }

  get summary(): string {
    const sorted = this.startsMs.toSorted((left, right) => left - right);
    const median = sorted[Math.floor(sorted.length / 2)] ?? 0;
    const max = sorted.at(-1) ?? 0;
    return (
      `${this.kills} kills, ${this.earlyKills} before it served, ${this.cleanStops} clean ` +
      `stops; ${sorted.length} starts, median ${median.toFixed(0)} ms, longest ${max.toFixed(0)} ms`
    );
  }

  /** Errors in the log of the broker, including stack traces of a crash. */
  async complaints(): Promise<string[]> {
    const lines = (await readFile(this.#broker.logFile, 'utf8')).split('\n');
    // A kill may cut a line, and the next process continues in it.
    return lines.filter(
      (line) => /"level":"error"|"level":"fatal"/.test(line) || /^\s+at |Error: /.test(line),
    );
  }

  #hasCleanMark(): boolean {
    return existsSync(join(this.#broker.dataFolder, cleanStopMark));
  }
}
