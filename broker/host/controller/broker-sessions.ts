// The sessions of all brokers, on the active controller only. Heartbeats are no records: only a change of a broker's state is written.
//
// A session ends after `broker.session.timeout.ms` without a heartbeat, or at once when the process of the broker has ended. Brokers whose
// sessions end together are fenced by one command.
//
// This node may be the slow one, so three rules protect healthy brokers:
// - a new controller gives every broker a full session; only the session of the former controller counts from the last contact with it
// - time for which the event loop stood still does not count
// - heartbeats that have arrived are read before a session is declared expired

import type { Tasks } from '../../../common/flow/tasks.ts';
import { brokerId, type BrokerId, type MonotonicMs, type WallMs } from '../../../common/base/brand.ts';
import { verdictFields } from '../../core/health/health-tags.ts';
import { type BrokerImage, machineIn } from '../../core/metadata/brokers.ts';
import type { MetadataDelta } from '../../core/metadata/delta.ts';
import type { BrokerPorts } from '../../ports.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  brokerHeartbeatResponse,
  type BrokerHeartbeatRequest,
  type BrokerHeartbeatResponse,
} from '../../../common/protocol/generated/broker-heartbeat.ts';
import {
  brokerRegistrationResponse,
  type BrokerRegistrationRequest,
  type BrokerRegistrationResponse,
} from '../../../common/protocol/generated/broker-registration.ts';
import { DeadlineClock, type Timed } from '../deadline-clock.ts';
import type { BrokerRegistry } from './broker-registry.ts';
import { type ControllerGate, ProposalError } from './controller-gate.ts';
import { obeysFlushMode } from './flush-mode-tag.ts';
import type { HealthJudge } from './health-judge.ts';
import type { MetadataView } from '../metadata/metadata-view.ts';
import { ProcessWatch } from './process-watch.ts';
import { shortenedIn } from './shortened-logs-tag.ts';
import { type ClockExchange, sentMsOf } from './clock-exchange.ts';

/** A node that was the active controller at this time. */
export interface HeardController {
  readonly id: number;
  readonly at: MonotonicMs;
}

export interface BrokerSessionsOptions {
  readonly ports: Pick<BrokerPorts, 'clock' | 'timers' | 'network' | 'logger'>;
  readonly tasks: Tasks;
  /** The committed metadata of this node, also before the broker serves. */
  readonly metadata: MetadataView;
  /** The controller of this node. */
  readonly controller: ControllerGate;
  readonly clocks?: ClockExchange;
  /** The broker of this process. It is not watched. */
  readonly brokerId: BrokerId;
  readonly sessionTimeoutMs: number;
  readonly judge: HealthJudge;
  /** The last controller on another node, once. If it fell silent, the election has already taken a part of its session. */
  readonly formerController: () => HeardController | undefined;
  /** Name of the listener where other brokers are dialled. Undefined: their first one. */
  readonly interBrokerListener: string | undefined;
}

interface Session {
  readonly brokerEpoch: number;
  endsAt: WallMs;
  /** -1 before the first heartbeat to this controller. */
  metadataOffset: number;
  /** The monotonic time of the broker in its newest heartbeat. */
  readonly sentMs: number;
  /** True if the broker must be fenced, unless it is heard again before. */
  isOver: boolean;
}

/** Time for the first heartbeat of a former controller, which may be healthy. */
const returnMs = 500;
/** If the controller cannot write its log, it tries again after this time. */
const retryMs = 250;

export class BrokerSessions implements BrokerRegistry, Timed {
  readonly #options: BrokerSessionsOptions;
  readonly #deadlines: DeadlineClock;
  readonly #watch: ProcessWatch;
  readonly #sessions = new Map<BrokerId, Session>();
  #isActive = false;

