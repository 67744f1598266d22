// Takes restore points while this node is the active controller: every `caudal.remote.interval.ms`, and when an administrator asks.
//
//   list the points -> note the new number in the metadata -> survey -> write the point -> note it -> delete what no kept point needs
//
// An interrupted point leaves only unused point files behind. The next point deletes them.
//
// - The *owner* names the cluster that may change the bucket. A restored cluster keeps its cluster id, so each restore
//   draws a new owner name, which begins the ids of its restore points.
// - The *plan* of a cluster restore is the restore point that it writes first. It fixes the end of each log, and all
//   brokers download from it (`../restore/restore-plan.ts`).
// - The *survey* asks the leaders to save their partitions, and collects the results (`point-survey.ts`).
// Points are numbered, and the metadata has three numbers. `begun` is the last point that was started, and `number` is
// the last one that was written. `asked` is the point that an administrator or a stopping broker waits for.
// A topic is *purged* when its deletion becomes final, so that it can no longer be undeleted.

import { assert } from '../../../../common/base/assert.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import type { SavedPartition } from '../../../../common/protocol/generated/record/saved-partition.ts';
import { ProtocolError } from '../../../../common/protocol/protocol-error.ts';
import type { ConfigCache } from '../../../core/config/config-cache.ts';
import type { BrokerConfig } from '../../../core/config/config-tables.ts';
import type { Takeback } from '../../bucket/rules/restore-notes.ts';
import {
  bucketDirectoryId,
  type RestoreState,
  restoreStateOf,
} from '../../../core/metadata/feature-records/restore-state.ts';
import { isRunning, topicRestoresIn } from '../../../core/metadata/feature-records/topic-restores.ts';
import { storedTopics } from '../../../core/metadata/topics.ts';
import type { RestorePoint } from '../../bucket/rules/point-format.ts';
import {
  pointFileKey,
  type ListedPoint,
  ownerOfPoint,
  pointId,
  pointsToKeep,
  writerOfPointFile,
} from '../../bucket/rules/point-key.ts';
import { inheritedAfter, writerFrom, writerRecord } from '../../bucket/rules/point-writer.ts';
import { lastPointsOfTopics } from '../../bucket/rules/saved-topics.ts';
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import type { BrokerPorts } from '../../../ports.ts';
import { type ControllerGate, ProposalError } from '../../../host/controller/controller-gate.ts';
import type { UnguardedAccess } from '../../bucket/bucket-link.ts';
import { readPoints } from '../../bucket/invalid/invalid-objects.ts';
import type { InvalidReview } from '../../bucket/invalid/invalid-review.ts';
import type { Ownership } from '../../bucket/owner/ownership.ts';
import { claimBucket, hasOlderDisks } from './give-back.ts';
import type { PointCatalog } from '../../bucket/points/point-catalog.ts';
import type { PointStore } from '../../bucket/points/point-store.ts';
import { PointSurvey, type SurveyContext } from './point-survey.ts';

export interface PointDriverOptions extends Omit<SurveyContext, 'requireActive'> {
  readonly controller: ControllerGate;
  readonly config: () => BrokerConfig;
  readonly configs: ConfigCache;
  readonly store: PointStore;
  readonly catalog: PointCatalog;
  readonly ownership: Ownership;
  readonly access: UnguardedAccess;
  readonly ports: Pick<BrokerPorts, 'clock' | 'logger' | 'random'>;
  /**
   * Reports the records that an unclean election or a restore has removed, and names the points that must stay for
   * them.
   */
  readonly review: InvalidReview;
  readonly isActive: () => boolean;
  /** Waits until the cluster may write objects, or resolves to the reason why it cannot. */
  readonly writeProblem: () => Promise<string | undefined>;
}

class PointError extends Error {
  override readonly name = 'PointError';
}

/**
 * When a point is overdue, a new controller gives the brokers this time to start. It is also the pause before a failed
 * point is retried.
 */
const restMs = 60_000;
const pointAttemptsMax = 3;
const deletionsInFlight = 8;
/**
 * `#earlierPoints` keeps points up to this age, in intervals. It is a little below two, so that regular points are
 * still deleted after two intervals, although they are not exactly on time.
 */
