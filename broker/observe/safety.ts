// Tells which brokers, racks and machines can stop, from the metadata that this broker has. A single broker loads it at the first request.

import { brokerId } from '../../common/base/brand.ts';
import type { ConfigCache } from '../core/config/config-cache.ts';
import {
  type ClusterState,
  lossesWithout,
  missingParts,
  type QuorumState,
  waitHelps,
} from '../core/metadata/availability.ts';
import { type BrokersImage, brokerStateOf } from '../core/metadata/brokers.ts';
import { stoppingLosses } from '../core/placement/stopping-losses.ts';
import type { QuorumMetadata } from '../host/quorum/quorum-metadata.ts';
import type { SafetyProblem, SafetyView } from '../../common/admin-api/safety-view.ts';
import type { StoppingLoss } from '../../common/admin-api/stopping-loss.ts';
import type { BrokerProblem } from '../../common/admin-api/broker-problem.ts';
import { brokerProblemsIn, type ProblemSources } from './broker-problems.ts';
import { isDemotion } from '../core/health/health-verdict.ts';

export interface SafetySources extends ProblemSources {
  readonly configs: ConfigCache;
  /** Undefined if this broker is a cluster of its own. */
  readonly quorum: QuorumMetadata | undefined;
}

export class ClusterSafety implements SafetyView {
  readonly #sources: SafetySources;

  constructor(sources: SafetySources) {
    this.#sources = sources;
  }

  get #state(): ClusterState {
    const { metadata, configs, quorum, health } = this.#sources;
    const image = metadata.image();
    return {
      image,
      findings: health?.verdict.findings.map((one) => ({ ...one, isDemoted: isDemotion(one) })) ?? [],
      minInsyncReplicas: (topic) => configs.topicConfig(image, topic).minInsyncReplicas,
      quorum: quorum === undefined ? ownQuorum(image.brokers) : quorumState(quorum, image.brokers),
    };
  }

  lossesWithout(nodes: ReadonlySet<number>): readonly SafetyProblem[] {
    return lossesWithout(nodes, this.#state);
  }

  waitHelps(nodes: ReadonlySet<number>): boolean {
    return waitHelps(nodes, this.#state);
  }

  missingParts(): readonly SafetyProblem[] {
    return missingParts(this.#state);
  }

  brokerProblems(): readonly BrokerProblem[] {
    return brokerProblemsIn(this.#sources);
  }
}

/** Undefined while this broker knows no voters. */
export function stoppingLossesIn({
  metadata,
  configs,
  quorum,
}: Omit<SafetySources, 'health'>): StoppingLoss[] | undefined {
  const image = metadata.image();
  const voters = quorum?.node.raft.voters.voters.map(({ id }) => id) ?? [...image.brokers.keys()];
  if (voters.length === 0) return undefined;
  return stoppingLosses({
    image,
    voters,
    votersMax: configs.brokerConfig(image).quorumVotersMax,
    minInsyncReplicas: (topic) => configs.topicConfig(image, topic).minInsyncReplicas,
  });
}

const ownQuorum = (brokers: BrokersImage): QuorumState => ({
  hasLeader: true,
  voters: Array.from(brokers.keys(), (id) => ({ id, isRunning: true })),
});

/**
 * A voter without a broker counts as running: only the leader of the quorum could tell. A broker with a new disk is not the voter that it
 * was.
 */
function quorumState({ node: { raft } }: QuorumMetadata, brokers: BrokersImage): QuorumState {
  return {
    hasLeader: raft.leaderId !== undefined,
    voters: raft.voters.voters.map((voter) => {
      const id = brokerId(voter.id);
      const broker = brokers.get(id);
      const isActive = brokerStateOf(brokers, id) === 'active';
      return {
        id,
        isRunning: broker === undefined || (isActive && broker.logDirs.includes(voter.directoryId)),
      };
    }),
  };
}