  constructor(options: BrokerSessionsOptions) {
    const { ports, tasks, metadata, interBrokerListener } = options;
    this.#options = options;
    this.#deadlines = new DeadlineClock(ports.clock, ports.timers, () => [this]);
    this.#watch = new ProcessWatch({
      ports,
      tasks,
      interBrokerListener,
      onEnd: (broker) => this.#onProcessEnd(broker),
    });
    metadata.subscribe((_, delta) => this.#onMetadata(delta));
  }

  /** This node is the active controller from now on. Brokers whose process has ended are fenced within milliseconds. */
  begin(): void {
    this.#isActive = true;
    this.#options.clocks?.begin();
    for (const broker of this.#options.metadata.image().brokers.values()) {
      if (broker.fenced) continue;
      this.#renew(broker.id, broker.epoch);
      this.#watchProcess(broker, false);
    }
    this.#shortenFormer();
  }

  #shortenFormer(): void {
    const { formerController, ports, sessionTimeoutMs } = this.#options;
    const former = formerController();
    const session = former && this.#sessions.get(brokerId(former.id));
    if (former === undefined || session === undefined) return;
    const silentMs = ports.clock.monotonic() - former.at;
    // The longer the quorum has had no leader, the less the silence says about that one node.
    const leftMs = silentMs > sessionTimeoutMs ? silentMs / 4 : sessionTimeoutMs - silentMs;
    const shorterMs = Math.max(0, sessionTimeoutMs - Math.max(returnMs, leftMs));
    session.endsAt = (session.endsAt - shorterMs) as WallMs;
    this.#deadlines.watch(this);
  }

  /** Another node is the active controller, or this one stops. */
  end(): void {
    this.#isActive = false;
    this.#sessions.clear();
    this.#options.judge.end();
    this.#watch.stop();
    this.#deadlines.stop();
  }

  #renew(id: BrokerId, brokerEpoch: number, metadataOffset = -1, sentMs = -Infinity): void {
    const endsAt = (this.#deadlines.now() + this.#options.sessionTimeoutMs) as WallMs;
    this.#sessions.set(id, { brokerEpoch, endsAt, metadataOffset, sentMs, isOver: false });
    this.#deadlines.watch(this);
  }

  async register(request: BrokerRegistrationRequest): Promise<BrokerRegistrationResponse> {
    const { controller, metadata } = this.#options;
    const id = brokerId(request.brokerId);
    const before = metadata.image().brokers.get(id);
    const shortened = shortenedIn(request);
    const { previousBrokerEpoch } = shortened ?? request;
    const result = await controller.propose('registerBroker', {
      ...request,
      brokerId: id,
      endpoints: request.listeners,
      shortened: shortened?.logs,
      // A broker knows its last epoch only after a clean stop.
      cleanShutdown:
        previousBrokerEpoch >= 0 && previousBrokerEpoch === (before?.epoch ?? previousBrokerEpoch),
      ignoresFlushMode: shortened === undefined && !obeysFlushMode(request.unknownTags),
      joining: { previousMayRun: this.#sessions.has(id) },
    });
    if (result.errorCode === errorCode.NONE && this.#isActive) this.#renew(id, result.brokerEpoch);
    return brokerRegistrationResponse({ errorCode: result.errorCode, brokerEpoch: result.brokerEpoch });
  }

  async heartbeat(request: BrokerHeartbeatRequest): Promise<BrokerHeartbeatResponse> {
    const { controller, clocks, metadata, judge } = this.#options;
    const id = brokerId(request.brokerId);
    const { brokerEpoch, currentMetadataOffset } = request;
    // The session is renewed before the controller has time for the command.
    if (this.#isActive && metadata.image().brokers.get(id)?.epoch === brokerEpoch) {
      const sentMs = sentMsOf(request);
      const session = this.#sessions.get(id);
      // It comes from a connection that the broker has given up. Its report and its wishes are out of date.
      if (sentMs !== undefined && session?.brokerEpoch === brokerEpoch && sentMs < session.sentMs)
        throw new ProposalError('overtaken', 'a newer heartbeat has overtaken this one');
      this.#renew(id, brokerEpoch, currentMetadataOffset, sentMs);
      clocks?.hear(request);
      judge.onHeartbeat(request, (other) => this.#sessions.has(other));
    }
    const othersMetadataOffset = this.#lowestOffsetOfOthers(id);
    const result = await controller.propose('brokerHeartbeat', {
      ...request,
      brokerId: id,
      machine: machineIn(request.unknownTags),
      othersMetadataOffset,
      demotion: judge.demotionOf(id),
      findings: judge.findingsFor(id),
    });
    // An empty verdict would make the broker forget the findings that the next controller needs.
    if (!this.#isActive) throw new ProposalError('not-controller', 'this node is not the active controller');
    // The process ends now. Its successor may register at once.
    if (result.shouldShutDown) this.#forget(id, brokerEpoch);
    const { verdict } = judge;
    const findings = [...verdict.findings, ...(clocks?.findings() ?? [])];
    const response = brokerHeartbeatResponse({
      ...result,
      unknownTags: verdictFields({ ...verdict, findings }),
    });
    return clocks?.answer(response) ?? response;
  }

  #lowestOffsetOfOthers(id: BrokerId): number {
    let lowest = Infinity;
    for (const other of this.#options.metadata.image().brokers.values())
      if (other.id !== id && !other.fenced && !this.#options.judge.isStalled(other.id))
        lowest = Math.min(lowest, this.#sessions.get(other.id)?.metadataOffset ?? -1);
    return lowest;
  }

  #forget(id: BrokerId, brokerEpoch: number): void {
    if (this.#sessions.get(id)?.brokerEpoch === brokerEpoch) this.#sessions.delete(id);
  }

  #onMetadata(delta: MetadataDelta): void {
    if (!this.#isActive) return;
    for (const [id, broker] of delta.brokers.changed)
      if (broker === undefined || broker.fenced) this.#watch.forget(id);
      else this.#watchProcess(broker, true);
  }

  #watchProcess(broker: BrokerImage, isNew: boolean): void {
    if (broker.id !== this.#options.brokerId) this.#watch.watch(broker, isNew);
  }

  #onProcessEnd({ id, epoch }: BrokerImage): void {
    const session = this.#sessions.get(id);
    if (session?.brokerEpoch !== epoch) return;
    session.endsAt = this.#deadlines.now();
    this.#deadlines.watch(this);
  }

  nextDeadline(): WallMs | undefined {
    if (this.#sessions.size === 0) return undefined;
    return Math.min(...Array.from(this.#sessions.values(), ({ endsAt }) => endsAt)) as WallMs;
  }

  shiftDeadlines(ms: number): void {
    for (const session of this.#sessions.values()) session.endsAt = (session.endsAt + ms) as WallMs;
  }

  expire(now: WallMs): void {
    const ended = [...this.#sessions.values()].filter(({ endsAt }) => endsAt <= now);
    for (const session of ended) {
      session.isOver = true;
      session.endsAt = (now + retryMs) as WallMs;
    }
    // Heartbeats that have arrived in this turn still count.
    if (ended.length > 0) this.#options.ports.timers.atEndOfTurn(() => void this.#fence());
  }

  /** Fences all brokers whose sessions are over. */
  async #fence(): Promise<void> {
    const { controller, ports } = this.#options;
    const brokers = [...this.#sessions]
      .filter(([, { isOver }]) => isOver)
      .map(([id, { brokerEpoch }]) => ({ brokerId: id, brokerEpoch }));
    if (brokers.length === 0) return;
    try {
      const { fenced } = await controller.propose('fenceBrokers', { brokers });
      if (fenced.length > 0)
        ports.logger.warn('brokers are fenced: they do not respond', { brokers: fenced });
    } catch (error) {
      if (!(error instanceof ProposalError)) throw error;
      return ports.logger.warn('silent brokers are not fenced yet', { reason: error.message });
    }
    for (const { brokerId: id, brokerEpoch } of brokers)
      if (this.#sessions.get(id)?.isOver === true) this.#forget(id, brokerEpoch);
  }
}
