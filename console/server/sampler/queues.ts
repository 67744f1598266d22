/** Looks up the backlog of share groups. A leader may wait seconds for a share coordinator, so this has connections of its own. */
import type { Cluster } from '../../../client/cluster.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import { shareBacklog, type SharePartitionState } from '../../../client/share/share-backlog.ts';
import type { SurveyResults } from './survey.ts';

const groupsAtOnce = 8;
/** The last answer of a slow group is shown for this time. */
const staleMs = 10_000;

export class Queues {
  readonly #cluster: Cluster;
  readonly #known = new Map<string, readonly SharePartitionState[]>();
  /** The time at which each lookup in flight began, by group id. */
  readonly #pending = new Map<string, number>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  of(groupId: string): readonly SharePartitionState[] {
    const isStale = performance.now() - (this.#pending.get(groupId) ?? Infinity) > staleMs;
    return (isStale ? undefined : this.#known.get(groupId)) ?? [];
  }

  /** Asks about the share groups that the brokers have listed. */
  async lookUp(results: SurveyResults): Promise<void> {
    const groups = [...results.values()].flatMap((result) =>
      result.state === 'answered' ? result.answer.groups : [],
    );
    const ids = new Set(
      groups.filter(({ groupType }) => groupType.toLowerCase() === 'share').map(({ groupId }) => groupId),
    );
    for (const id of this.#known.keys()) if (!ids.has(id)) this.#known.delete(id);
    // The workers share one iterator, so each group is taken once.
    const left = ids.values();
    const work = async (): Promise<void> => {
      for (const id of left) if (!this.#pending.has(id)) await this.#ask(id);
    };
    await Promise.all(Array.from({ length: Math.max(0, groupsAtOnce - this.#pending.size) }, work));
  }

  async #ask(groupId: string): Promise<void> {
    this.#pending.set(groupId, performance.now());
    try {
      this.#known.set(groupId, await shareBacklog(this.#cluster, groupId));
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
      this.#known.delete(groupId);
    } finally {
      this.#pending.delete(groupId);
    }
  }
}
