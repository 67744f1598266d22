// The leaders of mirrored partitions in the source cluster, for forwarded writes. A topic is looked up at its first write, and again after
// each write that has failed.

import type { Cluster } from '../../../../client/cluster.ts';
import {
  leaderAmong,
  leadersIn,
  type SourceLeader,
  type SourcePartition,
  type TopicLeaders,
  withoutLeaders,
} from '../rules/forward/source-leader.ts';
import { sourceProblem } from '../source/source-problem.ts';

export class SourceLeaders {
  readonly #open: () => Promise<Cluster>;
  readonly #onLookedUp: () => void;
  readonly #topics = new Map<string, TopicLeaders>();
  readonly #wanted = new Set<string>();
  #isLooking = false;

  /** `open` returns connections that carry no writes, so that a slow write delays no lookup. */
  constructor(open: () => Promise<Cluster>, onLookedUp: () => void) {
    this.#open = open;
    this.#onLookedUp = onLookedUp;
  }

  /** Begins a lookup if the topic is not known. */
  of(place: SourcePartition): SourceLeader | { readonly kind: 'looking' } {
    const { topic } = place;
    const known = this.#topics.get(topic);
    if (known === undefined) {
      this.#wanted.add(topic);
      if (!this.#isLooking) void this.#lookUp();
      return { kind: 'looking' };
    }
    return leaderAmong(known, place);
  }

  forget(topic: string): void {
    this.#topics.delete(topic);
  }

  async #lookUp(): Promise<void> {
    this.#isLooking = true;
    try {
      const cluster = await this.#open();
      const names = [...this.#wanted];
      const response = await cluster.metadata(names);
      for (const name of names) this.#topics.set(name, leadersIn(response, name));
    } catch (error) {
      for (const name of this.#wanted) this.#topics.set(name, withoutLeaders(sourceProblem(error).message));
    }
    this.#wanted.clear();
    this.#isLooking = false;
    this.#onLookedUp();
  }
}
