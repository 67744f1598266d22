// Gives each partition that this broker copies for one mirror to the fetcher of its source leader. It asks for the metadata of the source
// cluster when a partition has no fetcher, and at an interval, because a deposed leader may go on answering without new records.

import type { Cluster } from '../../../../client/cluster.ts';
import { PartitionError } from '../../../../client/errors.ts';
import { zeroUuid } from '../../../../common/base/uuid.ts';
import { addressOf, type Endpoint } from '../../../../common/port/network.ts';
import { CopyRate } from '../rules/copy/copy-rate.ts';
import { SourceRoutes } from '../rules/copy/source-route.ts';
import { sourceProblem } from '../source/source-problem.ts';
import type { CopyContext } from './copy-context.ts';
import type { PartitionCopy } from './partition-copy.ts';
import { type SourceClusters, SourceFetcher } from './source-fetcher.ts';
import type { Loop, Tasks } from '../../../../common/flow/tasks.ts';

/** Opens connections to the source cluster. With `isPooled`, their responses are in pooled memory. Rejects with a KafkaClientError. */
export type OpenSource = (isPooled: boolean) => Promise<Cluster>;

const refreshMs = 5_000;
const failedRefreshMs = 1_000;
/** Partitions that lose their fetchers within this time share one request. */
const intervalMsMin = 50;

export class CopyRouter {
  readonly rate: CopyRate = new CopyRate();
  readonly #context: CopyContext;
  readonly #open: OpenSource;
  readonly #tasks: Tasks;
  readonly #loop: Loop;
  /** By address. */
  readonly #fetchers = new Map<string, SourceFetcher>();
  #copies: ReadonlySet<PartitionCopy> = new Set();
  /** Two sets of connections to the same cluster: one for the fetchers, and one for all short requests. */
  #fetching: Cluster | undefined;
  #asking: Cluster | undefined;
  #brokers: readonly Endpoint[] = [];
  #nextBroker = 0;
  #refreshAt = 0;

  constructor(context: CopyContext, open: OpenSource) {
    this.#context = context;
    this.#open = open;
    this.#tasks = context.tasks.child('router');
    this.#loop = this.#tasks.repeat(0, () => this.#routeDue());
  }

  /** Replaces the partitions that are copied. */
  setCopies(copies: ReadonlySet<PartitionCopy>): void {
    const before = this.#copies;
    this.#copies = copies;
    for (const copy of before) if (!copies.has(copy)) copy.detach();
    this.#loop.wake();
  }

  close(): void {
    this.#copies = new Set();
    this.#tasks.cancel();
    for (const fetcher of this.#fetchers.values()) fetcher.close();
    this.#fetching?.close();
    this.#asking?.close();
  }

  get #now(): number {
    return this.#context.ports.clock.monotonic();
  }

  #running(): PartitionCopy[] {
    return [...this.#copies].filter(({ problems }) => problems.failure === undefined);
  }

  async #routeDue(): Promise<number> {
    const running = this.#running();
    const waiting = running.filter(({ link }) => link === undefined);
    const dueAt = waiting.reduce((at, { problems }) => Math.min(at, problems.retryAt), this.#refreshAt);
    const now = this.#now;
    if (running.length === 0) return Infinity;
    if (now < dueAt) return Math.ceil(dueAt - now);
    const isRefresh = now >= this.#refreshAt;
    if (isRefresh) this.#refreshAt = now + refreshMs;
    const isDue = ({ link, problems }: PartitionCopy): boolean =>
      link === undefined ? problems.retryAt <= now : isRefresh;
    await this.#route(running.filter(isDue), isRefresh);
    // A wake must not shorten this pause.
    await this.#tasks.sleep(intervalMsMin);
    return 0;
  }

  async #route(copies: readonly PartitionCopy[], isRefresh: boolean): Promise<void> {
    try {
      const clusters = await this.#connect();
      // One broker with old metadata must neither hide a new leader, nor confirm a failure alone.
      const asksNextBroker = isRefresh || copies.some(({ problems }) => problems.isSuspicious);
      const from = asksNextBroker ? this.#brokers[this.#nextBroker++ % this.#brokers.length] : undefined;
      const names = [...new Set(copies.map(({ topic }) => topic.name))];
      const metadata = await clusters.asking.metadata(names, from && { from });
      this.#brokers = metadata.brokers.map(({ host, port }) => ({ host, port }));
      const routes = new SourceRoutes(metadata);
      for (const copy of copies)
        if (this.#copies.has(copy) && copy.problems.failure === undefined)
          this.#place(copy, routes, clusters);
    } catch (error) {
      const problem = sourceProblem(error);
      // The broker that has not answered may be the leader of a partition.
      if (isRefresh) this.#refreshAt = this.#now + failedRefreshMs;
      for (const copy of copies) if (copy.link === undefined) copy.retry(problem);
    }
  }

  async #connect(): Promise<SourceClusters> {
    this.#asking ??= await this.#open(false);
    this.#fetching ??= await this.#open(true);
    // The closed clusters reject the request that follows.
    if (this.#tasks.isStopped) this.close();
    return { asking: this.#asking, fetching: this.#fetching };
  }

  #place(copy: PartitionCopy, routes: SourceRoutes, clusters: SourceClusters): void {
    const { name: topic, image } = copy.topic;
    const { partition } = copy.leader;
    const route = routes.of({
      topic,
      partition,
      sourceTopicId: image.mirror?.sourceTopicId ?? zeroUuid,
      used: copy.link?.place,
      outdatedEpoch: clusters.asking.mayHaveOutdatedEpochs ? copy.fencedEpoch : undefined,
    });
    if (route.kind === 'fetch') this.#fetcherAt(route.endpoint, clusters).add(copy, route.place);
    else if (route.kind === 'retry')
      copy.retry(sourceProblem(new PartitionError(route.code, topic, partition)));
    else if (route.kind === 'suspect') copy.suspect(route.failure);
  }

  #fetcherAt(endpoint: Endpoint, clusters: SourceClusters): SourceFetcher {
    const known = this.#fetchers.get(addressOf(endpoint));
    if (known !== undefined && !known.hasEnded) return known;
    for (const [address, { hasEnded }] of this.#fetchers) if (hasEnded) this.#fetchers.delete(address);
    const onDetached = (): void => this.#loop.wake();
    const fetcher = new SourceFetcher({
      context: this.#context,
      clusters,
      endpoint,
      rate: this.rate,
      onDetached,
    });
    this.#fetchers.set(addressOf(endpoint), fetcher);
    return fetcher;
  }
}
