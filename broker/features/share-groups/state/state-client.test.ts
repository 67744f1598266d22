/** How calls to another share coordinator are joined into requests. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { brokerId, type TopicId } from '../../../../common/base/brand.ts';
import type { PooledCall } from '../../../../common/peer/peer-pool.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import { shareStateLimits } from '../../../limits.ts';
import type { BrokerPeers } from '../../../host/broker-peers.ts';
import { ShareStateClient } from './state-client.ts';
import { failedResults, type StateRequest } from './state-apis.ts';

function fixture() {
  const requests: { readonly named: string; readonly respond: () => void }[] = [];
  const call = (
    _to: unknown,
    _api: unknown,
    { request, negotiates }: PooledCall<StateRequest<'delete'>>,
  ): Promise<unknown> =>
    new Promise((resolve) => {
      assert.equal(negotiates, true, 'the coordinator may have only older versions');
      const named = `${request.groupId} ${request.topics[0]!.partitions.map(({ partition }) => partition).join()}`;
      requests.push({ named, respond: () => resolve(failedResults(request, errorCode.NONE)) });
    });
  const client = new ShareStateClient({ call } as Pick<BrokerPeers, 'call'>, 1_000);
  const send = (groupId: string, partition: number): void => {
    const command = { groupId, topicId: 'topic' as TopicId, partition };
    const attempt = {
      to: brokerId(2),
      name: 'delete' as const,
      command,
      isSettled: false,
      settle: () => void (attempt.isSettled = true),
    };
    client.send(attempt);
  };
  return { requests, send, named: () => requests.map(({ named }) => named) };
}

test('calls of one turn share a request for each group, which names a partition only once', async () => {
  const { requests, send, named } = fixture();
  for (const partition of [0, 1, 0]) send('a', partition);
  send('b', 2);
  await nextTurn();
  assert.deepEqual(named(), ['a 0,1', 'b 2']);
  requests[0]!.respond();
  await nextTurn();
  assert.deepEqual(named().slice(2), ['a 0']);
});

test('calls wait while enough requests are in flight, and then share the next one', async () => {
  const { requests, send, named } = fixture();
  const { requestsInFlightMax: max } = shareStateLimits;
  for (let partition = 0; partition < max + 2; partition++) {
    send('a', partition);
    await nextTurn();
  }
  assert.equal(requests.length, max);
  requests[1]!.respond();
  await nextTurn();
  assert.deepEqual(named().slice(max), [`a ${max},${max + 1}`]);
});
