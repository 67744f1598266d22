// The clients whose records have failed the validation of a topic on one broker: the answer of `GET /v1/schema-validation`.

/**
 * - `no-id`: a key or a value does not name a schema
 * - `unknown-id`: the registry has no such schema
 * - `wrong-subject`: the schema does not belong to the subject of the topic
 * - `content`: the bytes do not match the schema, or the batch is malformed
 * - `unchecked`: the registry was off or did not answer, or the check took too long
 */
export type ValidationCause = 'no-id' | 'unknown-id' | 'wrong-subject' | 'content' | 'unchecked';

/** `reported`: the batch has passed, because the topic only reports such records. */
export type ValidationAction = 'refused' | 'reported';

export interface ValidationSender {
  readonly principal: string;
  readonly address: string;
}

export interface ValidationFinding {
  readonly topic: string;
  /** `(other)` stands for all further clients of the topic while the list is full. */
  readonly clientId: string;
  readonly action: ValidationAction;
  readonly reason: ValidationCause;
  readonly batches: number;
  /** Milliseconds since 1970. */
  readonly firstTime: number;
  readonly lastTime: number;
  /** The first fault of the last batch. It may quote a part of a record. */
  readonly message: string;
  /** The most recent ones. Many programs use the default client id of their library. */
  readonly senders: readonly ValidationSender[];
}
