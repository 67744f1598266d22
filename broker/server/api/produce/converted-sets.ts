// What the normal path of Produce knows of versions 0-2. Their message sets become record batches first (`set-conversion.ts`).

import type { CheckedRecords } from '../../../log/batch/record-check.ts';
import { errorCode, type ErrorCode } from '../../../../common/protocol/error-codes.ts';
import type {
  ProduceRequest,
  ProduceRequestPartitionData,
  ProduceResponse,
} from '../../../../common/protocol/generated/produce.ts';
import type { RequestContext } from '../../request-context.ts';

export interface ConvertedSet {
  /** Size as the client sent it. */
  readonly receivedBytes: number;
  /** Undefined if there is no batch to append. The partition then gets `errorCode`, which is NONE for an empty set. */
  readonly checked: CheckedRecords | undefined;
  readonly errorCode: ErrorCode;
}

export type ConvertedSets = ReadonlyMap<ProduceRequestPartitionData, ConvertedSet>;

export const noneConverted: ConvertedSets = new Map();

/** Both methods replace the `records` of each message set by its batch, or by null. */
export interface SetConverter {
  /** Returns undefined, and changes nothing, if the request needs `convert`. */
  convertInPlace(request: ProduceRequest, context: RequestContext): ConvertedSets | undefined;
  convert(request: ProduceRequest, context: RequestContext): Promise<ConvertedSets>;
}

/** The first version that takes only record batches. */
export const batchVersion = 3;

/** Old clients do not know KAFKA_STORAGE_ERROR, and would not retry after it. Changes `response`, and returns it. */
export function withOldErrors(response: ProduceResponse | undefined): ProduceResponse | undefined {
  for (const { partitionResponses } of response?.responses ?? [])
    for (const answer of partitionResponses)
      if (answer.errorCode === errorCode.KAFKA_STORAGE_ERROR)
        answer.errorCode = errorCode.NOT_LEADER_OR_FOLLOWER;
  return response;
}
