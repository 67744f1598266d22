/** A leader that has lost the cluster does not know that it was replaced. It must not deliver what the new leader has confirmed. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { verdicts } from '../world/sim-share-session.ts';
import { offsetsOf, QueueFixture } from './queue-fixture.ts';

/** Clients still reach the broker. */
function isolate({ three }: QueueFixture, id: number): void {
  for (const other of [1, 2, 3].filter((one) => one !== id)) {
    three.world.network.cut(`10.0.0.${id}`, `10.0.0.${other}`);
    three.world.network.cut(`10.0.0.${other}`, `10.0.0.${id}`);
  }
}

test('a leader whose session has ended delivers nothing, also to a fetch that was waiting', () =>
  QueueFixture.play({ group: { 'share.record.lock.duration.ms': '15000' } }, async (fixture) => {
    const ada = await fixture.member('ada');
    const bob = await fixture.member('bob');
    await ada.fetch();
    await bob.fetch();
    await fixture.produce(3);
    assert.deepEqual(offsetsOf(await ada.fetch()), [0, 1, 2]);
    const waiting = bob.fetch({ maxWaitMs: 25_000 });
    isolate(fixture, 2);
    await fixture.three.until(() => fixture.leaderId() === 3);
    const eve = await fixture.member('eve');
    const { records } = await eve.fetch({ maxWaitMs: 10_000 });
    assert.equal(records.length, 3);
    assert.equal(await eve.acknowledge(verdicts(records, 'accept')), 'NONE');
    // The old leader releases these records now.
    assert.equal(await ada.close(), 'NONE');
    for (const fetched of [await waiting, await bob.fetch()])
      assert.deepEqual([offsetsOf(fetched), fetched.error], [[], 'NOT_LEADER_OR_FOLLOWER']);
  }));

test('the only replica of a partition delivers without a session, since no broker can replace it', () =>
  QueueFixture.play({ placement: [2] }, async (fixture) => {
    const ada = await fixture.member('ada');
    await ada.fetch();
    await fixture.produce(3);
    isolate(fixture, 2);
    await fixture.sleep(10_000);
    assert.deepEqual(offsetsOf(await ada.fetch()), [0, 1, 2]);
  }));
