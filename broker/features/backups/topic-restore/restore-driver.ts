// Drives the restores of single topics while this node is the active controller. It plans each one, asks the leaders to fill their
// partitions until all have done so, and then publishes the topic. It has no state of its own, so the next controller simply goes on.
//
// - The *plan* of a topic restore names the restore point, the id of the new topic, and the offsets to restore. It is
//   stored in the metadata.
// - The new topic is *hidden* until it is complete. The metadata stores it like a deleted topic, so it is replicated,
//   but clients do not see it. To *publish* it means to give it its real name.
// To *fill* a partition means to append the records of the restore point to it.
// A *step* is one change of the restore that the driver proposes to the controller. The step `forget` removes the note
// of an ended restore from the metadata.

import type { BrokerId } from '../../../../common/base/brand.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import type {
  FillPartitionsRequest,
  FillPartitionsResponse,
  FillPartitionsResponsePartition,
} from '../../../../common/protocol/generated/fill-partitions.ts';
import type { TopicRestoreStep } from '../rules/topic-restore-steps.ts';
import { noLeader } from '../../../core/metadata/partition-image.ts';
import {
  isRunning,
  restoredOffsetsOf,
  type TopicRestore,
  topicRestoresIn,
} from '../../../core/metadata/feature-records/topic-restores.ts';
import type { TopicImage } from '../../../core/metadata/topics.ts';
import { type ControllerGate, ProposalError } from '../../../host/controller/controller-gate.ts';
import type { MetadataView } from '../../../host/metadata/metadata-view.ts';
import { RestoreError } from '../restore/restore-run.ts';
import { type PlanningContext, planTopicRestore } from './topic-plan.ts';

export interface TopicRestoreDriverOptions extends PlanningContext {
  readonly metadata: Pick<MetadataView, 'image'>;
  readonly controller: ControllerGate;
  readonly isActive: () => boolean;
  /** Resolves to undefined if the broker does not answer. */
  readonly ask: (
    broker: BrokerId,
    request: FillPartitionsRequest,
  ) => Promise<FillPartitionsResponse | undefined>;
}

/** The note of an ended restore stays for this time, so that its client can read the result. */
const resultKeptMs = 3_600_000;
/** The text of a problem is cut to this length, because it must fit into one string of a metadata record. */
const problemLengthMax = 2_000;

const failure = (problem: string): TopicRestoreStep => ({
  kind: 'fail',
  problem: problem.slice(0, problemLengthMax),
});

export class TopicRestoreDriver {
  readonly #options: TopicRestoreDriverOptions;
  /** The ids of the restores whose step is running. */
  readonly #busy = new Set<number>();

  constructor(options: TopicRestoreDriverOptions) {
    this.#options = options;
  }

  /** Called once a second. */
  tick(): void {
    const { metadata, isActive } = this.#options;
    if (!isActive()) return;
    for (const restore of topicRestoresIn(metadata.image()))
      if (!this.#busy.has(restore.id)) void this.#advance(restore);
  }

  async #advance(restore: TopicRestore): Promise<void> {
    const { bucket, controller, metadata, isActive } = this.#options;
    const { name, id } = restore;
    this.#busy.add(id);
    try {
      const step = await this.#nextStep(restore);
      if (step === undefined || !isActive()) return;
      await controller.propose('stepTopicRestore', { name, id, ...step });
      const after = topicRestoresIn(metadata.image()).find((one) => one.id === id);
      if (after === undefined || after.phase === restore.phase) return;
      const fields = { topic: name, source: restore.order.source, phase: after.phase, reason: after.problem };
      bucket.ports.logger[after.phase === 'failed' ? 'warn' : 'info'](
        'the restore of a topic has a new phase',
        fields,
      );
    } catch (error) {
      if (!(error instanceof ProposalError)) throw error;
    } finally {
      this.#busy.delete(id);
    }
  }

  async #nextStep(restore: TopicRestore): Promise<TopicRestoreStep | undefined> {
    const { bucket, metadata } = this.#options;
    if (!isRunning(restore))
      return bucket.ports.clock.wall() - restore.changedAtMs > resultKeptMs ? { kind: 'forget' } : undefined;
    if (restore.phase === 'planning') return this.#plan(restore);
    const topic = metadata.image().topics.deleted.get(restore.plan!.topicId);
    if (topic === undefined)
      return failure('its hidden topic was purged, usually because a disk is nearly full');
    return this.#fill(restore, topic);
  }

  async #plan(restore: TopicRestore): Promise<TopicRestoreStep> {
    try {
      return {
        kind: 'create',
        ...(await planTopicRestore(this.#options, restore, this.#options.metadata.image())),
      };
    } catch (error) {
      if (error instanceof RestoreError) return failure(error.message);
      if (error instanceof ObjectStoreError)
        return failure(`the bucket fails (${error.code}): ${error.message}`);
      throw error;
    }
  }

  async #fill(restore: TopicRestore, topic: TopicImage): Promise<TopicRestoreStep | undefined> {
    const planned = restoredOffsetsOf(this.#options.metadata.image(), restore.name);
    const reports = await this.#askLeaders(topic);
    // `restoredOffsets` is the progress: the number of offsets that are committed so far, over all partitions.
    let restoredOffsets = 0;
    let problem = '';
    for (const [index, { startOffset, endOffset }] of planned.entries()) {
      const report = reports.get(index);
      if (report?.hasFailed === true) return failure(`partition ${index}: ${report.problem}`);
      restoredOffsets += Math.max(0, Math.min(endOffset, report?.highWatermark ?? 0) - startOffset);
      const { leader } = topic.partitions[index]!;
      const silence = leader === noLeader ? 'it has no leader' : `broker ${leader} does not serve it yet`;
      const reason = report?.problem ?? silence;
      if (problem === '' && reason !== '')
        problem = `partition ${index}: ${reason}`.slice(0, problemLengthMax);
    }
    if (planned.every((_, index) => reports.get(index)?.isFilled === true))
      return {
        kind: 'publish',
        restoredOffsets,
        leaderEpochs: planned.map((_, index) => reports.get(index)!.leaderEpoch),
      };
    // Progress never falls: a leader that does not answer still has its records.
    restoredOffsets = Math.max(restoredOffsets, restore.restoredOffsets);
    const isSame = restoredOffsets === restore.restoredOffsets && problem === restore.problem;
    return isSame ? undefined : { kind: 'progress', restoredOffsets, problem };
  }

  /**
   * Asks all leaders to fill their partitions, and returns their reports by partition index. Reports of earlier leader
   * epochs are left out.
   */
  async #askLeaders({ id, partitions }: TopicImage): Promise<Map<number, FillPartitionsResponsePartition>> {
    const leaders = new Set(partitions.map(({ leader }) => leader).filter((leader) => leader !== noLeader));
    const responses = await Promise.all(
      Array.from(leaders, (leader) => this.#options.ask(leader, { topicId: id })),
    );
    const reports = responses
      .flatMap((response) => response?.partitions ?? [])
      .filter(({ index, leaderEpoch }) => partitions[index]?.leaderEpoch === leaderEpoch);
    return new Map(reports.map((report) => [report.index, report]));
  }
}
