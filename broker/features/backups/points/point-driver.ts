// Takes restore points while this node is the active controller:
//
//   list the points -> note the new number in the metadata as `begun` -> cut the logs, and let the leaders save them (`point-survey.ts`)
//     -> write the point -> note it as `number` -> delete the points and point files that are no longer needed
//
// An interrupted point leaves only unused point files behind. The next point deletes them.
//
// `../rules/points/point-schedule.ts` decides when a point is due, and `../rules/points/point-pruning.ts` decides what is deleted.

import type { BackupProgress } from '../../../../common/admin-api/backup-progress.ts';
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import { expiryTime, isTimeUncertain } from '../../../../common/port/clock.ts';
import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import { ProtocolError } from '../../../../common/protocol/protocol-error.ts';
import type { ConfigCache } from '../../../core/config/config-cache.ts';
import { type RestoreState, restoreStateOf } from '../../../core/metadata/feature-records/restore-state.ts';
import { type ControllerGate, ProposalError } from '../../../host/controller/controller-gate.ts';
import type { BrokerPorts } from '../../../ports.ts';
import type { UnguardedAccess } from '../../bucket/bucket-link.ts';
import { readPoints } from '../../bucket/invalid/invalid-objects.ts';
import type { InvalidReview } from '../../bucket/invalid/invalid-review.ts';
import type { Ownership } from '../../bucket/owner/ownership.ts';
import type { PointCatalog } from '../../bucket/points/point-catalog.ts';
import { type RestorePoint, partitionKey } from '../../bucket/rules/point-format.ts';
import { type ListedPoint, ownerOfPoint, pointId } from '../../bucket/rules/point-key.ts';
import { writerFrom, writerRecord } from '../../bucket/rules/point-writer.ts';
import type { Takeback } from '../../bucket/rules/restore-notes.ts';
import type { PointTopics } from '../../bucket/rules/saved-topics.ts';
import { hasOlderDisks } from '../rules/points/foreign-epochs.ts';
import {
  earlierPoints,
  neededForCluster,
  neededForTopics,
  needsPlan,
  oldestTimeOf,
  type PointPruning,
  pointsInUse,
  recentPoints,
  windowOf,
  pruningOf,
} from '../rules/points/point-pruning.ts';
import { erasuresOf, type PointErasure } from '../rules/points/point-erasure.ts';
import { PointSchedule } from '../rules/points/point-schedule.ts';
import { pointsOfWindow } from '../rules/points/recovery-window.ts';
import { claimBucket } from './give-back.ts';
import { OlderPoints } from './older-points.ts';
import { dropOutdatedKeys, eraseTopics } from './point-eraser.ts';
import { PointMeter } from './point-meter.ts';
import { PointSurvey, type SurveyContext } from './point-survey.ts';
import type { SavedLog } from '../../bucket/rules/points/saved-log-format.ts';
import { checkPointFiles, type FileCheck } from '../../bucket/points/file-check.ts';
import { mapInSteps } from '../../../../common/protocol/steps/steps.ts';
import type { WritePermission } from '../../bucket/rules/bucket-access.ts';

export interface PointDriverOptions extends Omit<SurveyContext, 'requireActive' | 'nextTime' | 'catchUp'> {
  readonly controller: ControllerGate;
  readonly configs: ConfigCache;
  readonly catalog: PointCatalog;
  readonly ownership: Ownership;
  readonly access: UnguardedAccess;
  readonly ports: Pick<BrokerPorts, 'clock' | 'logger' | 'random' | 'timers'>;
  /**
   * Reports the records that an unclean election or a restore has removed, and names the points that must stay for
   * them.
   */
  readonly review: InvalidReview;
  readonly isActive: () => boolean;
  readonly untilWritable: () => Promise<WritePermission>;
}

/** The newest intact point, compared with a listing of the point files. */
interface PreviousPoint extends Pick<FileCheck, 'destroyed' | 'unnamed'> {
  readonly key: string;
  readonly partitions: readonly SavedLog[];
}

class PointError extends Error {
  override readonly name = 'PointError';
}

const pointAttemptsMax = 3;
const deletionsInFlight = 8;

/** A point that nobody has asked for waits this long for the brokers to agree on the time. */
const timeWaitMs = 15_000;

export class PointDriver {
  readonly #options: PointDriverOptions;
  readonly #schedule = new PointSchedule();
  /** The keys of the points that the last pruning could not read. */
  #unreadKeys: ReadonlySet<string> = new Set();
  /** Undefined while this node is not the active controller. */
  #older: OlderPoints | undefined;
  #timeWaitEndsAt: number | undefined;
  #meter: PointMeter | undefined;

  constructor(options: PointDriverOptions) {
    this.#options = options;
  }

  get #state(): RestoreState {
    return restoreStateOf(this.#options.metadata.image());
  }

  /** Undefined unless a point is being written. */
  progress(): BackupProgress | undefined {
    return this.#meter && this.#meter.number > this.#state.number ? this.#meter.progress() : undefined;
  }

