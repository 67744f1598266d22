/** What the stories of the autoscaler wait for, and what they check at their end. */
import assert from 'node:assert/strict';
import { describeBalance } from '../../../../client/admin/balance/requests.ts';
import type { DescribeBalanceResponse } from '../../../../common/protocol/generated/describe-balance.ts';
import type { BrokerStatus } from '../../../../operator/api/v1alpha1/broker-cluster.ts';
import { conditionOf } from '../../../../operator/runtime/conditions.ts';
import { type BrokerCluster, brokerClusters } from '../../../../operator/runtime/resources.ts';
import { clusterAt } from '../../../support/history/chaos-cluster.ts';
import { patienceMs } from '../../../support/patience.ts';
import type { Kube } from '../kube.ts';
import { clusterName } from '../resources.ts';

export const untilAtRestWith = (kube: Kube, bootstrap: string, count: number): Promise<BrokerCluster> =>
  kube.until<BrokerCluster>(
    brokerClusters,
    clusterName,
    async ({ status = {} }) =>
      conditionOf(status.conditions, 'Ready')?.status === 'True' &&
      status.work === undefined &&
      status.autoscale?.desiredReplicas === count &&
      status.brokers?.length === count &&
      (await eachLeadsOrIsSlow(status.brokers, bootstrap)),
  );

/**
 * On a shared machine, a broker can be slower than the others for some seconds. It then gives up its leaderships, and a drain gives it
 * none. It gets them back only under load.
 */
async function eachLeadsOrIsSlow(brokers: readonly BrokerStatus[], bootstrap: string): Promise<boolean> {
  const idle = brokers.filter(({ leaders = 0 }) => leaders === 0);
  if (idle.length === 0) return true;
  const slow = (await balanceAt(bootstrap)).brokers.filter(({ speed }) => speed < 1);
  return idle.every(({ id }) => slow.some(({ brokerId }) => brokerId === id));
}

export async function balanceAt(bootstrap: string): Promise<DescribeBalanceResponse> {
  const cluster = clusterAt(bootstrap, patienceMs);
  const response = await describeBalance(cluster).finally(() => cluster.close());
  assert.ok(response);
  return response;
}

/** Checks that the cluster has gone to six brokers and back once, without a crash. Returns the messages of the operator about that. */
export async function assertScaledUpAndBack(kube: Kube): Promise<string> {
  const notes = 'jsonpath={range .items[*]}{.message}{"\\n"}{end}';
  const events = await kube.kubectl(['get', 'events', '--field-selector', 'reason=Scaled', '-o', notes]);
  assert.deepEqual(events.match(/^From \d+ to \d+/gm)?.toSorted(), ['From 3 to 6', 'From 6 to 3'], events);
  const restarts = 'jsonpath={.items[*].status.containerStatuses[0].restartCount}';
  assert.equal(
    await kube.kubectl(['get', 'pods', '--selector', 'caudal.dev/broker', '-o', restarts]),
    '0 0 0',
  );
  return events;
}
