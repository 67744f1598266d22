// The errors that a producer gets for a forwarded write. An error of the source cluster often means something else here. For example, its
// NOT_LEADER_OR_FOLLOWER would send the producer looking for another leader in this cluster, and its CLUSTER_AUTHORIZATION_FAILED would
// end a producer that has all its rights. So each failure becomes one of these:
//
//   NOT_ENOUGH_REPLICAS                The batch is not stored. The producer retries it.
//   NOT_ENOUGH_REPLICAS_AFTER_APPEND   The batch may be stored. The producer retries it, and an idempotent one creates no duplicate.
//   POLICY_VIOLATION                   A person must change the mirror or its rights.
//   the code of the source cluster     The batch or its sequence is wrong. The producer reacts as if it wrote to that cluster.

import {
  errorCode,
  type ErrorCode,
  errorName,
  isRetriable,
} from '../../../../../common/protocol/error-codes.ts';

export interface WriteFailure {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string;
}

export interface StoredAtSource {
  readonly errorCode: typeof errorCode.NONE;
  readonly baseOffset: number;
  readonly logAppendTimeMs: number;
}

export type SourceResult = StoredAtSource | WriteFailure;

export const notLeader: WriteFailure = {
  errorCode: errorCode.NOT_LEADER_OR_FOLLOWER,
  errorMessage: 'this broker no longer leads the partition',
};

export const notStored = (reason: string): WriteFailure => ({
  errorCode: errorCode.NOT_ENOUGH_REPLICAS,
  errorMessage: `the write was not forwarded to the source cluster: ${reason}`,
});

export const maybeStored = (reason: string): WriteFailure => ({
  errorCode: errorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  errorMessage: `the write was forwarded to the source cluster, but ${reason}`,
});

/** The reason for `notStored`. It is retriable, because a broker of the source cluster with old metadata gives the same answer. */
export const missingPartition = 'it does not have the partition, as after a fold or a deletion there';

/** These errors are about the earlier batches of a producer, and make most clients begin a new sequence. */
export const isSequenceError = (code: number): boolean =>
  code === errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER || code === errorCode.UNKNOWN_PRODUCER_ID;

/** The message of the source cluster can have any length, but a response of an old version has at most 32 KiB for it. */
const detailLengthMax = 1_000;

const missingRights: ReadonlyMap<number, string> = new Map([
  [errorCode.TOPIC_AUTHORIZATION_FAILED, 'Write on the topic'],
  [errorCode.CLUSTER_AUTHORIZATION_FAILED, 'IdempotentWrite on the cluster'],
]);

const advice: ReadonlyMap<number, string> = new Map([
  [
    errorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT,
    'Its topic has message format 0 or 1, which cannot recognize retries. Set enable.idempotence=false, or promote the topic',
  ],
  [
    errorCode.UNSUPPORTED_COMPRESSION_TYPE,
    'Kafka has zstd from version 2.1 on. Choose another compression.type',
  ],
]);

/** Returns the failure for an error code in the Produce response of the source cluster. `detail` is the message of that response. */
export function failureOfSource(code: number, detail: string | null): WriteFailure {
  const right = missingRights.get(code);
  if (right !== undefined) {
    const errorMessage = `the mirror cannot forward the write: its user needs the right ${right} in the source cluster`;
    return { errorCode: errorCode.POLICY_VIOLATION, errorMessage };
  }
  const answer = detail ? `${errorName(code)} (${detail.slice(0, detailLengthMax)})` : errorName(code);
  if (code === errorCode.NOT_ENOUGH_REPLICAS) return notStored(`it answered ${answer}`);
  // DUPLICATE_SEQUENCE_NUMBER comes without an offset. The retry gets its offset from the local copy.
  const isPassing = isRetriable(code) || code === errorCode.DUPLICATE_SEQUENCE_NUMBER;
  // The checksum was right when the batch left. So CORRUPT_MESSAGE is about its records, as in Kafka before 2.4.
  if (isPassing && code !== errorCode.CORRUPT_MESSAGE) return maybeStored(`it answered ${answer}`);
  const refusal = `the source cluster refused the forwarded write with ${answer}`;
  return {
    errorCode: code as ErrorCode,
    errorMessage: advice.has(code) ? `${refusal}. ${advice.get(code)}` : refusal,
  };
}
