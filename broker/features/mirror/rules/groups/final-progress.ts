// Tracks which groups of this broker have got their final offsets in one promotion. One pass runs at a
// time, and repeats only the groups that the earlier ones have missed.
//
// A `Shard` is a partition of `__consumer_offsets`, as this broker has loaded it. A partition that is loaded again is another shard. Its
// groups are copied again, because another coordinator may have written older offsets in between.
//
// See `docs/internals/mirror.md#groups`.

import { assert } from '../../../../../common/base/assert.ts';

type FinalPass<Shard> =
  | { readonly kind: 'idle' }
  /** `flawless` has the shards of this pass in which no group has failed so far. */
  | { readonly kind: 'running'; readonly flawless: Set<Shard> };

export class FinalProgress<Shard extends object> {
  #pass: FinalPass<Shard> = { kind: 'idle' };
  readonly #complete = new WeakSet<Shard>();
  /** By group, the shard that has committed its final offsets. */
  readonly #copiedBy = new Map<string, Shard>();

  get isIdle(): boolean {
    return this.#pass.kind === 'idle';
  }

  /** True if all groups of the shard have their final offsets. */
  isComplete(shard: Shard): boolean {
    return this.#complete.has(shard);
  }

  needsCopy(groupId: string, shard: Shard): boolean {
    return this.#copiedBy.get(groupId) !== shard;
  }

  beginPass(shards: readonly Shard[]): void {
    assert(this.#pass.kind === 'idle', 'final offsets are copied by one pass at a time');
    this.#pass = { kind: 'running', flawless: new Set(shards) };
  }

  onCopied(groupId: string, shard: Shard): void {
    this.#copiedBy.set(groupId, shard);
  }

  onGroupFailed(shard: Shard): void {
    if (this.#pass.kind === 'running') this.#pass.flawless.delete(shard);
  }

  /** Each group of the source cluster has a result. A pass that ends without this call completes no shard. */
  onAllGroupsAsked(): void {
    assert(this.#pass.kind === 'running', 'only a running pass completes final offsets');
    for (const shard of this.#pass.flawless) this.#complete.add(shard);
  }

  endPass(): void {
    this.#pass = { kind: 'idle' };
  }
}
