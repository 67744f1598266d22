/** What the administrator does with the mirror. The cluster may refuse each action except the creation. */
import { planFailover } from '../../../../client/admin/cuts/failover-plan.ts';
import { mirrorNamed } from '../../../../broker/core/metadata/feature-records/mirrors.ts';
import {
  alterMirror,
  type MirrorAlteration,
  type MirrorAlterationResult,
} from '../../../../client/admin/mirrors.ts';
import { atCoordinator } from '../../../../client/groups/coordinator.ts';
import { offsetCommitApi } from '../../../../common/protocol/generated/offset-commit.ts';
import { brokerPort } from '../../world/sim-broker.ts';
import { checkGroupPositions } from '../account/group-positions.ts';
import { alter } from '../admin/topic-changes.ts';
import { uncopied } from '../admin/topic-lives.ts';
import { faults, inject } from '../choices.ts';
import { readersId } from '../clients/reading-group.ts';
import { attempted, insist, isRefusal } from '../fixture.ts';
import { offsetCommitOf } from '../../../support/wire/requests.ts';
import { localMetadata } from './copied-offsets.ts';
import { recover } from './cuts.ts';
import { linkFaultsIn } from './link-faults.ts';
import { noteNamedGroups } from './named-groups.ts';
import { mirrorName, type MirrorFixture, quietMs, slowRate, topicsIn } from './mirror-fixture.ts';

type MirrorAction = (fixture: MirrorFixture) => Promise<void>;

/** Resolves with undefined if the cluster has not confirmed the action. */
export async function order(
  { target }: MirrorFixture,
  alteration: Omit<MirrorAlteration, 'name'>,
): Promise<MirrorAlterationResult | undefined> {
  const { action, topics = [], configs } = alteration;
  const what = [action, ...topics, ...(configs === undefined ? [] : [JSON.stringify(configs)])].join(' ');
  try {
    const whole = { name: mirrorName, ...alteration };
    // The commands show a plan first.
    if (action === 'stop') noteNamedGroups(target, await planFailover(target.desk.cluster, whole));
    if (action === 'promote')
      noteNamedGroups(target, await alterMirror(target.desk.cluster, { ...whole, validateOnly: true }));
    const result = await alterMirror(target.desk.cluster, whole);
    target.note(`mirror ${what}`);
    return result;
  } catch (error) {
    if (!isRefusal(error)) throw error;
    target.note(`mirror ${what} is refused: ${error.message}`);
    target.count(`refused ${action}`);
    return undefined;
  }
}

/** Returns true if the cluster has confirmed the action. */
export const steer = async (...given: Parameters<typeof order>): Promise<boolean> =>
  (await order(...given)) !== undefined;

/** These settings belong to each cluster, so the administrator gives them to the copies. */
function ownSettings({ source, target }: MirrorFixture, name: string): Record<string, string> {
  const { features, hasFewCopies } = target.setup;
  const isTiered = name === 'orders' && source.setup.features.has('tiered');
  return {
    ...(hasFewCopies && { 'min.insync.replicas': '1' }),
    ...(features.has('automatic elections') && { 'unclean.leader.election.enable': 'true' }),
    ...(features.has('uncopied topics') && !isTiered && { ...uncopied, 'local.retention.ms': '-2' }),
  };
}

/** Resolves when the target cluster has all topics of the producers. */
export async function createMirror(
  fixture: MirrorFixture,
  more: Readonly<Record<string, string>> = {},
): Promise<void> {
  const { source, target, setup, link } = fixture;
  link.mayForward = setup.forwardsWrites;
  const configs = {
    'bootstrap.servers': source.machines.map(({ address }) => `${address}:${brokerPort}`).join(),
    'caudal.forward.writes': String(setup.forwardsWrites),
    'caudal.promote.quiet.ms': String(quietMs),
    'caudal.sync.interval.ms': '1000',
    ...(setup.isSlow && { 'caudal.rate.bytes': slowRate }),
    ...more,
  };
  await insist(target, 'create the mirror', async () => {
    const exists = target.brokers.some(
      ({ metadata }) => mirrorNamed(metadata.image(), mirrorName) !== undefined,
    );
    return exists || steer(fixture, { action: 'create', configs });
  });
  await target.until('the mirror creates its topics', () =>
    target.topicNames.every((name) => target.topicNamed(name) !== undefined),
  );
  for (const name of target.topicNames) {
    const settings = ownSettings(fixture, name);
    if (Object.keys(settings).length > 0)
      await insist(target, 'change the settings of a copy', () => alter(target.desk, name, settings));
  }
  target.count('created mirror');
}

const someTopics = ({ target: { prng, topicNames } }: MirrorFixture): string[] =>
  prng.shuffle([...topicNames]).slice(0, prng.between(1, topicNames.length));

const scopeOf = (topics: readonly string[]): string => (topics.length > 0 ? 'some topics' : 'all topics');

