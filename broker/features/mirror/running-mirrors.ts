// Composes the work of a broker for mirrors. Only a broker whose cluster has a mirror loads this file.
//
// See `docs/internals/mirror.md#phases`.

import type { MetricRegistry } from '../../../common/base/metrics.ts';
import {
  type SurveyMirrorRequest,
  surveyMirrorResponse,
  type SurveyMirrorResponse,
} from '../../../common/protocol/generated/survey-mirror.ts';
import type { MetadataDelta } from '../../core/metadata/delta.ts';
import { BrokerCalls } from '../../host/broker-calls.ts';
import { MirrorDriver } from './driver/mirror-driver.ts';
import { MirrorRequests } from './driver/mirror-requests.ts';
import { MirrorCopies } from './copy/mirror-copies.ts';
import { CutSearches } from './cut/cut-searches.ts';
import { WriteForwarder } from './forward/write-forwarder.ts';
import { MirrorGroupWorker } from './groups/group-worker.ts';
import type { LogCuts } from './leader/log-cuts.ts';
import type { MirrorWorker } from './mirror-worker.ts';
import { MirrorSources } from './source/mirror-sources.ts';
import { ReservedNames } from './sync/reserved-names.ts';
import { SyncWorker } from './sync/sync-worker.ts';
import { observeMirrors } from './gauges.ts';
import { LogLimiter } from '../../server/log-limiter.ts';
import { type BrokerContext, isActiveController } from '../../parts/context.ts';
import type { GroupsPart } from '../../parts/groups.ts';
import type { PartitionsPart } from '../../parts/partitions.ts';
import type { ProducePath } from '../../parts/produce.ts';
import type { ProtectionPart } from '../protection/part.ts';
import type { ShareGroupsPart } from '../share-groups/part.ts';
import type { MirrorMemberGate } from './groups/mirror-member-gate.ts';
import type { TieredStorage } from '../tiering/tiered-storage.ts';
import type { Tasks } from '../../../common/flow/tasks.ts';

export interface MirrorDependencies {
  readonly context: BrokerContext;
  readonly partitions: PartitionsPart<TieredStorage>;
  readonly produce: ProducePath;
  readonly groups: GroupsPart;
  readonly shareGroups: ShareGroupsPart;
  readonly protection: ProtectionPart['protection'];
}

export class RunningMirrors {
  readonly sources: MirrorSources;
  readonly requests: MirrorRequests;
  readonly copies: MirrorCopies;
  readonly forwarder: WriteForwarder;
  readonly reservedNames: ReservedNames;
  readonly #cuts: CutSearches;
  readonly #image: BrokerContext['image'];
  readonly #driver: MirrorDriver;
  readonly #workers: MirrorWorker[] = [];

  /** The owner cancels `tasks` before it calls `close`. */
  constructor(
    dependencies: MirrorDependencies,
    memberGate: MirrorMemberGate,
    logCuts: LogCuts,
    tasks: Tasks,
  ) {
    const { partitions } = dependencies;
    const context = { ...dependencies.context, tasks };
    const { clusterId } = context.storage.identity;
    this.sources = new MirrorSources({ ...context, clusterId });
    const driver = new MirrorDriver({
      ...context,
      isActiveController: () => isActiveController(context),
      calls: new BrokerCalls({ ...context, peers: context.cluster.peers?.('mirror-surveys') }),
      surveyHere: (request) => this.survey(request),
    });
    this.#image = () => context.image();
    this.#driver = driver;
    this.reservedNames = new ReservedNames({
      timers: context.ports.timers,
      image: this.#image,
      logger: new LogLimiter({ ...context.ports, linesPerPeriod: 5, periodMs: 60_000 }),
    });
    const voterIds = (): readonly number[] => context.node?.voterIds() ?? [];
    this.requests = new MirrorRequests({ ...context, clusterId, voterIds, driver, sources: this.sources });
    this.#workers.push(driver);
    this.copies = new MirrorCopies({
      ...context,
      sources: this.sources,
      pool: context.storage.pool,
      replicas: partitions.replicas,
      reads: partitions.backgroundReads,
      lookUps: partitions.lookUps,
      tiered: partitions.tiered,
      writesInFlight: (leader) => this.forwarder.writesInFlight(leader),
    });
    dependencies.protection.dependencies.sourceEnds.of = (leader) => this.copies.sourceEndOf(leader);
    this.forwarder = new WriteForwarder({
      ...context,
      sources: this.sources,
      isCopyCurrent: (leader) => this.copies.isCurrent(leader),
      hasReplacements: (leader) => this.copies.hasReplacements(leader),
      isMissingAtSource: (leader) => this.copies.isMissingAtSource(leader),
    });
    this.#workers.push(
      this.copies,
      this.forwarder,
      new SyncWorker({
        ...context,
        clusterId,
        driver,
        sources: this.sources,
        isActiveController: () => isActiveController(context),
        replicas: partitions.replicas,
        calls: new BrokerCalls({ ...context, peers: context.cluster.peers?.('mirror-sync') }),
      }),
    );
    this.#cuts = new CutSearches({
      ...context,
      logCuts,
      clusterId,
      sources: this.sources,
      replicas: partitions.replicas,
      reads: partitions.backgroundReads,
      lookUps: partitions.lookUps,
      tiered: partitions.tiered,
    });
    this.#workers.push(groupWorkerOf({ ...dependencies, context }, this.sources, memberGate));
  }

  observe(registry: MetricRegistry): void {
    const { copies, forwarder } = this;
    observeMirrors({ image: this.#image, driver: this.#driver, copied: copies.tally, forwarder }, registry);
  }

  onMetadata(delta: MetadataDelta): void {
    for (const worker of this.#workers) worker.onMetadata(delta);
  }

  onLateLeader(topic: string): void {
    for (const worker of this.#workers) worker.onLateLeader?.(topic);
  }

  survey(request: SurveyMirrorRequest): SurveyMirrorResponse {
    if (request.cutTopics.length > 0) return surveyMirrorResponse({ cuts: this.#cuts.found(request) });
    const answer = surveyMirrorResponse({});
    for (const worker of this.#workers) worker.survey?.(request, answer);
    return answer;
  }

  close(): void {
    this.#cuts.close();
    for (const worker of this.#workers) worker.close();
  }
}

function groupWorkerOf(
  { context, partitions, groups, shareGroups }: MirrorDependencies,
  sources: MirrorSources,
  memberGate: MirrorMemberGate,
): MirrorWorker {
  const { ports, tasks, image, config, internalTopics } = context;
  const worker = new MirrorGroupWorker({
    ...ports,
    tasks,
    image,
    config,
    internalTopics,
    sources,
    replicas: partitions.replicas,
    leaderOffsets: partitions.leaderOffsets,
    groups: groups.groups,
    stateWorker: shareGroups.stateWorker,
    shareStates: shareGroups.shareStates,
  });
  memberGate.judge = worker;
  return worker;
}
