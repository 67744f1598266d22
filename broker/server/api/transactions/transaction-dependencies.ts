// Dependencies of the transactional APIs.

import type { MetadataImage } from '../../../core/metadata/image.ts';
import type { Transactions } from '../../../host/transactions/transactions.ts';
import { errorCode, type ErrorCode } from '../../../../common/protocol/error-codes.ts';

export interface TransactionDependencies {
  readonly transactions: Pick<Transactions, 'coordinator'>;
  readonly image: () => MetadataImage;
}

/** Clients before `fencedVersion` of an API do not know PRODUCER_FENCED. */
export const knownCode = (code: ErrorCode, version: number, fencedVersion: number): ErrorCode =>
  code === errorCode.PRODUCER_FENCED && version < fencedVersion ? errorCode.INVALID_PRODUCER_EPOCH : code;
