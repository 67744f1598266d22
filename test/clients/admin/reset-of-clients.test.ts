// A reset of a group with real clients as members. They are fenced, rejoin automatically and continue from the new offsets, both
// backwards and forwards. Their late commits do not overwrite the reset.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import type { ResetAnswer } from '../../../common/admin-api/group-control.ts';
import { isLongForm } from '../../support/length.ts';
import { patienceMs } from '../../support/patience.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { consumerKinds, javaMember, type Member, type MemberKind, memberKinds } from '../groups/members.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { until } from '../../support/until.ts';
import { RunningBroker } from '../../support/brokers/running-broker.ts';

const count = 50;
const javaClassic: MemberKind = {
  name: 'Java consumer',
  tools: ['java'],
  start: (place) =>
    javaMember(place, 'topic', place.topic, 'group.protocol=classic', 'heartbeat.interval.ms=300'),
};
/** CI has one client for each protocol. */
const kinds: readonly MemberKind[] = isLongForm
  ? [...memberKinds, javaClassic, ...consumerKinds]
  : [memberKinds[0]!, consumerKinds.at(-1)!];

const running = new RunningBroker([
  'group.consumer.min.heartbeat.interval.ms=500',
  'group.consumer.heartbeat.interval.ms=500',
]);

for (const [at, kind] of kinds.entries())
  test(`${kind.name} continues from the offsets of a group reset`, {
    timeout: 4 * patienceMs,
  }, async (context) => {
    const reason = await skipWithout(...kind.tools);
    if (reason !== false) {
      context.skip(reason);
      return;
    }
    const topic = `read-${at}`;
    await running.client.createTopic(topic, { partitions: 2 });
    for (const partition of [0, 1])
      for (let left = count; left > 0; left--)
        await running.client.append(topic, batchOf([record('value')]), partition);
    const place = { bootstrap: running.bootstrap, groupId: `g-${at}`, topic };
    const members: Member[] = [];
    context.after(() => Promise.all(members.map((member) => member.leave())));
    for (let started = 0; started < 2; started++) members.push(await kind.start(place));
    const times = (one: string): number =>
      members.reduce((sum, { records }) => sum + records.filter((read) => read === one).length, 0);
    const last = `:${count - 1}`;
    await until('all records are read', () => times(`0${last}`) > 0 && times(`1${last}`) > 0);
    await until('each member has one partition', () =>
      members.every((member) => member.assigned().length === 1),
    );

    const first = [times('0:10'), times('1:10')];
    const before = [times('0:9'), times('1:9')];
    const offsets = [0, 1].map((partition) => ({ topic, partition, offset: 10 }));
    const { status, body } = await running.post<ResetAnswer>(`/v1/groups/g-${at}/reset`, {
      to: 'offsets',
      offsets,
    });
    assert.deepEqual([status, body.fencedMembers], [200, 2]);
    const ends = [times(`0${last}`), times(`1${last}`)];
    await until('both partitions are read again', () =>
      [0, 1].every((p) => times(`${p}:10`) > first[p]! && times(`${p}${last}`) > ends[p]!),
    ).catch(async (error: Error) => {
      const { body: group } = await running.get(`/v1/groups?group=g-${at}`);
      const seen = members.map((member) => [
        member.assigned(),
        member.records.length,
        ...member.records.slice(-3),
      ]);
      assert.fail(`${error.message}: ${JSON.stringify({ group, seen })}`);
    });
    assert.deepEqual(
      [times('0:9'), times('1:9')],
      before,
      'records before the new offset must not be read again',
    );
  });
