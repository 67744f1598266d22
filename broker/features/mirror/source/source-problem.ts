// Turns the errors of requests to a source cluster into the causes that users see.
//
// Only a login sends a secret, so only its errors could repeat one. `common/peer/sasl/login.ts` removes it from them.

import {
  ApiError,
  BadResponseError,
  ConnectionError,
  KafkaClientError,
  RequestTimeoutError,
  SettingsError,
  UnsupportedApiError,
} from '../../../../client/errors.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { MirrorCause, MirrorProblem } from '../../../../common/protocol/mirror/mirror-problem.ts';

/** The mirror itself refuses to use a connection or its settings. */
export class SourceRefusal extends KafkaClientError {
  override readonly name = 'SourceRefusal';
  readonly retriable = false;
  readonly mirrorCause: MirrorCause;

  constructor(mirrorCause: MirrorCause, message: string) {
    super(message);
    this.mirrorCause = mirrorCause;
  }
}

/** The source cluster chooses parts of a message. */
const messageLengthMax = 500;

const neededRights: ReadonlyMap<number, string> = new Map([
  [
    errorCode.TOPIC_AUTHORIZATION_FAILED,
    'Read and DescribeConfigs on the topic, and Write for forwarded writes',
  ],
  [errorCode.GROUP_AUTHORIZATION_FAILED, 'Describe on the group'],
  [
    errorCode.CLUSTER_AUTHORIZATION_FAILED,
    'Describe on the cluster, and IdempotentWrite for forwarded writes',
  ],
]);

export function mirrorProblem(cause: MirrorCause, text: string): MirrorProblem {
  const line = text.replace(/\p{Cc}+/gu, ' ');
  return { cause, message: line.length > messageLengthMax ? `${line.slice(0, messageLengthMax)}…` : line };
}

/** A listener closes the connection of a client that skips TLS or the login, or answers with bytes of TLS. */
const securityHint = 'If this goes on, check security.protocol of the mirror.';

function connectionProblem({ reason, message }: ConnectionError): MirrorProblem {
  if (reason === 'closed')
    return mirrorProblem(
      'source-unreachable',
      `The connection to the source cluster has ended: ${message}. ${securityHint}`,
    );
  if (reason !== 'insecure')
    return mirrorProblem('source-unreachable', `The source cluster cannot be reached: ${message}`);
  return message.startsWith('cannot log in')
    ? mirrorProblem('login-failed', `The login at the source cluster has failed: ${message}`)
    : mirrorProblem('tls-failed', `The TLS handshake with the source cluster has failed: ${message}`);
}

function answerProblem({ code, message }: ApiError): MirrorProblem {
  const rights = neededRights.get(code);
  if (rights !== undefined)
    return mirrorProblem(
      'not-authorized',
      `The source cluster refuses access to ${message}. The user of the mirror needs ${rights}.`,
    );
  if (code === errorCode.UNKNOWN_TOPIC_OR_PARTITION || code === errorCode.UNKNOWN_TOPIC_ID)
    return mirrorProblem('topic-missing', `The source cluster does not have ${message}.`);
  if (code === errorCode.SASL_AUTHENTICATION_FAILED || code === errorCode.ILLEGAL_SASL_STATE)
    return mirrorProblem('login-failed', `The source cluster expects a login: ${message}.`);
  return mirrorProblem('source-error', `The source cluster answers with an error: ${message}.`);
}

/** Throws `error` again if it is no error of the client, because it is a bug then. */
export function sourceProblem(error: unknown): MirrorProblem {
  if (!(error instanceof KafkaClientError)) throw error;
  if (error instanceof SourceRefusal) return mirrorProblem(error.mirrorCause, error.message);
  if (error instanceof ConnectionError) return connectionProblem(error);
  if (error instanceof ApiError) return answerProblem(error);
  if (error instanceof RequestTimeoutError)
    return mirrorProblem('source-unreachable', `The source cluster does not answer: ${error.message}`);
  if (error instanceof BadResponseError)
    return mirrorProblem('source-error', `${error.message}. ${securityHint}`);
  if (error instanceof UnsupportedApiError && error.api === 'Metadata')
    return mirrorProblem(
      'source-error',
      `${error.message}. It may be the port of a controller. A mirror needs a listener for clients, usually at port 9092.`,
    );
  if (error instanceof SettingsError) {
    const cause = /\bsasl\.|OAUTHBEARER|IAM login/.test(error.message) ? 'login-failed' : 'tls-failed';
    return mirrorProblem(cause, `The settings of the mirror cannot be used: ${error.message}`);
  }
  return mirrorProblem('source-error', `A request to the source cluster has failed: ${error.message}`);
}
