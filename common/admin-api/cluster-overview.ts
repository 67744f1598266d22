// The brokers of a cluster with the numbers of their partitions, for programs that add and remove brokers.

import type { StoppingLoss } from './stopping-loss.ts';
import type { BrokerProblem } from './broker-problem.ts';

export interface BrokerOverview {
  readonly id: number;
  /** `shutting-down`: the broker is shutting down, is demoted, or cannot write to its disk. `fenced`: it is absent. */
  readonly state: 'active' | 'shutting-down' | 'fenced';
  /** `broker.absence`: why it is away, if it is. */
  readonly absence?: 'restarting' | 'gone' | 'volume-lost' | 'expired';
  readonly rack: string | null;
  /** `broker.machine`. Null if the broker has told none. Release 0.2.0 lacks this field. */
  readonly machine?: string | null;
  /** It votes in the metadata quorum. */
  readonly voter: boolean;
  /** Its replicas move to other brokers. */
  readonly draining: boolean;
  /** Number of partitions that it leads. */
  readonly leaders: number;
  /** Number of its replicas, with those that it is getting or losing. */
  readonly replicas: number;
  readonly notInSync: number;
}

export interface ClusterOverview {
  /** ID of the node that leads the metadata quorum; -1 if this broker knows none. */
  readonly quorumLeader: number;
  /** The highest number of replicas that a partition shall have. A cluster with fewer brokers cannot hold them. */
  readonly replicationFactorMax: number;
  /** The first 20 topics with so many replicas. */
  readonly topicsAtMax: readonly string[];
  /** The first 20 topics with a single replica. */
  readonly unreplicatedTopics?: readonly string[];
  readonly brokers: readonly BrokerOverview[];
  /** Releases before 0.4.0 lack this field. */
  readonly brokerProblems?: readonly BrokerProblem[];
  /** Avoidable losses come first. Release 0.2.0 lacks this field, and so does a broker that knows no voters yet. */
  readonly stoppingLosses?: readonly StoppingLoss[];
}
