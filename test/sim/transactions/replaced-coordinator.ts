/** A coordinator is cut off and replaced, but clients still reach it. Its old state must not end a healthy producer, or confirm a late batch. */
import assert from 'node:assert/strict';
import { transactionTopicName } from '../../../broker/host/coordinator/internal-topics.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  addPartitionsToTxnApi,
  addPartitionsToTxnRequest,
} from '../../../common/protocol/generated/add-partitions-to-txn.ts';
import { describeTransactionsApi } from '../../../common/protocol/generated/describe-transactions.ts';
import { endTxnApi, endTxnRequest } from '../../../common/protocol/generated/end-txn.ts';
import {
  initProducerIdApi,
  initProducerIdRequest,
} from '../../../common/protocol/generated/init-producer-id.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import type { WireIdentity } from '../../support/wire/transaction-requests.ts';
import { askBroker } from '../world/sim-request.ts';
import { SimProducer } from './sim-producer.ts';
import { type Fixture, topic } from './fixture.ts';

type Named = WireIdentity & { readonly transactionalId: string };

/** Each method sends one request to the broker at `address`, and returns the error code. */
function requestsTo({ world }: Fixture, address: string) {
  const { ports } = world.machine('10.0.0.8');
  const ask = <Request, Response>(api: Api<Request, Response>, request: Request): Promise<Response> =>
    askBroker(ports, address, { api, version: api.stableVersion, request, timeoutMs: 20_000 });
  return {
    async init(producer: Named): Promise<number> {
      const request = initProducerIdRequest({ ...producer, transactionTimeoutMs: 60_000 });
      return (await ask(initProducerIdApi, request)).errorCode;
    },
    async add(producer: Named, verifyOnly: boolean): Promise<number> {
      const transactions = [{ ...producer, verifyOnly, topics: [{ name: topic, partitions: [0] }] }];
      const response = await ask(addPartitionsToTxnApi, addPartitionsToTxnRequest({ transactions }));
      return response.resultsByTransaction[0]!.topicResults[0]!.resultsByPartition[0]!.partitionErrorCode;
    },
    async describe({ transactionalId }: Named): Promise<number> {
      const response = await ask(describeTransactionsApi, { transactionalIds: [transactionalId] });
      return response.transactionStates[0]!.errorCode;
    },
    async commit(producer: Named): Promise<number> {
      return (await ask(endTxnApi, endTxnRequest({ ...producer, committed: true }))).errorCode;
    },
  };
}

export async function replacedCoordinator(fixture: Fixture): Promise<void> {
  const { coordinator, world, machines } = fixture;
  const init = async (transactionalId: string): Promise<Named> => {
    const producer = new SimProducer(fixture.client.cluster, transactionalId);
    const { producerId, producerEpoch } = await producer.init(60_000);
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
  for (const one of [sameEpoch, nextEpoch, unknown]) assert.equal(await present.add(one, false), 0);

  const replaced = requestsTo(fixture, address);
  const codes = await Promise.all([
    replaced.init(nextEpoch),
    ...[sameEpoch, nextEpoch, unknown].flatMap((one) => [replaced.add(one, true), replaced.commit(one)]),
    ...[nextEpoch, unknown].map((one) => replaced.add(one, false)),
  ]);
  assert.deepEqual(
    codes.map(errorName),
    Array(9).fill('COORDINATOR_NOT_AVAILABLE'),
    'a replaced coordinator gives no fatal error',
  );
  for (const one of [sameEpoch, nextEpoch, unknown]) assert.equal(await present.commit(one), 0);
}

export async function endedElsewhere(fixture: Fixture): Promise<void> {
  const { coordinator, machines, producer } = fixture;
  const { producerId, producerEpoch } = await producer.init(60_000);
  const open = { transactionalId: producer.transactionalId, producerId, producerEpoch };
  const replaced = requestsTo(fixture, machines[coordinator - 1]!.address);
  assert.deepEqual([await replaced.add(open, false), await replaced.add(open, true)], [0, 0]);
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
  assert.deepEqual(codes.map(errorName), Array(3).fill('COORDINATOR_NOT_AVAILABLE'));
}
