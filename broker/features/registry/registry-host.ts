// The topic `_schemas`, as the service of this broker sees it. It joins the view, the writer and the requests to the leader. Requests wait
// for an election or a load for a limited time, and then fail with the reason.
//
// A *catch-up* asks the leader for the end of the committed records, and waits until the view of this broker has reached it. `RegistryLog`
// in `service/service-ports.ts` describes the methods that the service calls.

import type { BrokerId } from '../../../common/base/brand.ts';
import type { Tasks } from '../../../common/flow/tasks.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  type FetchSchemasRequest,
  fetchSchemasRequest,
  type FetchSchemasResponse,
} from '../../../common/protocol/generated/fetch-schemas.ts';
import type { ConfigCache } from '../../core/config/config-cache.ts';
import type { MetadataImage } from '../../core/metadata/image.ts';
import { isOwnedByRegistry, schemasTopicName } from '../../core/metadata/feature-records/schemas-topic.ts';
import type { RegistryCaller, RegistryRequest, RegistryResponse } from './rules/api.ts';
import type { ChangeOutcome, RegistryChange } from './rules/changes.ts';
import type { RegistryState } from './rules/registry-state.ts';
import type { BrokerPorts } from '../../ports.ts';
import type { ClusterLink } from '../../host/cluster-link.ts';
import type { ControllerGate } from '../../host/controller/controller-gate.ts';
import type { InternalTopics } from '../../host/coordinator/internal-topics.ts';
import type { BrokerMembership } from '../../host/membership/broker-membership.ts';
import type { ReadPath } from '../../host/replication/read/read-path.ts';
import type { ReplicaManager } from '../../host/replication/replica-manager.ts';
import { catchUpWithMetadata, committedEnd, type CommittedEndOptions } from './committed-end.ts';
import { ViewFeed } from './view-feed.ts';
import { type ForwardResult, forwardTimeoutMs, LeaderCalls, silentLeader } from './leader-calls.ts';
import { notLeading, ReplicaPages } from './replica-pages.ts';
import { SchemasWriter } from './schemas-writer.ts';
import type { RegistryLog, RegistryUnavailable } from './service/service-ports.ts';
import {
  foreignTopicProblem,
  isSamePlace,
  type LedPlace,
  placeOf,
  schemasTopic,
  settingsProblem,
  type TopicClaim,
  type TopicPlace,
} from './topic-place.ts';
import { isUnavailable, unavailable } from './unavailable.ts';
import { RegistryWaits } from './waits.ts';
import { SchemaMemory } from './schema-memory.ts';
import { slowedMs } from '../../budget/budget.ts';

export interface RegistryHostOptions {
  readonly ports: BrokerPorts;
  readonly brokerId: BrokerId;
  readonly clusterId: string;
  readonly volumesId: string;
  readonly image: () => MetadataImage;
  readonly configs: ConfigCache;
  readonly cluster: Pick<ClusterLink, 'catchUp' | 'peers'>;
  readonly controller: ControllerGate;
  readonly tasks: Tasks;
  readonly internalTopics: InternalTopics;
  readonly replicas: ReplicaManager;
  readonly membership: Pick<BrokerMembership, 'mayBeReplaced'>;
  readonly readPath: ReadPath;
  readonly claim: TopicClaim | undefined;
  /** Handles a write for which this broker has become the leader meanwhile. */
  readonly handleHere: (request: RegistryRequest, caller: RegistryCaller) => Promise<RegistryResponse>;
}

export interface RegistryStatus {
  /** `read-only`: writes fail. `unavailable`: only the ids that this broker knows are served. */
  readonly state: 'ready' | 'loading' | 'read-only' | 'unavailable';
  /** Empty if the registry is ready. */
  readonly reason: string;
}

/** Longer than the election after a kill, and shorter than the timeouts of serializers. */
const requestWaitMs = 8_000;
/** A catch-up gets this time also if the one before it has used up its deadline. */
const attemptMs = 1_000;
const retryMs = 100;
/** A leader that has handed over its partition still answers the writes that it has begun. */
const formerLeaderWaitMs = 2_000;

const loading = `The registry is loading the topic ${schemasTopicName}.`;
const stopping = 'The broker is stopping.';

export class RegistryHost implements RegistryLog {
  readonly #options: RegistryHostOptions;
  readonly #waits: RegistryWaits;
  readonly #pages: ReplicaPages;
  readonly #memory: SchemaMemory;
  readonly #writer: SchemasWriter;
  readonly #ends: CommittedEndOptions;
  /** Undefined if there can be no other brokers. */
  readonly #calls: LeaderCalls | undefined;
  readonly feed: ViewFeed;
  /** Callers that arrive during a catch-up share the next one, because the running one may have an older end. */
  #lastCatchUp: Promise<unknown> = Promise.resolve();
  #nextCatchUp: Promise<RegistryState | RegistryUnavailable> | undefined;

