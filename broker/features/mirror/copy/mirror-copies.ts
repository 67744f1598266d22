// The root of the copy of records on one broker. It keeps these objects in step with the metadata:
//
//   MirroredPartition    One for each mirrored partition that this broker leads. Its `PartitionCopy` appends the records.
//   CopyRouter           One for each mirror that has something to copy here. It finds the leaders in the source cluster, and runs one
//                        `SourceFetcher` for each of those brokers. The fetchers feed the `PartitionCopy` objects.
//
// The controller polls each broker for the progress of its partitions, with SurveyMirror.
//
// See `docs/internals/mirror-log.md#the-copy`.

import type { ChunkPool } from '../../../../common/base/chunk.ts';
import type {
  SurveyMirrorRequest,
  SurveyMirrorResponse,
} from '../../../../common/protocol/generated/survey-mirror.ts';
import type { ConfigValues } from '../../../core/metadata/configs.ts';
import type { MetadataDelta } from '../../../core/metadata/delta.ts';
import {
  type MirrorImage,
  mirrorNamed,
  mirrorSettingsResourceType,
} from '../../../core/metadata/feature-records/mirrors.ts';
import { isMirrored } from '../../../core/metadata/feature-records/topic-mirror.ts';
import { brokerRate, copiedPartitionCount } from '../rules/copy/copy-duty.ts';
import { mirrorSettingsOf } from '../rules/mirror-settings.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { MirrorWorker } from '../mirror-worker.ts';
import type { MirrorSources } from '../source/mirror-sources.ts';
import type { CopyContext } from './copy-context.ts';
import { CopyLoad } from './copy-load.ts';
import { CopyRouter } from './copy-router.ts';
import { CopyTally } from '../rules/copy/copy-tally.ts';
import { MirroredPartition } from './mirrored-partition.ts';
import type { PartitionCopy } from './partition-copy.ts';

export interface MirrorCopiesOptions extends Omit<CopyContext, 'load' | 'tally'> {
  readonly sources: MirrorSources;
  readonly pool: ChunkPool;
}

/** The partitions of one mirror that are being copied. */
interface MirrorWorkload {
  readonly ledHere: Set<PartitionCopy>;
  countInCluster: number;
}

interface RunningRouter {
  /** The settings of the mirror with which the router has connected. */
  readonly settings: ConfigValues;
  readonly router: CopyRouter;
}

export class MirrorCopies implements MirrorWorker {
  readonly tally: CopyTally = new CopyTally();
  readonly #options: MirrorCopiesOptions;
  readonly #context: CopyContext;
  /** Each leader epoch has a new `PartitionLeader`, so an election begins a new `MirroredPartition`. */
  #partitions = new Map<PartitionLeader, MirroredPartition>();
  /** By the name of the mirror. Only a mirror that copies on this broker has one. */
  readonly #routers = new Map<string, RunningRouter>();
  #isUpdateDue = false;

  constructor(options: MirrorCopiesOptions) {
    this.#options = options;
    const load = new CopyLoad(options.replicas, options.ports.timers, options.tasks);
    this.#context = { ...options, load, tally: this.tally };
    this.#scheduleUpdate();
  }

  /** True if the copy of the partition runs without a problem, and was at the source's end within the last 10 seconds. */
  isCurrent(leader: PartitionLeader): boolean {
    return this.#partitions.get(leader)?.isCurrent === true;
  }

  /** True if the copy has committed the later value of each record that the source had compacted before it was copied. */
  hasReplacements(leader: PartitionLeader): boolean {
    return this.#partitions.get(leader)?.copy.intake.hasReplacements === true;
  }

  /** Resolves to the end that the source partition has now. Undefined if the source cluster does not tell it in time. */
  sourceEndOf(leader: PartitionLeader): Promise<number | undefined> {
    return this.#partitions.get(leader)?.sourceEnd() ?? Promise.resolve(undefined);
  }

  isMissingAtSource(leader: PartitionLeader): boolean {
    return this.#partitions.get(leader)?.isMissingAtSource === true;
  }

  onMetadata({ topics, brokers, configs }: MetadataDelta): void {
    const hasNewRoles = topics.changed.size + topics.deleted.size + brokers.changed.size > 0;
    if (hasNewRoles || configs.changedResources.some(({ type }) => type === mirrorSettingsResourceType))
      this.#scheduleUpdate();
  }

