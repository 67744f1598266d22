/** Members that crash, hang, restart as static members, or hand over some of their partitions. */
import assert from 'node:assert/strict';
import type { Member } from './member.ts';
import type { Scenario } from './scenario.ts';
import { partitionsOf, type ScenarioRun, type TrialJoin } from './trial.ts';

const partitions = 4;
/** The minimum session timeout that a broker allows by default. */
const shortSessionMs = 6_000;
export const shortConsumerSessionMs = 12_000;

/** Only scenarios that wait for an expiry use short sessions. In all others, a session must survive a slow machine. */
async function withShortSession(trial: ScenarioRun, topic: string): Promise<TrialJoin> {
  if (trial.column.protocol === 'consumer')
    await trial.requests.setGroupConfig(
      trial.prefix,
      'consumer.session.timeout.ms',
      String(shortConsumerSessionMs),
    );
  return { topics: [topic], sessionMs: shortSessionMs };
}

async function killed(trial: ScenarioRun): Promise<void> {
  const topic = await trial.topic(partitions);
  const all = partitionsOf(topic, partitions);
  const options = await withShortSession(trial, topic);
  const victim = await trial.joinApart(options);
  const survivor = await trial.join(options);
  await trial.untilShared([survivor, victim.member], all);
  const before = await trial.write(topic, partitions);
  await trial.untilRead([survivor, victim.member], before);
  await victim.client.kill();
  const after = await trial.write(topic, partitions);
  await trial.untilShared([survivor], all);
  await trial.untilRead([survivor], after);
}

async function paused(trial: ScenarioRun): Promise<void> {
  const topic = await trial.topic(partitions);
  const all = partitionsOf(topic, partitions);
  const options = await withShortSession(trial, topic);
  const sleeper = await trial.joinApart(options);
  const survivor = await trial.join(options);
  await trial.untilShared([survivor, sleeper.member], all);
  sleeper.client.pause();
  const during = await trial.write(topic, partitions);
  await trial.untilShared([survivor], all);
  await trial.untilRead([survivor], during);
  const eventsBefore = sleeper.member.history.length;
  sleeper.client.resume();
  await trial.untilShared([survivor, sleeper.member], all);
  assert.ok(
    sleeper.member.history.length > eventsBefore,
    'the paused member must notice its expired session and rejoin',
  );
  const after = await trial.write(topic, partitions);
  await trial.untilRead([survivor, sleeper.member], after);
}

async function staticRestart(trial: ScenarioRun): Promise<void> {
  const topic = await trial.topic(partitions);
  const all = partitionsOf(topic, partitions);
  const first = await trial.join({ topics: [topic], instanceId: 'first' });
  const second = await trial.joinApart({ topics: [topic], instanceId: 'second' });
  await trial.untilShared([first, second.member], all);
  const before = await trial.write(topic, partitions);
  await trial.untilRead([first, second.member], before);
  const eventsBefore = first.history.length;
  const had = second.member.owned;
  const process = await trial.processApart();
  // The start of the process must not count against the session of the member.
  await process.describeTopic(topic);
  // With KIP-848, a static member must leave temporarily. Otherwise its instance id stays in use until its session expires.
  if (trial.column.protocol === 'consumer') await second.member.leave();
  await second.client.kill();
  const again = await trial.joinFrom(process, { topics: [topic], instanceId: 'second' });
  await trial.untilShared([first, again], all);
  assert.deepEqual(again.owned, had, 'the static member must get its partitions back');
  assert.equal(first.history.length, eventsBefore, 'the other member must see no rebalance');
  const after = await trial.write(topic, partitions);
  await trial.untilRead([first, again], after);
}

/** Partitions that were revoked from a member. */
const revokedFrom = (member: Member): string[] =>
  member.history.flatMap((event) => (event.event === 'revoked' ? event.partitions : []));

async function cooperative(trial: ScenarioRun): Promise<void> {
  const topic = await trial.topic(partitions);
  const all = partitionsOf(topic, partitions);
  // With KIP-848, cooperative rebalances are the default.
  const assignor = trial.column.protocol === 'classic' ? ({ assignor: 'cooperative-sticky' } as const) : {};
  const wasForced = await trial.watchCoordinator();
  const first = await trial.join({ topics: [topic], ...assignor });
  await trial.untilShared([first], all);
  const second = await trial.join({ topics: [topic], ...assignor });
  await trial.untilShared([first, second], all);
  if (!(await wasForced([first, second]))) {
    assert.ok(
      !first.history.some(({ event }) => event === 'lost'),
      'a member may lose its partitions only with its coordinator',
    );
    assert.deepEqual(
      revokedFrom(first).toSorted(),
      second.owned,
      'only the partitions that move may be revoked',
    );
  }
  const written = await trial.write(topic, partitions);
  await trial.untilRead([first, second], written);
}

export const failures: readonly Scenario[] = [
  { title: 'a member is killed', run: killed },
  { title: 'a member is paused for longer than its session timeout', run: paused },
  { title: 'a static member restarts without a rebalance', run: staticRestart },
  { title: 'cooperative rebalance', run: cooperative },
];
