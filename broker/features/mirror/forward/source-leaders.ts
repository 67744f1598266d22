// The leaders of mirrored partitions in the source cluster, for forwarded writes. A topic is looked up at its first write, and again after
// each write that has failed.

import type { Cluster } from '../../../../client/cluster.ts';
import { zeroUuid } from '../../../../common/base/uuid.ts';
import type { Endpoint } from '../../../../common/port/network.ts';
import { errorCode, errorName } from '../../../../common/protocol/error-codes.ts';
import type { MetadataResponse } from '../../../../common/protocol/generated/metadata.ts';
import { missingPartition } from '../rules/forward/write-failures.ts';
import { sourceProblem } from '../source/source-problem.ts';

export interface SourcePartition {
  readonly topic: string;
  /** Zero if the source cluster has no topic ids. */
  readonly sourceTopicId: string;
  readonly partition: number;
}

export type SourceLeader =
  | { readonly kind: 'known'; readonly endpoint: Endpoint }
  | { readonly kind: 'looking' }
  | { readonly kind: 'missing'; readonly reason: string };

interface TopicLeaders {
  readonly topicId: string;
  readonly endpoints: ReadonlyMap<number, Endpoint | undefined>;
  /** The reason why a partition has no endpoint. */
  readonly problem: string;
}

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
  of({ topic, sourceTopicId, partition }: SourcePartition): SourceLeader {
    const known = this.#topics.get(topic);
    if (known === undefined) {
      this.#wanted.add(topic);
      if (!this.#isLooking) void this.#lookUp();
      return { kind: 'looking' };
    }
    const hasIds = known.topicId !== zeroUuid && sourceTopicId !== zeroUuid;
    if (hasIds && known.topicId !== sourceTopicId)
      return { kind: 'missing', reason: 'the topic was created again there' };
    if (known.endpoints.size > 0 && !known.endpoints.has(partition))
      return { kind: 'missing', reason: missingPartition };
    const endpoint = known.endpoints.get(partition);
    return endpoint === undefined ? { kind: 'missing', reason: known.problem } : { kind: 'known', endpoint };
  }

  forget(topic: string): void {
    this.#topics.delete(topic);
  }

  async #lookUp(): Promise<void> {
    this.#isLooking = true;
    let names: string[] = [];
    try {
      const cluster = await this.#open();
      names = [...this.#wanted];
      const response = await cluster.metadata(names);
      for (const name of names) this.#topics.set(name, leadersIn(response, name));
    } catch (error) {
      names = [...this.#wanted];
      for (const name of names) this.#topics.set(name, withoutLeaders(sourceProblem(error).message));
    }
    this.#wanted.clear();
    this.#isLooking = false;
    this.#onLookedUp();
  }
}

const withoutLeaders = (problem: string): TopicLeaders => ({
  topicId: zeroUuid,
  endpoints: new Map(),
  problem,
});

function leadersIn({ topics, brokers }: MetadataResponse, name: string): TopicLeaders {
  const topic = topics.find((one) => one.name === name);
  const code = topic?.errorCode ?? errorCode.UNKNOWN_TOPIC_OR_PARTITION;
  if (topic === undefined || code !== errorCode.NONE)
    return withoutLeaders(`it answered ${errorName(code)} for the topic`);
  const byId = new Map(brokers.map(({ nodeId, host, port }) => [nodeId, { host, port }]));
  return {
    topicId: topic.topicId,
    endpoints: new Map(
      topic.partitions.map(({ partitionIndex, leaderId }) => [partitionIndex, byId.get(leaderId)]),
    ),
    problem: 'the partition has no leader there',
  };
}
