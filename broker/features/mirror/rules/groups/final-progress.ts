// Tracks which groups of this broker have got their final offsets in one promotion. The copy runs in *tries*, one at a time, and each
// try repeats only the groups that the earlier ones have missed.
//
// A `Shard` is a partition of `__consumer_offsets`, as this broker has loaded it. A partition that is loaded again is another shard. Its
// groups are copied again, because another coordinator may have written older offsets in between.

import { assert } from '../../../../../common/base/assert.ts';

type FinalTry<Shard> =
  | { readonly kind: 'idle' }
  /** `flawless` has the shards of this try in which no group has failed so far. */
  | { readonly kind: 'running'; readonly flawless: Set<Shard> };

export class FinalProgress<Shard extends object> {
  #try: FinalTry<Shard> = { kind: 'idle' };
  readonly #complete = new WeakSet<Shard>();
  /** By group, the shard that has committed its final offsets. */
  readonly #copiedBy = new Map<string, Shard>();

  get isIdle(): boolean {
    return this.#try.kind === 'idle';
  }

  /** True if all groups of the shard have their final offsets. */
  isComplete(shard: Shard): boolean {
    return this.#complete.has(shard);
  }

  needsCopy(groupId: string, shard: Shard): boolean {
    return this.#copiedBy.get(groupId) !== shard;
  }

  beginTry(shards: readonly Shard[]): void {
    assert(this.#try.kind === 'idle', 'final offsets are copied by one try at a time');
    this.#try = { kind: 'running', flawless: new Set(shards) };
  }

  onCopied(groupId: string, shard: Shard): void {
    this.#copiedBy.set(groupId, shard);
  }

  onGroupFailed(shard: Shard): void {
    if (this.#try.kind === 'running') this.#try.flawless.delete(shard);
  }

  /** Each group of the source cluster has a result. A try that ends without this call completes no shard. */
  onAllGroupsAsked(): void {
    assert(this.#try.kind === 'running', 'only a running try completes final offsets');
    for (const shard of this.#try.flawless) this.#complete.add(shard);
  }

  endTry(): void {
    this.#try = { kind: 'idle' };
  }
}
