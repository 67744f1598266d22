// VerifyReplica (key 1141), version 0. Caudal's own API. Reads a slice of this broker's replica back from the disk, and quarantines damage.

import {
  verifyReplicaApi,
  verifyReplicaResponse,
} from '../../../../common/protocol/generated/verify-replica.ts';
import type { OnDemand } from '../../../host/on-demand.ts';
import type { ReadBack } from '../../../host/replication/read-back/read-back.ts';
import { type AnyRoute, route } from '../../route.ts';

export const verifyReplicaRoute = (readBack: OnDemand<ReadBack>): AnyRoute =>
  route(verifyReplicaApi, {
    guard: (guards) => guards.verifyReplica,
    // Only a broker names a leader epoch. `caudal topic verify` does not.
    quota: { kind: 'request', isFromBroker: ({ leaderEpoch }) => leaderEpoch >= 0 },
    cost: { kind: 'plain' },
    handle: async (request) => (await readBack.load()).verifyHere(request),
    failure: (_, errorCode) => verifyReplicaResponse({ errorCode }),
  });
