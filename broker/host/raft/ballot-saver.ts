// Stores the ballots of a node, one after the other.

import type { Ballot } from '../../core/raft/raft-node.ts';
import type { BallotFile, FullDisk } from './ballot-file.ts';

export class BallotSaver {
  /** The ballot that is on the disk, or will be when `saving` resolves. */
  ballot: Ballot;
  /** Resolves with false if the ballot could not be stored. Undefined while no ballot has to be stored. */
  saving: Promise<boolean> | undefined;
  readonly #file: BallotFile;
  readonly #fullDisk: FullDisk;
  readonly #onError: (error: unknown) => void;

  /** Throws MetadataLogError if the stored ballot is damaged. */
  constructor(file: BallotFile, fullDisk: FullDisk, onError: (error: unknown) => void) {
    this.ballot = file.read();
    this.#file = file;
    this.#fullDisk = fullDisk;
    this.#onError = onError;
  }

  save(ballot: Ballot): void {
    if (ballot === this.ballot) return;
    this.ballot = ballot;
    const earlier = this.saving;
    const save = async (): Promise<boolean> => {
      if ((await earlier) === false) return false;
      try {
        if (!(await this.#file.writeWithRoom(ballot, this.#fullDisk))) return false;
      } catch (error) {
        this.#onError(error);
        return false;
      }
      if (this.saving === saving) this.saving = undefined;
      return true;
    };
    const saving = save();
    this.saving = saving;
  }
}
