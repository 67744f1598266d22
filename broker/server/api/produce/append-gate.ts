// Produce asks a gate when and where the batches of a request are appended. The usual answer is: now, and in the log of the partition that
// the request names. A gate may also hold a request back, refuse a batch, or redirect it to another log.

import type { PartitionVerifier } from '../../../host/coordinator/partition-verifier.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { HostedTopic } from '../../../host/replication/replica-manager.ts';
import type { ErrorCode } from '../../../../common/protocol/error-codes.ts';
import type {
  ProduceRequest,
  ProduceRequestPartitionData,
  ProduceResponsePartitionResponse,
} from '../../../../common/protocol/generated/produce.ts';
import type { RequestContext } from '../../request-context.ts';
import type { RefusedBatches } from './refused-batches.ts';

export interface AppendGate {
  /** True if the request has a batch that another partition has redirected. False if it comes from a client. */
  readonly isSecondHop: boolean;
  /** True if another log takes the batches of this partition. The leader of that log checks, recompresses and verifies them. */
  isRedirected(topic: HostedTopic, partition: number): boolean;
  /** True if the request must wait for `untilReady`. */
  mustWait(request: ProduceRequest, context: RequestContext): boolean;
  /** Returns undefined if there is nothing to wait for. */
  untilReady(request: ProduceRequest, context: RequestContext): Promise<void> | undefined;
  /** Confirms the first batches of transactions. Undefined if `intercept` will refuse the batches anyway. */
  verifier(): Pick<PartitionVerifier, 'ask'> | undefined;
  /** Refuses or redirects a batch, and returns its result. Undefined lets Produce append the batch. */
  intercept(
    produce: RunningProduce,
    topic: HostedTopic,
    leader: PartitionLeader,
    data: ProduceRequestPartitionData,
  ): ProduceResponsePartitionResponse | undefined;
}

export type RedirectResult = Pick<
  ProduceResponsePartitionResponse,
  'errorCode' | 'errorMessage' | 'baseOffset' | 'logAppendTimeMs'
>;

export interface PendingRedirect {
  /** The entry of the partition in the response. */
  readonly answer: ProduceResponsePartitionResponse;
  /** Copies the result of the other log into `answer`. */
  complete(result: RedirectResult): void;
}

/** A Produce request whose batches are being appended. */
export interface RunningProduce {
  readonly request: ProduceRequest;
  readonly context: RequestContext;
  readonly refusedBatches: RefusedBatches;
  /** Counts the refusal in the metrics, and returns the entry for the response. */
  refuse(
    topic: HostedTopic,
    data: ProduceRequestPartitionData,
    code: ErrorCode,
    message: string,
  ): ProduceResponsePartitionResponse;
  /** Makes the request wait for a redirected batch, also with acks=0. */
  awaitRedirect(leader: PartitionLeader, sequence: number): PendingRedirect;
}

/** Time for which a request with acks=0 waits for its redirected batches. */
export const redirectTimeoutMs = 30_000;
