/**
 * Runs a simulated world under faults that the seed determines. If a check fails, the error has the faults with their times, and the
 * command that repeats the run.
 */
import { Violation } from '../../support/violation.ts';
import { SimWorld } from './sim-world.ts';

export interface Run {
  /** Equal for all runs of a seed. */
  readonly trace: string;
  readonly acknowledgements: number;
  readonly faults: readonly string[];
  readonly simulatedMs: number;
}

/** `story` calls `onFault` for each fault, and resolves with the number of acknowledged records. */
type Story = (world: SimWorld, onFault: (name: string) => void) => Promise<number>;

/** `command` repeats the run. */
export async function runUnderFaults(
  seed: number,
  command: string,
  story: Story,
  limitMs?: number,
): Promise<Run> {
  const world = new SimWorld(seed);
  const { timers } = world;
  const faults: string[] = [];
  const now = (): string => `${(timers.nowMs / 1_000).toFixed(3)} s`;
  try {
    const onFault = (name: string): void => void faults.push(`${now()} ${name}`);
    const acknowledgements = await world.run(() => story(world, onFault), limitMs);
    return { acknowledgements, trace: timers.trace, faults, simulatedMs: timers.nowMs };
  } catch (error) {
    const timeline = [...faults, `${now()} failure`].join('\n  ');
    throw new Violation(`${String(error)}\n  ${timeline}\nRepeat the run: ${command}`, { cause: error });
  }
}
