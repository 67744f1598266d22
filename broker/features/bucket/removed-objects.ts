// Deletes the objects of purged topics, and of partitions that a fold has removed. It runs on the active controller,
// and deletes only what a removal note in the metadata names (`broker/core/metadata/feature-records/removals.ts`).
//
// A cleanup lists the objects of one note, and deletes them. It is repeated each hour, because a delayed put may still
// arrive. The note is removed when a repeated cleanup finds nothing. A new controller restarts these waits. Invalid
// objects stay for their whole period, also in a purged topic. Objects that another owner of the bucket has written get such a period
// first, and so do those that a mirror removes (`broker/features/bucket/rules/removal-notes.ts`).
//
// Objects of a topic that the metadata does not know are only reported, because the metadata may be older than the
// bucket.
//
// `docs/internals/histories.md` explains invalidations and invalid objects.
//
// The `cause` of a note tells if a purge or a fold has removed the partitions.
//
// A topic is *replaced* if the recovery or the failback of a mirror has deleted it, to copy it again. No person has asked for the loss
// of its records, so they get a period too.

import { assert } from '../../../common/base/assert.ts';
import { expiryTime } from '../../../common/port/clock.ts';
import type { TopicId } from '../../../common/base/brand.ts';
import { ObjectStoreError } from '../../../common/port/object-store.ts';
import type { BrokerConfig } from '../../core/config/config-tables.ts';
import { firstLeaderEpochOf } from '../../core/metadata/feature-records/fold.ts';
import { restoreStateOf } from '../../core/metadata/feature-records/restore-state.ts';
import { storedTopic } from '../../core/metadata/topics.ts';
import { replacedTopicsIn } from '../../core/removal/replaced-topics.ts';
import type { KeepingRule } from './rules/inheritance.ts';
import { clusterPrefix, parseObjectKey, partitionPrefix, type RemoteObject } from './rules/object-key.ts';
import { removedTopicRules, TopicNotes } from './rules/removal-notes.ts';
import { purged, type Removal, removalsIn } from '../../core/metadata/feature-records/removals.ts';
import { bucketLimits } from '../../limits.ts';
import { processInParallel } from '../../../common/flow/parallel-work.ts';
import type { BrokerPorts } from '../../ports.ts';
import { type ControllerGate, ProposalError } from '../../host/controller/controller-gate.ts';
import type { MetadataView } from '../../host/metadata/metadata-view.ts';
import type { BucketCalls } from './bucket-calls.ts';
import type { InvalidationStore } from './invalid/invalidation-store.ts';
import type { PointCatalog } from './points/point-catalog.ts';
import {
  type Cleanup,
  followRemovals,
  afterCleanup,
  isWithinPeriod,
  isUnknownTopicFolder,
} from './rules/cleanups.ts';

export interface RemovedObjectsOptions {
  readonly ports: Pick<BrokerPorts, 'clock' | 'logger'>;
  readonly metadata: Pick<MetadataView, 'image'>;
  readonly controller: ControllerGate;
  readonly config: () => BrokerConfig;
  readonly calls: BucketCalls;
  readonly invalidations: InvalidationStore;
  /** `has` tells if a restore point in the bucket has a topic. */
  readonly catalog: Pick<PointCatalog, 'has' | 'nameOf'>;
  readonly clusterId: string;
  /** This node is the active controller, and may change objects. */
  readonly isActive: () => boolean;
}

interface RemovedObject extends RemoteObject {
  /** The index of the partition. */
  readonly index: number;
}

const retryMs = 30_000;
const deletionsInFlight = 16;

export class RemovedObjects {
  /** The prefixes of unknown topics at the last listing. Empty unless this node is the active controller. */
  unknownPrefixes: readonly string[] = [];
  readonly #options: RemovedObjectsOptions;
  readonly #cleanups = new Map<TopicId, Cleanup>();
  /** The time of the next search for unknown prefixes. Undefined while this node is not active. */
  #surveyAt: number | undefined;
  #isBusy = false;

  constructor(options: RemovedObjectsOptions) {
    this.#options = options;
  }

