// The error codes for the faults of a fetched partition and of a fetch session.

import { errorCode, type ErrorCode } from '../../../../common/protocol/error-codes.ts';
import type { FetchFault } from '../../../host/replication/read/fetch-result.ts';
import type { SessionFault } from './fetch-session-cache.ts';

export const codeOf: Record<FetchFault, ErrorCode> = {
  'offset-out-of-range': errorCode.OFFSET_OUT_OF_RANGE,
  'fenced-leader-epoch': errorCode.FENCED_LEADER_EPOCH,
  'unknown-leader-epoch': errorCode.UNKNOWN_LEADER_EPOCH,
  'not-leader': errorCode.NOT_LEADER_OR_FOLLOWER,
  storage: errorCode.KAFKA_STORAGE_ERROR,
};

export const sessionCodeOf: Record<SessionFault, ErrorCode> = {
  'session-not-found': errorCode.FETCH_SESSION_ID_NOT_FOUND,
  'invalid-epoch': errorCode.INVALID_FETCH_SESSION_EPOCH,
  'topic-id-error': errorCode.FETCH_SESSION_TOPIC_ID_ERROR,
};
