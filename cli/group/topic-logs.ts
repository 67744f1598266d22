/** Start offsets, end offsets and sizes of the logs of topics. They are requested once per topic and cached. */
import { errorCode } from '../../common/protocol/error-codes.ts';
import type { LogEnds } from '../consume/ranges.ts';
import type { Cluster } from '../../client/cluster.ts';
import { ApiError } from '../../client/errors.ts';
import { bucketTimesQuery } from '../../client/admin/bucket-times.ts';
import { describeTiers, type PartitionTiers } from '../../client/admin/tiers.ts';
import { logSizes } from '../../client/admin/log-sizes.ts';
import { earliestTimestamp, listEndsWithGaps, listOffsets } from '../../client/offsets.ts';
import type { TopicRoute } from '../../client/route.ts';

export interface TopicLog extends LogEnds {
  /** Undefined if the leader does not return it. */
  readonly sizeBytes: number | undefined;
  readonly tiers?: PartitionTiers | undefined;
}

export interface TopicView {
  readonly route: TopicRoute;
  /** Logs by partition, without partitions that have no leader. */
  readonly logs: ReadonlyMap<number, TopicLog>;
}

export class TopicLogs {
  readonly #cluster: Cluster;
  readonly #views = new Map<string, Promise<TopicView | undefined>>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Returns undefined if the topic does not exist. */
  of(topic: string): Promise<TopicView | undefined> {
    let view = this.#views.get(topic);
    if (view === undefined) this.#views.set(topic, (view = this.#lookUp(topic)));
    return view;
  }

  async #lookUp(topic: string): Promise<TopicView | undefined> {
    const cluster = this.#cluster;
    const route = await this.#routeOf(topic);
    if (route === undefined) return undefined;
    const partitions = route.partitions
      .filter(({ leaderId }) => leaderId >= 0)
      .map(({ partition }) => partition);
    const starts = await listOffsets(cluster, { topic, partitions, timestamp: earliestTimestamp });
    const ends = await listEndsWithGaps(cluster, topic, partitions);
    const sizes = await logSizes(cluster, route, partitions);
    const leaders = route.partitions.map(({ partition, leaderId }) => ({ partition, leader: leaderId }));
    const tiers = await describeTiers(cluster, topic, leaders, bucketTimesQuery);
    const logs = new Map<number, TopicLog>();
    for (const [partition, { end, gaps }] of ends) {
      logs.set(partition, {
        start: starts.get(partition) ?? 0,
        end,
        gaps,
        sizeBytes: sizes.get(partition),
        tiers: tiers.get(partition),
      });
    }
    return { route, logs };
  }

  async #routeOf(topic: string): Promise<TopicRoute | undefined> {
    try {
      return await this.#cluster.route(topic);
    } catch (error) {
      if (error instanceof ApiError && error.code === errorCode.UNKNOWN_TOPIC_OR_PARTITION) return undefined;
      throw error;
    }
  }
}
