// Remembers whether the source cluster of one mirror answers requests about groups, and which groups it had when it last did.
// `group-start.ts` uses both facts to decide how long members wait for a source cluster that is down.

type Reachability = { readonly kind: 'answering' } | { readonly kind: 'silent'; readonly sinceMs: number };
type GroupIds = Pick<ReadonlySet<string>, 'has'>;

export class SourceContact {
  #reachability: Reachability = { kind: 'answering' };
  #listed: GroupIds | 'not-listed-yet' = 'not-listed-yet';

  get reachability(): Reachability {
    return this.#reachability;
  }

  /** True only if the last complete list of groups did not have this one. */
  lacksGroup(groupId: string): boolean {
    return this.#listed !== 'not-listed-yet' && !this.#listed.has(groupId);
  }

  onAnswer(): void {
    this.#reachability = { kind: 'answering' };
  }

  onCompleteListing(groupIds: GroupIds): void {
    this.#listed = groupIds;
  }

  /** The silence counts from the start of the first request that has failed. */
  onFailure(askedMs: number): void {
    if (this.#reachability.kind === 'answering') this.#reachability = { kind: 'silent', sinceMs: askedMs };
  }

  /** Call it while nobody asks the source cluster, because both facts become outdated then. */
  forget(): void {
    this.#reachability = { kind: 'answering' };
    this.#listed = 'not-listed-yet';
  }
}
