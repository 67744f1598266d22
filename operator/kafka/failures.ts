/** Converts errors of the Kafka client into the two errors that the controllers use. They wrap each call in `asked`. */
import { ApiError, KafkaClientError } from '../../client/errors.ts';
import { errorCode, errorName } from '../../common/protocol/error-codes.ts';
import { BrokerRefusal, BrokersUnavailableError } from '../runtime/brokers.ts';

/**
 * Returns a BrokerRefusal for errors that a retry cannot fix, and a BrokersUnavailableError for all others of the client. Errors
 * from elsewhere are returned unchanged.
 */
export function brokerFailure(error: unknown): unknown {
  if (error instanceof ApiError && !error.retriable && error.code !== errorCode.UNKNOWN_SERVER_ERROR) {
    return new BrokerRefusal(errorName(error.code), error.detail ?? '');
  }
  return error instanceof KafkaClientError ? new BrokersUnavailableError(error.message) : error;
}

export async function withBrokerErrors<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw brokerFailure(error);
  }
}
