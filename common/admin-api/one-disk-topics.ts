/** The topics that have three or more replicas, but can acknowledge a write from one disk, because their `min.insync.replicas` is 1. */
export interface OneDiskTopics {
  readonly count: number;
  /** The first 100, sorted by name. */
  readonly names: readonly string[];
}

export const oneDiskAdvice =
  'Run `caudal topic alter TOPIC --config min.insync.replicas=2`. For all topics without a value of their own, run `caudal broker alter default --config min.insync.replicas=2`. A topic with two replicas then needs both.';