  constructor(options: RegistryHostOptions) {
    const waits = new RegistryWaits(options.ports.clock, options.tasks);
    const pages = new ReplicaPages({ ...options, waits });
    const { peers } = options.cluster;
    this.#options = options;
    this.#waits = waits;
    this.#pages = pages;
    this.#calls = peers && new LeaderCalls(peers);
    this.#memory = new SchemaMemory(options.ports.budgets);
    this.feed = new ViewFeed({
      ...options,
      memory: this.#memory.log,
      pages,
      waits,
      ask: (to, request) => this.#ask(to, request),
    });
    this.#writer = new SchemasWriter({
      ...options,
      feed: this.feed,
      memory: this.#memory,
      waits,
      settingsProblem: () => (this.#ownsTopic() ? this.#settingsProblem() : foreignTopicProblem),
    });
    this.#ends = { ...options, pages, writer: this.#writer, waits };
  }

  start(): void {
    this.#options.tasks.run(() => this.feed.run());
  }

  /** The metadata or the role of the replica has changed. */
  onChange(): void {
    this.#waits.wake();
  }

  stop(): void {
    this.#calls?.close();
  }

  get leads(): boolean {
    const place = this.#place();
    return place.kind === 'led' && place.leader === this.#options.brokerId;
  }

  status(): RegistryStatus {
    const place = this.#place();
    // The topic of another registry is no fault that an administrator must repair.
    if (place.kind === 'absent' || !this.#ownsTopic()) return { state: 'ready', reason: '' };
    const problem = place.kind === 'led' ? this.feed.problem : place.message;
    if (problem !== undefined) return { state: 'unavailable', reason: problem };
    if (this.feed.isLoading) return { state: 'loading', reason: loading };
    const wrong = this.#settingsProblem();
    return wrong === undefined ? { state: 'ready', reason: '' } : { state: 'read-only', reason: wrong };
  }

  #place(): TopicPlace {
    return placeOf(this.#options.image(), this.#options.claim);
  }

  #ownsTopic(): boolean {
    return isOwnedByRegistry(this.#options.image(), schemasTopicName);
  }

  #settingsProblem(): string | undefined {
    const { configs, image } = this.#options;
    return settingsProblem(configs.topicConfig(image(), schemasTopicName));
  }

  /** Answers FetchSchemas, also for the view of this broker. The offset -1 asks only for the end of the committed records. */
  serve(request: FetchSchemasRequest): Promise<FetchSchemasResponse> {
    return request.offset < 0 ? committedEnd(this.#ends, request.topicId) : this.#pages.readAsLeader(request);
  }

  async #ask(leader: BrokerId, request: FetchSchemasRequest): Promise<FetchSchemasResponse> {
    if (leader === this.#options.brokerId) return this.serve(request);
    return this.#calls?.ask(leader, request) ?? notLeading();
  }

  localState(): RegistryState | undefined {
    return this.feed.served?.state;
  }

  catchUp(): Promise<RegistryState | RegistryUnavailable> {
    if (this.#nextCatchUp !== undefined) return this.#nextCatchUp;
    const deadline = this.#waits.deadlineIn(requestWaitMs);
    this.#nextCatchUp = this.#lastCatchUp.then(() => {
      this.#nextCatchUp = undefined;
      return this.#catchUp(Math.max(deadline, this.#waits.deadlineIn(attemptMs)));
    });
    // Without its result, which would keep a replaced state in memory.
    this.#lastCatchUp = this.#nextCatchUp.then(() => undefined);
    return this.#nextCatchUp;
  }

  async #catchUp(deadline: number): Promise<RegistryState | RegistryUnavailable> {
    const waits = this.#waits;
    const { image } = this.#options;
    for (;;) {
      const before = image();
      const place = this.#place();
      if (place.kind === 'unusable') return unavailable(place.message);
      let result: RegistryState | RegistryUnavailable;
      if (place.kind === 'led') result = await this.#catchUpWith(place, deadline);
      else result = place.kind === 'absent' ? await this.#emptyState() : unavailable(place.message);
      if (!isUnavailable(result)) return result;
      if (waits.isOver(deadline)) return waits.isStopped ? unavailable(stopping) : result;
      await waits.until(() => image() !== before, waits.deadlineIn(retryMs));
    }
  }

  /** Returns the empty state only after a catch-up with the metadata, because another broker may have created the topic a moment ago. */
  async #emptyState(): Promise<RegistryState | RegistryUnavailable> {
    const isCurrent = await catchUpWithMetadata(this.#ends);
    const view = this.feed.served;
    const isAbsent = this.#place().kind === 'absent';
    if (!isAbsent || view === undefined || view.topicId !== undefined) return unavailable(loading);
    if (isCurrent) return view.state;
    return unavailable(`No controller confirms that the topic ${schemasTopicName} does not exist.`);
  }

  async #catchUpWith(place: LedPlace, deadline: number): Promise<RegistryState | RegistryUnavailable> {
    const waits = this.#waits;
    const hasMoved = (): boolean => !isSamePlace(place, this.#place());
    let end: FetchSchemasResponse | undefined;
    void this.#ask(place.leader, fetchSchemasRequest({ topicId: place.topicId, offset: -1 })).then(
      (answer) => {
        end = answer;
        waits.wake();
      },
    );
    await waits.until(() => end !== undefined || hasMoved(), deadline);
    if (end === undefined) return unavailable(`The leader of the topic ${schemasTopicName} does not answer.`);
    if (end.errorCode !== errorCode.NONE) return unavailable(end.errorMessage!);
    const { endOffset } = end;
    const confirmed = { ...place, leaderEpoch: end.leaderEpoch as LedPlace['leaderEpoch'] };
    this.feed.hurry();
    await waits.until(() => this.feed.viewAt(confirmed, endOffset) !== undefined || hasMoved(), deadline);
    return this.feed.viewAt(confirmed, endOffset)?.state ?? unavailable(this.feed.problem ?? loading);
  }

  async leaderState(): Promise<RegistryState | 'elsewhere' | RegistryUnavailable> {
    const { image, internalTopics, brokerId } = this.#options;
    const waits = this.#waits;
    const deadline = waits.deadlineIn(requestWaitMs);
    if (this.#place().kind === 'absent') {
      void internalTopics.ensure(schemasTopic(image()));
      await waits.until(() => this.#place().kind !== 'absent', deadline);
    }
    await waits.until(() => this.#place().kind !== 'leaderless', deadline);
    const place = this.#place();
    if (place.kind === 'absent')
      return unavailable(
        `The topic ${schemasTopicName} cannot be created. The log of the broker has the reason.`,
      );
    if (place.kind !== 'led') return unavailable(place.message);
    return place.leader === brokerId ? this.catchUp() : 'elsewhere';
  }

  async decide(change: RegistryChange): Promise<ChangeOutcome | RegistryUnavailable> {
    if (this.#memory.slows(change)) await this.#options.tasks.sleep(slowedMs);
    const place = this.#place();
    const leader = place.kind === 'led' ? this.#pages.leaderOf(place.topicId) : undefined;
    if (place.kind !== 'led' || leader === undefined) return unavailable(notLeading().errorMessage!);
    return this.#writer.decide(leader, place, change);
  }

  /** Sends the request again only if no leader has begun it. */
  async forward(
    request: RegistryRequest,
    caller: RegistryCaller,
  ): Promise<RegistryResponse | RegistryUnavailable> {
    const { image, brokerId, handleHere } = this.#options;
    const waits = this.#waits;
    const deadline = waits.deadlineIn(requestWaitMs);
    for (;;) {
      const before = image();
      const place = this.#place();
      let reason = 'message' in place ? place.message : `The topic ${schemasTopicName} does not exist.`;
      if (place.kind === 'led') {
        if (place.leader === brokerId) return handleHere(request, caller);
        const result = await this.#forwardTo(place, request, caller);
        if (result.kind === 'answered') return result.response;
        reason = result.message;
        if (result.kind === 'unknown') return unavailable(`${reason} The change may have been made.`);
      }
      if (place.kind === 'unusable' || waits.isOver(deadline)) return unavailable(reason);
      await waits.until(() => image() !== before, waits.deadlineIn(retryMs));
    }
  }

  async #forwardTo(
    place: LedPlace,
    request: RegistryRequest,
    caller: RegistryCaller,
  ): Promise<ForwardResult> {
    const waits = this.#waits;
    let result: ForwardResult | undefined;
    void this.#calls!.forward(place.leader, request, caller).then((answer) => {
      result = answer;
      waits.wake();
    });
    const hasMoved = (): boolean => !isSamePlace(place, this.#place());
    await waits.until(() => result !== undefined || hasMoved(), waits.deadlineIn(forwardTimeoutMs));
    await waits.until(() => result !== undefined, waits.deadlineIn(formerLeaderWaitMs));
    return result ?? { kind: 'unknown', message: silentLeader(place.leader) };
  }
}
