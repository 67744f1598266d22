// The state of a node that restores from a bucket, and has no Kafka listener yet: `restore` in the answer of `GET /readyz`.

export interface RestoreWait {
  /**
   * - `space`: the volume is too small.
   * - `confirmation`: a person must allow the takeover of the bucket.
   * - The others are errors of the bucket (`common/port/object-store.ts`), and `unavailable` also stands for all its other errors.
   */
  readonly reason: 'space' | 'confirmation' | 'credentials' | 'denied' | 'throttled' | 'unavailable';
  readonly message: string;
}

export interface RestoreProgress {
  /**
   * - `planning`: the node reads restore points, watches the owner of the bucket, or writes the plan.
   * - `cloning`: it copies the files of the source into the bucket of the clone: first the copies, then the tiered objects.
   * - `downloading`: it writes its replicas to its disk.
   */
  readonly phase: 'planning' | 'cloning' | 'downloading';
  /** These two are missing while it plans. `doneBytes` includes the work of earlier starts. */
  readonly doneBytes?: number;
  readonly totalBytes?: number;
  /** The mean of the last minute. These two are missing if no byte has arrived in that time. */
  readonly bytesPerSecond?: number;
  readonly remainingMs?: number;
  /** These three only while it downloads: the free space that the rest needs, and the free space and the size of the volume. */
  readonly neededBytes?: number;
  readonly freeBytes?: number;
  readonly volumeBytes?: number;
  /** Missing unless something holds the restore up. */
  readonly wait?: RestoreWait;
}
