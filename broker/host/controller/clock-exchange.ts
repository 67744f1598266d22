// Compares clocks through heartbeats. The request has both clocks of the broker's machine, and the response has
// the verdict. Each is a tagged field of big-endian doubles, which Apache Kafka and release 0.3.0 skip.

import { brokerId, type BrokerId } from '../../../common/base/brand.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import type {
  BrokerHeartbeatRequest,
  BrokerHeartbeatResponse,
} from '../../../common/protocol/generated/broker-heartbeat.ts';
import type { UnknownTag } from '../../../common/protocol/reader.ts';
import { ClockComparison } from '../../core/health/clock-comparison.ts';
import { clockOutcomes, type ClockVerdict } from '../../core/health/clock-rule.ts';
import type { HealthFinding } from '../../core/health/health-verdict.ts';
import type { MetadataView } from '../metadata/metadata-view.ts';
import type { TrustedClock } from '../trusted-clock.ts';
import type { BrokerRegistry } from './broker-registry.ts';

export interface ClockExchangeOptions {
  readonly clock: TrustedClock;
  readonly metadata: Pick<MetadataView, 'image'>;
  readonly brokerId: BrokerId;
  readonly sessionTimeoutMs: number;
  /** The size of a cluster that is being founded or restored, before its brokers have registered. Otherwise 0. */
  readonly formingBrokers: number;
}

interface TaggedHeartbeat {
  readonly unknownTags?: readonly UnknownTag[] | undefined;
}

const clockTag = 10_020;

function withNumbers<Message extends TaggedHeartbeat>(message: Message, numbers: readonly number[]): Message {
  const bytes = new Uint8Array(8 * numbers.length);
  const view = new DataView(bytes.buffer);
  for (const [index, value] of numbers.entries()) view.setFloat64(8 * index, value);
  const tags = [...(message.unknownTags ?? []), { tag: clockTag, bytes }];
  return { ...message, unknownTags: tags.sort((left, right) => left.tag - right.tag) };
}

/** A malformed field counts as missing. Later releases may append numbers. */
function numbersIn({ unknownTags }: TaggedHeartbeat, count: number): number[] | undefined {
  const bytes = unknownTags?.find(({ tag }) => tag === clockTag)?.bytes;
  if (bytes === undefined || bytes.length < 8 * count) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  const numbers = Array.from({ length: count }, (_, index) => view.getFloat64(8 * index));
  return numbers.every((value) => Number.isSafeInteger(Math.floor(value))) ? numbers : undefined;
}

/** The monotonic time of the sender. It orders the heartbeats of one process. */
export const sentMsOf = (request: BrokerHeartbeatRequest): number | undefined => numbersIn(request, 2)?.[1];

function verdictIn(response: BrokerHeartbeatResponse): ClockVerdict | undefined {
  const numbers = numbersIn(response, 3);
  const outcome = numbers && clockOutcomes[numbers[0]!];
  return outcome && { outcome, earliestMs: numbers[1]!, latestMs: numbers[2]! };
}

export class ClockExchange {
  readonly #options: ClockExchangeOptions;
  #comparison: ClockComparison;
  #formingBrokers: number;
  #hasHeardPeer = false;

  constructor(options: ClockExchangeOptions) {
    this.#options = options;
    this.#formingBrokers = options.formingBrokers;
    this.#comparison = new ClockComparison(options.brokerId, options.sessionTimeoutMs);
  }

  /** Sends a heartbeat of this node's broker. */
  async send(
    registry: BrokerRegistry,
    request: BrokerHeartbeatRequest,
    isToPeer: boolean,
  ): Promise<BrokerHeartbeatResponse> {
    const { clock } = this.#options;
    const { wallMs, monotonicMs } = clock.report();
    const response = await registry.heartbeat(withNumbers(request, [wallMs, monotonicMs]));
    if (response.errorCode === errorCode.NONE) clock.accept(verdictIn(response), monotonicMs, isToPeer);
    return response;
  }

  /** This node has become the active controller. */
  begin(): void {
    const { brokerId: self, sessionTimeoutMs, clock } = this.#options;
    this.#hasHeardPeer = false;
    this.#comparison = new ClockComparison(self, sessionTimeoutMs, clock.agreedBase);
  }

  /** Call it when a heartbeat with the current epoch of its broker arrives. */
  hear(request: BrokerHeartbeatRequest): void {
    const broker = brokerId(request.brokerId);
    this.#hasHeardPeer ||= broker !== this.#options.brokerId;
    const numbers = numbersIn(request, 2);
    const report = numbers && { wallMs: numbers[0]!, monotonicMs: numbers[1]! };
    const heartbeat = { broker, brokerEpoch: request.brokerEpoch, report };
    this.#comparison.hear(heartbeat, this.#options.clock.monotonic());
  }

  /** Adds the verdict. This node takes it too, because a separate controller sends no heartbeats. */
  answer(response: BrokerHeartbeatResponse): BrokerHeartbeatResponse {
    if (response.errorCode !== errorCode.NONE) return response;
    const { clock, metadata } = this.#options;
    const { brokers } = metadata.image();
    if (brokers.size >= this.#formingBrokers) this.#formingBrokers = 0;
    const own = clock.report();
    const verdict = this.#comparison.judge(own, brokers.keys(), this.#formingBrokers);
    clock.accept(verdict, own.monotonicMs, this.#hasHeardPeer);
    return withNumbers(response, [
      clockOutcomes.indexOf(verdict.outcome),
      verdict.earliestMs,
      verdict.latestMs,
    ]);
  }

  findings(): HealthFinding[] {
    const { clock } = this.#options;
    return clock.isEnabled() ? this.#comparison.findings(clock.monotonic()) : [];
  }
}
