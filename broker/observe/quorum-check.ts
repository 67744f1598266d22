// Readiness of a node in the metadata quorum. A voter without a known leader is not ready, so a rolling restart
// pauses.

import type { QuorumNode } from '../host/raft/quorum-node.ts';
import { leaderProblem } from '../host/raft/quorum-status.ts';
import type { HealthCheck } from '../../common/admin-api/broker-view.ts';

export function quorumCheck(node: QuorumNode): HealthCheck {
  const name = 'metadata quorum';
  const problem = leaderProblem(node);
  if (problem === undefined) return { name, state: 'ok', reason: '' };
  return { name, state: node.raft.isVoter ? 'failed' : 'degraded', reason: problem };
}
