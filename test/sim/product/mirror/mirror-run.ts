/**
 * A run with two clusters of the whole product. The second one mirrors the first. Each has its own bucket, ledger, clients and faults.
 * One administrator takes turns at both clusters and at the mirror.
 */
import '../../world/sim-mirror.ts';
import { WatchedLink } from '../../mirror/watched-link.ts';
import { checkGroupPositions } from '../account/group-positions.ts';
import { holdingsOf } from '../account/holdings.ts';
import { actions } from '../admin/actions.ts';
import { choices, disturb, faults } from '../choices.ts';
import { ProductCluster, type ProductRunParts } from '../product-cluster.ts';
import { atTarget, isChosen, type Setup, tried } from '../setup.ts';
import { CopiedOffsets } from './copied-offsets.ts';
import { CopiedRecords } from './copied-records.ts';
import { cutForFailback, recoverAll } from './cuts.ts';
import { failOverInFold, hindrances } from './hindrances.ts';
import { linkFaults, linkFaultsIn } from './link-faults.ts';
import { createMirror, endsCopy, mirrorActions } from './mirror-actions.ts';
import { checkProducers, endMirror, untilCaughtUp } from './mirror-checks.ts';
import { type MirrorFixture, topicsIn } from './mirror-fixture.ts';
import { type MirrorChoices, mirrorSetupOf, optionsOf } from './mirror-setup.ts';
import { MirrorStates } from './mirror-states.ts';
import { MovingGroup } from './moving-group.ts';

const allActions: typeof mirrorActions = { ...mirrorActions, 'fail over in a fold': failOverInFold };

export const mirrorChoices: MirrorChoices = {
  linkFaults: Object.keys(linkFaults),
  actions: Object.keys(allActions),
  hindrances: Object.keys(hindrances),
};

/** Returns the fixture of the mirror, and that of its failback. */
function fixturesOf(
  parts: ProductRunParts,
  sourceSetup: Setup,
): Record<'fixture' | 'failback', MirrorFixture> {
  const { world, note, count } = parts;
  const setup = mirrorSetupOf(world.prng.fork(), sourceSetup, mirrorChoices);
  const { release = 'Caudal', forwardsWrites, isSlow } = setup;
  note(`mirror: ${JSON.stringify({ release, forwardsWrites, isSlow })}`);
  for (const word of optionsOf(setup)) count(tried(word));
  for (const name of setup.target.features) count(atTarget(tried(name)));
  const source = new ProductCluster(parts, sourceSetup);
  const target = new ProductCluster(
    { ...parts, note: (text) => note(atTarget(text)), count: (name, times) => count(atTarget(name), times) },
    setup.target,
    {
      subnet: '10.0.1',
      settings: [
        // A copy has the settings of its source, also where the defaults of the brokers differ.
        'log.cleaner.min.compaction.lag.ms=600000',
        // The mirror does not copy this setting.
        'log.segment.delete.delay.ms=500',

        ...(sourceSetup.hasFewCopies ? ['default.replication.factor=2'] : []),
      ],
    },
  );
  const link = new WatchedLink(world, target.machines, source.machines);
  link.release = setup.release;
  const records = new CopiedRecords(source, target, setup.release);
  const offsets = new CopiedOffsets(source, target);
  const fixture = { source, target, setup, link, records, offsets, group: new MovingGroup(source, target) };
  const failback = {
    ...fixture,
    source: target,
    target: source,
    link: new WatchedLink(world, source.machines, target.machines),
    records: new CopiedRecords(target, source),
    offsets: undefined,
  };
  const states = [new MirrorStates(fixture), ...(setup.failsBack ? [new MirrorStates(failback)] : [])];
  world.afterEachEvent = () => {
    source.check();
    target.check();
    for (const one of states) one.check();
  };
  return { fixture, failback };
}

interface AdminStep {
  readonly name: string;
  readonly act: () => Promise<void>;
}

/** In a run with a hindrance, the standby falls behind during the actions of the plot or of the words, and during some others. */
async function actAtSource(fixture: MirrorFixture, name: string): Promise<void> {
  const { source, setup } = fixture;
  const act = (): Promise<void> => actions[name]!(source.desk);
  const isCopying = topicsIn(fixture, 'copying').length > 0;
  if (setup.hindrances.length === 0 || !isCopying || !isChosen(source.prng, source.setup, name, 0.4))
    return act();
  const hindrance = source.prng.pick(setup.hindrances);
  source.count(tried(hindrance));
  return hindrances[hindrance]!(fixture, act);
}

