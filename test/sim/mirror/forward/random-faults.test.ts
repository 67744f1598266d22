/** Forwarded writes under a random sequence of faults in both clusters and on their link. TEST_SCALE runs more sequences. */
import type { MirrorSide } from '../mirror-side.ts';
import { mirrorStory, type TwoClusters } from '../two-clusters.ts';
import { Forwarding } from './forwarding.ts';

const faultsPerStory = 5;

function faultsOf(clusters: TwoClusters, forwarding: Forwarding): (() => Promise<unknown>)[] {
  const { source, target, world } = clusters;
  const aWhile = (): Promise<void> => world.sleep(world.prng.pick([50, 1_000, 6_000, 17_000]));
  const failLeader = async (side: MirrorSide, how: 'stop' | 'cutPower'): Promise<void> => {
    const { leader } = side.partition();
    await side[how](leader);
    await aWhile();
    await side.start([leader]);
    await side.untilWhole();
  };
  const isolateLeader = async (side: MirrorSide): Promise<void> => {
    const { leader } = side.partition();
    for (const other of [1, 2, 3].filter((id) => id !== leader)) {
      side.cut(leader, other);
      side.cut(other, leader);
    }
    await aWhile();
    side.heal();
    await side.untilWhole();
  };
  const cutLink = async (): Promise<void> => {
    clusters.cutLink();
    await aWhile();
    clusters.restoreLink();
  };
  const pause = async (): Promise<void> => {
    await forwarding.order('pause');
    await aWhile();
    await forwarding.order('resume');
  };
  return [
    ...[source, target].flatMap((side) => [
      () => failLeader(side, 'stop'),
      () => failLeader(side, 'cutPower'),
      () => isolateLeader(side),
    ]),
    cutLink,
    pause,
  ];
}

mirrorStory(
  'each acknowledged write is stored once and in order after random faults, and a promotion or a failover',
  async (clusters) => {
    const { target, world } = clusters;
    const forwarding = await Forwarding.begin(clusters, { topicConfigs: { 'min.insync.replicas': '2' } });
    const faults = faultsOf(clusters, forwarding);
    for (let count = 0; count < faultsPerStory; count++) {
      // The first batches of a producer are at most risk.
      forwarding.producer({ pauseMs: world.prng.pick([100, 300]) });
      await world.sleep(world.prng.pick([0, 5, 500]));
      await world.prng.pick(faults)();
    }
    await forwarding.progress();
    const isPlanned = world.prng.pick([true, false]);
    if (isPlanned) await forwarding.untilPromotable();
    else clusters.cutLink();
    await forwarding.order(isPlanned ? 'promote' : 'stop');
    await forwarding.untilPhase(isPlanned ? 'promoted' : 'stopped');
    await forwarding.assertExact(target);
  },
  { source: { brokers: 3 }, target: { brokers: 3, settings: ['default.replication.factor=3'] } },
);
