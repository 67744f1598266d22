/**
 * Error messages of the command: one line with the problem and the next step. The exit code is 2 for a UsageError and 1 for other
 * operating errors. Programmer errors are not handled here: they are printed with their stack trace.
 */
import { printable } from '../../common/base/printable.ts';
import { unitExamples, unitOfSetting } from '../../common/base/text/typed-amounts.ts';
import { errorCode, errorName } from '../../common/protocol/error-codes.ts';
import {
  ApiError,
  ConnectionError,
  CorruptBatchError,
  KafkaClientError,
  PartitionError,
  RequestTimeoutError,
  SettingsError,
  UnsupportedApiError,
} from '../../client/errors.ts';

/** The command line is invalid. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}

/** The command failed. The message needs no hint. */
export class CommandError extends Error {
  override readonly name = 'CommandError';
}

const otherAddress = 'give another address with --bootstrap-server HOST:PORT';
const noRight = 'the audit log of the broker names the missing right; see `caudal acl allow --help`';

const hints: Readonly<Record<number, string>> = {
  [errorCode.TOPIC_ALREADY_EXISTS]: 'pass --if-not-exists to accept that',
  [errorCode.INVALID_TOPIC_EXCEPTION]:
    'a name has 1 to 249 characters: letters a-z and A-Z, digits, dot, _ and -; it is no pattern',
  [errorCode.INVALID_REPLICATION_FACTOR]: '`caudal cluster info` shows how many brokers there are',
  [errorCode.MESSAGE_TOO_LARGE]: 'increase max.message.bytes of the topic, or send smaller records',
  [errorCode.RECORD_LIST_TOO_LARGE]: 'increase segment.bytes of the topic, or send smaller records',
  [errorCode.INVALID_TIMESTAMP]:
    'increase message.timestamp.before.max.ms or message.timestamp.after.max.ms of the topic',
  [errorCode.NOT_ENOUGH_REPLICAS]: 'fewer replicas are in sync than min.insync.replicas requires',
  [errorCode.KAFKA_STORAGE_ERROR]:
    'the disk of the broker is full or has failed, or stored records are damaged; see the log of the broker',
  [errorCode.TOPIC_AUTHORIZATION_FAILED]: noRight,
  [errorCode.GROUP_AUTHORIZATION_FAILED]: noRight,
  [errorCode.CLUSTER_AUTHORIZATION_FAILED]: noRight,
  [errorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED]: noRight,
  [errorCode.SECURITY_DISABLED]: 'start the brokers with authorizer.class.name',
  [errorCode.TRANSACTIONAL_ID_NOT_FOUND]: 'see `caudal transaction list`',
  [errorCode.LEADER_NOT_AVAILABLE]: 'the partition has no leader; see `caudal topic describe`',
};

/** Partitions are only requested while they exist, so these codes mean that one was deleted, usually with its topic. */
const deletedCodes: ReadonlySet<number> = new Set([
  errorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorCode.UNKNOWN_TOPIC_ID,
]);

/** Matches the messages of `explainApi` for a missing topic or group, without the advice to create it. */
export const missingNameLine: RegExp = /^there is no (topic|group) (.+); see `caudal \1 list`(?=$|, or )/;

/** The command converts the units that it knows. A broker gets any other text, and knows no units. */
function unitHint(detail = ''): string | undefined {
  const unit = unitOfSetting(/ (\S+): Not a number of type/.exec(detail)?.[1] ?? '');
  return unit === undefined || /value -?\d+ for/.test(detail) ? undefined : `give ${unitExamples[unit]}`;
}

/** Returns advice to append if a name that was not found looks like a pattern. */
export function patternHint(kind: 'topic' | 'group', name: string): string {
  if (!/[*?]/.test(name)) return '';
  const instead =
    kind === 'topic' ? 'give each name' : 'give each name; only `caudal group delete` has --prefix';
  return `; this command takes no pattern, so ${instead}`;
}

function explainApi(error: ApiError): string {
  const { code, resource, detail } = error;
  // GROUP_ID_NOT_FOUND with such a message means that the group exists, but has another type.
  const isOtherType = detail !== undefined && /\bis not\b/.test(detail);
  if (code === errorCode.GROUP_ID_NOT_FOUND && !isOtherType)
    return `there is no ${resource}; see \`caudal group list\`${patternHint('group', resource)}`;
  if (error instanceof PartitionError && deletedCodes.has(code))
    return `partition ${resource} no longer exists; see \`caudal topic list\``;
  if (code === errorCode.UNKNOWN_TOPIC_OR_PARTITION && !resource.includes(' ')) {
    const step = patternHint('topic', resource) || `, or \`caudal topic create ${resource}\``;
    return `there is no topic ${resource}; see \`caudal topic list\`${step}`;
  }
  const what = detail === undefined ? errorName(code) : `${detail.replace(/\.$/, '')} (${errorName(code)})`;
  const hint = hints[code] ?? unitHint(detail);
  const subject = detail?.includes(resource) === true ? '' : `${resource}: `;
  return `${subject}${what}${hint === undefined ? '' : `; ${hint}`}`;
}

/** Returns the message for an operating error. Undefined for a programmer error. */
export function explain(error: unknown): string | undefined {
  if (error instanceof UsageError || error instanceof CommandError || error instanceof SettingsError)
    return error.message;
  // An import of these classes would add a file to the start of every broker.
  if (error instanceof Error && ['SchemaError', 'RestoreError', 'StoredLoginError'].includes(error.name))
    return oneLine(error.message);
  if (error instanceof ApiError) return oneLine(explainApi(error));
  if (error instanceof ConnectionError) {
    if (error.reason === 'insecure')
      return `${error.message}; check the settings of --command-config or of the profile`;
    if (error.reason === 'closed')
      return `${error.message}; if the listener uses TLS or SASL, check --command-config or the profile, or run \`caudal login\``;
    return `${error.message}; start a broker with \`caudal broker\` or ${otherAddress}`;
  }
  if (error instanceof RequestTimeoutError)
    return `${error.message}; the broker may be overloaded, or --timeout is too short`;
  if (error instanceof UnsupportedApiError)
    return `${error.message}; the version of the broker is too old or too new for this command`;
  if (error instanceof CorruptBatchError) return `${error.message}; use --from offset:N to start after it`;
  if (error instanceof KafkaClientError)
    return `${error.message}; if this is not a Kafka listener, ${otherAddress}`;
  if (isSystemError(error) && error.code === 'EADDRINUSE')
    return `${error.message}; stop the program that has this port, or choose another one`;
  if (isSystemError(error)) return error.message;
  return undefined;
}

function isSystemError(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && typeof (error as NodeJS.ErrnoException).syscall === 'string';
}

export const exitCodeOf = (error: unknown): number => (error instanceof UsageError ? 2 : 1);

/** Converts external text to one line without control characters, so that it cannot change the terminal. */
export const oneLine = (text: string): string => printable(text.trim());

/** Prints a warning or an error to stderr. */
export function printMessage(text: string): void {
  process.stderr.write(`caudal: ${oneLine(text)}\n`);
}

/** Listens for errors of stdout and stderr. A reader that closes the pipe, as `head` does, ends the command without an error. */
export function exitOnClosedPipe(error: NodeJS.ErrnoException): void {
  if (error.code === 'EPIPE') process.exit(process.exitCode ?? 0);
  throw error;
}
