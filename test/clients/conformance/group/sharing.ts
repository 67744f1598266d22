/** The members of a group share its partitions, and each group reads all records. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Member } from './member.ts';
import type { Scenario } from './scenario.ts';
import { partitionsOf, type ScenarioRun } from './scenario-run.ts';

const partitions = 4;

async function fanOut(run: ScenarioRun): Promise<void> {
  const topic = await run.topic(partitions);
  const groups = ['a', 'b', 'c'].map((name) => `${run.prefix}-${name}`);
  const members = await Promise.all(groups.map((groupId) => run.join({ groupId, topics: [topic] })));
  const written = await run.write(topic, partitions);
  for (const member of members) {
    await run.untilRead([member], written);
    assert.deepEqual(member.places.toSorted(), written.toSorted(), 'each group must read each record once');
  }
}

/** Resolves when the members share the partitions. They join at the same time, if the client allows that. */
async function joinAll(run: ScenarioRun, topic: string, count: number): Promise<Member[]> {
  const atOnce = run.column.joinsInTurn === undefined ? count : 1;
  const members: Member[] = [];
  while (members.length < count) {
    // Once each partition has its own member, further members move none.
    const length = members.length < partitions ? atOnce : count - members.length;
    members.push(...(await Promise.all(Array.from({ length }, () => run.join({ topics: [topic] })))));
    await run.untilShared(members, partitionsOf(topic, partitions));
  }
  return members;
}

const shares =
  (count: number) =>
  async (run: ScenarioRun): Promise<void> => {
    const topic = await run.topic(partitions);
    const wasForced = await run.watchCoordinator();
    const members = await joinAll(run, topic, count);
    const idle = members.filter((member) => member.owned.length === 0);
    assert.equal(idle.length, Math.max(0, count - partitions), 'surplus members must be idle');
    const written = await run.write(topic, partitions);
    await run.untilRead(members, written);
    const read = members.flatMap((member) => member.places);
    assert.deepEqual(
      // After a rebalance, the next owner reads the uncommitted records again.
      ((await wasForced(members)) ? [...new Set(read)] : read).toSorted(),
      written.toSorted(),
      'only the owner of a partition must read its records',
    );
  };

/** No record is lost, and no partition has two owners at a time (trial.ts checks this). */
async function comeAndGo(run: ScenarioRun): Promise<void> {
  const topic = await run.topic(partitions);
  const all = partitionsOf(topic, partitions);
  const stop = run.load(topic, partitions);
  const join = () => run.join({ topics: [topic] });
  const first = await join();
  await run.untilShared([first], all);
  const second = await join();
  await run.untilShared([first, second], all);
  const third = await join();
  await run.untilShared([first, second, third], all);
  await run.leave(second);
  await run.untilShared([first, third], all);
  await run.leave(first);
  await run.untilShared([third], all);
  await sleep(500);
  const written = await stop();
  await run.untilRead([first, second, third], written);
}

export const sharing: readonly Scenario[] = [
  { title: 'fan-out to three groups', run: fanOut },
  { title: 'two members share four partitions', run: shares(2) },
  { title: 'three members share four partitions', run: shares(3) },
  { title: 'twelve members, eight of them idle', run: shares(12) },
  { title: 'members join and leave under load', run: comeAndGo },
];