/** A mutation test gets each action that its words name. */
function stepsOf(fixture: MirrorFixture): AdminStep[] {
  const { source, target, setup } = fixture;
  const { prng } = source;
  const some = (names: readonly string[], most: number): string[] =>
    source.setup.words.length > 0 || names.length === 0
      ? [...names]
      : Array.from({ length: prng.between(1, most) }, () => prng.pick(names));
  const ofMirror = (name: string): AdminStep => ({ name, act: () => allActions[name]!(fixture) });
  const ofSource = (name: string): AdminStep => ({ name, act: () => actAtSource(fixture, name) });
  const ofTarget = (name: string): AdminStep => ({
    name: atTarget(name),
    act: () => actions[name]!(target.desk),
  });
  const ofClusters = (): AdminStep[] => [
    ...some(source.setup.actions, 3).map(ofSource),
    ...some(target.setup.actions, 2).map(ofTarget),
  ];
  const { plot } = source.setup;
  const plotted = [
    ...source.setup.actions.filter((name) => plot.includes(name)).map(ofSource),
    ...target.setup.actions.filter((name) => plot.includes(atTarget(name))).map(ofTarget),
  ];
  const early = setup.actions.filter((name) => !endsCopy(name)).map(ofMirror);
  const late = setup.actions.filter(endsCopy).map(ofMirror);
  const isRepeated = plot.length === 0 && source.setup.actions.length < choices.actions.length;
  // Other actions could end the copy before the plot meets it.
  const plotFirst = (steps: AdminStep[]): AdminStep[] =>
    prng
      .shuffle(steps)
      .sort((one, other) => Number(plot.includes(other.name)) - Number(plot.includes(one.name)));
  return [
    ...plotFirst([...early, ...plotted, ...ofClusters().slice(plotted.length)]),
    ...plotFirst([...late, ...(isRepeated ? ofClusters() : [])]),
  ];
}

async function administer(fixture: MirrorFixture): Promise<void> {
  const { source, target } = fixture;
  const { world, prng } = source;
  // The mirror finds a backlog, some of which is in the bucket, compacted or expired.
  await world.sleep(prng.pick([0, 4_000, 15_000]));
  await createMirror(fixture);
  target.preparedAtMs = world.timers.nowMs;
  target.traffic.start();
  target.job.start(source.job);
  for (const { name, act } of stepsOf(fixture)) {
    await world.sleep(prng.below(5_000));
    source.note(`administrator: ${name}`);
    source.count(tried(name));
    await act();
  }
  // Compaction needs several passes to remove a marker.
  await world.sleep(source.setup.features.has('compacted') ? 14_000 : 5_000);
}

/** Injects the faults of both clusters and of their link while `work` runs. Resolves when they have ended. */
async function underFaults(fixture: MirrorFixture, work: () => Promise<void>): Promise<void> {
  const { source, target, link } = fixture;
  let isOver = false;
  source.isSettling = false;
  target.isSettling = false;
  const [, ...pending] = await Promise.all([
    work().then(() => (isOver = true)),
    disturb(source, source.setup.faults, faults, () => isOver),
    disturb(target, target.setup.faults, faults, () => isOver),
    disturb(source, fixture.setup.linkFaults, linkFaultsIn(fixture), () => isOver),
  ]);
  source.note('end of the faults');
  source.endFaults();
  target.endFaults();
  link.evasion = undefined;
  await Promise.all(pending.flat());
}

/** Producers write to both clusters. The first one then drops its own records, copies those of the second, and takes over again. */
async function failBack(fixture: MirrorFixture): Promise<void> {
  const { source, target } = fixture;
  const { world } = target;
  target.note('failback');
  source.traffic.start();
  target.traffic.start();
  await underFaults(fixture, async () => {
    await world.sleep(2_000);
    // The model of the registry does not expect the records of a mirror.
    await createMirror(fixture, { 'topics.exclude': '_schemas,checked' });
    await cutForFailback(fixture);
    await world.sleep(5_000);
  });
  await Promise.all([source.traffic.finish(), target.traffic.finish()]);
  await untilCaughtUp(fixture);
  await endMirror(fixture);
  await checkGroupPositions(target.desk, source.desk);
  const { acknowledged } = target.traffic;
  target.traffic.start();
  await target.until(
    'the first cluster takes writes again',
    () => target.traffic.acknowledged > acknowledged,
  );
  await target.traffic.finish();
}

async function settle(fixture: MirrorFixture): Promise<number> {
  const { source, target, group, link } = fixture;
  await Promise.all([target.traffic.finish(), group.leaveSource()]);
  source.traffic.movedTopics.clear();
  const atSource = await source.settle(false);
  await untilCaughtUp(fixture);
  if (fixture.setup.actions.includes('recover failed partitions')) {
    await recoverAll(fixture);
    await untilCaughtUp(fixture);
  }
  await endMirror(fixture);
  await checkGroupPositions(target.desk, source.desk);
  await group.leaveTarget();
  target.note('end of the mirror');
  target.traffic.start();
  const atTheTarget = await target.settle(false);
  checkProducers(fixture);
  for (const [name, times] of link.requests) if (name === 'Produce') source.count('forwarded request', times);
  return atSource + atTheTarget;
}

/** Resolves with the number of acknowledged records. */
export async function runTwoClusters(parts: ProductRunParts, setup: Setup): Promise<number> {
  const { fixture, failback } = fixturesOf(parts, setup);
  const { source, target } = fixture;
  await Promise.all([source.begin(), target.untilFormed()]);
  fixture.group.start();
  await underFaults(fixture, () => administer(fixture));
  const acknowledged = await settle(fixture);
  if (fixture.setup.failsBack) await failBack(failback);
  parts.account.check(await holdingsOf([source.desk, target.desk]), parts.count);
  return acknowledged;
}
