// Result of a command for one topic or resource: an error code of the Kafka protocol and a message for users.

import { errorCode, type ErrorCode, type ErrorName } from '../../../common/protocol/error-codes.ts';

export interface ApiError {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
}

export const noError: ApiError = { errorCode: errorCode.NONE, errorMessage: null };

export const apiError = (name: ErrorName, errorMessage: string | null): ApiError => ({
  errorCode: errorCode[name],
  errorMessage,
});
