// The two steps of a restore in the start of a node. They wait for as long as the bucket does not answer. Only such a start loads this folder.

import { type FoundingOrder, foundFromBucket } from './founding.ts';
import { type DownloadOrder, downloadLogs } from './log-download.ts';
import { type RestoreOptions, RestoreRun } from './restore-run.ts';

export class NodeRestore {
  readonly #options: RestoreOptions;

  constructor(options: Omit<RestoreOptions, 'patienceMs'>) {
    this.#options = { ...options, patienceMs: Infinity };
  }

  /** Rejects with RestoreError, LogDirError and DiskError. */
  async found(order: FoundingOrder): Promise<void> {
    await RestoreRun.with(this.#options, (run) => foundFromBucket(run, order));
  }

  /** Rejects with RestoreError and DiskError. */
  download(order: DownloadOrder): Promise<void> {
    return RestoreRun.with(this.#options, (run) => downloadLogs(run, order));
  }
}
