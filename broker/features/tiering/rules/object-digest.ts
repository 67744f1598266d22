// Holds what an unclean election needs from a listing of any length: the newest objects, and the offsets of all.
// Its memory follows the leader epochs, gaps and invalidations, and not the number of objects.

import {
  covers,
  type EpochRange,
  invalidationOf,
  invalidFrom,
  type ListedInvalidation,
} from '../../bucket/rules/invalidation.ts';
import type { RemoteObject } from '../../bucket/rules/object-key.ts';

/** Objects of one leader epoch that follow each other. Each invalidation covers all of them, or none. */
export interface ObjectChain extends EpochRange {
  readonly last: RemoteObject;
}

export interface NewestObject {
  readonly object: RemoteObject;
  /** The end of the records that no invalidation affects. */
  readonly end: number;
}

export class ObjectDigest {
  readonly invalidations: readonly ListedInvalidation[];
  readonly chains: ObjectChain[] = [];
  /** The objects that have valid records, newest first. */
  readonly newest: NewestObject[] = [];
  /** True if `newest` lacks older objects. */
  isCut = false;
  readonly #newestMax: number;
  /** The index of the last chain of each leader epoch. */
  readonly #lastChains = new Map<number, number>();

  constructor(invalidations: readonly ListedInvalidation[], newestMax: number) {
    this.invalidations = invalidations;
    this.#newestMax = newestMax;
  }

  /** The objects must come in the order of their keys. */
  add(objects: readonly RemoteObject[]): void {
    const { newest } = this;
    const ofHistory = this.invalidations.filter(({ removed }) => removed === undefined);
    for (const object of objects) {
      this.#chain(object);
      const invalidation = invalidationOf(object, ofHistory);
      const end = invalidation === undefined ? object.endOffset : invalidFrom(invalidation, object);
      if (end > object.baseOffset) newest.push({ object, end });
    }
    newest.sort((left, right) => right.object.leaderEpoch - left.object.leaderEpoch || right.end - left.end);
    if (newest.splice(this.#newestMax).length > 0) this.isCut = true;
  }

  #chain(last: RemoteObject): void {
    const { leaderEpoch, baseOffset, endOffset } = last;
    const at = this.#lastChains.get(leaderEpoch) ?? this.chains.length;
    const chain = this.chains[at];
    const continues =
      chain?.endOffset === baseOffset &&
      this.invalidations.every((one) => covers(one, chain) === covers(one, last));
    if (continues) this.chains[at] = { ...chain, endOffset, last };
    else
      this.#lastChains.set(leaderEpoch, this.chains.push({ leaderEpoch, baseOffset, endOffset, last }) - 1);
  }
}
