// Error codes for commands that the controller has not executed. The sender of a request gets the same ProposalError as a local caller.

import { errorCode, type ErrorCode } from '../../../common/protocol/error-codes.ts';
import { ProposalError } from './controller-gate.ts';

/** All of them are retriable for clients. */
export const refusalCode: Readonly<Record<ProposalError['reason'], ErrorCode>> = {
  'queue-full': errorCode.REQUEST_TIMED_OUT,
  'log-unavailable': errorCode.KAFKA_STORAGE_ERROR,
  overtaken: errorCode.REQUEST_TIMED_OUT,
  closed: errorCode.NOT_CONTROLLER,
  'not-controller': errorCode.NOT_CONTROLLER,
};

/** Returns undefined if the command was executed, successfully or not. */
export function refusalOf(code: number): ProposalError | undefined {
  switch (code) {
    case errorCode.NOT_CONTROLLER:
      return new ProposalError('not-controller', 'the active controller has changed');
    case errorCode.REQUEST_TIMED_OUT:
      return new ProposalError('queue-full', 'the active controller is overloaded');
    case errorCode.KAFKA_STORAGE_ERROR:
      return new ProposalError('log-unavailable', 'the active controller cannot write its log');
    default:
      return undefined;
  }
}
