// Answers FillPartitions: this broker appends the saved records to each partition of a restored topic that it leads (`partition-fill.ts`).
// The request names only the topic. The restore point and the offsets come from the metadata of this broker.
//
// A partition may need hours, so its job outlives the request. The controller asks again, which also repeats the interrupted jobs.

import { DiskError } from '../../../../common/port/disk.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type {
  FillPartitionsRequest,
  FillPartitionsResponse,
} from '../../../../common/protocol/generated/fill-partitions.ts';
import {
  isRestoring,
  restoredOffsetsOf,
  type TopicRestorePlan,
  topicRestoresIn,
} from '../../../core/metadata/feature-records/topic-restores.ts';
import type { MetadataView } from '../../../host/metadata/metadata-view.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import { RestoreError } from '../restore/restore-run.ts';
import { type FillContext, FillInterrupted, type FillTask, PartitionFill } from './partition-fill.ts';
import { continued } from './topic-plan.ts';
import type { SavedLog } from '../../bucket/rules/points/saved-log-format.ts';

interface FillJob {
  /** The next request repeats an `interrupted` job. A `failed` job fails the whole restore. */
  state: 'running' | 'filled' | 'interrupted' | 'failed';
  /** The reason of the last interruption or failure, and the high watermark at that time. */
  problem: { readonly text: string; readonly highWatermark: number } | undefined;
  ended: Promise<void>;
}

/** The longest wait for the jobs before the response is sent. It is below the timeout of the request. */
const answerMsMax = 1_000;

export class FillJobs {
  readonly #context: FillContext;
  readonly #metadata: Pick<MetadataView, 'image'>;
  readonly #jobs = new WeakMap<PartitionLeader, FillJob>();

  constructor(context: FillContext, metadata: Pick<MetadataView, 'image'>) {
    this.#context = context;
    this.#metadata = metadata;
  }

  async answer({ topicId }: FillPartitionsRequest): Promise<FillPartitionsResponse> {
    const { replicas, tiered } = this.#context;
    const image = this.#metadata.image();
    const restore = topicRestoresIn(image).find(({ plan }) => plan?.topicId === topicId);
    const topic = replicas.storedTopic(topicId);
    // `isRestoring` is true for the hidden topic of a restore. The answer is empty unless this broker knows that topic
    // and its restore.
    if (restore?.phase !== 'copying' || topic === undefined || !isRestoring(topic.image))
      return { errorCode: errorCode.NONE, partitions: [] };
    const planned = restoredOffsetsOf(image, restore.name);
    // The jobs that this request starts share one download of the point.
    let inPoint: Promise<SavedLog[]> | undefined;
    const led = topic.replicas
      .flatMap((replica) => replica?.leader ?? [])
      .map((leader) => {
        const offsets = planned[leader.partition]!;
        const origin = async (): Promise<SavedLog> => {
          inPoint ??= this.#partitionsIn(restore.plan!);
          const saved = (await inPoint).find(({ index }) => index === leader.partition)!;
          return this.#upTo(saved, offsets.endOffset);
        };
        return { leader, job: this.#jobOf({ topic, leader, offsets, origin }) };
      });
    await tiered.calls.tasks.withTimeout(Promise.all(led.map(({ job }) => job.ended)), answerMsMax);
    const partitions = led.map(({ leader, job: { state, problem } }) => ({
      index: leader.partition,
      leaderEpoch: leader.leaderEpoch,
      highWatermark: leader.highWatermark,
      isFilled: state === 'filled',
      hasFailed: state === 'failed',
      // A repeated job reports its last problem only until it makes progress.
      problem:
        problem !== undefined && (state !== 'running' || problem.highWatermark === leader.highWatermark)
          ? problem.text
          : '',
    }));
    return { errorCode: errorCode.NONE, partitions };
  }

  async #partitionsIn({ pointKey, sourceTopicId }: TopicRestorePlan): Promise<SavedLog[]> {
    const { store } = this.#context.bucket;
    const listed = (await store.list()).find(({ key }) => key === pointKey);
    const point = listed && (await store.readPartly(listed, sourceTopicId));
    if (point === undefined) throw new RestoreError(`the restore point ${pointKey} is missing or damaged`);
    return point.partitions.filter(({ topicId }) => topicId === sourceTopicId);
  }

  /** Returns the saved partition, extended by newer objects if the planned `endOffset` lies after its point. */
  async #upTo(inPoint: SavedLog, endOffset: number): Promise<SavedLog> {
    const saved = inPoint.endOffset < endOffset ? await continued(this.#context.bucket, inPoint) : inPoint;
    if (saved.endOffset < endOffset)
      throw new RestoreError(`no object has offset ${saved.endOffset} any more`);
    return saved;
  }

  #jobOf(task: FillTask): FillJob {
    const known = this.#jobs.get(task.leader);
    if (known !== undefined && known.state !== 'interrupted') return known;
    const job: FillJob = { state: 'running', problem: known?.problem, ended: Promise.resolve() };
    job.ended = this.#run(job, task);
    this.#jobs.set(task.leader, job);
    this.#context.tiered.track(job.ended);
    return job;
  }

  async #run(job: FillJob, task: FillTask): Promise<void> {
    try {
      await new PartitionFill(this.#context, task).run();
      job.state = 'filled';
      job.problem = undefined;
    } catch (error) {
      if (![RestoreError, FillInterrupted, ObjectStoreError, DiskError].some((kind) => error instanceof kind))
        throw error;
      job.state = error instanceof RestoreError ? 'failed' : 'interrupted';
      job.problem = { text: (error as Error).message, highWatermark: task.leader.highWatermark };
    }
  }
}
