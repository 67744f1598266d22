/** Asks the coordinators when the unread records of groups expire. A coordinator asks the leaders, so this has connections of its own. */
import type { Cluster } from '../../../client/cluster.ts';
import { KafkaClientError } from '../../../client/errors.ts';
import { groupRetention } from '../../../client/groups/group-retention.ts';
import type { SampledGroup } from './snapshot.ts';

const refreshMs = 10_000;
/** Each group costs one request. So only those that lag most in time are asked about. */
const groupsMax = 100;
/** An older forecast is not shown. */
const staleMs = 90_000;

export class Forecasts {
  readonly #cluster: Cluster;
  readonly #known = new Map<string, { readonly askedMs: number; readonly expiresAtMs: number }>();
  #isAsking = false;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** The time from `atMs` until the first unread record expires. Undefined without a forecast. */
  of(groupId: string, atMs: number): number | undefined {
    const forecast = this.#known.get(groupId);
    if (forecast === undefined || atMs - forecast.askedMs >= staleMs) return undefined;
    const neverExpires = forecast.expiresAtMs === Infinity;
    return neverExpires ? undefined : Math.max(0, Math.round(forecast.expiresAtMs - atMs));
  }

  /** Renews the forecasts that are due. Returns false if it has asked about no group. */
  async lookUp(groups: Iterable<SampledGroup>): Promise<boolean> {
    if (this.#isAsking) return false;
    const lagging = [...groups]
      .filter(({ lag = 0 }) => lag > 0)
      .sort((left, right) => (right.lagMs ?? 0) - (left.lagMs ?? 0))
      .slice(0, groupsMax)
      .map(({ groupId }) => groupId);
    for (const id of this.#known.keys()) if (!lagging.includes(id)) this.#known.delete(id);
    const due = lagging.filter((id) => Date.now() - (this.#known.get(id)?.askedMs ?? 0) >= refreshMs);
    this.#isAsking = true;
    try {
      for (const groupId of due) await this.#ask(groupId);
    } finally {
      this.#isAsking = false;
    }
    return due.length > 0;
  }

  async #ask(groupId: string): Promise<void> {
    const partitions = await groupRetention(this.#cluster, groupId).catch((error: unknown) => {
      if (!(error instanceof KafkaClientError)) throw error;
      return [];
    });
    const seconds = partitions.reduce(
      (least, { expiresInSeconds }) => (expiresInSeconds < 0 ? least : Math.min(least, expiresInSeconds)),
      Infinity,
    );
    this.#known.set(groupId, { askedMs: Date.now(), expiresAtMs: Date.now() + 1000 * seconds });
  }
}
