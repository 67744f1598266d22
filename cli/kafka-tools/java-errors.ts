/** Words errors like Kafka's Java client, because scripts search the output for `TopicExistsException` or `already exists`. */
import { errorName, type ErrorName } from '../../common/protocol/error-codes.ts';
import { ApiError, ConnectionError } from '../../client/errors.ts';
import { explain } from '../terminal/failure.ts';

/** Classes whose name does not follow from the name of the error code, and the messages for responses that have none. */
const exceptions: Readonly<Partial<Record<ErrorName, readonly [name: string, message?: string]>>> = {
  TOPIC_ALREADY_EXISTS: ['TopicExists'],
  INVALID_TOPIC_EXCEPTION: ['InvalidTopic'],
  INVALID_CONFIG: ['InvalidConfiguration'],
  MESSAGE_TOO_LARGE: ['RecordTooLarge'],
  RECORD_LIST_TOO_LARGE: ['RecordBatchTooLarge'],
  REQUEST_TIMED_OUT: ['Timeout'],
  UNKNOWN_SERVER_ERROR: ['UnknownServer'],
  TOPIC_AUTHORIZATION_FAILED: ['TopicAuthorization', 'Topic authorization failed.'],
  GROUP_AUTHORIZATION_FAILED: ['GroupAuthorization', 'Group authorization failed.'],
  CLUSTER_AUTHORIZATION_FAILED: ['ClusterAuthorization', 'Cluster authorization failed.'],
  NON_EMPTY_GROUP: ['GroupNotEmpty', 'The group is not empty.'],
  GROUP_ID_NOT_FOUND: ['GroupIdNotFound', 'The group id does not exist.'],
};

const pascalCase = (name: string): string =>
  name.toLowerCase().replaceAll(/(?:^|_)(.)/g, (_, letter: string) => letter.toUpperCase());

/** Returns the message of an operating error. Throws any other error. */
export function javaMessage(error: unknown): string {
  if (explain(error) === undefined) throw error;
  if (error instanceof ApiError)
    return error.detail || (exceptions[errorName(error.code) as ErrorName]?.[1] ?? error.message);
  if (error instanceof ConnectionError && error.retriable)
    return `Timed out waiting for a node assignment. ${error.message}`;
  return (error as Error).message;
}

/** Returns the first line of the stack trace that Java would print. */
export function exceptionText(error: Error): string {
  const code = error instanceof ApiError ? (errorName(error.code) as ErrorName) : undefined;
  const isTimeout = error instanceof ConnectionError && error.retriable;
  const name = isTimeout ? 'Timeout' : code && (exceptions[code]?.[0] ?? pascalCase(code));
  const message = javaMessage(error);
  return name === undefined ? message : `org.apache.kafka.common.errors.${name}Exception: ${message}`;
}
