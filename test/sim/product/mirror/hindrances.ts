/** States in which the target cluster falls behind for a whole action at its source, and a failover in the middle of such an action. */
import { changePartitions } from '../../../../cli/topic/partition-change.ts';
import { compactedTopic } from '../admin/topic-lives.ts';
import { attempted, insist } from '../fixture.ts';
import { steer, stop } from './mirror-actions.ts';
import { type MirrorFixture, slowRate } from './mirror-fixture.ts';

type Hindrance = (fixture: MirrorFixture, act: () => Promise<void>) => Promise<void>;

const longMs = 600_000;

/** The source has time to write more than it has lost, and to compact that. */
const whileDown: Hindrance = async ({ target }, act) => {
  const { world, prng, servers } = target;
  target.note('all brokers are down');
  for (const server of servers) server.kill(longMs);
  await act();
  await world.sleep(prng.pick([0, 10_000, 25_000]));
  target.note('all brokers return');
  for (const server of servers) server.startAtOnce();
  await insist(target, 'start the target cluster again', async () => target.brokers.length > 0);
  target.count('action while the standby is down');
};

const whileThrottled: Hindrance = async (fixture, act) => {
  const { target, setup } = fixture;
  const limit = (rate: string | null): Promise<boolean> =>
    steer(fixture, { action: 'alter', configs: { 'caudal.rate.bytes': rate } });
  if (await limit('200')) target.count('action while the standby is throttled');
  await target.world.sleep(2_000);
  await act();
  await target.world.sleep(target.prng.below(6_000));
  await insist(target, 'lift the limit of the rate', () => limit(setup.isSlow ? slowRate : null));
};

export const hindrances: Readonly<Record<string, Hindrance>> = {
  'absent standby': whileDown,
  'throttled standby': whileThrottled,
};

/** The source folds a topic, and fails at any moment of that. */
export const failOverInFold = (fixture: MirrorFixture): Promise<void> =>
  whileThrottled(fixture, async () => {
    const { source, target } = fixture;
    const { prng, world, topicNames } = source;
    const name =
      topicNames.includes(compactedTopic) && prng.chance(0.8) ? compactedTopic : prng.pick(topicNames);
    source.note(`folds ${name}`);
    if (name === 'orders') source.desk.queue?.endLife();
    const isFolding = await attempted(
      changePartitions(source.desk.cluster, name, 1, { dryRun: false, yes: true }),
    );
    await world.sleep(prng.below(prng.pick([2_000, 12_000])));
    source.note('all brokers are killed');
    for (const server of source.servers) server.kill(prng.between(2_000, 6_000));
    await stop(fixture, []);
    if (isFolding) target.count('failover in a fold');
  });
