// Copies the mirrored partitions that this broker leads, for all mirrors. It follows the metadata, and reports to the controller's surveys.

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
import { mirrorSettingsOf } from '../rules/mirror-settings.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { HostedTopic } from '../../../host/replication/replica-manager.ts';
import type { MirrorWorker } from '../mirror-worker.ts';
import type { MirrorSources } from '../source/mirror-sources.ts';
import { isCopying } from './copy-writer.ts';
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
interface MirrorShare {
  /** Those that this broker leads. */
  readonly copies: Set<PartitionCopy>;
  /** The number in the whole cluster. */
  partitions: number;
}

interface RunningRouter {
  readonly settings: ConfigValues;
  readonly router: CopyRouter;
}

export class MirrorCopies implements MirrorWorker {
  readonly tally: CopyTally = new CopyTally();
  readonly #options: MirrorCopiesOptions;
  readonly #context: CopyContext;
  #partitions = new Map<PartitionLeader, MirroredPartition>();
  /** By the name of the mirror. Only a mirror that copies on this broker has one. */
  readonly #routers = new Map<string, RunningRouter>();
  #isUpdateDue = false;
  #isClosed = false;

  constructor(options: MirrorCopiesOptions) {
    this.#options = options;
    const load = new CopyLoad(options.replicas, options.ports.timers);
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

  survey({ name, storesLayouts }: SurveyMirrorRequest, answer: SurveyMirrorResponse): void {
    this.#update();
    const mirror = mirrorNamed(this.#options.image(), name);
    const forwardsWrites = mirror !== undefined && mirrorSettingsOf(mirror.settings).forwardsWrites;
    for (const [leader, partition] of this.#partitions) {
      const state = partition.copy.topic.image.mirror;
      partition.copy.layout.isStored = storesLayouts;
      if (state?.mirror === name && !leader.hasEnded)
        answer.partitions.push(partition.survey(state, forwardsWrites));
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const { router } of this.#routers.values()) router.close();
    this.#routers.clear();
  }

  /** An update reads all topics, so the changes of one turn share it. */
  #scheduleUpdate(): void {
    if (this.#isUpdateDue) return;
    this.#isUpdateDue = true;
    this.#options.ports.timers.atEndOfTurn(() => this.#update());
  }

  #update(): void {
    if (!this.#isUpdateDue || this.#isClosed) return;
    this.#isUpdateDue = false;
    this.tally.keepOnly((name) => mirrorNamed(this.#options.image(), name) !== undefined);
    const known = this.#partitions;
    const shares = new Map<string, MirrorShare>();
    this.#partitions = new Map();
    for (const topic of this.#options.replicas.visibleTopics()) {
      const state = topic.image.mirror;
      if (state === undefined || !isMirrored(topic.image)) continue;
      const share = shares.get(state.mirror) ?? { copies: new Set(), partitions: 0 };
      shares.set(state.mirror, share);
      if (isCopying(topic))
        share.partitions += state.partitions.filter(({ failure }) => failure === '').length;
      for (const replica of topic.replicas) {
        const leader = replica?.leader;
        if (leader === undefined) continue;
        const partition = this.#keep(topic, leader, known.get(leader));
        partition.advanceReset();
        if (partition.isActive) share.copies.add(partition.copy);
      }
    }
    this.#updateRouters(shares);
  }

  #keep(
    topic: HostedTopic,
    leader: PartitionLeader,
    known: MirroredPartition | undefined,
  ): MirroredPartition {
    const state = topic.image.mirror!;
    const hasStoredFailure = (state.partitions[leader.partition]?.failure ?? '') !== '';
    // The metadata now keeps the failure. The copy then begins anew when the metadata allows it.
    const isOutdated = hasStoredFailure && known?.copy.problems.failure !== undefined;
    const partition =
      known === undefined || isOutdated ? new MirroredPartition(this.#context, topic, leader) : known;
    this.#partitions.set(leader, partition);
    return partition;
  }

  #updateRouters(shares: ReadonlyMap<string, MirrorShare>): void {
    const { image, ports } = this.#options;
    for (const [name, { settings, router }] of this.#routers) {
      const isNeeded = (shares.get(name)?.copies.size ?? 0) > 0;
      if (isNeeded && mirrorNamed(image(), name)?.settings === settings) continue;
      router.close();
      this.#routers.delete(name);
    }
    for (const [name, { copies, partitions }] of shares) {
      const mirror = mirrorNamed(image(), name);
      if (mirror === undefined || copies.size === 0) continue;
      const router = this.#routers.get(name)?.router ?? this.#startRouter(mirror);
      // Brokers do not know each other's load. With a share for each partition, they never exceed the rate together.
      const { rateBytes } = mirrorSettingsOf(mirror.settings);
      router.rate.setRate((rateBytes * copies.size) / partitions, ports.clock.monotonic());
      router.setCopies(copies);
    }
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
