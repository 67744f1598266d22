/**
 * Keeps a recent snapshot of the cluster and the history of the last hour, for one identity. It samples when a caller needs newer
 * data, and slowly in between. One round runs at a time, on connections of its own.
 */
import type { Cluster } from '../../../client/cluster.ts';
import { addressOf, type Endpoint } from '../../../common/port/network.ts';
import type { MetadataResponse } from '../../../common/protocol/generated/metadata.ts';
import type { Identity } from '../identity/identity.ts';
import { Ages } from './ages.ts';
import { assemble } from './assemble.ts';
import { Forecasts } from './forecasts.ts';
import { History, type SampledSeries } from './history.ts';
import { Queues } from './queues.ts';
import { Rates } from './rates.ts';
import { type ClusterSnapshot, sumOf } from './snapshot.ts';
import { Standstills } from './standstills.ts';
import { noAnswer, Surveys } from './survey.ts';
import { firstAnswer, within } from './waits.ts';

/** A caller gets the last snapshot without a new round if the snapshot is younger than this. */
const freshMs = 1_000;
/** A caller waits this long for a round, and then gets the last snapshot. */
const callerWaitMs = 500;
/**
 * A round costs console and brokers time for each partition. So in a larger cluster than this, callers do not wait for it, and a
 * snapshot stays fresh longer, in proportion.
 */
const quickPartitionsMax = 2_000;
const idleRoundMs = 30_000;
/** The budget of the rounds that no caller has asked for, in partitions and committed offsets. */
const idleItemsPerSecond = 500;
const metadataPatienceMs = 400;
/** Without metadata for this time, all brokers count as silent. */
const silenceMs = 3_000;
const agesWaitMs = 150;
const queuesWaitMs = 300;
const forecastsWaitMs = 100;

/** The pause before a round that no caller has asked for. */
export const idlePauseMs = (partitionCount: number, committedCount: number): number =>
  Math.max(idleRoundMs, (1000 * (partitionCount + committedCount)) / idleItemsPerSecond);

export class Sampler {
  readonly #identity: Identity;
  readonly #cluster: Cluster;
  readonly #surveys: Surveys;
  readonly #ages: Ages;
  readonly #queues: Queues;
  readonly #forecasts: Forecasts;
  readonly #rates = new Rates();
  readonly #standstills = new Standstills();
  readonly #totals = new History(5_000);
  readonly #topicRates = new History(idleRoundMs);
  readonly #groupLags = new History(idleRoundMs);
  readonly #groupAges = new History(idleRoundMs);
  #metadata: MetadataResponse | undefined;
  /** The address that gave the last metadata. The next round asks it first. */
  #source: Endpoint | undefined;
  /** The last snapshot. It is undefined before the first round, and after a round that failed. */
  #latest: ClusterSnapshot | undefined;
  #endedMs = 0;
  /** The time at which the request for metadata in flight began. Undefined if none is in flight. */
  #askedMs: number | undefined;
  #running: Promise<ClusterSnapshot> | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** True from `start` until the first caller. The rounds then serve only the history. */
  #isUnwatched = false;
  #firstLook: Promise<unknown> | undefined;

