// The restores of single topics on one broker, while the cluster runs. A restore copies the records of a restore point
// into a new, hidden topic, which gets its name when it is complete.
//
//   active controller (restore-driver.ts)       each leader (fill-jobs.ts, partition-fill.ts)
//   plan (topic-plan.ts)
//   create the hidden topic
//   ask until all are filled -- FillPartitions --> download (saved-records.ts), append (restored-batches.ts)
//   publish the topic
//
// The metadata and the ends of the logs are the only state, so a restore survives a change of any leader.

import type { BackupProgress } from '../../../../common/admin-api/backup-progress.ts';
import type { Tasks } from '../../../../common/flow/tasks.ts';
import { DecompressionError } from '../../../../common/port/compression.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  type DescribeSavedOffsetsRequest,
  type DescribeSavedOffsetsResponse,
  describeSavedOffsetsResponse,
} from '../../../../common/protocol/generated/describe-saved-offsets.ts';
import type {
  DescribeSavedTopicsRequest,
  DescribeSavedTopicsResponse,
} from '../../../../common/protocol/generated/describe-saved-topics.ts';
import { fillPartitionsApi } from '../../../../common/protocol/generated/fill-partitions.ts';
import { ProtocolError } from '../../../../common/protocol/protocol-error.ts';
import { BrokerCalls } from '../../../host/broker-calls.ts';
import { ConcurrencyLimit } from '../../../../common/flow/concurrency-limit.ts';
import type { RestorePoints, RestorePointsOptions } from '../points/restore-points.ts';
import { RestoreError } from '../restore/restore-run.ts';
import { FillJobs } from './fill-jobs.ts';
import { missingOffsets } from './missing-offsets.ts';
import { TopicRestoreDriver } from './restore-driver.ts';
import { savedOffsets } from './saved-offsets.ts';
import type { BrokerBucket } from './saved-records.ts';

const tickMs = 1_000;
const attempts = 6;
const downloadsInFlight = 4;

export class TopicRestores {
  readonly jobs: FillJobs;
  readonly #tasks: Tasks;
  readonly #bucket: BrokerBucket;
  readonly #catalog: RestorePoints['catalog'];
  readonly #brokers: BrokerCalls;
  readonly #driver: TopicRestoreDriver;

  constructor(options: RestorePointsOptions, { store, catalog }: RestorePoints) {
    const { ports, metadata, controller, replicas, tiered } = options;
    const { calls } = tiered;
    const bucket: BrokerBucket = { ports, calls, store, retry: (work) => calls.retry(attempts, work) };
    this.#tasks = options.tasks;
    this.#bucket = bucket;
    this.#catalog = catalog;
    this.#brokers = new BrokerCalls(options);
    this.jobs = new FillJobs(
      { bucket, replicas, tiered, filling: new ConcurrencyLimit(downloadsInFlight) },
      metadata,
    );
    this.#driver = new TopicRestoreDriver({
      bucket,
      catalog,
      metadata,
      controller,
      usesGaps: () => options.config().caudalLogOffsetGap !== 0,
      isActive: () => options.isActiveController() && !calls.isClosed,
      ask: (broker, request) =>
        this.#brokers.ask(broker, fillPartitionsApi, request, (own) => this.jobs.answer(own)),
    });
  }

  /** Rejects with ObjectStoreError. */
  async describeTopics({
    name,
    checksObjects,
  }: DescribeSavedTopicsRequest): Promise<DescribeSavedTopicsResponse['topics']> {
    const topics = await this.#catalog.named(name);
    const missing = checksObjects ? await missingOffsets(this.#bucket, topics) : [];
    return topics.map(({ listed, ...topic }, at) => ({
      ...topic,
      point: listed.number,
      timeMs: listed.timeMs,
      missingOffsets: missing[at] ?? -1,
    }));
  }

  async describeOffsets(request: DescribeSavedOffsetsRequest): Promise<DescribeSavedOffsetsResponse> {
    try {
      return describeSavedOffsetsResponse(await savedOffsets(this.#bucket, request));
    } catch (error) {
      const expected = [RestoreError, ObjectStoreError, ProtocolError, DecompressionError];
      if (!expected.some((kind) => error instanceof kind)) throw error;
      const errorMessage = (error as Error).message;
      return describeSavedOffsetsResponse({ errorCode: errorCode.UNKNOWN_SERVER_ERROR, errorMessage });
    }
  }

  progress(): BackupProgress[] {
    return this.#driver.progress();
  }

  start(): void {
    this.#tasks.repeat(tickMs, () => {
      this.#driver.tick();
      return tickMs;
    });
  }

  close(): void {
    this.#brokers.close();
  }
}
