/**
 * Two members of a group copy records in transactions. Each has its own transactional id, so only the group can fence a member that has
 * lost its partition (KIP-447).
 */
import assert from 'node:assert/strict';
import { sleep } from '../../../common/port/timers.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import { GroupSession } from '../cluster/group-session.ts';
import { SimClient } from '../world/sim-client.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import { simProducer } from './sim-producer.ts';
import { stableOffset } from './committed-view.ts';
import { groupId, sessionTimeoutMs, type Fixture, topic } from './fixture.ts';

const input = 'input';
const workMs = 500;

/** Never ends. Calls `onRead` when it has read a record, and is about to copy it. */
async function copy(fixture: Fixture, machine: SimMachine, onRead: () => void): Promise<never> {
  const client = new SimClient(machine, fixture.machines);
  const { cluster } = client;
  const producer = simProducer(cluster, machine.address);
  for (;;)
    try {
      const memberId = `${machine.address}-${machine.clock.monotonic()}`;
      const session = new GroupSession({ cluster, groupId, memberId, topic: input });
      let identity = await producer.init();
      for (let owned: readonly number[] = []; ; owned = await session.heartbeat(owned)) {
        const offset = owned.length > 0 ? await stableOffset(cluster, groupId, input) : -1;
        const value = (await client.read(input))[offset];
        if (value !== undefined) onRead();
        await sleep(machine.ports.timers, workMs);
        if (value === undefined) continue;
        const member = { memberId, generationIdOrMemberEpoch: session.memberEpoch };
        await producer.produce(identity, { topic, value });
        await producer.commitOffset(identity, { topic: input, groupId, offset: offset + 1, member });
        identity = await producer.end(identity, true);
      }
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
    }
}

export async function copiedRecords(fixture: Fixture): Promise<void> {
  const { world, client } = fixture;
  await fixture.create(input, 1);
  let reading = Promise.withResolvers<SimMachine>();
  const start = (machine: SimMachine): void =>
    world.watch(copy(fixture, machine, () => reading.resolve(machine)));
  for (const address of ['10.0.1.1', '10.0.1.2']) start(world.machine(address));
  const faults: ((member: SimMachine) => Promise<void>)[] = [
    async (member) => {
      member.pause();
      await world.sleep(2 * sessionTimeoutMs);
      member.resume();
    },
    async (member) => {
      member.kill();
      start(member);
    },
    () => fixture.restart(world.prng.between(1, 3)),
  ];
  const values: string[] = [];
  // Each fault comes before a transaction, and then at some moments of one.
  for (const afterMs of [1, workMs + 10, workMs + 30, workMs + 60])
    for (const fault of faults) {
      reading = Promise.withResolvers();
      values.push(`${values.length}`, `${values.length + 1}`);
      await client.produce(input, values.slice(-2));
      const member = await reading.promise;
      await world.sleep(afterMs);
      await fault(member);
    }
  while ((await stableOffset(client.cluster, groupId, input)) < values.length) await world.sleep(workMs);
  assert.equal((await fixture.outcome()).values[0], values.join(), 'each record is copied once');
}
