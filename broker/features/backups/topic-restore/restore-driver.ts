// Drives the restores of single topics while this node is the active controller. The metadata has all their state, so the next
// controller simply goes on. Each second, the driver does the work of a restore's phase, and proposes the result as a *step*:
//
//   phase      work                                                        step
//   planning   choose the point and the offsets (`topic-plan.ts`)          `create` the topic, hidden like a deleted one
//   copying    ask the leaders to append the records (`fill-jobs.ts`)      `progress`, or `publish` the topic under its name
//   ended      wait, so that the client can read the result                `forget` the restore

import type { BackupProgress } from '../../../../common/admin-api/backup-progress.ts';
import type { BrokerId } from '../../../../common/base/brand.ts';
import { PaceMeter } from '../../../../common/flow/pace-meter.ts';
import { expiryTime } from '../../../../common/port/clock.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import type {
  FillPartitionsRequest,
  FillPartitionsResponse,
  FillPartitionsResponsePartition,
} from '../../../../common/protocol/generated/fill-partitions.ts';
import {
  isRunning,
  restoredOffsetsOf,
  type TopicRestore,
  topicRestoresIn,
} from '../../../core/metadata/feature-records/topic-restores.ts';
import { noLeader } from '../../../core/metadata/partition-image.ts';
import type { TopicImage } from '../../../core/metadata/topics.ts';
import { type ControllerGate, ProposalError } from '../../../host/controller/controller-gate.ts';
import type { MetadataView } from '../../../host/metadata/metadata-view.ts';
import { RestoreError } from '../restore/restore-run.ts';
import type { TopicRestoreStep } from '../rules/topic-restore-steps.ts';
import { failureStep, stepAfterReports } from '../rules/topic-restore/fill-progress.ts';
import { knownEndsOf, type PlanningContext, planTopicRestore } from './topic-plan.ts';

export interface TopicRestoreDriverOptions extends PlanningContext {
  readonly metadata: Pick<MetadataView, 'image'>;
  readonly controller: ControllerGate;
  readonly usesGaps: () => boolean;
  readonly isActive: () => boolean;
  /** Resolves to undefined if the broker does not answer. */
  readonly ask: (
    broker: BrokerId,
    request: FillPartitionsRequest,
  ) => Promise<FillPartitionsResponse | undefined>;
}

/** The note of an ended restore stays for this time, so that its client can read the result. */
const resultKeptMs = 3_600_000;

export class TopicRestoreDriver {
  readonly #options: TopicRestoreDriverOptions;
  /** The ids of the restores whose step is running. */
  readonly #busy = new Set<number>();
  /** By the id of each restore that copies. */
  #paces = new Map<number, PaceMeter>();

  constructor(options: TopicRestoreDriverOptions) {
    this.#options = options;
  }

  /** Called once a second. */
  tick(): void {
    const { bucket, metadata, isActive } = this.#options;
    const earlier = this.#paces;
    this.#paces = new Map();
    for (const restore of isActive() ? topicRestoresIn(metadata.image()) : []) {
      if (restore.phase === 'copying') {
        const pace = earlier.get(restore.id) ?? new PaceMeter(bucket.ports.clock);
        pace.sample(restore.restoredOffsets);
        this.#paces.set(restore.id, pace);
      }
      if (!this.#busy.has(restore.id)) void this.#advance(restore);
    }
  }

  progress(): BackupProgress[] {
    const image = this.#options.metadata.image();
    return topicRestoresIn(image).flatMap(({ id, name, phase, restoredOffsets: done }) => {
      const pace = this.#paces.get(id);
      if (pace === undefined || phase !== 'copying') return [];
      const total = restoredOffsetsOf(image, name).reduce(
        (sum, one) => sum + one.endOffset - one.startOffset,
        0,
      );
      return { kind: 'topic', name, done, total, ...pace.pace(done, total) };
    });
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
      return expiryTime(bucket.ports.clock) - restore.changedAtMs > resultKeptMs
        ? { kind: 'forget' }
        : undefined;
    if (restore.phase === 'planning') return this.#plan(restore);
    const topic = metadata.image().topics.deleted.get(restore.plan!.topicId);
    if (topic === undefined)
      return failureStep('its hidden topic was purged, usually because a disk is nearly full');
    return this.#fill(restore, topic);
  }

  async #plan(restore: TopicRestore): Promise<TopicRestoreStep> {
    try {
      return {
        kind: 'create',
        ...(await planTopicRestore(this.#options, restore, this.#options.metadata.image())),
      };
    } catch (error) {
      if (error instanceof RestoreError) return failureStep(error.message);
      if (error instanceof ObjectStoreError)
        return failureStep(`the bucket fails (${error.code}): ${error.message}`);
      throw error;
    }
  }

  async #fill(restore: TopicRestore, topic: TopicImage): Promise<TopicRestoreStep | undefined> {
    const planned = restoredOffsetsOf(this.#options.metadata.image(), restore.name);
    const reports = await this.#askLeaders(topic);
    const step = stepAfterReports(restore, planned, topic.partitions, reports);
    if (step?.kind !== 'publish' || restore.name !== restore.order.source) return step;
    if (!this.#options.usesGaps()) return step;
    try {
      return { ...step, knownEnds: await knownEndsOf(this.#options, restore) };
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
      const problem = `the bucket fails (${error.code})`;
      if (problem === restore.problem) return undefined;
      return { kind: 'progress', restoredOffsets: step.restoredOffsets, problem };
    }
  }

  async #askLeaders({ id, partitions }: TopicImage): Promise<FillPartitionsResponsePartition[]> {
    const leaders = new Set(partitions.map(({ leader }) => leader).filter((leader) => leader !== noLeader));
    const responses = await Promise.all(
      Array.from(leaders, (leader) => this.#options.ask(leader, { topicId: id })),
    );
    return responses.flatMap((response) => response?.partitions ?? []);
  }
}
