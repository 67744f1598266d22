// Keeps a sync loop for each mirror while this node is the active controller, and adds their findings to the surveys.

import type { TopicId } from '../../../../common/base/brand.ts';
import {
  surveyMirrorApi,
  surveyMirrorRequest,
  type SurveyMirrorRequest,
  surveyMirrorResponse,
  type SurveyMirrorResponse,
} from '../../../../common/protocol/generated/survey-mirror.ts';
import type { MetadataDelta } from '../../../core/metadata/delta.ts';
import {
  mirrorNamed,
  mirrorNotesResourceType,
  mirrorSettingsResourceType,
  mirrorsIn,
} from '../../../core/metadata/feature-records/mirrors.ts';
import { schemasTopicName } from '../../../core/metadata/feature-records/schemas-topic.ts';
import type { BrokerCalls } from '../../../host/broker-calls.ts';
import { type ControllerGate, ProposalError } from '../../../host/controller/controller-gate.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';
import type { MirrorDriver } from '../driver/mirror-driver.ts';
import type { MirrorWorker } from '../mirror-worker.ts';
import { SyncLoop, type SyncLoopOptions } from './sync-loop.ts';

export interface SyncWorkerOptions
  extends Pick<SyncLoopOptions, 'ports' | 'tasks' | 'clusterId' | 'image' | 'configs' | 'sources'> {
  readonly controller: ControllerGate;
  readonly isActiveController: () => boolean;
  readonly replicas: Pick<ReplicaManager, 'visibleTopicByName'>;
  readonly driver: Pick<MirrorDriver, 'reports' | 'lastReports'>;
  /** The worker closes it. */
  readonly calls: BrokerCalls;
}

/** An election need not change the metadata, so the worker looks at the role of this node at intervals. */
const roleCheckMs = 250;
const reportsWaitMs = 500;

export class SyncWorker implements MirrorWorker {
  readonly #options: SyncWorkerOptions;
  readonly #loops = new Map<string, SyncLoop>();
  /** As the last look has found it. Only the active controller has loops. */
  #isActive = false;

  constructor(options: SyncWorkerOptions) {
    this.#options = options;
    options.tasks.repeat(this.#checkRole(), () => this.#checkRole());
  }

  onMetadata(delta: MetadataDelta): void {
    if (!this.#isActive) return;
    for (const { type, name } of delta.configs.changedResources)
      if (type === mirrorSettingsResourceType || type === mirrorNotesResourceType) this.#follow(name);
    for (const [id, change] of delta.topics.changed) {
      const before = change.before?.mirror;
      const mirror = this.#options.image().topics.visibleById.get(id)?.mirror;
      const hasNewPhase = before !== undefined && mirror !== undefined && before.phase !== mirror.phase;
      if (hasNewPhase && (mirror.phase === 'holding' || mirror.phase === 'copying'))
        this.#loops.get(mirror.mirror)?.hurry();
    }
  }

  survey({ name }: SurveyMirrorRequest, answer: SurveyMirrorResponse): void {
    const schemas = this.#options.replicas.visibleTopicByName(schemasTopicName);
    if (schemas?.replicas[0]?.leader?.stored.log.logEndOffset === 0) answer.emptySchemasTopicId = schemas.id;
    const loop = this.#loops.get(name);
    if (loop === undefined) return;
    answer.syncedOffset = loop.syncedOffset;
    answer.problems = [...answer.problems, ...loop.problems];
  }

  close(): void {
    this.#closeLoops();
    this.#options.calls.close();
  }

  #closeLoops(): void {
    for (const loop of this.#loops.values()) loop.close();
    this.#loops.clear();
  }

  #checkRole(): number {
    const { image, isActiveController } = this.#options;
    const isActive = isActiveController();
    if (!isActive) this.#closeLoops();
    else if (!this.#isActive) for (const { name } of mirrorsIn(image())) this.#follow(name);
    this.#isActive = isActive;
    for (const [name, loop] of this.#loops) loop.onReports(this.#options.driver.lastReports(name));
    return roleCheckMs;
  }

  /** The mirror was created, changed or deleted. */
  #follow(name: string): void {
    const loop = this.#loops.get(name);
    if (mirrorNamed(this.#options.image(), name) === undefined) {
      loop?.close();
      this.#loops.delete(name);
    } else if (loop === undefined) this.#loops.set(name, new SyncLoop(this.#loopOptions(), name));
    else loop.hurry();
  }

  #loopOptions(): SyncLoopOptions {
    const { ports, tasks, clusterId, image, configs, sources, controller, isActiveController } =
      this.#options;
    return {
      ports,
      tasks,
      clusterId,
      image,
      configs,
      sources,
      // A command that is a function cannot be sent to another node.
      propose: (decide) =>
        isActiveController()
          ? controller.propose('syncMirror', decide)
          : Promise.reject(new ProposalError('not-controller', 'another node is the active controller')),
      reports: (mirror) => this.#options.driver.reports(mirror, reportsWaitMs),
      isSchemasTopicEmpty: (mirror, topicId) => this.#isSchemasTopicEmpty(mirror, topicId),
    };
  }

  async #isSchemasTopicEmpty(name: string, topicId: TopicId): Promise<boolean | undefined> {
    const { image, calls } = this.#options;
    const leader = image().topics.visibleById.get(topicId)?.partitions[0]?.leader;
    if (leader === undefined || leader < 0) return undefined;
    const answer = await calls.ask(
      leader,
      surveyMirrorApi,
      surveyMirrorRequest({ name, storesLayouts: true }),
      (request) => {
        const own = surveyMirrorResponse({});
        this.survey(request, own);
        return Promise.resolve(own);
      },
    );
    return answer && answer.emptySchemasTopicId === topicId;
  }
}
