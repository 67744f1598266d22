/**
 * A part of the story of three brokers under load. Two more brokers join the first one on its node, so that one zone has three of five.
 * The node loses its power, and is drained. Afterwards the cluster has its three brokers again.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BrokerStatus } from '../../../../operator/api/v1alpha1/broker-cluster.ts';
import { hostLabel, poolLabel } from '../../../../operator/broker-cluster/objects/names.ts';
import { conditionOf } from '../../../../operator/runtime/conditions.ts';
import { type BrokerCluster, brokerClusters } from '../../../../operator/runtime/resources.ts';
import { isLongForm } from '../../../support/length.ts';
import { example, fileOf } from '../example-files.ts';
import type { Kube } from '../kube.ts';
import type { LoadedCluster } from '../loaded-cluster.ts';
import { OutsideClient } from '../outside-client.ts';
import type { Platform } from '../platform.ts';
import { bootstrapOf, clusterName, untilWhole } from '../resources.ts';
import { doomedNode, zones } from '../story-platform.ts';

export interface LoadedStory {
  readonly kube: Kube;
  readonly cluster: LoadedCluster;
  readonly environment: Platform;
}

const poolName = 'crowd';
const inPool = 2;

/** Its pods have the toleration of the cluster. */
const pool = {
  apiVersion: 'caudal.dev/v1alpha1',
  kind: 'BrokerPool',
  metadata: { name: poolName },
  spec: {
    clusterRef: { name: clusterName },
    replicas: inPool,
    template: { spec: { nodeSelector: { [hostLabel]: doomedNode } } },
  },
};

async function untilFiveAreWhole({ kube, cluster }: LoadedStory): Promise<readonly BrokerStatus[]> {
  const found = await untilWhole(kube, undefined, inPool);
  await cluster.goesOn();
  return found;
}

/** The status lags behind a fault. A wait for a whole cluster must not end with the status from before it. */
async function untilNotReady(kube: Kube): Promise<void> {
  await kube.until<BrokerCluster>(
    brokerClusters,
    clusterName,
    ({ status }) => conditionOf(status?.conditions, 'Ready')?.status === 'False',
  );
}

async function crowdOneZone(story: LoadedStory): Promise<void> {
  const { kube } = story;
  await kube.apply(pool);
  const found = await untilFiveAreWhole(story);
  assert.deepEqual(
    found.map(({ zone }) => zone),
    [...zones, zones[0], zones[0]],
  );
  assert.equal(found.filter(({ node }) => node === doomedNode).length, 3);
  const client = new OutsideClient(await bootstrapOf(kube, 'outside'));
  for (const { id, node } of found) assert.equal(await client.settingOf(id, 'broker.machine'), node);
  await kube.until<BrokerCluster>(
    brokerClusters,
    clusterName,
    ({ status }) => conditionOf(status?.conditions, 'WellSpread')?.reason === 'SurvivesOneLoss',
  );
}

async function loseZone(story: LoadedStory): Promise<void> {
  const { kube, cluster, environment } = story;
  const node = environment.cluster?.nodes.find(({ name }) => name === doomedNode);
  assert.ok(node);
  await untilFiveAreWhole(story);
  await node.powerOff();
  try {
    await cluster.load.writesEverywhere();
    await cluster.goesOn();
    await untilNotReady(kube);
  } finally {
    await node.powerOn();
  }
  await environment.cluster?.ready(node);
  await untilFiveAreWhole(story);
}

/** The volumes are local, so no evicted broker can start before the node is uncordoned. */
async function drainNode(story: LoadedStory): Promise<void> {
  const { kube, cluster } = story;
  try {
    await kube.kubectl([
      'drain',
      doomedNode,
      '--ignore-daemonsets',
      '--delete-emptydir-data',
      '--timeout=240s',
    ]);
    await cluster.load.writesEverywhere();
    await untilNotReady(kube);
  } finally {
    await kube.kubectl(['uncordon', doomedNode]);
  }
  await untilFiveAreWhole(story);
}

/** The claims are deleted, because later brokers with the same ids belong in other zones. */
async function removePool({ kube, cluster }: LoadedStory): Promise<void> {
  await kube.kubectl(['delete', `brokerpool/${poolName}`]);
  await cluster.untilWhole(({ voter }) => voter === true);
  await kube.kubectl(['delete', 'pvc', '--selector', `${poolLabel}=${poolName}`, '--timeout=120s']);
}

/** Defines tests in the current suite, which must run them one after the other. CI has only the first. */
export function testUnequalZones(story: () => LoadedStory, skip: string | false): void {
  example(['large-nodes.yaml'], 'the API server accepts it', false, async () => {
    await story().kube.kubectl(['apply', '--dry-run=server', '-f', fileOf('large-nodes.yaml')]);
  });
  if (!isLongForm) return;
  test(
    'with three of five brokers on one node, each knows its node, and WellSpread names no loss',
    { skip },
    () => crowdOneZone(story()),
  );
  test('all partitions take writes while the zone with three of five brokers has no power', { skip }, () =>
    loseZone(story()),
  );
  test('the node with three brokers can be drained', { skip }, () => drainNode(story()));
  test('the two further brokers leave', { skip }, () => removePool(story()));
}