const earlierPointIntervals = 1.9;

export class PointDriver {
  readonly #options: PointDriverOptions;
  #activeSince: number | undefined;
  #lastAttempt: { readonly at: number; readonly problem: string | undefined } | undefined;
  #isRunning = false;
  /** The keys of the points that the last round of deletions could not read. */
  #unreadKeys: ReadonlySet<string> = new Set();

  constructor(options: PointDriverOptions) {
    this.#options = options;
  }

  get #state(): RestoreState {
    return restoreStateOf(this.#options.metadata.image());
  }

  /** Begins a point if one is due. */
  tick(): void {
    const now = this.#options.ports.clock.monotonic();
    this.#activeSince = this.#options.isActive() ? (this.#activeSince ?? now) : undefined;
    if (this.#activeSince === undefined && !this.#isRunning) this.#lastAttempt = undefined;
    if (this.#activeSince !== undefined && !this.#isRunning && this.#isDue(now, this.#activeSince))
      void this.#run(now);
  }

  #isDue(now: number, activeSince: number): boolean {
    const { asked, number, timeMs } = this.#state;
    const intervalMs = this.#options.config().caudalRemoteIntervalMs;
    const last = this.#lastAttempt;
    if (asked > number) return true;
    if (last !== undefined)
      return now - last.at >= Math.min(intervalMs, last.problem === undefined ? Infinity : restMs);
    const isOld = number > 0 && this.#options.ports.clock.wall() - timeMs >= intervalMs;
    return now - activeSince >= Math.min(intervalMs, isOld ? restMs : Infinity);
  }

  async #run(at: number): Promise<void> {
    this.#isRunning = true;
    let problem: string | undefined;
    try {
      for (let attempts = 1; !(await this.#take()); attempts++)
        if (attempts === pointAttemptsMax) throw new PointError('the uploads of restore points time out');
    } catch (error) {
      if (![PointError, ObjectStoreError, ProposalError, ProtocolError].some((kind) => error instanceof kind))
        throw error;
      problem = (error as Error).message;
      if (this.#options.isActive()) await this.#report(problem);
    }
    this.#lastAttempt = { at, problem };
    this.#isRunning = false;
  }

  /** Logs a failure. If somebody has asked for the point, the metadata gets the reason, which ends their wait. */
  async #report(problem: string): Promise<void> {
    const { begun, asked, number, adopts } = this.#state;
    if (problem !== this.#lastAttempt?.problem)
      this.#options.ports.logger.error('a restore point has failed', { reason: problem });
    try {
      if (asked > number) await this.#note(begun, { asked: 0, problem, ...(adopts > 0 && { adopts: 0 }) });
    } catch (error) {
      if (!(error instanceof ProposalError || error instanceof PointError)) throw error;
    }
  }

  /**
   * Changes the state of restore points in the metadata. `begun` fences the change: it fails if a later point has
   * begun.
   */
  async #note(begun: number, changes: Partial<RestoreState>, takeback?: Takeback): Promise<void> {
    if (
      !(await this.#options.controller.propose('noteRestorePoint', {
        begun,
        changes,
        ...(takeback && { takeback }),
      }))
    )
      throw new PointError('another controller has begun a restore point');
  }

