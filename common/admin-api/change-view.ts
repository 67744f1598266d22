// Reports which topics and groups of a broker have changed: only their names, never their content. A client that follows the state
// of a broker learns here what to reload. So a steady state costs one pending request.

/** The changes since a cursor. */
export interface Changes {
  /** Cursor for the next request. It is opaque, and invalid after a restart of the broker. */
  readonly cursor: string;
  /** True if the changes since the given cursor are unknown: the client must reload everything. */
  readonly reset: boolean;
  /** Topics that were created or deleted, or whose partitions or configuration have changed; each once. */
  readonly topics: readonly string[];
  /**
   * Groups that were created or deleted, or whose state, members, generation or configuration have changed. Offset commits do not
   * count.
   */
  readonly groups: readonly string[];
}

export interface PendingChanges {
  readonly answer: Promise<Changes>;
  /** Cancels the request: `answer` then never settles. */
  readonly cancel: () => void;
}

export interface ChangeView {
  /**
   * Answers at once if there are changes, or without a cursor. Otherwise answers at the first change, or with an empty result after
   * `timeoutMs`. Returns undefined if too many requests are pending or the broker stops.
   */
  next(after: string | undefined, timeoutMs: number): PendingChanges | undefined;
}