  get #now(): number {
    return this.#options.ports.clock.monotonic();
  }

  /** Called once a second. Returns the work that it has begun, which never rejects for an operating error. */
  tick(): Promise<void> | undefined {
    const { metadata, config, isActive } = this.#options;
    if (this.#isBusy) return undefined;
    if (!isActive()) {
      this.#cleanups.clear();
      this.unknownPrefixes = [];
      this.#surveyAt = undefined;
      return undefined;
    }
    const now = this.#now;
    // The delay lets the last uploads arrive.
    followRemovals(this.#cleanups, removalsIn(metadata.image()), now + config().logSegmentDeleteDelayMs);
    this.#surveyAt ??= now + bucketLimits.lateRequestMs;
    const due = [...this.#cleanups.values()].filter((cleanup) => cleanup.dueAt <= now);
    return due.length > 0 || this.#surveyAt <= now ? this.#run(due) : undefined;
  }

  async #run(due: readonly Cleanup[]): Promise<void> {
    this.#isBusy = true;
    for (const cleanup of due)
      if (!(await this.#succeeds(() => this.#cleanUp(cleanup)))) cleanup.dueAt = this.#now + retryMs;
    if (this.#surveyAt! <= this.#now) {
      const isDone = await this.#succeeds(() => this.#findUnknown());
      this.#surveyAt = this.#now + (isDone ? bucketLimits.lateRequestMs : retryMs);
    }
    this.#isBusy = false;
  }

  /**
   * Resolves to false after an operating error. The error is not logged here, because `BucketCheck` reports the
   * problems of the bucket.
   */
  async #succeeds(work: () => Promise<void>): Promise<boolean> {
    try {
      this.#requireActive();
      await work();
      return true;
    } catch (error) {
      if (!(error instanceof ObjectStoreError || error instanceof ProposalError)) throw error;
      return false;
    }
  }

  #requireActive(): void {
    if (!this.#options.isActive())
      throw new ProposalError('not-controller', 'this node may not delete objects');
  }

  /** Tells if a restore point still has a purged topic, whose objects must then stay. Rejects with ObjectStoreError. */
  async #isInPoint(topicId: TopicId): Promise<boolean> {
    const { metadata, catalog } = this.#options;
    // `begun` is the number of the last restore point that has begun. At 0 there is none, so no request is needed.
    return restoreStateOf(metadata.image()).begun > 0 && (await catalog.has(topicId));
  }

  async #cleanUp(cleanup: Cleanup): Promise<void> {
    const { calls, controller, metadata, ports } = this.#options;
    const { topicId, cause } = cleanup;
    if (cleanup.stage === 'noting') {
      await this.#noteKept(cleanup);
      cleanup.stage = 'first';
    }
    if (cause === purged && (await this.#isInPoint(topicId))) {
      cleanup.dueAt = this.#now + this.#options.config().caudalRemoteIntervalMs;
      return;
    }
    const isKept = await this.#keptObjects(topicId);
    const result = { deleted: 0, kept: 0 };
    const remove = ({ key, index, leaderEpoch }: RemovedObject): Promise<void> =>
      calls.retry(3, async () => {
        this.#requireActive();
        const topic = storedTopic(metadata.image().topics, topicId);
        assert(
          topic === undefined || leaderEpoch < firstLeaderEpochOf(topic, index),
          'the controller deletes no object of a partition that exists',
        );
        await calls.delete(key, cause === purged ? 'topic-deleted' : 'folded');
      });
    for await (const page of this.#removedObjects(cleanup)) {
      const due = page.filter((object) => !isKept(object));
      await processInParallel(due, () => deletionsInFlight, remove);
      result.deleted += due.length;
      result.kept += page.length - due.length;
    }
    if (result.deleted > 0)
      ports.logger.info('the objects of removed partitions are deleted', {
        topicId,
        objects: result.deleted,
      });
    const { endsNote, restMs } = afterCleanup(
      cleanup.stage,
      result,
      this.#options.config().caudalKeptRecordsMs,
    );
    if (endsNote) await controller.propose('endRemovals', [{ topicId, cause }]);
    cleanup.stage = 'repeated';
    cleanup.dueAt = this.#now + restMs;
  }

  /**
   * Writes the notes of replaced topics that their cleanups have not written yet, so that a list of kept records has them at once. Any broker
   * may call it. A `name` of null selects all such topics. Rejects with ObjectStoreError.
   */
  async noteReplaced(name: string | null): Promise<void> {
    const image = this.#options.metadata.image();
    for (const [topicId, cause] of removalsIn(image)) {
      const replaced = replacedTopicsIn(image).get(topicId);
      if (cause === purged && replaced !== undefined && replaced === (name ?? replaced))
        await this.#noteKept({ topicId, cause });
    }
  }

  /** Writes the notes in the bucket that give a period to inherited objects, and to those that a mirror has removed. */
  async #noteKept(removal: Removal): Promise<void> {
    const { invalidations, catalog, metadata, config, ports } = this.#options;
    const { topicId } = removal;
    const image = metadata.image();
    const rulesOf = (index: number): KeepingRule[] => removedTopicRules(image, topicId, index);
    // All partitions have the same reasons, and differ only in their epochs.
    if (rulesOf(0).length === 0 || config().caudalKeptRecordsMs === 0) return;
    let notes: TopicNotes | undefined;
    for await (const page of this.#removedObjects(removal))
      for (const [index, objects] of Map.groupBy(page, (object) => object.index)) {
        const rules = rulesOf(index);
        const kept = objects.filter(({ leaderEpoch }) =>
          rules.some(({ endEpoch }) => leaderEpoch < endEpoch),
        );
        if (kept.length === 0) continue;
        notes ??= new TopicNotes(await invalidations.list(topicId));
        notes.add(index, kept, rules, expiryTime(ports.clock));
      }
    if (notes === undefined) return;
    const topic =
      replacedTopicsIn(metadata.image()).get(topicId) ??
      (await catalog.nameOf(topicId)) ??
      (await invalidations.topicName(topicId, notes.listed));
    const sinceMs = ports.clock.wall();
    for (const note of notes.missing)
      await invalidations.write({ ...note, topicId, topic, sinceMs }, config().caudalKeptRecordsMs);
  }

  /** Returns a predicate that is true for an invalid object whose period has not ended. */
  async #keptObjects(topicId: TopicId): Promise<(object: RemovedObject) => boolean> {
    const { invalidations, config, ports } = this.#options;
    const invalidationsByIndex = Map.groupBy(await invalidations.list(topicId), ({ index }) => index);
    return (object) => {
      const known = invalidationsByIndex.get(object.index) ?? [];
      return isWithinPeriod(object, known, expiryTime(ports.clock), config().caudalKeptRecordsMs);
    };
  }

  /**
   * Lists the objects that a note names. After a fold, a partition with the same index may have been added again. Its
   * objects have later leader epochs, and are left out.
   */
  async *#removedObjects({ topicId, cause }: Removal): AsyncGenerator<RemovedObject[]> {
    const { calls, clusterId, metadata } = this.#options;
    const topic = storedTopic(metadata.image().topics, topicId);
    if (topic === undefined && cause === purged) {
      for await (const { objects } of calls.pages({ prefix: `${clusterPrefix(clusterId)}${topicId}/` }))
        yield objects.flatMap(({ key }) => {
          const index = Number(key.split('/')[2]);
          const object = parseObjectKey(partitionPrefix(clusterId, topicId, index), key);
          return object === undefined ? [] : [{ ...object, index }];
        });
      return;
    }
    for (const index of topic?.fold?.history.keys() ?? []) {
      // Epochs below `firstEpoch` belong to a removed partition with this index. At 0, there are no such epochs.
      const firstEpoch = firstLeaderEpochOf(topic!, index);
      if (firstEpoch === 0) continue;
      for await (const page of calls.objects(partitionPrefix(clusterId, topicId, index), 0, 1_000))
        yield page
          .filter(({ leaderEpoch }) => leaderEpoch < firstEpoch)
          .map((object) => ({ ...object, index }));
    }
  }

  async #findUnknown(): Promise<void> {
    const { calls, clusterId, metadata, ports } = this.#options;
    const prefix = clusterPrefix(clusterId);
    const listed: string[] = [];
    for await (const { folders } of calls.pages({ prefix, groupsFolders: true })) listed.push(...folders);
    const image = metadata.image();
    const unknown = listed.filter((folder) => isUnknownTopicFolder(image, folder.slice(prefix.length)));
    if (unknown.join() !== this.unknownPrefixes.join() && unknown.length > 0)
      ports.logger.warn('the bucket has objects of unknown topics; they are never deleted', {
        prefixes: unknown.slice(0, 20).join(),
        count: unknown.length,
      });
    this.unknownPrefixes = unknown;
  }
}
