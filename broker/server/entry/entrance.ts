// The way of a new connection into an endpoint: the budget of connections, and the queues for logins.

import type { Tasks } from '../../../common/flow/tasks.ts';
import { clientOfRequest } from '../../budget/client-key.ts';
import type { BrokerPorts } from '../../ports.ts';
import type { ClientTracking } from '../clients/client-tracker.ts';
import type { InFlightRequest } from '../connection/in-flight-request.ts';
import { claimsToBeFromBroker } from '../quota/route-quota.ts';
import type { BudgetedConnection } from './client-connections.ts';
import { ConnectionBudget } from './connection-budget.ts';
import { LoginQueue, type QueuedLogin } from './login-queue.ts';

export interface ListenerTraits {
  readonly hasTls: boolean;
  readonly hasSasl: boolean;
  /** The listener is for other brokers, and clients have another one. */
  readonly isProtected: boolean;
}

/** The first request of a node may be one that clients send too, such as OffsetForLeaderEpoch. */
const nodeClientId = /^(broker-\d+-|raft-client-\d+$)/;

export class Entrance {
  readonly #budget: ConnectionBudget;
  readonly #clientLogins: LoginQueue;
  readonly #nodeLogins: LoginQueue;
  readonly #clients: ClientTracking | undefined;

  /** `clients` is undefined for the endpoint of a controller. */
  constructor(
    ports: Pick<BrokerPorts, 'budgets' | 'clock' | 'timers'>,
    tasks: Tasks,
    clients?: ClientTracking,
  ) {
    this.#budget = new ConnectionBudget(ports.budgets);
    this.#clientLogins = new LoginQueue(ports.clock, ports.timers.budget, tasks);
    this.#nodeLogins = new LoginQueue(ports.clock, ports.timers.budget, tasks);
    this.#clients = clients;
  }

  /** Returns false if the caller must close `connection`. */
  add(
    connection: BudgetedConnection & QueuedLogin,
    { hasTls, hasSasl, isProtected }: ListenerTraits,
  ): boolean {
    const mayBeNode = isProtected || this.#budget.isNodeAddress(connection.remoteAddress);
    if (!this.#budget.add(connection, hasTls, mayBeNode)) return false;
    if (hasTls || hasSasl) (mayBeNode ? this.#nodeLogins : this.#clientLogins).add(connection);
    return true;
  }

  onLoggedIn(connection: QueuedLogin): void {
    this.#clientLogins.onFinished(connection);
    this.#nodeLogins.onFinished(connection);
  }

  /** Call it with the first request after the login. Returns false if the caller must close `connection`. */
  name(connection: BudgetedConnection, request: InFlightRequest): boolean {
    return this.#budget.name(connection, clientOfRequest(request), this.#isFromNode(request));
  }

  remove(connection: BudgetedConnection & QueuedLogin): void {
    this.#budget.remove(connection);
    this.#clientLogins.remove(connection);
    this.#nodeLogins.remove(connection);
  }

  sweep(): void {
    this.#budget.sweep();
  }

  #isFromNode({ route, body, apiVersion, clientId, connection }: InFlightRequest): boolean {
    if (!claimsToBeFromBroker(route.quota, body, apiVersion) && !nodeClientId.test(clientId ?? ''))
      return false;
    const clients = this.#clients;
    if (clients === undefined) return true;
    return clients.isBetweenBrokers(connection.listenerName) && clients.mayActAsBroker(connection);
  }
}
