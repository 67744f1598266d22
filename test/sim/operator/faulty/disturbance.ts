/**
 * Failures of a process in a simulated fixture: it crashes, pauses for a while, or loses the connection to its server for a while. A
 * fixture can add its own failures. Everything is drawn from the seed.
 */
import type { Prng } from '../../../../common/base/prng.ts';
import type { Timers } from '../../../../common/port/timers.ts';
import type { SimProcess } from '../../world/sim-process.ts';
import type { SimTransport } from './sim-transport.ts';

/** A process and its connection to the server. */
export interface Reached {
  readonly process: SimProcess;
  readonly transport: SimTransport;
}

export interface Disturbances {
  readonly prng: Prng;
  readonly timers: Timers;
  /** Shortest and longest duration of a failure. */
  readonly spellMs: readonly [number, number];
  /** Kills the process, with all consequences in this fixture. */
  readonly kill: () => void;
  /** Failures that only this fixture has. Each is as likely as each of the three common ones. */
  readonly others: readonly ((spellMs: number) => void)[];
}

export function disturb({ process, transport }: Reached, options: Disturbances): void {
  const { prng, timers, kill, others } = options;
  const spellMs = prng.between(...options.spellMs);
  const standStill = (): void => {
    process.stop();
    timers.after(spellMs, () => process.goOn());
  };
  const cutOff = (): void => {
    transport.cutOff = true;
    timers.after(spellMs, () => {
      transport.cutOff = false;
    });
  };
  prng.pick([kill, standStill, cutOff, ...others])(spellMs);
}

/** Ends all failures: the process runs and reaches the server. */
export function heal({ process, transport }: Reached): void {
  transport.cutOff = false;
  process.goOn();
}