  /** Lists the points. If another cluster owns them and an administrator has asked for it, this cluster first takes them back. */
  async #listAsOwner(): Promise<ListedPoint[]> {
    const { ports, store, ownership, metadata } = this.#options;
    const points = await store.list();
    ownership.judge(points);
    const { adopts, begun } = this.#state;
    if (ownership.problem?.reason !== 'superseded' || adopts <= begun) return points;
    await ownership.listAgain();
    const image = metadata.image();
    // The rival may have withdrawn its term, or a person has deleted it.
    if (ownership.ownsPoints && ownership.rival === undefined) return points;
    if (hasOlderDisks(image, points) || ownership.rival !== undefined)
      throw new PointError(
        'The disks are older than the bucket, or a copy of them has it, so this cluster cannot adopt it: its new records could mix with the newer objects. The runbook has the next steps.',
      );
    const { claim, takeback } = await claimBucket({ ...this.#options, image, points });
    const owner = ownerOfPoint(claim);
    const changes = { owner, ownerSinceMs: Math.ceil(ports.clock.wall()), begun: claim.number, number: 0 };
    await this.#note(begun, changes, takeback);
    ports.logger.warn('this cluster has taken its bucket back', {
      from: ownerOfPoint(points.at(-1)!),
      owner,
    });
    return store.list();
  }

  /** Resolves to false if a late put can still damage the point. That point does not count, and the next one reuses its point files. */
  async #take(): Promise<boolean> {
    const { ports, store, ownership, writeProblem, configs, metadata } = this.#options;
    const points = await this.#listAsOwner();
    // The listing shows whether this cluster still owns the bucket. If it does not, `judge` sets `ownership.problem`.
    ownership.judge(points);
    const problem = ownership.ownsPoints ? await writeProblem() : ownership.problem?.message;
    if (problem !== undefined) throw new PointError(problem);
    const { owner, ownerSinceMs, begun, timeMs: lastTimeMs } = this.#state;
    const number = begun + 1;
    await this.#note(begun, { begun: number });
    const requireActive = (): void => {
      if (!this.#options.isActive() || this.#state.begun > number)
        throw new PointError('the controller has changed');
    };
    // Partitions with an earlier time count as failed, so the time must rise even if the clock does not.
    const timeMs = Math.max(Math.floor(ports.clock.wall()), lastTimeMs + 1, (points.at(-1)?.timeMs ?? 0) + 1);
    const id = pointId(owner, number);
    const files = await store.listPointFiles();
    const previous = await this.#previous(points, files);
    const surveyed = await new PointSurvey({ ...this.#options, requireActive }, id, timeMs, previous).run();
    const writer = writerFrom(configs, metadata.image(), {
      owner: ownerOfPoint({ id }),
      sinceMs: ownerSinceMs,
    });
    const point = { ...surveyed, metadata: [...surveyed.metadata, writerRecord(writer)] };
    requireActive();
    const written = await store.write(id, point);
    this.#options.catalog.remember(written, point);
    if (written.mayBeReplaced) return false;
    this.#options.review.onPointWritten(timeMs);
    const { failedPartitions } = written;
    await this.#note(number, {
      number,
      timeMs,
      failedPartitions,
      ...(!this.#awaitsDownloads() && { plan: '' }),
    });
    const fields = { number, partitions: point.partitions.length, failedPartitions };
    ports.logger[failedPartitions === 0 ? 'info' : 'warn']('a restore point is written', fields);
    // Ownership is checked again before deletions, because a restore that has begun meanwhile needs the older point files.
    ownership.judge(await store.list(id));
    if (ownership.problem === undefined) await this.#deleteOthers([...points, written], point, files);
    return true;
  }

  /**
   * Returns the partitions of the newest intact point. A partition with a missing point file is left out, so that it is
   * copied again.
   */
  async #previous(
    points: readonly ListedPoint[],
    files: ReadonlyMap<string, number>,
  ): Promise<SavedPartition[]> {
    const { store, ports } = this.#options;
    for (const listed of points.toReversed()) {
      const point = await store.read(listed);
      const whole = point?.partitions.filter((saved) => store.missingPointFiles(saved, files).length === 0);
      if (whole === undefined || whole.length < point!.partitions.length)
        ports.logger.error('a restore point is damaged; the next one replaces it', { key: listed.key });
      if (whole !== undefined) return whole;
    }
    return [];
  }

  /**
   * True while a replica has not been downloaded after a restore. The plan of that restore must then stay in the
   * bucket. The metadata gives that replica the log directory `bucketDirectoryId`.
   */
  #awaitsDownloads(): boolean {
    return storedTopics(this.#options.metadata.image().topics).some(({ partitions }) =>
      partitions.some(({ directories }) => directories.includes(bucketDirectoryId)),
    );
  }

