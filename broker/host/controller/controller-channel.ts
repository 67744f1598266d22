// Sends requests to the active controller, wherever it runs. During an election, and when the leader has changed, a request is repeated
// until a controller has executed it, for a limited time.
//
// Each kind of request has a channel of its own, since a node answers the requests of one connection in order.

import { isPeerFailure, PeerError, type PeerPorts } from '../../../common/peer/peer-connection.ts';
import { PeerPool } from '../../../common/peer/peer-pool.ts';
import type { Clock } from '../../../common/port/clock.ts';
import { ConnectError } from '../../../common/port/network.ts';
import { type Tasks, timedOut } from '../../../common/flow/tasks.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import type { ActiveController } from './active-controller.ts';
import { ProposalError } from './controller-gate.ts';
import { refusalOf } from './proposal-codes.ts';

export interface ControllerChannelOptions {
  readonly ports: PeerPorts & { readonly clock: Clock };
  readonly tasks: Tasks;
  readonly active: ActiveController;
  readonly clientId: string;
  /** Time for a response. Then the connection is closed. */
  readonly timeoutMs: number;
  /** Time for which a request is repeated. */
  readonly repeatMs: number;
}

export interface ControllerCall<Request, Response> {
  readonly request: Request;
  readonly codeOf: (response: Response) => number;
  /** False if a request that was executed must not be sent again. */
  readonly isRepeatable: boolean;
}

/** An election takes longer, but its end must be noticed soon. */
const pauseMs = 50;
const leaderCheckMs = 200;

export class ControllerChannel {
  readonly #options: ControllerChannelOptions;
  readonly #peers: PeerPool;
  readonly #tasks: Tasks;

  constructor(options: ControllerChannelOptions) {
    const { ports, clientId, timeoutMs } = options;
    this.#options = options;
    this.#tasks = options.tasks.child('controller channel');
    this.#peers = new PeerPool({ ports, clientId, connectTimeoutMs: timeoutMs });
  }

  /** Rejects with ProposalError if no controller has executed the request, and with PeerError if that is unknown. */
  async call<Request, Response>(
    api: Api<Request, Response>,
    call: ControllerCall<Request, Response>,
  ): Promise<Response> {
    const { ports, repeatMs } = this.#options;
    const until = ports.clock.monotonic() + repeatMs;
    for (;;) {
      try {
        return await this.#send(api, call);
      } catch (error) {
        const isUnknown = error instanceof PeerError;
        if (!isUnknown && !(error instanceof ProposalError)) throw error;
        if ((isUnknown && !call.isRepeatable) || ports.clock.monotonic() >= until) throw error;
        if (!(await this.#tasks.sleep(pauseMs))) throw error;
      }
    }
  }

  async #send<Request, Response>(
    api: Api<Request, Response>,
    { request, codeOf, isRepeatable }: ControllerCall<Request, Response>,
  ): Promise<Response> {
    const { active, timeoutMs } = this.#options;
    const endpoint = active.endpoint();
    if (endpoint === undefined) throw new ProposalError('not-controller', 'no active controller is known');
    let response: Response;
    try {
      const answer = this.#peers.call(endpoint, api, { request, timeoutMs });
      response = await (isRepeatable ? this.#unlessReplaced(answer) : answer);
    } catch (error) {
      if (!isPeerFailure(error)) throw error;
      active.reportFailure(endpoint);
      throw error instanceof ConnectError ? new ProposalError('not-controller', error.message) : error;
    }
    const refusal = refusalOf(codeOf(response));
    if (refusal !== undefined) throw refusal;
    return response;
  }

  /** A controller that is frozen or cut off never answers. Rejects with PeerError when it has a successor. */
  async #unlessReplaced<Response>(answer: Promise<Response>): Promise<Response> {
    const { active } = this.#options;
    const asked = active.leaderId;
    while (!this.#tasks.isStopped) {
      const result = await this.#tasks.withTimeout(answer, leaderCheckMs);
      if (result !== timedOut) return result;
      if ((active.leaderId ?? asked) !== asked)
        throw new PeerError('request-timed-out', `controller ${asked} was replaced before it answered`);
    }
    return answer;
  }

  /** Pending requests reject with PeerError. */
  close(): void {
    this.#tasks.cancel();
    this.#peers.close();
  }
}
