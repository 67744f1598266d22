// Tests AlterPartitionReassignments, ListPartitionReassignments, ElectLeaders and UnregisterBroker as a client sees them.

import assert from 'node:assert/strict';
import test from 'node:test';

import {
  adminFixture,
  type AdminFixture,
  ask,
  createTopics,
  versionsOf,
} from '../../../../test/sim/metadata/admin-fixture.ts';
import { errorName } from '../../../../common/protocol/error-codes.ts';
import {
  alterPartitionReassignmentsApi,
  alterPartitionReassignmentsRequest,
} from '../../../../common/protocol/generated/alter-partition-reassignments.ts';
import { electLeadersApi, electLeadersRequest } from '../../../../common/protocol/generated/elect-leaders.ts';
import {
  listPartitionReassignmentsApi,
  listPartitionReassignmentsRequest,
} from '../../../../common/protocol/generated/list-partition-reassignments.ts';
import {
  unregisterBrokerApi,
  unregisterBrokerRequest,
} from '../../../../common/protocol/generated/unregister-broker.ts';
import { alterPartitionReassignmentsRoute } from './alter-partition-reassignments.ts';
import { electLeadersRoute } from './elect-leaders.ts';
import { listPartitionReassignmentsRoute } from './list-partition-reassignments.ts';
import { unregisterBrokerRoute } from '../cluster/unregister-broker.ts';

/** Three brokers, and a topic with one replica. */
async function cluster(): Promise<{ readonly fixture: AdminFixture; readonly leader: number }> {
  const fixture = await adminFixture({ brokers: 3 });
  await createTopics(fixture, { orders: 1 });
  return {
    fixture,
    leader: fixture.metadata.image().topics.visibleByName.get('orders')!.partitions[0]!.leader,
  };
}

test('a reassignment is listed until it ends', async () => {
  const { fixture, leader } = await cluster();
  const alter = alterPartitionReassignmentsRoute(fixture);
  const list = listPartitionReassignmentsRoute(fixture);
  const target = (leader % 3) + 1;
  for (const version of versionsOf(alter)) {
    const move = async (replicas: number[] | null): Promise<string | undefined> => {
      const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, replicas }] }];
      const request = alterPartitionReassignmentsRequest({ topics });
      const response = await ask(alter, alterPartitionReassignmentsApi, request, version);
      const code = response.responses[0]?.partitions[0]?.errorCode;
      return code === undefined ? undefined : errorName(code);
    };
    const listed = async (): Promise<unknown> => {
      const request = listPartitionReassignmentsRequest();
      return (await ask(list, listPartitionReassignmentsApi, request)).topics;
    };
    assert.equal(await move([target]), 'NONE');
    assert.deepEqual(await listed(), [
      {
        name: 'orders',
        partitions: [
          {
            partitionIndex: 0,
            replicas: [target, leader],
            addingReplicas: [target],
            removingReplicas: [leader],
          },
        ],
      },
    ]);
    assert.equal(await move(null), 'NONE');
    assert.deepEqual(await listed(), []);
  }
});

test('ElectLeaders reports that the preferred leader leads already', async () => {
  const { fixture } = await cluster();
  const route = electLeadersRoute(fixture);
  for (const version of versionsOf(route)) {
    const request = electLeadersRequest({ topicPartitions: [{ topic: 'orders', partitions: [0, 7] }] });
    const response = await ask(route, electLeadersApi, request, version);
    const results = response.replicaElectionResults[0]?.partitionResult.map((result) =>
      errorName(result.errorCode),
    );
    assert.deepEqual(results, ['ELECTION_NOT_NEEDED', 'UNKNOWN_TOPIC_OR_PARTITION']);
  }
});

test('UnregisterBroker removes a broker once', async () => {
  const { fixture } = await cluster();
  const remove = async (): Promise<string> => {
    const request = unregisterBrokerRequest({ brokerId: 3 });
    return errorName((await ask(unregisterBrokerRoute(fixture), unregisterBrokerApi, request)).errorCode);
  };
  assert.equal(await remove(), 'NONE');
  assert.equal(await remove(), 'BROKER_ID_NOT_REGISTERED');
  assert.deepEqual([...fixture.metadata.image().brokers.keys()], [1, 2]);
});
