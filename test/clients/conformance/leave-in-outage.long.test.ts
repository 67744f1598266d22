/**
 * A member of each client leaves its group while the coordinator is down. cluster-matrix.long.test.ts meets this moment only by chance, so a
 * driver that hangs or fails in it would make that file unstable. `CAUDAL_PEER=kafka` runs the same test on Apache Kafka.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { skipWithout } from '../../support/toolchain.ts';
import { Fixture } from './fixture.ts';
import { columns } from './group/columns.ts';
import { brokerSettings } from './group/matrix.ts';
import type { Member } from './group/member.ts';
import { ScenarioRun } from './group/scenario-run.ts';

/** Longer than a heartbeat and an automatic commit, so that the members notice the outage. */
const noticeMs = 1_000;
const skip = await skipWithout(...new Set(columns.flatMap(({ kind }) => kind.tools)));

async function readingMember(run: ScenarioRun): Promise<Member> {
  const topic = await run.topic(1);
  const member = await run.join({ topics: [topic] });
  await run.untilRead([member], await run.write(topic, 1));
  await run.untilCommitted(topic, 1);
  return member;
}

test('each driver ends a member without an error while its coordinator is down', { skip }, async (t) => {
  const fixture = await Fixture.start({ settings: brokerSettings });
  const runs = columns.map((column) => new ScenarioRun(column, fixture));
  t.after(async () => {
    for (const { requests } of runs) requests.close();
    await fixture.close();
  });
  await runs[0]!.requests.untilGroupsAreServed();
  const members = await Promise.all(runs.map(readingMember));

  await fixture.peer.kill();
  await sleep(noticeMs);
  const errors: string[] = [];
  const leaves = members.map((member, at) =>
    member.leave().catch((error) => errors.push(`${columns[at]!.name}: ${String(error)}`)),
  );
  await sleep(noticeMs);
  await fixture.peer.start();
  await Promise.all(leaves);
  assert.deepEqual(errors, []);
});
