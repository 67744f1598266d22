// Deletes the records of stray directories that are no longer needed: the partition has deleted them, or an in-sync replica has them and
// was read back. The partition may be on other brokers by now. All facts come from the directory, so a restart only repeats a pass.
//
// A directory stays if it may have the only copy of a committed record. See `docs/internals/storage.md#stray-directories`.

import type { BrokerId } from '../../common/base/brand.ts';
import type { Loop, Tasks } from '../../common/flow/tasks.ts';
import { DiskError } from '../../common/port/disk.ts';
import { isRetired } from '../core/metadata/feature-records/fold.ts';
import { hasLaterEpoch } from '../core/metadata/feature-records/restore-state.ts';
import type { MetadataImage } from '../core/metadata/image.ts';
import type { PartitionImage } from '../core/metadata/partition-image.ts';
import { storedTopic } from '../core/metadata/topics.ts';
import { isUnfinishedFolder } from '../log/files/partition-folder.ts';
import type { LogStore } from '../log/log-store.ts';
import { segmentBaseOffset } from '../log/segment/segment.ts';
import { segmentBasesIn } from '../log/repair/closed-folders.ts';
import type { StrayFolder, StrayFolders } from '../log/repair/stray-folders.ts';
import { readTail, type StrayTail } from '../log/repair/stray-tail.ts';
import type { OnDemand } from './on-demand.ts';
import { nameToOpen } from './partition-logs.ts';
import type { ReadBack } from './replication/read-back/read-back.ts';
import { findEpochEnds } from './replication/read/epoch-ends.ts';
import type { LeaderOffsets, PartitionOfTopic } from './replication/read/leader-offsets.ts';
import type { ReplicaManager } from './replication/replica-manager.ts';
import { lossEpochOf } from './replication/replica-removals.ts';

export interface StrayUpkeepOptions {
  readonly brokerId: BrokerId;
  readonly store: LogStore;
  readonly strays: StrayFolders;
  readonly remove: (folder: StrayFolder, reason: string) => void;
  readonly tasks: Tasks;
  readonly intervalMs: () => number;
  readonly image: () => MetadataImage;
  readonly replicas: ReplicaManager;
  readonly leaderOffsets: LeaderOffsets;
  readonly readBack: OnDemand<ReadBack>;
}

/** What this process has learned about a directory. */
interface StrayNotes {
  tail?: StrayTail;
  isReported?: boolean;
  /** Monotonic time before which the successor is not read again. */
  nextReadAt?: number;
}

const firstPassMs = 60_000;
/** After a read that has found damage, the next one waits this many times its duration. */
const readPauseFactor = 10;
const onlyCopy = 'it may have the only copy of some records';

/** A disk may have damaged the epoch of the last batch. After a loss, that batch may be lost itself, so an impossible epoch keeps the directory. */
function lastEpochOf({ epoch, epochBefore = epoch }: StrayTail, state: PartitionImage): number {
  const isImpossible = epoch > state.leaderEpoch || epoch < epochBefore;
  return isImpossible && epochBefore <= state.leaderEpoch && lossEpochOf(state) < 0 ? epochBefore : epoch;
}

export class StrayUpkeep {
  readonly #options: StrayUpkeepOptions;
  readonly #loop: Loop;
  #notes = new Map<string, StrayNotes>();

