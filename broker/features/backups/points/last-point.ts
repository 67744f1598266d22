// Delays the stop of a broker until a last restore point is written (`caudal.remote.stop.wait.ms`). A broker cannot
// know if its disk or the other brokers will outlive it, so each broker asks for a point. It also waits for the points
// that other brokers have asked for, because those need its partitions.
//
// When Kubernetes deletes a cluster, the DNS names of the brokers disappear before the brokers stop. So the connections
// that a point needs are kept open in advance.
//
// Points are numbered. In an answer of the controller, `number` is the newest written point, and `asked` is the point
// that somebody waits for. After a failure `asked` is 0, and `problem` has the reason.

import { type Tasks, timedOut } from '../../../../common/flow/tasks.ts';
import { apiVersionsApi, apiVersionsRequest } from '../../../../common/protocol/generated/api-versions.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { TakeRestorePointResponse } from '../../../../common/protocol/generated/take-restore-point.ts';
import type { BrokerId } from '../../../../common/base/brand.ts';
import { restoreStateOf } from '../../../core/metadata/feature-records/restore-state.ts';
import type { BrokerPorts } from '../../../ports.ts';
import { type ControllerGate, ProposalError } from '../../../host/controller/controller-gate.ts';
import type { MetadataView } from '../../../host/metadata/metadata-view.ts';
import type { BrokerCalls } from '../../../host/broker-calls.ts';

export interface LastPointOptions {
  readonly ports: Pick<BrokerPorts, 'clock' | 'logger'>;
  readonly brokerId: BrokerId;
  readonly metadata: Pick<MetadataView, 'image'>;
  readonly controller: ControllerGate;
  readonly brokers: BrokerCalls;
  readonly isActiveController: () => boolean;
  /** Returns the reason why no point can be written to the bucket now, or undefined. */
  readonly bucketProblem: () => string | undefined;
  readonly tasks: Tasks;
  readonly waitMs: number;
}

type LastPointOutcome = { readonly kind: 'written' } | { readonly kind: 'failed'; readonly reason: string };

const pollMs = 100;
/**
 * The timeout of a request to the controller. It is long enough for an election. After it, the other brokers have
 * probably stopped already.
 */
const answerMsMax = 4_000;
/** This interval is far below `connections.max.idle.ms`, and short enough to connect to a new controller soon. */
const keepAliveMs = 10_000;

export class LastPoint {
  readonly #options: LastPointOptions;

  constructor(options: LastPointOptions) {
    this.#options = options;
  }

  /** Keeps the connections between each broker and the active controller open, in both directions. */
  keepConnections(): void {
    const { brokerId, metadata, brokers, isActiveController, tasks } = this.#options;
    tasks.repeat(0, async () => {
      const others = [...metadata.image().brokers.keys()].filter((id) => id !== brokerId);
      if (isActiveController())
        await Promise.all(others.map((id) => brokers.askOther(id, apiVersionsApi, keepAlive)));
      else await this.#ask(false);
      return keepAliveMs;
    });
  }

  /** Resolves when the point is written, when it has failed, or after `waitMs`. */
  async take(): Promise<void> {
    const { ports, metadata, bucketProblem } = this.#options;
    const problem = bucketProblem();
    const outcome: LastPointOutcome =
      problem === undefined ? await this.#askAndWait() : { kind: 'failed', reason: problem };
    const { number, failedPartitions } = restoreStateOf(metadata.image());
    if (outcome.kind === 'written')
      ports.logger.info('the last restore point is written', { number, failedPartitions });
    else ports.logger.warn('the broker stops without a last restore point', { reason: outcome.reason });
  }

  async #askAndWait(): Promise<LastPointOutcome> {
    const { ports, metadata, tasks, waitMs } = this.#options;
    const end = ports.clock.monotonic() + waitMs;
    // `wanted` is the number of the point that this broker has asked for. Once it is known, the loop only polls.
    let wanted: number | undefined;
    for (;;) {
      const answer = await this.#ask(
        wanted === undefined,
        Math.min(answerMsMax, end - ports.clock.monotonic()),
      );
      wanted ??= answer?.asked;
      const isWritten = wanted !== undefined && (answer ?? restoreStateOf(metadata.image())).number >= wanted;
      const isPending = answer !== undefined && answer.asked > answer.number;
      if (!isPending || ports.clock.monotonic() >= end || !(await tasks.sleep(pollMs)))
        return isWritten ? { kind: 'written' } : { kind: 'failed', reason: reasonOf(answer) };
    }
  }

  /**
   * Asks for a point, or with `asks` false only reads the state. Resolves to undefined if no controller accepts the
   * request in time.
   */
  async #ask(asks: boolean, limitMs: number = answerMsMax): Promise<TakeRestorePointResponse | undefined> {
    const { controller, tasks } = this.#options;
    const answer = controller.propose('takeRestorePoint', { asks, adoptsBucket: false }).then(
      (response) => (response.errorCode === errorCode.NONE ? response : undefined),
      (error: unknown) => {
        if (!(error instanceof ProposalError)) throw error;
        return undefined;
      },
    );
    const result = await tasks.withTimeout(answer, Math.ceil(Math.max(limitMs, pollMs)));
    return result === timedOut ? undefined : result;
  }
}

const keepAlive = apiVersionsRequest({ clientSoftwareName: 'caudal', clientSoftwareVersion: 'node' });

function reasonOf(answer: TakeRestorePointResponse | undefined): string {
  if (answer === undefined) return 'no controller answers';
  return answer.asked === 0 ? answer.problem : 'it takes longer than caudal.remote.stop.wait.ms';
}
