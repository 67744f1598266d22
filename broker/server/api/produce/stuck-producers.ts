// Frees a producer that keeps writing to this broker, although it knows that another one leads.
//
// librdkafka gets stuck if it reads the leaders A, B and A within a moment, as after a wrong guess of
// `stranded-producers.ts`. It then takes B for a preferred replica, and stays there until the leader changes.
// So one Metadata response on its connection names no leader. All clients ask again after that.

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { MetadataResponse } from '../../../../common/protocol/generated/metadata.ts';
import type { PartitionImage } from '../../../core/metadata/partition-image.ts';
import type { TopicImage } from '../../../core/metadata/topics.ts';
import type { ConnectionInfo, RequestContext } from '../../request-context.ts';
import type { AnyRoute } from '../../route.ts';

/** A producer is stuck if an unchanged partition has refused it for so long, and so often. */
const stuckMs = 4_000;
const stuckCount = 6;
/** Its other partitions retry within this time, so that one response frees all of them. */
const collectingMs = 1_500;
/** A longer pause ends a series. */
const pauseMsMax = 10_000;
/** For each connection. Further partitions are freed after the next series. */
const partitionsMax = 256;

/** The refusals of one partition. It stands for the others of its connection. */
interface RefusalSeries {
  readonly image: PartitionImage;
  readonly beganAt: number;
  lastAt: number;
  count: number;
  /** All partitions that have refused the producer since it counts as stuck. */
  stuck?: Set<string>;
}

export class StuckProducers {
  readonly #series = new WeakMap<ConnectionInfo, RefusalSeries>();

  /** This broker has refused a batch, because it does not lead the partition. */
  onRefused({ connection, receivedAt: now }: RequestContext, topic: TopicImage, partition: number): void {
    const image = topic.partitions[partition];
    if (image === undefined || image.leader < 0) return;
    const series = this.#series.get(connection);
    if (series === undefined || now - series.lastAt > pauseMsMax)
      return void this.#series.set(connection, { image, beganAt: now, lastAt: now, count: 1 });
    if (image === series.image) {
      series.lastAt = now;
      if (++series.count >= stuckCount && now - series.beganAt >= stuckMs) series.stuck ??= new Set();
    }
    if (series.stuck !== undefined && series.stuck.size < partitionsMax)
      series.stuck.add(`${topic.name}/${partition}`);
  }

  freeing(metadata: AnyRoute): AnyRoute {
    return {
      ...metadata,
      handle: (request, context) => {
        const answer = metadata.handle(request, context);
        const series = this.#series.get(context.connection);
        if (series?.stuck === undefined || series.lastAt - series.beganAt < stuckMs + collectingMs)
          return answer;
        this.#series.delete(context.connection);
        if (context.receivedAt - series.lastAt > pauseMsMax) return answer;
        return Promise.resolve(answer).then((response) => hideLeaders(response as MetadataResponse, series));
      },
    };
  }
}

function hideLeaders(response: MetadataResponse, { stuck }: RefusalSeries): MetadataResponse {
  for (const { name, partitions } of response.topics)
    for (const partition of partitions) {
      if (stuck?.has(`${name}/${partition.partitionIndex}`) !== true) continue;
      partition.leaderId = -1;
      partition.errorCode = errorCode.LEADER_NOT_AVAILABLE;
    }
  return response;
}
