// Produce in versions 0-2. One step before the normal path converts the message sets to record batches (`set-conversion.ts`). One step
// after it replaces the error codes that old clients do not know.

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { ProduceResponse } from '../../../../common/protocol/generated/produce.ts';
import type { PreparedRequest } from './prepared-request.ts';

/** Both methods replace the `records` of each message set by its batch, or by null. They report that to `prepared.onConverted`. */
export interface SetConverter {
  /** Returns false, and changes nothing, if the request needs `convert`. */
  convertInPlace(prepared: PreparedRequest): boolean;
  convert(prepared: PreparedRequest): Promise<void>;
}

/** Old clients do not know KAFKA_STORAGE_ERROR, and would not retry after it. Changes `response`, and returns it. */
export function withOldErrors(response: ProduceResponse | undefined): ProduceResponse | undefined {
  for (const { partitionResponses } of response?.responses ?? [])
    for (const answer of partitionResponses)
      if (answer.errorCode === errorCode.KAFKA_STORAGE_ERROR)
        answer.errorCode = errorCode.NOT_LEADER_OR_FOLLOWER;
  return response;
}
