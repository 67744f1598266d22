// The requests that the nodes of the metadata quorum send to each other. They are served on the controller's listener only.

import type { QuorumNode } from '../../host/raft/quorum-node.ts';
import {
  decodeBegin,
  decodeEnd,
  decodeFetch,
  decodeVote,
  encodeBeginResponse,
  encodeEndResponse,
  encodeFetched,
  encodeVoteResponse,
} from '../../host/raft/quorum-wire.ts';
import { MetadataLogError } from '../../host/metadata-log/metadata-log-error.ts';
import { decodeSnapshotRequest, encodeSnapshotPortion } from '../../host/raft/snapshot-wire.ts';
import type { RaftLog } from '../../host/metadata-log/raft-log.ts';
import { errorCode, type ErrorCode } from '../../../common/protocol/error-codes.ts';
import {
  beginQuorumEpochApi,
  beginQuorumEpochResponse,
} from '../../../common/protocol/generated/begin-quorum-epoch.ts';
import {
  endQuorumEpochApi,
  endQuorumEpochResponse,
} from '../../../common/protocol/generated/end-quorum-epoch.ts';
import { fetchApi, fetchResponse } from '../../../common/protocol/generated/fetch.ts';
import {
  fetchSnapshotApi,
  fetchSnapshotResponse,
} from '../../../common/protocol/generated/fetch-snapshot.ts';
import { voteApi, voteResponse } from '../../../common/protocol/generated/vote.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import { type AnyRoute, route } from '../route.ts';

export interface QuorumRouteOptions {
  readonly node: QuorumNode;
  readonly log: RaftLog;
  readonly clusterId: string;
}

/** Maximum time for which a fetch waits for new records. */
const maxWaitMsMax = 10_000;
/** Maximum size of the records in a response, unless the first batch is larger. Kafka's nodes ask for 1 MiB. */
const maxBytesMax = 8 << 20;

/** One API of the quorum. `Message` is the decoded request. */
interface QuorumRoute<Request, Message, Response> {
  readonly minVersion: number;
  /** Returns undefined for an invalid request. */
  readonly decode: (request: Request) => Message | undefined;
  readonly answer: (message: Message, request: Request, listenerName: string) => Promise<Response>;
  readonly refuse: (error: { readonly errorCode: number }) => Response;
}

const quorumRoute = <Request extends { readonly clusterId: string | null }, Message, Response extends object>(
  api: Api<Request, Response>,
  clusterId: string,
  { minVersion, decode, answer, refuse }: QuorumRoute<Request, Message, Response>,
): AnyRoute =>
  route(api, {
    guard: 'betweenNodes',
    quota: { kind: 'betweenNodes' },
    cost: { kind: 'urgent' },
    minVersion,
    handle: (request, { connection }) => {
      // This address may have belonged to another cluster, whose nodes still use it.
      if (request.clusterId !== null && request.clusterId !== clusterId)
        return refuse({ errorCode: errorCode.INCONSISTENT_CLUSTER_ID });
      const message = decode(request);
      if (message === undefined) return refuse({ errorCode: errorCode.INVALID_REQUEST });
      return answer(message, request, connection.listenerName).catch((error: unknown) => {
        if (!(error instanceof MetadataLogError)) throw error;
        // This node stops. The other nodes retry.
        return refuse({ errorCode: errorCode.BROKER_NOT_AVAILABLE });
      });
    },
    failure: (_, code) => refuse({ errorCode: code }),
  });

export function quorumRoutes({ node, log, clusterId }: QuorumRouteOptions): AnyRoute[] {
  const epochError = (requested: number): ErrorCode =>
    requested < node.raft.epoch ? errorCode.FENCED_LEADER_EPOCH : errorCode.NONE;
  return [
    quorumRoute(voteApi, clusterId, {
      minVersion: 2,
      decode: decodeVote,
      answer: async (vote) => encodeVoteResponse(await node.onVote(vote), epochError(vote.epoch)),
      refuse: voteResponse,
    }),
    quorumRoute(beginQuorumEpochApi, clusterId, {
      minVersion: 1,
      decode: decodeBegin,
      answer: async (begin, request) =>
        encodeBeginResponse(
          await node.onBeginEpoch(begin, node.peers.choose(request.leaderEndpoints)),
          epochError(begin.epoch),
        ),
      refuse: beginQuorumEpochResponse,
    }),
    quorumRoute(endQuorumEpochApi, clusterId, {
      minVersion: 1,
      decode: decodeEnd,
      answer: async (end) => encodeEndResponse(await node.onEndEpoch(end), epochError(end.epoch)),
      refuse: endQuorumEpochResponse,
    }),
    quorumRoute(fetchApi, clusterId, {
      minVersion: 17,
      decode: decodeFetch,
      answer: async (fetch, request, listenerName) => {
        const maxWaitMs = Math.min(request.maxWaitMs, maxWaitMsMax);
        const maxBytes = Math.min(Math.max(request.maxBytes, 0), maxBytesMax);
        const fetched = await node.onFetch(fetch, { maxWaitMs, maxBytes }, listenerName);
        return encodeFetched(fetch, fetched, log.position.startOffset);
      },
      refuse: fetchResponse,
    }),
    quorumRoute(fetchSnapshotApi, clusterId, {
      minVersion: 0,
      decode: decodeSnapshotRequest,
      answer: async (request) => {
        const maxBytes = Math.min(Math.max(request.maxBytes, 1), maxBytesMax);
        return encodeSnapshotPortion(request, await node.onFetchSnapshot({ ...request, maxBytes }));
      },
      refuse: fetchSnapshotResponse,
    }),
  ];
}
