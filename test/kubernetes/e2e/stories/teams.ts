/** Two teams share one broker. Neither reaches the topics or groups of the other, and each stays within its partitions. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';

import { conditionOf } from '../../../../operator/runtime/conditions.ts';
import type { ResourceType } from '../../../../operator/runtime/kubernetes.ts';
import { consumerGroups, type Topic, topics } from '../../../../operator/runtime/resources.ts';
import type { Kube } from '../kube.ts';
import { bootstrapOf, brokerCluster, clusterName } from '../resources.ts';
import type { StoryPlatform } from '../story-platform.ts';

const clusterRef = { namespace: 'caudal-teams', name: clusterName };
const config = { 'retention.bytes': '100000000' };

const resource = ({ apiVersion, kind }: ResourceType, name: string, spec: object): object => ({
  apiVersion,
  kind,
  metadata: { name },
  spec: { clusterRef, ...spec },
});

/** Waits until the resource is ready or stalled, and returns the reason. */
async function outcomeOf(kube: Kube, type: ResourceType, name: string): Promise<string | undefined> {
  const found = await kube.until<Topic>(type, name, ({ status }) =>
    (['Ready', 'Stalled'] as const).some((one) => conditionOf(status?.conditions, one)?.status === 'True'),
  );
  return conditionOf(found.status?.conditions, 'Ready')?.reason;
}

export function describeTeams(shared: StoryPlatform): void {
  describe('two teams in one cluster', { concurrency: false }, () => {
    let kube: Kube;
    let teamA: Kube;
    let teamB: Kube;

    before(async () => {
      kube = shared.kube(clusterRef.namespace);
      teamA = shared.kube('caudal-team-a');
      teamB = shared.kube('caudal-team-b');
      for (const one of [kube, teamA, teamB]) await one.createNamespace();
      const caps = { maxPartitions: 5, maxStoredBytes: 10_000_000_000 };
      const userNamespaces = [
        { namespace: teamA.namespace, userNames: ['a-*'], ...caps },
        { namespace: teamB.namespace, userNames: ['b-*'], resourceNames: ['b-*', 'a-pay', '_*'], ...caps },
      ];
      await kube.apply(
        brokerCluster({}, { allowedNamespaces: [teamA.namespace, teamB.namespace], userNamespaces }),
      );
      await kube.wait('condition=Ready', `brokercluster/${clusterName}`);
    });
    after(async () => {
      for (const team of [teamA, teamB]) await team.kubectl(['delete', 'topics,consumergroups', '--all']);
      await kube.kubectl(['delete', 'brokercluster', '--all']);
    });

    test('a team takes nothing from another one, whose records all stay', async () => {
      const bootstrap = await bootstrapOf(kube, 'internal');
      await teamA.apply(resource(topics, 'a-pay', { config }));
      assert.equal(await outcomeOf(teamA, topics, 'a-pay'), 'Reconciled');
      await kube.runPod(bootstrap, 'seq 1 100 | caudal produce a-pay');
      const takeOver = {
        adoption: 'TakeOver',
        deletionPolicy: 'Delete',
        config: { ...config, 'retention.ms': '1000' },
      };
      await teamB.apply(
        resource(topics, 'a-pay', takeOver),
        resource(topics, 'a-new', { config }),
        resource(topics, 'offsets', { ...takeOver, topicName: '__consumer_offsets' }),
        resource(consumerGroups, 'a-app', {}),
      );
      for (const name of ['a-pay', 'a-new', 'offsets'])
        assert.equal(await outcomeOf(teamB, topics, name), 'NotAllowed', name);
      assert.equal(await outcomeOf(teamB, consumerGroups, 'a-app'), 'NotAllowed');
      await teamB.kubectl(['delete', 'topics', '--all']);
      const consumed = await kube.runPod(bootstrap, 'caudal consume a-pay --from start --exit');
      assert.deepEqual(
        consumed.trim().split('\n').map(Number),
        Array.from({ length: 100 }, (_, index) => index + 1),
      );
    });

    test('of Topics that are applied together, only those that fit are created', async () => {
      const names = ['b-1', 'b-2', 'b-3'];
      await teamB.apply(...names.map((name) => resource(topics, name, { partitions: 2, config })));
      const outcomes = await Promise.all(names.map((name) => outcomeOf(teamB, topics, name)));
      assert.deepEqual(outcomes.map(String).toSorted(), ['LimitExceeded', 'Reconciled', 'Reconciled']);
    });
  });
}