  /**
   * Returns the points that topics need: the last point of each purged topic, for `caudal.remote.deleted.topics.ms`,
   * and the sources of running topic restores.
   */
  async #neededForTopics(points: readonly ListedPoint[]): Promise<ListedPoint[]> {
    const { ports, catalog, config, metadata } = this.#options;
    const last = lastPointsOfTopics(await catalog.topicsOf(points));
    const oldestMs = ports.clock.wall() - config().caudalRemoteDeletedTopicsMs;
    const running = topicRestoresIn(metadata.image()).filter(isRunning);
    // A restore without a plan may choose any point.
    const isInUse = ({ key }: ListedPoint): boolean =>
      running.some(({ plan }) => plan === undefined || plan.pointKey === key);
    return [...last.filter(({ timeMs }) => timeMs > oldestMs), ...points.filter(isInUse)];
  }

  /**
   * In a rolling restart, each broker asks for a last point. These points must not replace the earlier ones, which a
   * user needs after a mistake. So the two oldest complete points of the last two intervals stay. An administrator who
   * must erase a topic can turn this off by lowering `caudal.remote.deleted.topics.ms`.
   */
  #earlierPoints(points: readonly ListedPoint[]): ListedPoint[] {
    const { caudalRemoteStopWaitMs, caudalRemoteIntervalMs, caudalRemoteDeletedTopicsMs } =
      this.#options.config();
    if (caudalRemoteStopWaitMs === 0) return [];
    const ageMsMax = Math.min(earlierPointIntervals * caudalRemoteIntervalMs, caudalRemoteDeletedTopicsMs);
    const oldestMs = points.at(-1)!.timeMs - ageMsMax;
    return points
      .filter(({ timeMs, failedPartitions }) => timeMs > oldestMs && failedPartitions === 0)
      .slice(0, 2);
  }

  /**
   * Deletes the points that need not stay, and then the point files that no kept point uses. In this order, a crash leaves
   * no point without its point files. `point files` were listed before the leaders saved the newest point.
   */
  async #deleteOthers(
    points: readonly ListedPoint[],
    newest: RestorePoint,
    files: ReadonlyMap<string, number>,
  ): Promise<void> {
    const { store, review, ports, config } = this.#options;
    const last = points.at(-1)!;
    const intact = [...(await readPoints(store, points.slice(0, -1))), { listed: last, point: newest }];
    // `pointsToKeep` returns the newest point, and the two newest ones without failed partitions.
    const kept = new Set([...pointsToKeep(points), ...points.filter(({ key }) => key === this.#state.plan)]);
    for (const listed of this.#earlierPoints(points)) kept.add(listed);
    // A takeover may be a mistake. So the points of other owners stay for the period of kept records.
    for (const listed of inheritedAfter(ports.clock.wall() - config().caudalKeptRecordsMs, intact))
      kept.add(listed);
    for (const listed of await this.#neededForTopics(points)) kept.add(listed);
    for (const listed of await review.run(intact, files)) kept.add(listed);
    // A point may be damaged only for a moment, and nobody knows what it has. So it gets one more round, and keeps all point files that it may use.
    const unread = points.filter((point) => !intact.some(({ listed }) => listed === point));
    for (const listed of unread) if (!this.#unreadKeys.has(listed.key)) kept.add(listed);
    this.#unreadKeys = new Set(unread.map(({ key }) => key));
    const lastUnreadId = unread.findLast((listed) => kept.has(listed))?.id ?? '';
    // `writer` is the id of the point that wrote a point file, and ids sort by age. A kept point that could not be read may
    // use any point file up to its own id.
    const mayGo = (writer: string | undefined): boolean =>
      writer !== undefined && lastUnreadId < writer && writer < last.id;
    const needless = new Set(files.keys().filter((key) => mayGo(writerOfPointFile(key))));
    for (const { point } of intact.filter(({ listed }) => kept.has(listed)))
      for (const saved of point.partitions)
        for (const file of saved.files) needless.delete(pointFileKey(store.clusterId, saved, file));
    assert(kept.has(last), 'the newest restore point is never deleted');
    assert(
      newest.partitions.every((saved) =>
        saved.files.every((file) => !needless.has(pointFileKey(store.clusterId, saved, file))),
      ),
      'no copy of the newest restore point is deleted',
    );
    const deleteAll = (keys: Iterable<string>): Promise<void> =>
      processInParallel(
        keys,
        () => deletionsInFlight,
        (key) => store.delete(key),
      );
    await deleteAll(points.filter((point) => !kept.has(point)).map(({ key }) => key));
    await deleteAll(needless);
  }
}
