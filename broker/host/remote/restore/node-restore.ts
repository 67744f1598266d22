// The two steps of the restore of a cluster, which run while a node starts. Both wait for as long as the bucket does
// not answer.
//
//   found (one node)        point-choice.ts -> owner-watch.ts -> restore-plan.ts -> founding.ts
//                           choose a point     is its owner lost? write the plan    write the first metadata
//                                                                      |
//   download (each broker)                                             +--> log-download.ts: build the replicas, then register
//
// The plan is a restore point itself. It fixes the end of each log, so all replicas get the same records.

import { type FoundingOrder, foundAtStart } from './founding.ts';
import { type DownloadOrder, downloadLogs } from './log-download.ts';
import { RestoreError, type RestoreOptions, RestoreRun } from './restore-run.ts';

export class NodeRestore {
  readonly #options: RestoreOptions;

  constructor(options: Omit<RestoreOptions, 'patienceMs'>) {
    this.#options = { ...options, patienceMs: Infinity };
  }

  /**
   * Rejects with RestoreError, LogDirError and DiskError. To *found* a cluster means to create its first metadata,
   * which only one node does.
   */
  found(order: FoundingOrder): Promise<void> {
    return this.#run((run) => foundAtStart(run, order));
  }

  /** Rejects with RestoreError and DiskError. */
  download(order: DownloadOrder): Promise<void> {
    return this.#run((run) => downloadLogs(run, order));
  }

  /** The Kubernetes operator recognizes a failed restore by the prefix `cannot restore:` of the message. */
  async #run(work: (run: RestoreRun) => Promise<void>): Promise<void> {
    try {
      await RestoreRun.with(this.#options, work);
    } catch (error) {
      throw error instanceof RestoreError ? new RestoreError(`cannot restore: ${error.message}`) : error;
    }
  }
}
