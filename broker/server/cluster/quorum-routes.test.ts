// Requests of the quorum to a node that cannot answer them.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { QuorumServer, voterAt } from '../../../test/sim/quorum/quorum-server.ts';
import { SimWorld } from '../../../test/sim/world/sim-world.ts';
import { leaderEpoch, offset } from '../../../common/base/brand.ts';
import { VoterSet } from '../../core/raft/voter-set.ts';
import { encodeFetch } from '../../host/raft/quorum-wire.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { fetchApi } from '../../../common/protocol/generated/fetch.ts';
import { quorumRoutes } from './quorum-routes.ts';
import type { RequestContext } from '../request-context.ts';

for (const [what, clusterId, code] of [
  ['a stopped node', 'the-cluster', errorCode.BROKER_NOT_AVAILABLE],
  ['a node of another cluster', 'other', errorCode.INCONSISTENT_CLUSTER_ID],
] as const)
  test(`${what} refuses a fetch with an error code`, async () => {
    const world = new SimWorld(1);
    await world.run(async () => {
      const server = new QuorumServer(world, 1, { first: new VoterSet([voterAt(1)]) });
      while (server.running === undefined) await world.sleep(1);
      const { node, log } = server.running;
      node.stop();
      const epoch = leaderEpoch(1);
      const fetch = {
        replica: voterAt(2),
        epoch,
        offset: offset(0),
        lastEpoch: epoch,
        highWatermark: undefined,
      };
      const request = encodeFetch(fetch, { maxWaitMs: 1, maxBytes: 1, clusterId });
      const routes = quorumRoutes({ node, log, clusterId: 'the-cluster' });
      const route = routes.find(({ api }) => api.key === fetchApi.key)!;
      const response = await route.handle(request, {
        connection: { listenerName: 'CONTROLLER' },
      } as RequestContext);
      assert.equal((response as { errorCode: number }).errorCode, code);
    });
  });
