/** The members of a group share its partitions, and each group reads all records. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Member } from './member.ts';
import type { Scenario } from './scenario.ts';
import { partitionsOf, type ScenarioRun } from './trial.ts';

const partitions = 4;

async function fanOut(trial: ScenarioRun): Promise<void> {
  const topic = await trial.topic(partitions);
  const groups = ['a', 'b', 'c'].map((name) => `${trial.prefix}-${name}`);
  const members = await Promise.all(groups.map((groupId) => trial.join({ groupId, topics: [topic] })));
  const written = await trial.write(topic, partitions);
  for (const member of members) {
    await trial.untilRead([member], written);
    assert.deepEqual(member.places.toSorted(), written.toSorted(), 'each group must read each record once');
  }
}

/** Resolves when the members share the partitions. They join at the same time, if the client allows that. */
async function joinAll(trial: ScenarioRun, topic: string, count: number): Promise<Member[]> {
  const atOnce = trial.column.joinsInTurn === undefined ? count : 1;
  const members: Member[] = [];
  while (members.length < count) {
    // Once each partition has its own member, further members move none.
    const length = members.length < partitions ? atOnce : count - members.length;
    members.push(...(await Promise.all(Array.from({ length }, () => trial.join({ topics: [topic] })))));
    await trial.untilShared(members, partitionsOf(topic, partitions));
  }
  return members;
}

const shares =
  (count: number) =>
  async (trial: ScenarioRun): Promise<void> => {
    const topic = await trial.topic(partitions);
    const wasForced = await trial.watchCoordinator();
    const members = await joinAll(trial, topic, count);
    const idle = members.filter((member) => member.owned.length === 0);
    assert.equal(idle.length, Math.max(0, count - partitions), 'surplus members must be idle');
    const written = await trial.write(topic, partitions);
    await trial.untilRead(members, written);
    const read = members.flatMap((member) => member.places);
    assert.deepEqual(
      // After a rebalance, the next owner reads the uncommitted records again.
      ((await wasForced(members)) ? [...new Set(read)] : read).toSorted(),
      written.toSorted(),
      'only the owner of a partition must read its records',
    );
  };

/** No record is lost, and no partition has two owners at a time (trial.ts checks this). */
async function comeAndGo(trial: ScenarioRun): Promise<void> {
  const topic = await trial.topic(partitions);
  const all = partitionsOf(topic, partitions);
  const stop = trial.load(topic, partitions);
  const join = () => trial.join({ topics: [topic] });
  const first = await join();
  await trial.untilShared([first], all);
  const second = await join();
  await trial.untilShared([first, second], all);
  const third = await join();
  await trial.untilShared([first, second, third], all);
  await trial.leave(second);
  await trial.untilShared([first, third], all);
  await trial.leave(first);
  await trial.untilShared([third], all);
  await sleep(500);
  const written = await stop();
  await trial.untilRead([first, second, third], written);
}

export const sharing: readonly Scenario[] = [
  { title: 'fan-out to three groups', run: fanOut },
  { title: 'two members share four partitions', run: shares(2) },
  { title: 'three members share four partitions', run: shares(3) },
  { title: 'twelve members, eight of them idle', run: shares(12) },
  { title: 'members join and leave under load', run: comeAndGo },
];
