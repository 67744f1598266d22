/** Notes the long turns of a broker's event loop. The probe is plain JavaScript, because a loader of TypeScript would cost memory. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const script = `
let lastMs;
if (require('node:worker_threads').isMainThread)
  setInterval(() => {
    const gapMs = performance.now() - lastMs;
    if (gapMs > 5) require('node:fs').appendFileSync(__dirname + '/turns', gapMs + '\\n');
    lastMs = performance.now();
  }, 2).unref();
`;

export class TurnProbe {
  /** Prefix of the broker's command. */
  readonly within: readonly string[];
  readonly #turns: string;
  #taken = 0;

  constructor(folder: string) {
    this.#turns = join(folder, 'turns');
    writeFileSync(this.#turns, '');
    writeFileSync(join(folder, 'probe.cjs'), script);
    this.within = ['env', `NODE_OPTIONS=--require="${join(folder, 'probe.cjs')}"`];
  }

  /** The longest time between two ticks since the last call, and at least 5 ms. It includes waits for the disk and for a core. */
  takeLongestMs(): number {
    const gaps = readFileSync(this.#turns, 'utf8').split('\n').slice(this.#taken, -1);
    this.#taken += gaps.length;
    return Math.max(5, ...gaps.map(Number));
  }
}
