// Error result of a request about a consumer group or share group: an error code, and a message for the log of the client.

import { errorCode, type ErrorCode, type ErrorName } from '../../../../common/protocol/error-codes.ts';

export class GroupRefusal {
  readonly errorCode: ErrorCode;
  readonly message: string;

  constructor(error: ErrorName, message: string) {
    this.errorCode = errorCode[error];
    this.message = message;
  }
}
