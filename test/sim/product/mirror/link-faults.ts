/** The faults between the two clusters of a mirror. */
import type { Fault } from '../../cluster/faults.ts';
import type { Evasion } from '../../mirror/watched-link.ts';
import type { Fixture } from '../fixture.ts';
import type { MirrorFixture } from './mirror-fixture.ts';

type LinkFault = (fixture: MirrorFixture, durationMs: number) => Promise<void>;
type Direction = readonly [from: string, to: string];

const slownessMsMax = 300;

const directionsOf = ({ source, target }: MirrorFixture): Direction[] =>
  source.machines.flatMap((one) =>
    target.machines.flatMap((other): Direction[] => [
      [one.address, other.address],
      [other.address, one.address],
    ]),
  );

async function cut(
  { target: { world } }: MirrorFixture,
  directions: readonly Direction[],
  ms: number,
): Promise<void> {
  for (const [from, to] of directions) world.network.cut(from, to);
  await world.sleep(ms);
  for (const [from, to] of directions) world.network.restore(from, to);
}

const evade =
  (evasion: Evasion): LinkFault =>
  async ({ link, target }, durationMs) => {
    link.evasion = evasion;
    await target.world.sleep(durationMs);
    link.evasion = undefined;
  };

export const linkFaults: Readonly<Record<string, LinkFault>> = {
  'cut link to the source': (fixture, durationMs) => cut(fixture, directionsOf(fixture), durationMs),
  'partly cut link to the source': (fixture, durationMs) =>
    cut(
      fixture,
      directionsOf(fixture).filter(() => fixture.target.prng.chance(0.3)),
      durationMs,
    ),
  'slow link to the source': async (fixture, durationMs) => {
    const { world, prng } = fixture.target;
    for (const [from, to] of directionsOf(fixture)) world.network.delay(from, to, prng.below(slownessMsMax));
    await world.sleep(durationMs);
    for (const [from, to] of directionsOf(fixture)) world.network.restore(from, to);
  },
  'the source throttles': evade('throttles'),
  'the source hides topics': evade('hides topics'),
  'the source denies access': evade('denies access'),
};

/** The same faults in the form that `disturb` takes. */
export const linkFaultsIn = (fixture: MirrorFixture): Record<string, Fault<Fixture>> =>
  Object.fromEntries(
    Object.entries(linkFaults).map(([name, fault]) => [
      name,
      (_: Fixture, durationMs: number) => fault(fixture, durationMs),
    ]),
  );
