/** Members that crash, hang, restart as static members, or hand over some of their partitions. */
import assert from 'node:assert/strict';
import type { Member } from './member.ts';
import type { Scenario } from './scenario.ts';
import { partitionsOf, type ScenarioRun, type ScenarioJoin } from './scenario-run.ts';

const partitions = 4;
/** The minimum session timeout that a broker allows by default. */
const shortSessionMs = 6_000;
export const shortConsumerSessionMs = 12_000;

/** Only scenarios that wait for an expiry use short sessions. In all others, a session must survive a slow machine. */
async function withShortSession(run: ScenarioRun, topic: string): Promise<ScenarioJoin> {
  if (run.column.protocol === 'consumer')
    await run.requests.setGroupConfig(
      run.prefix,
      'consumer.session.timeout.ms',
      String(shortConsumerSessionMs),
    );
  return { topics: [topic], sessionMs: shortSessionMs };
}

async function killed(run: ScenarioRun): Promise<void> {
  const topic = await run.topic(partitions);
  const all = partitionsOf(topic, partitions);
  const options = await withShortSession(run, topic);
  const victim = await run.joinApart(options);
  const survivor = await run.join(options);
  await run.untilShared([survivor, victim.member], all);
  const before = await run.write(topic, partitions);
  await run.untilRead([survivor, victim.member], before);
  await victim.client.kill();
  const after = await run.write(topic, partitions);
  await run.untilShared([survivor], all);
  await run.untilRead([survivor], after);
}

async function paused(run: ScenarioRun): Promise<void> {
  const topic = await run.topic(partitions);
  const all = partitionsOf(topic, partitions);
  const options = await withShortSession(run, topic);
  const sleeper = await run.joinApart(options);
  const survivor = await run.join(options);
  await run.untilShared([survivor, sleeper.member], all);
  sleeper.client.pause();
  const during = await run.write(topic, partitions);
  await run.untilShared([survivor], all);
  await run.untilRead([survivor], during);
  const eventsBefore = sleeper.member.history.length;
  sleeper.client.resume();
  await run.untilShared([survivor, sleeper.member], all);
  assert.ok(
    sleeper.member.history.length > eventsBefore,
    'the paused member must notice its expired session and rejoin',
  );
  const after = await run.write(topic, partitions);
  await run.untilRead([survivor, sleeper.member], after);
}

async function staticRestart(run: ScenarioRun): Promise<void> {
  const topic = await run.topic(partitions);
  const all = partitionsOf(topic, partitions);
  const first = await run.join({ topics: [topic], instanceId: 'first' });
  const second = await run.joinApart({ topics: [topic], instanceId: 'second' });
  await run.untilShared([first, second.member], all);
  const before = await run.write(topic, partitions);
  await run.untilRead([first, second.member], before);
  const eventsBefore = first.history.length;
  const had = second.member.owned;
  const process = await run.processApart();
  // The start of the process must not count against the session of the member.
  await process.describeTopic(topic);
  // With KIP-848, a static member must leave temporarily. Otherwise its instance id stays in use until its session expires.
  if (run.column.protocol === 'consumer') await second.member.leave();
  await second.client.kill();
  const again = await run.joinFrom(process, { topics: [topic], instanceId: 'second' });
  await run.untilShared([first, again], all);
  assert.deepEqual(again.owned, had, 'the static member must get its partitions back');
  assert.equal(first.history.length, eventsBefore, 'the other member must see no rebalance');
  const after = await run.write(topic, partitions);
  await run.untilRead([first, again], after);
}

/** Partitions that were revoked from a member. */
const revokedFrom = (member: Member): string[] =>
  member.history.flatMap((event) => (event.event === 'revoked' ? event.partitions : []));

async function cooperative(run: ScenarioRun): Promise<void> {
  const topic = await run.topic(partitions);
  const all = partitionsOf(topic, partitions);
  // With KIP-848, cooperative rebalances are the default.
  const assignor = run.column.protocol === 'classic' ? ({ assignor: 'cooperative-sticky' } as const) : {};
  const wasForced = await run.watchCoordinator();
  const first = await run.join({ topics: [topic], ...assignor });
  await run.untilShared([first], all);
  const second = await run.join({ topics: [topic], ...assignor });
  await run.untilShared([first, second], all);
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
  const written = await run.write(topic, partitions);
  await run.untilRead([first, second], written);
}

export const failures: readonly Scenario[] = [
  { title: 'a member is killed', run: killed },
  { title: 'a member is paused for longer than its session timeout', run: paused },
  { title: 'a static member restarts without a rebalance', run: staticRestart },
  { title: 'cooperative rebalance', run: cooperative },
];
