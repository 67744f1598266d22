/** A coordinator is cut off and replaced, but clients still reach it. Its old state must not end a healthy producer, or confirm a late batch. */
import assert from 'node:assert/strict';
import { transactionTopicName } from '../../../broker/host/coordinator/internal-topics.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import type { WireIdentity } from '../../support/wire/transaction-requests.ts';
import { RawProducer } from '../../support/wire/raw-producer.ts';
import { rawClientAt } from '../world/sim-request.ts';
import { simProducer } from './sim-producer.ts';
import { type Fixture, topic } from './fixture.ts';

type Named = WireIdentity & { readonly transactionalId: string };

/** Each method sends one request to the broker at `address`, and returns the name of the error code. */
function requestsTo({ world }: Fixture, address: string) {
  const client = rawClientAt(world.machine('10.0.0.8').ports, address, 20_000);
  const as = ({ transactionalId }: Named): RawProducer => new RawProducer(client, transactionalId);
  return {
    init: async (one: Named) => (await as(one).initOnce(one)).code,
    add: async (one: Named, verifyOnly: boolean) =>
      (await as(one).add(one, { [topic]: [0] }, { version: 5, verifyOnly }))[0],
    describe: async (one: Named) => errorName((await as(one).describe()).errorCode),
    commit: async (one: Named) => (await as(one).end(one, true)).code,
  };
}

export async function replacedCoordinator(fixture: Fixture): Promise<void> {
  const { coordinator, world, machines } = fixture;
  const init = async (transactionalId: string): Promise<Named> => {
    const producer = simProducer(fixture.client.cluster, transactionalId);
    const { producerId, producerEpoch } = await producer.init({ timeoutMs: 60_000 });
    return { transactionalId, producerId, producerEpoch };
  };
  const sameEpoch = await init('same-epoch');
  await init('next-epoch');
  const { address } = machines[coordinator - 1]!;
  // The broker trusts its session throughout, as it does for some seconds after the controller has moved its partition.
  for (const shard of fixture.broker(coordinator).transactions.loaded!.shards())
    Object.defineProperty(shard, 'mayBeReplaced', { value: false });
  fixture.isolate(coordinator);
  const successor = (): number => fixture.partition(transactionTopicName, (coordinator % 3) + 1).leader;
  await fixture.until(() => successor() !== coordinator);

  // The client may ask the replaced broker for the coordinator, so it must not reach it yet.
  world.network.cut('10.0.0.9', address);
  const nextEpoch = await init('next-epoch');
  const unknown = await init('unknown');
  const present = requestsTo(fixture, machines[successor() - 1]!.address);
  for (const one of [sameEpoch, nextEpoch, unknown]) assert.equal(await present.add(one, false), 'NONE');

  const replaced = requestsTo(fixture, address);
  const codes = await Promise.all([
    replaced.init(nextEpoch),
    ...[sameEpoch, nextEpoch, unknown].flatMap((one) => [replaced.add(one, true), replaced.commit(one)]),
    ...[nextEpoch, unknown].map((one) => replaced.add(one, false)),
  ]);
  assert.deepEqual(
    codes,
    Array(9).fill('COORDINATOR_NOT_AVAILABLE'),
    'a replaced coordinator gives no fatal error',
  );
  for (const one of [sameEpoch, nextEpoch, unknown]) assert.equal(await present.commit(one), 'NONE');
}

export async function endedElsewhere(fixture: Fixture): Promise<void> {
  const { coordinator, machines, producer } = fixture;
  const { producerId, producerEpoch } = await producer.init({ timeoutMs: 60_000 });
  const open = { transactionalId: producer.transactionalId, producerId, producerEpoch };
  const replaced = requestsTo(fixture, machines[coordinator - 1]!.address);
  assert.deepEqual([await replaced.add(open, false), await replaced.add(open, true)], ['NONE', 'NONE']);
  fixture.isolate(coordinator);
  const successor = (): number => fixture.partition(transactionTopicName, (coordinator % 3) + 1).leader;
  await fixture.until(() => successor() !== coordinator);
  fixture.world.network.cut('10.0.0.9', machines[coordinator - 1]!.address);
  await producer.end(open, false);

  const codes = await Promise.all([
    replaced.add(open, true),
    replaced.add(open, false),
    replaced.describe(open),
  ]);
  assert.deepEqual(codes, Array(3).fill('COORDINATOR_NOT_AVAILABLE'));
}