  constructor(options: StrayUpkeepOptions) {
    this.#options = options;
    this.#loop = options.tasks.repeat(Infinity, async () => {
      const { store, strays, intervalMs } = options;
      if (store.state === 'offline') return Infinity;
      if (store.context.disk.untilResponsive?.() !== undefined) return intervalMs();
      try {
        const folders = strays.all();
        await this.#settleAll(folders);
        return folders.length > 0 ? intervalMs() : Infinity;
      } catch (error) {
        if (!(error instanceof DiskError)) throw error;
        return intervalMs();
      }
    });
  }

  /** The passes go on until no stray directory is left. A successor needs some time, so the first one does not hurry. */
  wake(): void {
    this.#loop.wake(Math.min(firstPassMs, this.#options.intervalMs()));
  }

  /** An unreadable directory is reported, and does not take the disk offline. */
  async #settleAll(folders: readonly StrayFolder[]): Promise<void> {
    const { store, tasks } = this.#options;
    this.#notes = new Map(folders.map(({ path }) => [path, this.#notes.get(path) ?? {}]));
    for (const folder of folders) {
      const notes = this.#notes.get(folder.path)!;
      const reason = await this.#settle(folder, notes).catch((error: unknown) => {
        if (!(error instanceof DiskError)) throw error;
        return error.code === 'not-found' ? undefined : error.message;
      });
      if (tasks.isStopped) return;
      if (reason === undefined || notes.isReported === true) continue;
      notes.isReported = true;
      store.context.logger.warn('a stray directory stays', { directory: folder.path, reason });
    }
  }

  /** Resolves to the reason for which the directory stays. Undefined if it is deleted, or waits for its partition. */
  async #settle(folder: StrayFolder, notes: StrayNotes): Promise<string | undefined> {
    const { image, remove, store, tasks } = this.#options;
    const { topicId, partition } = folder;
    // A full disk has stopped the creation of a log, or a power cut has come before its first checkpoint. The write-ahead log has restored it then.
    const files = topicId === undefined ? store.context.disk.list(folder.path) : undefined;
    if (files !== undefined && (files.length === 0 || isUnfinishedFolder(files))) {
      remove(folder, 'no checkpoint has covered it');
      return undefined;
    }
    const topic = topicId === undefined ? undefined : storedTopic(image().topics, topicId);
    if (topic === undefined) return 'the cluster does not know its topic';
    if (isRetired(topic, partition) && nameToOpen(image(), topic.id, partition) === undefined) {
      remove(folder, 'a fold has removed its partition');
      return undefined;
    }
    if (!(partition in topic.partitions)) return onlyCopy;
    const id = { topicId: topic.id, partition };
    const tail = (notes.tail ??= await readTail(store, folder.path, () => tasks.isStopped));
    // A former partition with this number has lost records. The log start of the present one has not deleted them.
    if (tail.epoch < (topic.fold?.history[partition]?.lossEpoch ?? -1)) return onlyCopy;
    const start = await this.#logStart(id);
    const state = this.#stateOf(id);
    if (start === undefined || state === undefined || tasks.isStopped) return undefined;
    const hasLostBytes = tail.isCutOff && (this.#isAlone(state) || tail.epoch < lossEpochOf(state));
    const end = hasLostBytes ? Infinity : tail.endOffset;
    if (end <= start) {
      remove(folder, 'its records are below the log start offset');
      return undefined;
    }
    await this.#trim(folder, start);
    const isCovered = (): Promise<boolean | undefined> =>
      this.#leaderHasAll(id, lastEpochOf(tail, state), { start, end, gap: tail.gap });
    const wasCovered = await isCovered();
    if (wasCovered !== true) return wasCovered === false ? onlyCopy : undefined;
    // The read may take hours, and the partition may lose records meanwhile.
    if ((await this.#isSuccessorIntact(id, end, notes)) && (await isCovered()) === true)
      remove(folder, 'an in-sync replica has its records');
    return undefined;
  }

  #stateOf({ topicId, partition }: PartitionOfTopic): PartitionImage | undefined {
    return this.#options.image().topics.visibleById.get(topicId)?.partitions[partition];
  }

  #isAlone({ replicas }: PartitionImage): boolean {
    return replicas.every((id) => id === this.#options.brokerId);
  }

  /** Undefined if the partition is elsewhere, and its leader does not answer. */
  async #logStart(id: PartitionOfTopic): Promise<number | undefined> {
    const { replicas, leaderOffsets } = this.#options;
    const replica = replicas.visibleTopicById(id.topicId)?.replicas[id.partition];
    if (replica !== undefined) return replica.stored.log.logStartOffset;
    const [ends] = await leaderOffsets.findEnds([id]);
    return typeof ends === 'object' ? ends.startOffset : undefined;
  }

  /** Deletes the segments below `start`, and the files whose deletion the renaming has interrupted. */
  async #trim(folder: StrayFolder, start: number): Promise<void> {
    const { disk } = this.#options.store.context;
    const firstNeeded = segmentBasesIn(disk, folder.path).findLast((base) => base <= start) ?? 0;
    for (const { name } of disk.list(folder.path)) {
      const isExpired = (segmentBaseOffset(name, '.log') ?? Infinity) < firstNeeded;
      if (isExpired || /\.(deleted|cleaned)$/.test(name)) await disk.discard(`${folder.path}/${name}`);
    }
  }

  /** True if the leader has each committed record of a log that ends at `end` in `epoch`. Undefined if it does not answer. */
  async #leaderHasAll(
    id: PartitionOfTopic,
    epoch: number,
    { start, end, gap }: { readonly start: number; readonly end: number; readonly gap: number },
  ): Promise<boolean | undefined> {
    const { image, replicas, leaderOffsets } = this.#options;
    const state = this.#stateOf(id);
    if (state === undefined) return undefined;
    // Only damage gives such an epoch. The leader would answer a negative one with its log end.
    if (epoch < 0 || epoch > state.leaderEpoch) return false;
    const hasLoss = epoch < lossEpochOf(state);
    // Without a repair, a sole replica has copied nothing. It may have begun again at offset 0, even in the same leader epoch.
    if (!hasLoss && this.#isAlone(state)) return false;
    const question = { ...id, leaderEpoch: state.leaderEpoch, epoch };
    const [found] = await findEpochEnds({ image, replicas, peers: leaderOffsets.peers }, [question]);
    if (found === undefined) return undefined;
    // No replica is ahead of its leader within an epoch. So the last batch has a raised base offset.
    const isRaised = !hasLoss && found.endOffset < end && found.endOffset >= end - gap;
    if (found.epoch === epoch && isRaised) return true;
    // A leader without a record from that epoch or before may have begun with an empty log.
    if (found.endOffset <= start) return false;
    if (found.epoch === epoch && found.endOffset >= end) return true;
    // Without a loss, the records that a later leader lacks were never committed.
    return !hasLoss && hasLaterEpoch(image(), state, epoch) === 'yes';
  }

  /** The successor is the replica on this broker, or any in-sync replica if the partition has moved away. */
  async #isSuccessorIntact(id: PartitionOfTopic, end: number, notes: StrayNotes): Promise<boolean> {
    const { brokerId, readBack, store } = this.#options;
    const { clock } = store.context;
    const state = this.#stateOf(id);
    const successor = state?.isr.find((one) => one === brokerId || !state.replicas.includes(brokerId));
    const beganAt = clock.monotonic();
    if (successor === undefined || beganAt < (notes.nextReadAt ?? 0)) return false;
    // The next pass repeats a failed import.
    const reader = await readBack.load().catch(() => undefined);
    const isIntact = (await reader?.isIntact(successor, id, end)) === true;
    if (!isIntact) notes.nextReadAt = beganAt + readPauseFactor * (clock.monotonic() - beganAt);
    return isIntact;
  }
}
