/** What a broker of a sick cluster tells its administrator. */
import assert from 'node:assert/strict';
import type { BrokerProblem } from '../../../common/admin-api/broker-problem.ts';
import type { CaudalPeer } from '../../support/caudal.ts';
import { adminToken } from '../../support/caudal-cluster.ts';
import type { SickCluster } from '../../support/sickness/sick-cluster.ts';

export async function problemsOf(cluster: SickCluster, askedId: number): Promise<BrokerProblem[]> {
  const { admin } = cluster.brokers.get(askedId) as CaudalPeer;
  const response = await fetch(`http://${admin}/v1/brokers`, {
    headers: { authorization: `Bearer ${adminToken}` },
  });
  const text = await response.text();
  assert.ok(response.ok, text);
  return (JSON.parse(text) as { brokerProblems?: BrokerProblem[] }).brokerProblems ?? [];
}
