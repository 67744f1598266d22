// The requests that no client quota counts. Brokers must replicate and end transactions whatever the default quotas are.

import { apiKey } from '../../../common/protocol/api-keys.ts';
import { announceChangesApi } from '../../../common/protocol/generated/announce-changes.ts';
import { appendFoldedApi } from '../../../common/protocol/generated/append-folded.ts';
import { describeBacklogsApi } from '../../../common/protocol/generated/describe-backlogs.ts';
import { describeCompactionApi } from '../../../common/protocol/generated/describe-compaction.ts';
import { fetchFoldedApi } from '../../../common/protocol/generated/fetch-folded.ts';
import type { FetchRequest } from '../../../common/protocol/generated/fetch.ts';
import type { OffsetForLeaderEpochRequest } from '../../../common/protocol/generated/offset-for-leader-epoch.ts';
import { returnProducersApi } from '../../../common/protocol/generated/return-producers.ts';
import { surveyFoldApi } from '../../../common/protocol/generated/survey-fold.ts';
import type { InFlightRequest } from '../connection/in-flight-request.ts';
import type { ConnectionInfo } from '../request-context.ts';

/** These come before the client is known. One flood of them would otherwise delay the logins of everybody. */
const greetings: ReadonlySet<number> = new Set([
  apiKey.ApiVersions,
  apiKey.SaslHandshake,
  apiKey.SaslAuthenticate,
]);

/** A folded batch has counted on the broker that got it from the client. */
const betweenBrokers: ReadonlySet<number> = new Set([
  apiKey.WriteTxnMarkers,
  ...[
    announceChangesApi,
    describeBacklogsApi,
    describeCompactionApi,
    appendFoldedApi,
    surveyFoldApi,
    returnProducersApi,
    fetchFoldedApi,
  ].map(({ key }) => key),
]);

const firstBrokerVersionOfAddPartitions = 4;

/** A request that claims to come from a broker is exempt only if its sender may act as one. */
export const isExempt = (
  request: InFlightRequest,
  mayActAsBroker: (connection: ConnectionInfo) => boolean,
): boolean => greetings.has(request.apiKey) || (isOfBroker(request) && mayActAsBroker(request.connection));

function isOfBroker({ apiKey: key, apiVersion, body }: InFlightRequest): boolean {
  switch (key) {
    case apiKey.Fetch: {
      const { replicaId, replicaState } = body as FetchRequest;
      return replicaId >= 0 || replicaState.replicaId >= 0;
    }
    case apiKey.OffsetForLeaderEpoch:
      return (body as OffsetForLeaderEpochRequest).replicaId >= 0;
    case apiKey.AddPartitionsToTxn:
      return apiVersion >= firstBrokerVersionOfAddPartitions;
    default:
      return betweenBrokers.has(key);
  }
}