  onLateLeader(): void {
    this.#scheduleUpdate();
  }

  /** Adds a report for each partition of the mirror `name` that this broker leads. */
  survey({ name, storesLayouts }: SurveyMirrorRequest, answer: SurveyMirrorResponse): void {
    // The reports must not be older than the metadata, so an update cannot wait for the end of the turn.
    this.#updateIfDue();
    const mirror = mirrorNamed(this.#options.image(), name);
    const forwardsWrites = mirror !== undefined && mirrorSettingsOf(mirror.settings).forwardsWrites;
    for (const [leader, partition] of this.#partitions) {
      const state = partition.copy.topic.image.mirror;
      // Only a survey tells this broker what the release of the active controller can do.
      partition.copy.layout.isStored = storesLayouts;
      if (state?.mirror === name && !leader.hasEnded)
        answer.partitions.push(partition.survey(state, forwardsWrites));
    }
  }

  close(): void {
    for (const { router } of this.#routers.values()) router.close();
    this.#routers.clear();
  }

  /** An update reads all topics, so the changes of one turn share it. */
  #scheduleUpdate(): void {
    if (this.#isUpdateDue) return;
    this.#isUpdateDue = true;
    this.#options.ports.timers.atEndOfTurn(() => this.#updateIfDue());
  }

  #updateIfDue(): void {
    if (!this.#isUpdateDue || this.#options.tasks.isStopped) return;
    this.#isUpdateDue = false;
    this.tally.keepOnly((name) => mirrorNamed(this.#options.image(), name) !== undefined);
    const workloads = this.#updatePartitions();
    this.#closeOutdatedRouters(workloads);
    for (const [name, workload] of workloads) this.#assignToRouter(name, workload);
  }

  /** Builds `#partitions` again from the present leaders. Returns those that must be copied, by the name of their mirror. */
  #updatePartitions(): Map<string, MirrorWorkload> {
    const before = this.#partitions;
    const workloads = new Map<string, MirrorWorkload>();
    this.#partitions = new Map();
    for (const topic of this.#options.replicas.visibleTopics()) {
      const mirrorName = topic.image.mirror?.mirror;
      if (mirrorName === undefined || !isMirrored(topic.image)) continue;
      const workload = workloads.get(mirrorName) ?? { ledHere: new Set(), countInCluster: 0 };
      workloads.set(mirrorName, workload);
      workload.countInCluster += copiedPartitionCount(topic.image);
      for (const replica of topic.replicas) {
        const leader = replica?.leader;
        if (leader === undefined) continue;
        let partition = before.get(leader);
        if (partition === undefined || partition.hasStoredItsFailure)
          partition = new MirroredPartition(this.#context, topic, leader);
        this.#partitions.set(leader, partition);
        partition.advanceReset();
        if (partition.isActive) workload.ledHere.add(partition.copy);
      }
    }
    return workloads;
  }

  /** A router ends when it has nothing left to copy, or when its mirror has new settings, such as another address or password. */
  #closeOutdatedRouters(workloads: ReadonlyMap<string, MirrorWorkload>): void {
    for (const [name, { settings, router }] of this.#routers) {
      const isNeeded = (workloads.get(name)?.ledHere.size ?? 0) > 0;
      if (isNeeded && mirrorNamed(this.#options.image(), name)?.settings === settings) continue;
      router.close();
      this.#routers.delete(name);
    }
  }

  #assignToRouter(name: string, { ledHere, countInCluster }: MirrorWorkload): void {
    const { image, ports } = this.#options;
    const mirror = mirrorNamed(image(), name);
    if (mirror === undefined || ledHere.size === 0) return;
    const router = this.#routers.get(name)?.router ?? this.#startRouter(mirror);
    const { rateBytes } = mirrorSettingsOf(mirror.settings);
    router.rate.setRate(brokerRate(rateBytes, ledHere.size, countInCluster), ports.clock.monotonic());
    router.setCopies(ledHere);
  }

  #startRouter(mirror: MirrorImage): CopyRouter {
    const { sources, pool } = this.#options;
    const router = new CopyRouter(this.#context, (isPooled) =>
      sources.open(mirror, 'copy', isPooled ? pool : undefined),
    );
    this.#routers.set(mirror.name, { settings: mirror.settings, router });
    return router;
  }
}
