// The causes of a mirror's problems. Programs may rely on these names: they are in JSON output, conditions and metrics.

/** These end by themselves when their cause is gone. */
export const passingMirrorCauses = [
  'source-unreachable',
  'tls-failed',
  'login-failed',
  'not-authorized',
  'other-cluster',
  'source-error',
  'topic-missing',
  'topic-conflict',
  'setting-not-copied',
  'acls-not-copied',
  'source-still-written',
  'cannot-write',
  'records-missing',
] as const;

/** These end the copy of a partition until a person recovers it. */
export const mirrorFailures = [
  'topic-recreated',
  'source-truncated',
  'diverged',
  'missed-deletions',
  'invalid-records',
] as const;

export type MirrorFailure = (typeof mirrorFailures)[number];

export type MirrorCause = (typeof passingMirrorCauses)[number] | MirrorFailure;

export interface MirrorProblem {
  readonly cause: MirrorCause;
  /** A sentence for people. It never contains a secret. */
  readonly message: string;
}

export const isMirrorFailure = (cause: string): cause is MirrorFailure =>
  mirrorFailures.some((failure) => failure === cause);
