/** The faults of the feature `sickness`. They last long enough for a demotion, and meet all other faults and actions. */
import { hasDemotionMark } from '../../../broker/core/config/broker-marks.ts';
import type { BrokerId } from '../../../common/base/brand.ts';
import type { Fault } from '../cluster/faults.ts';
import { setDemoted } from '../sickness/second-events.ts';
import { sicknesses } from '../sickness/sicknesses.ts';
import { attempted, type Fixture, insist, requestLifeMs, sickMsMax } from './fixture.ts';
import type { sicknessFaultNames } from './setup.ts';

const pollMs = 250;
/** A new controller needs this time to find out that a broker is healthy. */
const aftermathMs = 5_000;

/** Waits while the fault lasts. An action that destroys copies on purpose ends it, as does the end of all faults. */
async function endure(fixture: Fixture, id: number): Promise<void> {
  const { world, prng } = fixture;
  const endMs = world.timers.nowMs + prng.between(4_000, sickMsMax);
  let wasDemoted = false;
  while (world.timers.nowMs < endMs && !fixture.isSettling && !fixture.sparedFaults.includes('sick broker')) {
    fixture.disturbedUntilMs = Math.max(fixture.disturbedUntilMs, world.timers.nowMs + aftermathMs);
    await world.sleep(pollMs);
    const known = fixture.brokers.flatMap(({ metadata }) => [...metadata.image().brokers.values()]);
    wasDemoted ||= known.some((broker) => broker.id === id && broker.isDemoted);
  }
  if (wasDemoted) fixture.count('demotion');
}

const sickBroker: Fault<Fixture> = async (fixture) => {
  const { world, prng, servers, setup } = fixture;
  if (fixture.hasSickBroker) return false;
  const controller = servers.find(({ serving }) => serving?.quorum?.isHere);
  const server = (prng.chance(0.4) ? controller : undefined) ?? prng.pick(servers);
  const id = servers.indexOf(server) + 1;
  // The model excuses nothing for a sick clock, so the other clocks must be right.
  const usable = Object.entries(sicknesses).filter(
    ([, { part }]) => part !== 'clock' || !setup.faults.includes('clock jump'),
  );
  const [name, sickness] = prng.pick(usable);
  const peers = prng.shuffle(servers.filter((one) => one !== server));
  fixture.note(`${name} of broker ${id}`);
  fixture.hasSickBroker = true;
  const cure = sickness.begin({ world, server, peers, severity: prng.unit() });
  await endure(fixture, id);
  cure();
  fixture.note(`broker ${id} is cured`);
  fixture.count('cured broker');
  await world.sleep(aftermathMs);
  fixture.hasSickBroker = false;
  return true;
};

const isMarked = ({ brokers }: Fixture, id: number): boolean =>
  brokers.length > 0 && brokers.every(({ metadata }) => hasDemotionMark(metadata.image(), id as BrokerId));

const demotedBroker: Fault<Fixture> = async (fixture) => {
  const { world, prng, servers, admin } = fixture;
  const id = prng.between(1, servers.length);
  const reverse = (): Promise<boolean> => setDemoted(admin.cluster, id, false).then(() => true);
  await attempted(setDemoted(admin.cluster, id, true));
  const lateMs = world.timers.nowMs + requestLifeMs(fixture);
  await endure(fixture, id);
  await attempted(reverse());
  // That can fail, and a late request or a restore can bring the mark back. An action may wait for all copies,
  // so the person removes a mark that has stayed for longer than any demotion lasts.
  let markedSinceMs = world.timers.nowMs;
  while (world.timers.nowMs < lateMs || !fixture.isSettling) {
    await world.sleep(1_000);
    if (!isMarked(fixture, id)) markedSinceMs = world.timers.nowMs;
    if (world.timers.nowMs - markedSinceMs <= requestLifeMs(fixture)) continue;
    fixture.note(`broker ${id} still has the mark of its demotion`);
    fixture.count('leftover demotion');
    await attempted(reverse());
    markedSinceMs = world.timers.nowMs;
  }
  await insist(fixture, `end the demotion of broker ${id}`, reverse);
};

export const sicknessFaults: Readonly<Record<(typeof sicknessFaultNames)[number], Fault<Fixture>>> = {
  'sick broker': sickBroker,
  'demoted broker': demotedBroker,
};