  constructor(identity: Identity) {
    this.#identity = identity;
    this.#cluster = identity.lastingCluster();
    this.#ages = new Ages(this.#cluster);
    this.#queues = new Queues(identity.lastingCluster());
    this.#forecasts = new Forecasts(identity.lastingCluster());
    this.#surveys = new Surveys(this.#cluster, () => {
      if (this.#running === undefined && this.#latest !== undefined) this.#latest = this.#assemble();
    });
    identity.ended.addEventListener('abort', () => clearTimeout(this.#timer));
  }

  /** Begins the history before the first caller. */
  start(): void {
    this.#isUnwatched = true;
    void this.#round().catch(() => undefined);
  }

  /** Rejects with a KafkaClientError if no broker answers. */
  async snapshot(): Promise<ClusterSnapshot> {
    // The rounds so far have left out the forecasts, so the first callers wait for a whole one.
    if (this.#isUnwatched)
      this.#firstLook = this.fresh().finally(() => {
        this.#firstLook = undefined;
      });
    if (this.#firstLook !== undefined) await within(silenceMs, this.#firstLook);
    const latest = this.#latest;
    if (latest === undefined) return this.#round();
    const partitionCount = this.#partitionCount();
    const sizeFactor = Math.max(1, partitionCount / quickPartitionsMax);
    if (performance.now() - this.#endedMs < freshMs * sizeFactor) return latest;
    const next = await within(partitionCount > quickPartitionsMax ? 0 : callerWaitMs, this.#round());
    if (next !== undefined) return next;
    const isMetadataOverdue = this.#askedMs !== undefined && performance.now() - this.#askedMs >= silenceMs;
    if (!isMetadataOverdue) return latest;
    return { ...latest, silent: latest.brokers.map(({ id }) => ({ brokerId: id, reason: noAnswer })) };
  }

  /** Returns a snapshot from a round that began after this call, so that it shows a change that the caller has just made. */
  async fresh(): Promise<ClusterSnapshot> {
    this.#isUnwatched = false;
    await this.#running?.catch(() => undefined);
    return this.#round();
  }

  clusterHistory(value: 'rate' | 'byteRate'): SampledSeries {
    return this.#totals.of(value);
  }

  topicHistory(topicId: string): SampledSeries {
    return this.#topicRates.of(topicId);
  }

  groupHistory(groupId: string, value: 'lag' | 'lagMs'): SampledSeries {
    return (value === 'lag' ? this.#groupLags : this.#groupAges).of(groupId);
  }

  #partitionCount(): number {
    return sumOf(this.#metadata?.topics ?? [], ({ partitions }) => partitions.length) ?? 0;
  }

  #round(): Promise<ClusterSnapshot> {
    this.#running ??= this.#sample().finally(() => {
      const groups = [...(this.#latest?.groups.values() ?? [])];
      const committedCount = sumOf(groups, ({ positions }) => positions.length) ?? 0;
      // A rate needs two rounds, so the second one follows soon if a caller waits for it.
      const needsRate = this.#timer === undefined && !this.#isUnwatched;
      const pauseMs = needsRate ? freshMs : idlePauseMs(this.#partitionCount(), committedCount);
      this.#running = undefined;
      this.#endedMs = performance.now();
      clearTimeout(this.#timer);
      // The next caller repeats a failed round, and gets its error.
      if (!this.#identity.ended.aborted)
        this.#timer = setTimeout(() => void this.#round().catch(() => undefined), pauseMs).unref();
    });
    return this.#running;
  }

  async #sample(): Promise<ClusterSnapshot> {
    try {
      this.#askedMs = performance.now();
      this.#metadata = await this.#askForMetadata();
    } catch (error) {
      this.#latest = undefined;
      throw error;
    } finally {
      this.#askedMs = undefined;
    }
    await this.#surveys.round(this.#metadata);
    await within(queuesWaitMs, this.#queues.lookUp(this.#surveys.results));
    let snapshot = this.#assemble();
    // A lookup returns false if it had nothing to ask. One that is still running may have some results, so it counts as news too.
    const askedForAges = await within(agesWaitMs, this.#ages.lookUp());
    if (askedForAges !== false) snapshot = this.#assemble();
    const askedForForecasts =
      !this.#isUnwatched && (await within(forecastsWaitMs, this.#forecasts.lookUp(snapshot.groups.values())));
    if (askedForForecasts !== false) snapshot = this.#assemble();
    this.#record(snapshot);
    this.#latest = snapshot;
    return snapshot;
  }

  async #askForMetadata(): Promise<MetadataResponse> {
    const known = [this.#source ?? [], this.#metadata?.brokers ?? [], this.#cluster.bootstrap].flat();
    const endpoints = new Map(known.map(({ host, port }) => [addressOf({ host, port }), { host, port }]));
    const attempts = Array.from(endpoints.values(), (from) => async () => ({
      from,
      metadata: await this.#cluster.metadata(null, { from }),
    }));
    const { from, metadata } = await firstAnswer(attempts, metadataPatienceMs);
    this.#source = from;
    for (const cluster of [this.#cluster, this.#identity.cluster]) cluster.prefer(from);
    return metadata;
  }

  #assemble(): ClusterSnapshot {
    const { results } = this.#surveys;
    const snapshot = assemble({
      atMs: Date.now(),
      metadata: this.#metadata!,
      results,
      rates: this.#rates,
      ages: this.#ages,
      queues: this.#queues,
      forecasts: this.#forecasts,
    });
    return { ...snapshot, groups: this.#standstills.mark(snapshot.groups, snapshot.atMs) };
  }

  #record({ atMs, rate, byteRate, topics, groups, silent }: ClusterSnapshot): void {
    const topicIds = new Set(topics.values().map(({ topicId }) => topicId));
    for (const part of [this.#rates, this.#topicRates]) part.keepOnly((id) => topicIds.has(id));
    // The groups of a silent coordinator are missing from the snapshot, but still exist. So their history is kept.
    if (silent.length === 0)
      for (const part of [this.#groupLags, this.#groupAges]) part.keepOnly((id) => groups.has(id));
    this.#totals.record(atMs, () => Object.entries({ rate, byteRate }));
    this.#topicRates.record(atMs, () => topics.values().map((one) => [one.topicId, one.rate]));
    this.#groupLags.record(atMs, () => groups.values().map((one) => [one.groupId, one.lag]));
    this.#groupAges.record(atMs, () => groups.values().map((one) => [one.groupId, one.lagMs]));
  }
}

const createSampler = (identity: Identity): Sampler => new Sampler(identity);

export const samplerOf = (identity: Identity): Sampler => identity.state(createSampler);
