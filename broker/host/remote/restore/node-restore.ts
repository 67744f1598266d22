// The two steps of a restore in the start of a node. They wait for as long as the bucket does not answer. Only such a start loads this folder.

import { type FoundingOrder, foundAtStart } from './founding.ts';
import { type DownloadOrder, downloadLogs } from './log-download.ts';
import { RestoreError, type RestoreOptions, RestoreRun } from './restore-run.ts';

export class NodeRestore {
  readonly #options: RestoreOptions;

  constructor(options: Omit<RestoreOptions, 'patienceMs'>) {
    this.#options = { ...options, patienceMs: Infinity };
  }

  /** Rejects with RestoreError, LogDirError and DiskError. */
  found(order: FoundingOrder): Promise<void> {
    return this.#run((run) => foundAtStart(run, order));
  }

  /** Rejects with RestoreError and DiskError. */
  download(order: DownloadOrder): Promise<void> {
    return this.#run((run) => downloadLogs(run, order));
  }

  /** The operator knows a failed restore by the first words of its message. */
  async #run(work: (run: RestoreRun) => Promise<void>): Promise<void> {
    try {
      await RestoreRun.with(this.#options, work);
    } catch (error) {
      throw error instanceof RestoreError ? new RestoreError(`cannot restore: ${error.message}`) : error;
    }
  }
}