/** A transition takes a few milliseconds, so a random fault would seldom meet it. This injects one of the run's faults at a step of it. */
function aimFault(fixture: MirrorFixture, ...phases: readonly string[]): { isOver: boolean } {
  const { source, target, setup } = fixture;
  const { world, prng } = target;
  const aim = { isOver: false };
  const link = linkFaultsIn(fixture);
  const all = [
    ...target.setup.faults.map((name) => ({ name, at: target, fault: faults[name]! })),
    ...source.setup.faults.map((name) => ({ name, at: source, fault: faults[name]! })),
    ...setup.linkFaults.map((name) => ({ name, at: source, fault: link[name]! })),
  ];
  if (all.length === 0 || prng.chance(0.3)) return aim;
  const { name, at, fault } = prng.pick(all);
  const phase = prng.pick(phases);
  const strike = async (): Promise<void> => {
    while (!aim.isOver && topicsIn(fixture, phase).length === 0) await world.sleep(5);
    await world.sleep(prng.below(40));
    if (aim.isOver || target.isSettling) return;
    at.note(`${name} while a topic is ${phase}`);
    target.count('fault during a transition');
    await inject(at, name, fault);
  };
  world.watch(strike());
  return aim;
}

export const inTransition = ['holding', 'promoting', 'stopping', 'cutting'] as const;

/** Mostly waits for the end of the transitions. Otherwise the next action meets them. */
async function afterTransition(fixture: MirrorFixture): Promise<void> {
  const { world, prng } = fixture.target;
  await world.sleep(100);
  for (
    let waits = prng.pick([0, 150, 150]);
    waits > 0 && topicsIn(fixture, ...inTransition).length > 0;
    waits--
  )
    await world.sleep(100);
  await checkGroupPositions(fixture.target.desk, fixture.source.desk);
}

/** Without `topics`, it promotes all. Some producers go on at the source cluster, which should block the promotion. */
async function promote(fixture: MirrorFixture, topics: readonly string[]): Promise<void> {
  const { source, target } = fixture;
  const { world, prng } = target;
  const { movedTopics } = source.traffic;
  if (prng.chance(0.85))
    for (const name of topics.length > 0 ? topics : source.topicNames) movedTopics.add(name);
  const aim = aimFault(fixture, 'holding', 'promoting');
  for (let attempts = 6; attempts > 0; attempts--) {
    await world.sleep(quietMs);
    if (!(await steer(fixture, { action: 'promote', topics }))) continue;
    target.count(`promotion of ${scopeOf(topics)}`);
    break;
  }
  await afterTransition(fixture);
  aim.isOver = true;
  // The mirror must neither copy these records nor overlook them.
  if (prng.chance(0.5)) movedTopics.clear();
}

export async function stop(fixture: MirrorFixture, topics: readonly string[]): Promise<void> {
  const aim = aimFault(fixture, 'stopping');
  if (await steer(fixture, { action: 'stop', topics })) fixture.target.count(`stop of ${scopeOf(topics)}`);
  await afterTransition(fixture);
  aim.isOver = true;
}

async function pauseAndResume(fixture: MirrorFixture): Promise<void> {
  const { world, prng } = fixture.target;
  const topics = prng.chance(0.5) ? [] : someTopics(fixture);
  await steer(fixture, { action: 'pause', topics });
  await world.sleep(prng.below(8_000));
  // The end of the run resumes the others.
  if (prng.chance(0.8)) await steer(fixture, { action: 'resume', topics });
}

async function changeForwarding(fixture: MirrorFixture): Promise<void> {
  const forwards = fixture.target.prng.chance(0.7);
  fixture.link.mayForward ||= forwards;
  if (await steer(fixture, { action: 'alter', configs: { 'caudal.forward.writes': String(forwards) } }))
    fixture.target.count('changed forwarding');
}

/** An administrator resets, in the target cluster, a group that still commits at the source. */
async function commitAtTarget({ target }: MirrorFixture): Promise<void> {
  const topic = target.prng.pick(target.topicNames);
  const request = offsetCommitOf({ groupId: readersId, topic, offsets: [0], metadata: [localMetadata] });
  const response = await attempted(
    atCoordinator(target.desk.cluster, readersId, ({ connection }) =>
      connection.request(offsetCommitApi, request, { versionMax: 8 }),
    ),
  );
  if (response?.topics[0]!.partitions[0]!.errorCode === 0) target.count('local commit of a mirrored group');
}

export const mirrorActions: Readonly<Record<string, MirrorAction>> = {
  'pause the mirror': pauseAndResume,
  'change forwarding': changeForwarding,
  'move the group': ({ group }) => group.move(),
  'commit at the target': commitAtTarget,
  'recover failed partitions': recover,
  'promote some topics': (fixture) => promote(fixture, someTopics(fixture)),
  'promote all topics': (fixture) => promote(fixture, []),
  'stop some topics': (fixture) => stop(fixture, someTopics(fixture)),
  'stop the mirror': (fixture) => stop(fixture, []),
};

/** These actions end the copy, so they come late in a run. */
export const endsCopy = (name: string): boolean => /^(promote|stop|fail over)/.test(name);
