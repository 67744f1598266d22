// Finds the keys of a listing among the point files of some partitions. A key has the partition and the offsets of its
// file, so no set of all keys is needed. The search is cheap for keys in the order of a listing.

import { partitionKey } from '../point-format.ts';
import { pointFileKey } from '../point-key.ts';
import type { FileFinder, IndexedFile } from './file-list.ts';
import type { SavedLog } from './saved-log-format.ts';

export interface NamedFile extends IndexedFile {
  readonly saved: SavedLog;
}

const keyForm = /^[^/]+\/copies\/([^/]+\/\d+)\/.*-(\d+)-[0-9a-f]{8}$/;

export class NamedFiles {
  readonly #clusterId: string;
  readonly #partitions: ReadonlyMap<string, SavedLog>;
  #last: { readonly saved: SavedLog; readonly find: FileFinder } | undefined;

  constructor(clusterId: string, partitions: readonly SavedLog[]) {
    this.#clusterId = clusterId;
    this.#partitions = new Map(partitions.map((saved) => [partitionKey(saved), saved]));
  }

  find(key: string): NamedFile | undefined {
    const found = this.atEndOf(key);
    return found && pointFileKey(this.#clusterId, found.saved, found.file) === key ? found : undefined;
  }

  /** Returns the only file that can have this key, or the same key in another subfolder. */
  atEndOf(key: string): NamedFile | undefined {
    const [, partition = '', endOffset] = keyForm.exec(key) ?? [];
    const saved = this.#partitions.get(partition);
    if (saved === undefined) return undefined;
    if (this.#last?.saved !== saved) this.#last = { saved, find: saved.files.finder() };
    const found = this.#last.find(Number(endOffset) - 1);
    return found && { file: found.file, at: found.at, saved };
  }
}