  /** Begins a point if one is due. */
  tick(): void {
    const { ports, config, isActive } = this.#options;
    if (!isActive()) {
      this.#older = undefined;
      return this.#schedule.standBy();
    }
    if (this.#awaitsTime()) return;
    const facts = { ...this.#state, intervalMs: config().caudalRemoteIntervalMs, wallMs: ports.clock.wall() };
    if (this.#schedule.beginIfDue(ports.clock.monotonic(), facts)) void this.#run();
  }

  /** The times of points never fall. So one point of a clock that is ahead would misdate all later ones. */
  #awaitsTime(): boolean {
    const { clock } = this.#options.ports;
    const nowMs = clock.monotonic();
    this.#timeWaitEndsAt = isTimeUncertain(clock) ? (this.#timeWaitEndsAt ?? nowMs + timeWaitMs) : undefined;
    return nowMs < (this.#timeWaitEndsAt ?? 0) && this.#state.asked <= this.#state.number;
  }

  async #run(): Promise<void> {
    try {
      for (let attempts = 1; (await this.#take()) === 'unsafe'; attempts++)
        if (attempts === pointAttemptsMax) throw new PointError('the uploads of restore points time out');
      this.#schedule.end({ kind: 'written' });
    } catch (error) {
      if (![PointError, ObjectStoreError, ProposalError, ProtocolError].some((kind) => error instanceof kind))
        throw error;
      const problem = (error as Error).message;
      if (this.#options.isActive()) await this.#report(problem);
      this.#schedule.end({ kind: 'failed', problem });
    } finally {
      this.#meter = undefined;
    }
  }

  /** Logs a failure. If somebody has asked for the point, the metadata gets the reason, which ends their wait. */
  async #report(problem: string): Promise<void> {
    const { begun, asked, number, adopts } = this.#state;
    if (!this.#schedule.isRepeated(problem))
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
    // `adopts` is the number of the point that was asked for with `--adopt-bucket`. The permission ends when that point has begun.
    if (ownership.problem?.reason !== 'superseded' || adopts <= begun) return points;
    await ownership.listAgain();
    const image = metadata.image();
    // The rival may have withdrawn its term, or a person may have deleted it.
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

  /**
   * A point is `unsafe` if one of its puts got no answer from a server that ignores checksums. That put may still arrive, with wrong
   * bytes. Such a point does not count, and the next one reuses its point files.
   */
  async #take(): Promise<'written' | 'unsafe'> {
    const { ports, store, ownership, untilWritable, configs, metadata } = this.#options;
    const points = await this.#listAsOwner();
    // The listing shows whether this cluster still owns the bucket. If it does not, `judge` sets `ownership.problem`.
    ownership.judge(points);
    if (ownership.ownsPoints) {
      const permission = await untilWritable();
      if (permission.kind === 'refused') throw new PointError(permission.reason);
    } else if (ownership.problem !== undefined) throw new PointError(ownership.problem.message);
    const { owner, ownerSinceMs, begun, timeMs: lastTimeMs } = this.#state;
    const number = begun + 1;
    await this.#note(begun, { begun: number });
    const requireActive = (): void => {
      if (!this.#options.isActive() || this.#state.begun > number)
        throw new PointError('the controller has changed');
    };
    // Partitions with an earlier time count as failed, so the time must rise even if the clock does not.
    let timeMs = Math.max(lastTimeMs, points.at(-1)?.timeMs ?? 0);
    const nextTime = (): number => (timeMs = Math.max(Math.floor(ports.clock.wall()), timeMs + 1));
    const catchUp = (): Promise<void> => this.#note(number, { begun: number });
    const id = pointId(owner, number);
    const previous = await this.#previous(points);
    this.#meter = new PointMeter(ports.clock, number);
    const ask = this.#meter.watching(this.#options.ask);
    const context = { ...this.#options, ask, requireActive, nextTime, catchUp };
    const surveyed = await new PointSurvey(context, id, previous.partitions).run();
    const writer = writerFrom(configs, metadata.image(), {
      owner: ownerOfPoint({ id }),
      sinceMs: ownerSinceMs,
    });
    const point = { ...surveyed, metadata: [...surveyed.metadata, writerRecord(writer)] };
    requireActive();
    const written = await store.write(id, point);
    this.#options.catalog.remember(written, point);
    if (written.mayBeReplaced) return 'unsafe';
    this.#options.review.onPointWritten(timeMs);
    const { failedPartitions, isCut } = written;
    const all = [...points, written];
    const window = windowOf(this.#options.config(), expiryTime(ports.clock));
    await this.#note(number, {
      number,
      timeMs,
      failedPartitions,
      oldestMs: oldestTimeOf(all, pointsOfWindow(all, window), ownerSinceMs),
      oldestOf: number,
      // All replicas of a restore are downloaded, so the point that the restore wrote need not stay.
      ...(!needsPlan(metadata.image()) && { plan: '' }),
    });
    const fields = { number, partitions: point.partitions.length, failedPartitions, isCut };
    ports.logger[failedPartitions === 0 ? 'info' : 'warn']('a restore point is written', fields);
    // Ownership is checked again before deletions, because a restore that has begun meanwhile needs the older point files.
    ownership.judge(await store.list(id));
    if (ownership.problem === undefined) await this.#deleteOthers(all, point, previous, context);
    return 'written';
  }

  /**
   * Returns the partitions of the newest intact point. A partition with a missing point file is left out, so that it is
   * copied again.
   */
  async #previous(points: readonly ListedPoint[]): Promise<PreviousPoint> {
    const { store, ports } = this.#options;
    const report = ({ key }: ListedPoint): void =>
      ports.logger.error('a restore point is damaged; the next one replaces it', { key });
    for (const listed of points.toReversed()) {
      const point = await store.read(listed);
      if (point === undefined) {
        report(listed);
        continue;
      }
      const { lastLost, ...files } = await checkPointFiles(store, point.partitions);
      if (lastLost.size > 0) report(listed);
      const partitions = point.partitions.filter((saved) => !lastLost.has(partitionKey(saved)));
      return { key: listed.key, partitions, ...files };
    }
    return { key: '', partitions: [], ...(await checkPointFiles(store, [])) };
  }

  /** Reviews the invalid records, and decides what is deleted. `newest` is the content of the last of `points`. */
  async #planPruning(
    points: readonly ListedPoint[],
    newest: RestorePoint,
    destroyed: ReadonlySet<string>,
  ): Promise<PointPruning & { readonly erasures: readonly PointErasure[] }> {
    const { store, review, ports, config, catalog, metadata } = this.#options;
    const nowMs = expiryTime(ports.clock);
    const last = points.at(-1)!;
    const recent = recentPoints(points, this.#state, config(), nowMs);
    const olderPoints = (this.#older ??= new OlderPoints(store, catalog));
    const others = points.filter((point) => point !== last && !recent.includes(point));
    const older = await olderPoints.learn(others, points);
    const intact = [...(await readPoints(store, recent, newest)), { listed: last, point: newest }];
    const listing = { clusterId: store.clusterId, points, intact, older };
    const topics = await catalog.topicsOf(points);
    const topicsIn = (some: readonly { readonly listed: ListedPoint }[]): PointTopics[] =>
      topics.filter(({ listed }) => some.some((one) => one.listed === listed));
    const readable = topicsIn([...older.points, ...intact]).map(({ listed }) => listed);
    const ofWindow = pointsOfWindow(readable, windowOf(config(), nowMs));
    const onUnread = (listed: ListedPoint): void => olderPoints.forget(listed);
    const neededWhole = [
      ...neededForCluster(listing, this.#state.plan, config(), nowMs),
      ...neededForTopics(points, topics, metadata.image(), nowMs - config().caudalRemoteDeletedTopicsMs),
    ];
    const neededOthers = [
      ...ofWindow,
      ...earlierPoints(points, config()),
      ...(await review.run({ recent: intact, older: topicsIn(older.points), onUnread }, destroyed)),
    ];
    // Damaged points can shorten the reach that the note of this point has announced.
    if (ofWindow.length > 0)
      await this.#note(last.number, {
        reviewed: last.number,
        oldestMs: oldestTimeOf(points, ofWindow, this.#state.ownerSinceMs),
      });
    const changeable = new Set(neededOthers.map(({ key }) => key));
    for (const { key } of neededWhole) changeable.delete(key);
    const erases = config().caudalRemoteDeletedTopicsMs === 0;
    return {
      ...pruningOf(listing, [...neededWhole, ...neededOthers], this.#unreadKeys),
      erasures: erases ? erasuresOf(topics, changeable, review.found, nowMs) : [],
    };
  }

  /**
   * Removes erased topics from the points that stay, deletes the other points, and then the point files that no kept point uses. In
   * this order, a crash leaves no point without its point files.
   */
  async #deleteOthers(
    all: readonly ListedPoint[],
    newest: RestorePoint,
    previous: PreviousPoint,
    checks: Pick<SurveyContext, 'requireActive' | 'catchUp'>,
  ): Promise<void> {
    const { store, ports, metadata } = this.#options;
    let points = await dropOutdatedKeys(store, all, pointsInUse(all, metadata.image()));
    let pruning = await this.#planPruning(points, newest, previous.destroyed);
    if (pruning.erasures.length > 0) {
      points = await eraseTopics({ ...checks, store, logger: ports.logger }, points, pruning.erasures);
      pruning = await this.#planPruning(points, newest, previous.destroyed);
    }
    this.#unreadKeys = pruning.unreadKeys;
    const deleteAll = (keys: Iterable<string>): Promise<void> =>
      processInParallel(
        keys,
        () => deletionsInFlight,
        (key) => store.delete(key),
      );
    await deleteAll(pruning.pointKeys);
    // While the previous point stays, only files that it does not name can go. That saves a second listing.
    const wasReplaced = previous.key !== '' && !points.some(({ key }) => key === previous.key);
    if (previous.unnamed !== undefined && !wasReplaced && !pruning.pointKeys.includes(previous.key)) {
      const needless = mapInSteps(previous.unnamed, (key) => (pruning.isNeedless(key) ? key : []));
      return deleteAll((await store.inSlices(needless)).flat());
    }
    await store.visitPointFiles((files) => deleteAll(files.map(({ key }) => key).filter(pruning.isNeedless)));
  }
}
